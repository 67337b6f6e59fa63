// Parley's searches and scenarios in your own tests (docs/testing.md). It needs no particular test framework:
//   EXPECT_TRUE(parley::testbed<Protocol>("experiment.json").attack().holds());
//   RC_ASSERT(parley::testbed<Protocol>("experiment.json").with("n", n).attack(0.1).holds());
#pragma once

#include <array>
#include <charconv>
#include <iosfwd>
#include <string>
#include <vector>

#include "experiment/strength.hpp"
#include "modules/module.hpp"

namespace parley {

// A condition with the report that a failed assertion prints.
struct CheckAssertion {
  bool passed = false;
  std::string report;

  explicit operator bool() const { return passed; }

  // To GoogleTest's AssertionResult.
  template <class Assertion, class = decltype(&Assertion::failure_message)>
  operator Assertion() const {  // NOLINT(google-explicit-constructor): EXPECT_TRUE converts implicitly
    return Assertion(passed) << "\n" << report;
  }
};

// Assert on holds() or violated(), which are both false for an undecided check. The result itself is true unless a
// violation was found.
struct CheckResult {
  int status = 0;        // as the program exits: 0 holds, 1 violated, 3 undecided
  std::string property;  // the violated one
  std::string scenario;  // that shows a search's finding
  std::string report;
  Strength strength = Strength::kSampled;  // if it holds

  [[nodiscard]] CheckAssertion holds() const { return {status == 0, report}; }
  // As with --require.
  [[nodiscard]] CheckAssertion holds(Strength least) const { return {status == 0 && strength >= least, report}; }
  [[nodiscard]] CheckAssertion violated() const { return {status == 1, report}; }

  explicit operator bool() const { return status != 1; }

  template <class Assertion, class = decltype(&Assertion::failure_message)>
  operator Assertion() const {  // NOLINT(google-explicit-constructor): as above
    return CheckAssertion{status != 1, report};
  }
};

std::ostream& operator<<(std::ostream& out, const CheckAssertion& assertion);
std::ostream& operator<<(std::ostream& out, const CheckResult& result);

// A protocol with an experiment. Its checks use one thread and write no files, and they throw InputError where the
// program would exit with status 2. Run one at a time.
class Testbed {
 public:
  // `experiment` is a file or a JSON object, which may leave out "protocol". It may be empty for scenarios.
  // `is_checked` says whether the handlers were compiled with bounds checks and with assert.
  Testbed(const modules::ProtocolModule& protocol, std::string experiment, bool is_checked = false);

  // A copy with one value changed, as by --set PATH=VALUE.
  [[nodiscard]] Testbed with(const std::string& path, const std::string& value) const;
  template <class Number, class = std::enable_if_t<std::is_arithmetic_v<Number>>>
  [[nodiscard]] Testbed with(const std::string& path, Number value) const {
    if constexpr (std::is_same_v<Number, bool>) return with(path, value ? "true" : "false");
    if constexpr (std::is_floating_point_v<Number>) {
      std::array<char, 64> exact{};
      return with(path, std::string(exact.data(), std::to_chars(exact.begin(), exact.end(), value).ptr));
    }
    return with(path, std::to_string(value));
  }

  // `effort` is in nominal CPU seconds; 0 is the program's default. Each point of a sweep gets all of it.
  [[nodiscard]] CheckResult attack(double effort = 0) const;
  [[nodiscard]] CheckResult explore(std::uint64_t max_states = 1'000'000) const;
  // A scenario file, or a folder up to its first scenario that fails.
  [[nodiscard]] CheckResult test(const std::string& path) const;
  // The text of a scenario, of which every step must be possible.
  [[nodiscard]] CheckResult play(const std::string& scenario) const;

 private:
  modules::ProtocolModule protocol_;
  std::string experiment_;
  std::vector<std::string> settings_;
  bool is_checked_;
};

template <Process P>
Testbed testbed(std::string experiment = "") {
#if defined(PARLEY_CHECKS_ITERATORS) && defined(_GLIBCXX_ASSERTIONS) && !defined(NDEBUG)
  return {modules::describe_module<P>("user"), std::move(experiment), true};
#else
  return {modules::describe_module<P>("user"), std::move(experiment), false};
#endif
}

}  // namespace parley

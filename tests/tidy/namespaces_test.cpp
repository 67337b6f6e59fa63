// A file's code is in the namespace of its folder, or of a folder that contains it (docs/architecture.md).
#include <gtest/gtest.h>

#include <boost/regex.hpp>

#include "tests/tidy/layering.hpp"

namespace parley::tidy {
namespace {

struct Exception {
  std::string_view path;  // a file's stem, or a folder with its slash
  std::string_view name;  // what follows parley::, up to the next colon
};

// Names of the public API, functions that must stand beside their types, and folders that have yet to be renamed. This
// list only shrinks.
constexpr Exception kExceptions[] = {
    {"checker/campaign/", "faults"},
    {"checker/derive/cpp/values.", "reflect"},
    {"checker/history/transactions/", "txn"},
    {"checker/inductive/", "first_order"},
    {"checker/smt/", ""},
    {"experiment/strength.", ""},
    {"experiment/traces/foreign_body.", "foreign"},
    {"models/automata/", ""},
    {"models/readers/", ""},
    {"net/foreign/stand_in/", "tracer"},
    {"net/http/http_server.", "tcp"},
    {"net/tcp/disk_storage.", "runtime"},
    {"net/wire/bytes.", ""},
    {"support/", ""},
    {"support/rational.", "rational"},
    {"targets/protocol/scenarios/testbed.", ""},
    {"tracer/cluster/orders.", "foreign"},
    {"tracer/unmodelled.", ""},
    {"verbs/driver/journal.", "experiment"},
    {"verbs/test/stepped_world.", ""},
};

// The first name below parley of each namespace in which the file has more than declarations of names.
std::set<std::string> namespaces_of(const Source& source) {
  static const boost::regex opening(R"(namespace parley(?:::(\w+)[\w:]*)? \{)");
  static const boost::regex declaration(R"(\s*((class|struct|enum class|using) [\w: ]+;|(extern )?template \w.*)?\s*)");
  std::set<std::string> names;
  for (auto line = source.code.begin(); line != source.code.end(); ++line) {
    boost::smatch found;
    if (!line->starts_with("namespace ") || !boost::regex_match(*line, found, opening)) continue;
    const auto first_code = std::find_if(
        line + 1, source.code.end(), [](const std::string& text) { return !boost::regex_match(text, declaration); });
    if (first_code == source.code.end() || !first_code->starts_with('}')) names.insert(found[1]);
  }
  return names;
}

// Each protocol has a namespace of its own, and a test takes that of what it tests.
bool is_misplaced(const std::string& path, const std::string& name) {
  if (name.ends_with("detail") || find_part(path) == nullptr) return false;
  for (const std::string_view free : {"protocols", "models/maps", "models/refinements", "parley", "tests", "bench"})
    if (inside(path, free)) return false;
  return !("/" + path).contains("/" + name + "/");
}

std::vector<std::string> misplaced_in(const Source& source) {
  std::vector<std::string> names;
  for (const std::string& name : namespaces_of(source))
    if (is_code(source) && is_misplaced(source.path, name)) names.push_back(name);
  return names;
}

TEST(Namespaces, EachFileIsInThatOfItsFolder) {
  std::set<const Exception*> used;
  for (const Source& source : project())
    for (const std::string& name : misplaced_in(source)) {
      const Exception* exception = std::ranges::find_if(
          kExceptions, [&](const Exception& one) { return one.name == name && source.path.starts_with(one.path); });
      EXPECT_NE(exception, std::end(kExceptions)) << source.path << " has code in parley::" << name;
      used.insert(exception);
    }
  for (const Exception& exception : kExceptions)
    EXPECT_TRUE(used.contains(&exception)) << "remove the exception for " << exception.path;
}

TEST(NamespaceRule, FiresOnCodeOfAnotherFolder) {
  const auto count = [](const char* path, const char* text) { return misplaced_in(make_source(path, text)).size(); };
  EXPECT_EQ(count("verbs/attack/a.cpp", "namespace parley::cli {\n\nint f();\n}\n"), 1U);
  EXPECT_EQ(count("verbs/attack/a.cpp", "namespace parley {\nstruct A {};\n}\n"), 1U);
  EXPECT_EQ(count("verbs/attack/a.cpp", "namespace parley::verbs {\nint f();\n}\n"), 0U);
  EXPECT_EQ(count("net/tcp/pages/a.cpp", "namespace parley::tcp::noise {\nint f();\n}\n"), 0U);
  EXPECT_EQ(count("verbs/a.hpp", "namespace parley::tcp {\nstruct Cluster;\n}  // namespace parley::tcp\n"), 0U);
}

}  // namespace
}  // namespace parley::tidy

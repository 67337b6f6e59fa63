// Parley with one more kind of input: a .toy file of numbers, which must not exceed --limit. It is one folder and one
// row, and toy_test.py checks what it gets without another edit.
#include <fstream>

#include "cli/run_command.hpp"
#include "experiment/scope.hpp"
#include "targets/core/option_checks.hpp"
#include "targets/kinds.hpp"

namespace parley::cli {
namespace {

struct ToyOptions {
  int limit = 9;
};

targets::VerbOutcome verify_toy(const VerbCall& call) {
  VerbResult result = verbs::empty_result(call.command);
  PropertyVerdict verdict{.property = "small", .verdict = Verdict::kHolds, .strength = Strength::kExhaustive};
  std::ifstream in(result.file);
  if (!in) throw InputError(result.file, "", "expected a readable file, found none");
  for (int number = 0; in >> number; ++result.metrics["numbers"])
    if (number > call.command.own<ToyOptions>().limit)
      verdict = {"small", Verdict::kViolated, 0, fmt::format("<{}> is too large", number)};
  if (!in.eof()) throw InputError(result.file, "", "expected whole numbers");
  result.verdicts.push_back(verdict);
  experiment::add_scope({.on = {}, .off = {}, .limits = {{"file", "the numbers of one file"}}}, result);
  return {std::move(result)};
}

targets::Target open_toy(Command command) {
  static constexpr targets::Target::Verb kVerbs[] = {{"verify", verify_toy}, {"explore", verify_toy}};
  return {std::move(command), kVerbs};
}

void declare_toy_options(CLI::App& app, Command& command) {
  app.get_subcommand("verify")->add_option("--limit", command.own<ToyOptions>().limit, "the largest number allowed");
}

const targets::TargetType kToyTarget{"a toy", open_toy, declare_toy_options};

}  // namespace
}  // namespace parley::cli

int main(int argc, char** argv) {
  parley::targets::add_input_kind({"a toy", &parley::cli::kToyTarget, ".toy", nullptr, "verify tour explore", "table"});
  return parley::cli::run_command(argc, argv);
}

#include "targets/first_order/options.hpp"

#include "targets/core/option_checks.hpp"
#include "verbs/verify/verify_command.hpp"

namespace parley::targets {
namespace {

void declare_first_order_options(CLI::App& app, Command& command) {
  app.get_subcommand("verify")->add_flag("--infer", command.own<verbs::VerifyCommand>().infer,
                                         "search for the missing invariants of a .pyv model");
}

}  // namespace

const TargetType kFirstOrderTarget{"a first-order model", open_in_plugin<FirstOrderPlugin>, declare_first_order_options,
                                   "--vacuity --certificate"};

bool is_first_order_model(const std::filesystem::path& file) {
  const std::string extension = file.extension().string();
  if (extension != ".ta" && extension != ".eta" && extension != ".tla" && extension != ".pyv")
    throw InputError(file.string(), "",
                     "expected the extension .ta, .eta, .qnt, .tla or .pyv, found '" + extension + "'");
  return extension == ".pyv";
}

bool names_first_order_models(const Command& command) {
  const bool pyv = is_first_order_model(command.files.front());
  for (const std::filesystem::path& file : command.files)
    if (is_first_order_model(file) != pyv)
      throw InputError(file.string(), "", "expected .pyv models or threshold automata in one call, found both");
  const auto refuse = [&](bool given, const char* option) {
    if (given) throw InputError(option, "", pyv ? "applies only to threshold automata" : "applies only to .pyv models");
  };
  const verbs::VerifyCommand& asked = command.own<verbs::VerifyCommand>();
  refuse(!pyv && asked.infer, "--infer");
  refuse(!pyv && asked.depth.has_value(), "--depth");
  refuse(pyv && !asked.resilience.empty(), "--resilience");
  refuse(pyv && asked.tightest, "--tightest");
  refuse(pyv && !command.engine.empty() && command.engine != "auto", "--engine");
  if (pyv && asked.certificate.extension() == ".smt2")
    throw InputError("--certificate", "", "expected a folder, because a .pyv model has many queries");
  return pyv;
}

}  // namespace parley::targets

#include "targets/specs/tlc/loading_errors.hpp"

#include "models/finite/tla/embedded_config.hpp"
#include "support/function_ref.hpp"
#include "support/text_file.hpp"
#include "targets/specs/algorithms.hpp"
#include "targets/specs/front_ends.hpp"
#include "targets/specs/loading.hpp"

namespace parley::targets::tlc {
namespace {

bool is_refused(FunctionRef<void()> stage) try {
  stage();
  return false;
} catch (const InputError&) {
  return true;
}

// `faults` follow the files as SANY's would.
void tell_parsing(const std::set<std::string>& files, const std::string& faults, const Messages& messages) {
  messages.mark(Message::kParsingStart, "Starting SANY...");
  for (const std::string& file : files)
    messages.listener.answer(
        fmt::format("Parsing file {}\n", std::filesystem::absolute(file).lexically_normal().string()));
  messages.listener.answer(faults);
  messages.mark(Message::kParsingEnd, "SANY finished.");
  messages.tell(Message::kStarting, fmt::format("Starting... ({})", time_stamp()));
}

Status tell_bad_module(const InputError& error, const Messages& messages) {
  std::string place = error.place();
  if (place.starts_with("line ") && place.find("column") == std::string::npos) place += ", column 1";
  tell_parsing({error.file()},
               fmt::format("***Parse Error***\n{}{} in {}\n", error.expectation(), place.empty() ? "" : " at " + place,
                           error.file()),
               messages);
  messages.error(Message::kParsingFailed, "Parsing or semantic analysis failed.");
  return Status::kBadModule;
}

}  // namespace

void tell_modules(const finite::Spec& spec, const Messages& messages) {
  std::set<std::string_view> places;
  for (const finite::ExprNode& node : spec.nodes) places.insert(node.place.file);
  std::set<std::string> files;
  for (const std::string_view file : places)
    if (std::error_code built_in; file.ends_with(".tla") && std::filesystem::exists(file, built_in))
      files.emplace(file);
  tell_parsing(files, "", messages);
}

Status tell_loading_error(const InputError& error, const Command& command, const Messages& messages,
                          const std::atomic<bool>& stop) {
  constexpr std::size_t kMostConfigurationMib = 64;
  const std::filesystem::path& module = command.files[0];
  std::filesystem::path configuration = command.own<FiniteCommand>().config;
  if (configuration.empty()) configuration = std::filesystem::path(module).replace_extension(".cfg");
  finite::pluscal::Modules algorithms = algorithms_for(command.own<FiniteCommand>());
  if (!error.file().ends_with(".cfg") &&
      is_refused([&] { tree_of_tla(module, command.own<FiniteCommand>().tlc, algorithms, stop); }))
    return tell_bad_module(error, messages);
  tell_parsing({module}, "", messages);
  finite::Spec spec;
  if (std::string digest; !is_refused([&] { read_problem(command, spec, digest, stop); })) {
    const std::string place = error.place() + " of module " + std::filesystem::path(error.file()).stem().string();
    if (error.expectation().ends_with("this assumption"))
      messages.error(Message::kFalseAssumption, fmt::format("Assumption {} is false.", place));
    else
      messages.error(Message::kUndefinedAssumption,
                     fmt::format("Evaluating assumption {} failed.\n{}", place, error.expectation()));
    return Status::kAssumption;
  }
  messages.error(Message::kGeneral, error.what());
  const bool is_unreadable = is_refused([&] {
    std::string text = support::read_text_file(configuration, kMostConfigurationMib);
    if (configuration.extension() == ".tla") text = finite::embedded_config(text, configuration.native());
    read_tlc_config(text, configuration.native(), spec);
  });
  return is_unreadable || !error.expectation().starts_with("expected") ? Status::kOther : Status::kBadConfiguration;
}

}  // namespace parley::targets::tlc

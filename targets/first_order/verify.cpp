#include "checker/inductive/verify.hpp"

#include <algorithm>
#include <utility>

#include "checker/inductive/infer.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/kept_files.hpp"
#include "models/first_order/reader.hpp"
#include "models/first_order/run_drawing.hpp"
#include "models/first_order/run_text.hpp"
#include "models/readers/ta_reader.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"
#include "targets/first_order/first_order_run.hpp"
#include "targets/first_order/options.hpp"
#include "verbs/verify/verify_command.hpp"
#include "verbs/verify/verify_models.hpp"

namespace parley::targets {
namespace {

constexpr double kSecondsPerPyv = 600;
constexpr double kInferenceShare = 0.9;

struct PyvFile {
  std::string path;
  std::string label;  // unique within the command
  std::string text;
  first_order::Model model = {};
};

std::vector<PyvFile> read_pyv_files(const Command& command) {
  std::vector<PyvFile> files;
  for (const std::filesystem::path& path : command.files) {
    PyvFile file{path.string(), path.stem().string(), read_model_text(path)};
    while (std::ranges::count(files, file.label, &PyvFile::label) > 0)
      file.label += fmt::format(".{}", files.size() + 1);
    file.model = first_order::read_pyv(file.text, file.path);
    const std::vector<std::string> names = first_order::property_names(file.model);
    if (names.empty()) throw InputError(file.path, "", "expected a safety, invariant, theorem or trace, found none");
    for (const std::string& spec : command.own<verbs::VerifyCommand>().specs)
      if (std::ranges::count(names, spec) == 0)
        throw InputError(file.path, "", fmt::format("expected a property such as '{}', found '{}'", names[0], spec));
    files.push_back(std::move(file));
  }
  return files;
}

class PyvVerification {
 public:
  explicit PyvVerification(const VerbCall& call) : command_(call.command), listener_(call.listener) {}

  void verify(PyvFile& file, double seconds, const std::stop_token& stop) {
    first_order::Options options{{deadline_after(seconds), stop, command_.threads, result_.seed},
                                 command_.own<verbs::VerifyCommand>().specs};
    options.depth = command_.own<verbs::VerifyCommand>().depth.value_or(options.depth);
    options.certificates = !command_.own<verbs::VerifyCommand>().certificate.empty();
    if (command_.own<verbs::VerifyCommand>().vacuity) options.vacuity_seconds = seconds;
    if (command_.own<verbs::VerifyCommand>().infer)
      infer(file, {deadline_after(kInferenceShare * seconds), stop, 1, result_.seed});
    const first_order::Report report = first_order::verify(file.model, options);
    for (const std::string& warning : report.warnings) {
      support::complain(fmt::format("warning: {}: {}", file.path, warning));
      result_.details["warnings"].push_back(fmt::format("{}: {}", file.path, warning));
    }
    for (const first_order::Finding& finding : report.findings) add(file, finding);
    for (const first_order::Certificate& proof : report.certificates)
      write(command_.own<verbs::VerifyCommand>().certificate / fmt::format("{}-{}.smt2", file.label, proof.name),
            proof.smt2);
    if (options.certificates)
      listener_.tell(fmt::format("certificates: {} in {}\n", report.certificates.size(),
                                 command_.own<verbs::VerifyCommand>().certificate.string()));
  }

  VerbOutcome conclude(double seconds) {
    result_.seconds = seconds;
    result_.metrics["specifications"] = static_cast<double>(result_.verdicts.size());
    return {.result = result_, .listing = VerbOutcome::Listing::kTold, .failure = write_error_};
  }

 private:
  // A failure is reported at the end, so that it costs no verdict.
  bool write(const std::filesystem::path& path, const std::string& text) {
    try {
      if (path.extension() == ".pyv" && experiment::has_other_text(path, text)) experiment::move_aside({path});
      experiment::write_text(path, text);
      return true;
    } catch (const EnvironmentError& error) {
      write_error_ = error.what();
      return false;
    }
  }

  // The verdicts come from reading the extended text, so they do not depend on the inference being right.
  void infer(PyvFile& file, const first_order::Resources& resources) {
    const first_order::Inference inference = first_order::infer(file.model, resources);
    result_.metrics["inferred_invariants"] += static_cast<double>(std::ranges::count(inference.text, '\n'));
    if (!inference.found) return listener_.tell("# no inductive strengthening found\n");
    listener_.tell(inference.text);
    file.text.append("\n").append(inference.text);
    const std::filesystem::path path = command_.out / (file.label + ".inferred.pyv");
    if (write(path, file.text)) listener_.tell(fmt::format("# model with inferred invariants: {}\n", path.string()));
    file.model = first_order::read_pyv(file.text, path.string());
  }

  void add(const PyvFile& file, const first_order::Finding& finding) {
    const std::string name = command_.files.size() > 1 ? file.label + "." + finding.property : finding.property;
    result_.verdicts.push_back({name, finding.verdict, finding.seconds, finding.note, "inductive"});
    result_.verdicts.back().strength = Strength::kProved;
    listener_.decided(file.path, {finding.property, finding.verdict, finding.seconds, finding.note});
    const std::string stem = (command_.out / (file.label + "-" + finding.property)).string();
    const std::string drawing = stem + ".svg";
    const std::string evidence = stem + std::string(kFirstOrderRunSuffix);
    experiment::move_aside({evidence, drawing});
    if (!finding.counterexample) return;
    const first_order::Run& run = *finding.counterexample;
    const first_order::Model& model = finding.extended ? *finding.extended : file.model;
    listener_.tell(first_order::to_table(model, run));
    if (write(drawing, first_order::to_svg(model, run))) listener_.tell(fmt::format("drawing: {}\n", drawing));
    if (finding.verdict != Verdict::kViolated) return;
    if (!write(evidence, first_order_run_text(file.text, finding.property, run))) return;
    result_.verdicts.back().evidence = evidence;
    listener_.tell(fmt::format("counterexample: {}\n", evidence));
  }

  const Command& command_;
  verbs::Listener& listener_;
  VerbResult result_ = verbs::empty_result(command_);
  std::string write_error_;
};

VerbOutcome verify_pyv(const VerbCall& call) {
  const Command& command = call.command;
  verbs::keep_freed_memory();
  names_first_order_models(command);  // refuses the files and options of automata
  const auto elapsed = [begin = std::chrono::steady_clock::now()] {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  };
  const experiment::StopRelay relay(call.stop);
  std::vector<PyvFile> files = read_pyv_files(command);
  PyvVerification verification(call);
  for (std::size_t i = 0; i < files.size(); ++i) {
    const double share = (command.timeout_seconds - elapsed()) / static_cast<double>(files.size() - i);
    verification.verify(files[i], command.timeout_seconds > 0 ? share : kSecondsPerPyv, relay.token());
  }
  return verification.conclude(elapsed());
}

}  // namespace

Target open_first_order(Command command) {
  static constexpr Target::Verb kVerbs[] = {{"replay", replay_first_order_run}, {"verify", verify_pyv}};
  return {std::move(command), kVerbs};
}

}  // namespace parley::targets

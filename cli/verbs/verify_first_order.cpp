#include "cli/verbs/verify_first_order.hpp"

#include <algorithm>
#include <utility>

#include "checker/inductive/infer.hpp"
#include "checker/inductive/verify.hpp"
#include "cli/output.hpp"
#include "cli/result/ending.hpp"
#include "cli/verbs/first_order_run.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/kept_files.hpp"
#include "models/first_order/reader.hpp"
#include "models/first_order/run_drawing.hpp"
#include "models/first_order/run_text.hpp"
#include "models/readers/ta_reader.hpp"
#include "support/error.hpp"

namespace parley::cli {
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
    for (const std::string& spec : command.specs)
      if (std::ranges::count(names, spec) == 0)
        throw InputError(file.path, "", fmt::format("expected a property such as '{}', found '{}'", names[0], spec));
    files.push_back(std::move(file));
  }
  return files;
}

class PyvVerification {
 public:
  explicit PyvVerification(const Command& command)
      : command_(command), result_(empty_result("verify", command.files.front(), command.seed.value_or(1))) {}

  void verify(PyvFile& file, double seconds, const std::stop_token& stop) {
    first_order::Options options{{deadline_after(seconds), stop, command_.threads, result_.seed}, command_.specs};
    options.depth = command_.depth.value_or(options.depth);
    options.certificates = !command_.certificate.empty();
    if (command_.vacuity) options.vacuity_seconds = seconds;
    if (command_.infer) infer(file, {deadline_after(kInferenceShare * seconds), stop, 1, result_.seed});
    const first_order::Report report = first_order::verify(file.model, options);
    for (const std::string& warning : report.warnings) {
      complain(fmt::format("warning: {}: {}", file.path, warning));
      result_.details["warnings"].push_back(fmt::format("{}: {}", file.path, warning));
    }
    for (const first_order::Finding& finding : report.findings) add(file, finding);
    for (const first_order::Certificate& proof : report.certificates)
      write(command_.certificate / fmt::format("{}-{}.smt2", file.label, proof.name), proof.smt2);
    if (options.certificates)
      print(fmt::format("certificates: {} in {}\n", report.certificates.size(), command_.certificate.string()));
    flush_output();
  }

  int conclude(double seconds) {
    result_.seconds = seconds;
    result_.metrics["specifications"] = static_cast<double>(result_.verdicts.size());
    return end_verb(command_, result_, [&] {
      if (!write_error_.empty()) throw EnvironmentError(write_error_);
    });
  }

 private:
  void print(const std::string& text) const {
    if (!command_.quiet) say_text(text);
  }

  // A failure is reported at the end, so that it costs no verdict.
  bool write(const std::filesystem::path& path, const std::string& text) {
    try {
      if (path.extension() == ".pyv" && has_other_text(path, text)) move_aside({path});
      write_text(path, text);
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
    if (!inference.found) return print("# no inductive strengthening found\n");
    print(inference.text);
    file.text.append("\n").append(inference.text);
    const std::filesystem::path path = command_.out / (file.label + ".inferred.pyv");
    if (write(path, file.text)) print(fmt::format("# model with inferred invariants: {}\n", path.string()));
    file.model = first_order::read_pyv(file.text, path.string());
  }

  void add(const PyvFile& file, const first_order::Finding& finding) {
    const std::string name = command_.files.size() > 1 ? file.label + "." + finding.property : finding.property;
    result_.verdicts.push_back({name, finding.verdict, finding.seconds, finding.note, "inductive"});
    result_.verdicts.back().strength = Strength::kProved;
    print(fmt::format("{} {} {} {:.3f}{}{}\n", file.path, finding.property, to_string(finding.verdict), finding.seconds,
                      finding.note.empty() ? "" : "  # ", finding.note));
    const std::string stem = (command_.out / (file.label + "-" + finding.property)).string();
    const std::string drawing = stem + ".svg";
    const std::string evidence = stem + std::string(kFirstOrderRunSuffix);
    move_aside({evidence, drawing});
    if (!finding.counterexample) return;
    const first_order::Run& run = *finding.counterexample;
    const first_order::Model& model = finding.extended ? *finding.extended : file.model;
    print(first_order::to_table(model, run));
    if (write(drawing, first_order::to_svg(model, run))) print(fmt::format("drawing: {}\n", drawing));
    if (finding.verdict != Verdict::kViolated) return;
    if (!write(evidence, first_order_run_text(file.text, finding.property, run))) return;
    result_.verdicts.back().evidence = evidence;
    print(fmt::format("counterexample: {}\n", evidence));
  }

  const Command& command_;
  VerbResult result_;
  std::string write_error_;
};

}  // namespace

int verify_first_order(const Command& command, const std::atomic<bool>& stop) {
  const auto elapsed = [begin = std::chrono::steady_clock::now()] {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  };
  const StopRelay relay(stop);
  std::vector<PyvFile> files = read_pyv_files(command);
  PyvVerification verification(command);
  for (std::size_t i = 0; i < files.size(); ++i) {
    const double share = (command.timeout_seconds - elapsed()) / static_cast<double>(files.size() - i);
    verification.verify(files[i], command.timeout_seconds > 0 ? share : kSecondsPerPyv, relay.token());
  }
  return verification.conclude(elapsed());
}

}  // namespace parley::cli

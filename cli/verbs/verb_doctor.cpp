// `doctor`: tries what each optional feature needs of this machine, and says how to get what is missing.
#include <charconv>
#include <fmt/format.h>
#include <optional>
#include <sched.h>
#include <sys/mount.h>
#include <sys/personality.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/verbs/verbs.hpp"
#include "gpu/backend.hpp"
#include "modules/installation.hpp"
#include "modules/tool.hpp"
#include "modules/toolchain.hpp"
#include "support/environment.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"

namespace parley::cli {
namespace {

struct OptionalFeature {
  std::string name;
  std::string purpose;
  std::string remedy;  // empty if it works
};

bool succeeds_in_child(bool (*attempt)()) {
  const pid_t child = fork();
  if (child == 0) _exit(attempt() ? 0 : 1);
  int status = -1;
  return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

std::optional<std::string> output_if_it_runs(const std::vector<std::string>& words) {
  try {
    modules::ToolRun run = modules::run_until_stopped(words, nullptr);
    if (run.status != 0) return std::nullopt;
    return std::move(run.output);
  } catch (const EnvironmentError&) {
    return std::nullopt;
  }
}

std::string unless_it_runs(const std::vector<std::string>& words, const std::string& remedy) {
  return output_if_it_runs(words) ? "" : remedy;
}

// The program prints its release 1.x as `prefix` and then x.
std::string unless_it_is_recent(const std::vector<std::string>& words, std::string_view prefix, int least_minor,
                                const std::string& remedy) {
  const std::optional<std::string> output = output_if_it_runs(words);
  if (!output) return remedy;
  int minor = -1;
  if (const std::size_t at = output->find(prefix); at != std::string::npos)
    std::from_chars(output->data() + at + prefix.size(), output->data() + output->size(), minor);
  if (minor >= least_minor) return "";
  if (minor < 0) return fmt::format("cannot tell the release of {}; use 1.{} or later", words.front(), least_minor);
  return fmt::format("{} is 1.{}; install 1.{} or later", words.front(), minor, least_minor);
}

std::string remedy_for_rust() {
  const std::string for_cargo = unless_it_runs({"cargo", "--version"}, "apt install cargo");
  const std::string compiler = variable_or("RUSTC", "rustc");
  return for_cargo.empty() ? unless_it_is_recent({compiler, "-V"}, "rustc 1.", 63, "apt install rustc") : for_cargo;
}

std::string remedy_for_compiler() try {
  std::vector<std::string> words = modules::compiler_command();
  if (words.empty()) return "use a whole installation of Parley";
  const std::vector<std::string> compiler = words;
  for (const char* header : {"boost/unordered/unordered_flat_map.hpp", "fmt/format.h", "nlohmann/json.hpp"})
    words.insert(words.end(), {"-include", header});
  words.insert(words.end(), {"-c", "-x", "c++", "/dev/null", "-o", "/dev/null"});
  std::string remedy =
      unless_it_runs(words, words.front() + " fails; it needs GCC 16, libfmt-dev, nlohmann-json3-dev and Boost 1.81");
  if (remedy.empty()) modules::describe_toolchain(compiler);  // refuses one that is too old
  return remedy;
} catch (const EnvironmentError& refusal) {
  return refusal.what();
}

std::string remedy_for_tracer() {
  const bool is_at_hand =
      !modules::installation().build.empty() || exists(modules::installation().modules / "parley-tracer");
  return is_at_hand ? "" : "build Parley with libseccomp-dev";
}

std::string remedy_for_virtual_time() {
#ifdef __x86_64__
  const auto be_traced = [] {
    return personality(ADDR_NO_RANDOMIZE) >= 0 && ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0;
  };
  if (succeeds_in_child(be_traced)) return remedy_for_tracer();
  return "set kernel.yama.ptrace_scope below 2; in Docker, add --cap-add SYS_PTRACE --security-opt seccomp=unconfined";
#else
  return "use an x86-64 machine";
#endif
}

std::string remedy_for_servers() {
  const auto enter_namespaces = [] {
    return unshare(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET) == 0 && succeeds_in_child([] {
             return mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) == 0;
           });
  };
  if (succeeds_in_child(enter_namespaces)) return remedy_for_tracer();
  return "allow user namespaces (attack --servers names the setting); in Docker, add --privileged";
}

std::vector<OptionalFeature> optional_features() {
  const std::string no_cuda = gpu::cuda_absence();
  return {
      {"python", "protocols in Python",
       unless_it_runs({variable_or("PARLEY_PYTHON", "python3"), "-c", "import sys; assert sys.version_info >= (3, 11)"},
                      "apt install python3, or name Python 3.11 or later in PARLEY_PYTHON")},
      {"cpp", "protocols in C++", remedy_for_compiler()},
      {"go", "libraries in Go", unless_it_is_recent({"go", "version"}, " go1.", 19, "apt install golang-go")},
      {"rust", "libraries in Rust", remedy_for_rust()},
      {"virtual_time", "--virtual-time", remedy_for_virtual_time()},
      {"servers", "--servers", remedy_for_servers()},
      {"tla", "the TLA+ tools, conform --tlc",
       unless_it_runs({"java", "-cp", variable_or("PARLEY_TLC", "/dev/null"), "--dry-run", "tla2sany.xml.XMLExporter"},
                      unless_it_runs({"java", "-version"}, "apt install default-jre-headless, and ") +
                          "name tla2tools.jar in PARLEY_TLC")},
      {"quint", "specifications in Quint",
       unless_it_runs({variable_or("PARLEY_QUINT", "quint"), "--version"},
                      "npm install -g @informalsystems/quint, or name the program in PARLEY_QUINT")},
      {"cvc5", "a second solver for certificates", unless_it_runs({"cvc5", "--version"}, "apt install cvc5")},
      {"gdb", "replay --break in C++", unless_it_runs({"gdb", "--version"}, "apt install gdb")},
      {"ssh", "--hosts", unless_it_runs({"ssh", "-V"}, "apt install openssh-client")},
      {"cuda", "kernels on a GPU", no_cuda.empty() ? "" : no_cuda + " (docs/gpu.md)"}};
}

}  // namespace

int run_doctor(const Command& command) {
  VerbResult result;
  result.verb = command.verb;
  result.facts["examples"] = modules::installation().data / "examples";
  if (!command.quiet)
    support::say("Built-in protocols and proofs need nothing more. Examples: {}\n", result.facts["examples"]);
  for (const auto& [name, purpose, remedy] : optional_features()) {
    result.facts[name] = remedy.empty() ? "works" : "missing: " + remedy;
    if (!command.quiet) support::say("{:<33} {}\n", purpose, result.facts[name]);
  }
  if (!command.quiet)
    support::say("\nWithout root, conda-forge has python, go, rust, openjdk, nodejs, gdb and openssh.\n");
  experiment::store(result, {}, command.json);
  return experiment::kExitHolds;
}

}  // namespace parley::cli

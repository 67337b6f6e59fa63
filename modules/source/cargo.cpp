#include "modules/source/cargo.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <sstream>

#include "experiment/result.hpp"
#include "modules/build_cache.hpp"
#include "modules/tool.hpp"
#include "support/document_file.hpp"
#include "support/error.hpp"
#include "support/lenient_json.hpp"

namespace parley::modules {
namespace {

// Runs cargo in the folder, whose configuration then applies, and returns its messages.
std::vector<nlohmann::json> cargo_messages(const std::filesystem::path& folder, std::vector<std::string> words) {
  words.insert(words.begin(), {"env", "-C", folder});
  words.emplace_back("--message-format=json-render-diagnostics");
  std::istringstream lines(tool_output(words, "cannot build " + folder.string()));
  std::vector<nlohmann::json> messages;
  for (std::string line; std::getline(lines, line);) messages.push_back(nlohmann::json::parse(line, nullptr, false));
  return messages;
}

// The word after `label` in the output of cargo -vV.
std::string word_after(const std::string& label, const std::string& version) {
  std::istringstream words(version);
  std::string word;
  while (words >> word && word != label) continue;
  words >> word;
  return word;
}

// Cargo takes its flags from the first of four sources that has any, so adding to one would hide the user's or be
// hidden. It tells its choice only to a build script, so an empty crate is checked to hear it.
std::string users_rustflags(const std::filesystem::path& folder, const std::string& target) {
  const BuildCache cache;
  // Made anew, since older releases of cargo would repeat their last answer.
  experiment::write_text(cache.draft("src/lib.rs"), "//! Empty.\n");
  experiment::write_text(cache.draft("build.rs"), R"(fn main() {
    println!("cargo:rustc-env=FLAGS={}", std::env::var("CARGO_ENCODED_RUSTFLAGS").unwrap());
})");
  experiment::write_text(cache.draft("Cargo.toml"), "[package]\nname = 'rustflags'\nversion = '0.0.0'\n[workspace]\n");
  for (const nlohmann::json& message :
       cargo_messages(folder, {"cargo", "check", "--offline", "--target", target, "--manifest-path",
                               cache.draft("Cargo.toml"), "--target-dir", cache.draft("target")}))
    if (support::text_or_empty(message, "reason") == "build-script-executed") return message.at("env").at(0).at(1);
  throw EnvironmentError("cargo did not tell the rustflags of " + folder.string());
}

std::vector<std::string> cargo_build_command(const std::filesystem::path& folder) {
  // An older copy of the kit does not take the counters.
  if (!exists(folder / "parley/src/coverage.rs")) return {"cargo", "build"};
  const std::string version = tool_output({"env", "-C", folder, "cargo", "-vV"}, "cannot build " + folder.string());
  // With a named target, cargo keeps the flags from build scripts and macros, which would not link with counters.
  const std::string target = word_after("host:", version);
  // Counters for coverage, and the seed of tokio's select!.
  std::vector<std::string> flags{"-Cpasses=sancov-module",
                                 "-Cllvm-args=-sanitizer-coverage-level=2 -sanitizer-coverage-prune-blocks=0 "
                                 "-sanitizer-coverage-inline-bool-flag -sanitizer-coverage-pc-table",
                                 "--cfg=tokio_unstable"};
  const std::string theirs = users_rustflags(folder, target);
  // LLVM refuses an option that is given twice.
  if (theirs.find("-sanitizer-coverage-") != std::string::npos) flags.erase(flags.begin(), flags.end() - 1);
  // LLVM 14 crashes as it tracks the variables of optimized code with counters. Debian pairs it with cargo 1.65.
  if (word_after("release:", version).starts_with("1.6") && theirs.find("variable-locations") == std::string::npos)
    flags.emplace_back("-Cllvm-args=-experimental-debug-variable-locations=false");
  if (!theirs.empty()) flags.push_back(theirs);
  return {fmt::format("CARGO_ENCODED_RUSTFLAGS={}", fmt::join(flags, "\x1f")), "cargo", "build", "--target", target};
}

// Cargo builds the folder's crate, which need not contain the file that was named.
void require_compiled(const std::filesystem::path& file, std::filesystem::path program) {
  if (!exists(program += ".d")) return;  // a rule of make, with the program's local sources
  for (const std::string& source : parse_dependencies(support::read_file(program)))
    if (std::error_code absent; equivalent(file, source, absent)) return;
  throw InputError(file.string(), "", "Cargo.toml builds a program without this file");
}

}  // namespace

std::filesystem::path built_by_cargo(const std::filesystem::path& folder, const std::filesystem::path& source) {
  std::set<std::string> programs;
  for (const nlohmann::json& message : cargo_messages(folder, cargo_build_command(folder)))
    programs.insert(support::text_or_empty(message, "executable"));
  programs.erase("");
  if (programs.size() != 1)
    throw InputError(folder.string(), "",
                     fmt::format("expected one program, found [{}]; name one", fmt::join(programs, ", ")));
  if (!is_directory(source)) require_compiled(source, *programs.begin());
  return *programs.begin();
}

}  // namespace parley::modules

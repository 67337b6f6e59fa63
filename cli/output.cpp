#include "cli/output.hpp"

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <string>
#include <system_error>
#include <unistd.h>

#include "support/document_file.hpp"
#include "support/error.hpp"
#include "verbs/verify/verify_command.hpp"

namespace parley::cli {

namespace {

// The folder that exists of those that lead to `path`.
std::filesystem::path existing_ancestor(const std::filesystem::path& path) {
  std::error_code error;
  std::filesystem::path folder = std::filesystem::absolute(path.empty() ? "." : path, error);
  while (folder.has_relative_path() && !std::filesystem::exists(folder, error)) folder = folder.parent_path();
  return folder;
}

// Only a trial tells: root has every permission in /proc, and can make nothing there.
bool takes_files(const std::filesystem::path& folder) {
  std::string trial = existing_ancestor(folder) / "parley-XXXXXX";
  return mkdtemp(trial.data()) != nullptr && rmdir(trial.c_str()) == 0;
}

bool takes_text(const std::filesystem::path& file) {
  std::error_code error;
  if (!std::filesystem::exists(file, error)) return takes_files(file.parent_path());
  if (support::is_idle_pipe(file)) return false;
  return !std::filesystem::is_directory(file, error) && access(file.c_str(), W_OK) == 0;
}

// A file where the name ends in .smt2, else a folder.
bool takes_certificates(const std::filesystem::path& path) {
  return path.extension() == ".smt2" ? takes_text(path) : takes_files(path);
}

}  // namespace

void check_outputs(const Command& command) {
  if (command.out_given && !takes_files(command.out))
    throw EnvironmentError("cannot make the folder " + command.out.string() + ": choose another with --out");
  const verbs::VerifyCommand& given = command.own<verbs::VerifyCommand>();
  if (!given.certificate.empty() && !takes_certificates(given.certificate))
    throw EnvironmentError("cannot write to " + given.certificate.string() + ": choose another with --certificate");
  if (command.json && command.json != "-" && !takes_text(*command.json))
    throw EnvironmentError("cannot write " + command.json->string() + ": choose another file with --json");
}

}  // namespace parley::cli

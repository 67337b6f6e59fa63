#include "support/spawn.hpp"

#include <algorithm>
#include <csignal>
#include <fcntl.h>
#include <spawn.h>
#include <unistd.h>

namespace parley {
namespace {

std::vector<char*> null_terminated(std::vector<std::string>& words) {
  std::vector<char*> pointers(words.size() + 1, nullptr);
  std::ranges::transform(words, pointers.begin(), [](std::string& word) { return word.data(); });
  return pointers;
}

void redirect_stream(posix_spawn_file_actions_t& actions, int target, const SpawnOptions::Stream& stream) {
  if (const int* descriptor = std::get_if<int>(&stream))
    posix_spawn_file_actions_adddup2(&actions, *descriptor, target);
  if (const auto* file = std::get_if<std::string>(&stream); file != nullptr && !file->empty())
    posix_spawn_file_actions_addopen(&actions, target, file->c_str(),
                                     target == STDIN_FILENO ? O_RDONLY : O_WRONLY | O_CREAT | O_APPEND, 0644);
}

}  // namespace

int spawn_process(std::vector<std::string> words, SpawnOptions options, pid_t& pid) {
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  redirect_stream(actions, STDIN_FILENO, options.input);
  redirect_stream(actions, STDOUT_FILENO, options.output);
  redirect_stream(actions, STDERR_FILENO, options.errors);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t signals;
  sigemptyset(&signals);
  posix_spawnattr_setsigmask(&attributes, &signals);
  if (options.resets_sigpipe) sigaddset(&signals, SIGPIPE);
  posix_spawnattr_setsigdefault(&attributes, &signals);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  const std::string& program = options.program.empty() ? words.front() : options.program;
  pid_t started = -1;
  const int error = posix_spawnp(&started, program.c_str(), &actions, &attributes, null_terminated(words).data(),
                                 options.environment ? null_terminated(*options.environment).data() : environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  if (error == 0) pid = started;
  return error;
}

}  // namespace parley

// Chromium without a window, driven over a pipe by the DevTools protocol: messages are JSON, each ended by a zero byte.
#pragma once

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <stdexcept>
#include <string>
#include <sys/wait.h>
#include <unistd.h>
#include <vector>

#include <nlohmann/json.hpp>

#include "tests/cli/temp_folder.hpp"

extern char** environ;

namespace parley::cli {

// Where Debian's package chromium puts it; empty where it is not installed.
inline std::string chromium() {
  for (const char* path : {"/usr/bin/chromium", "/usr/bin/chromium-browser", "/snap/bin/chromium"})
    if (access(path, X_OK) == 0) return path;
  return {};
}

class Browser {
 public:
  Browser(const std::string& program, const std::string& url) {
    std::array<int, 2> commands{};
    std::array<int, 2> answers{};
    if (pipe2(commands.data(), O_CLOEXEC) != 0 || pipe2(answers.data(), O_CLOEXEC) != 0)
      throw std::runtime_error("no pipe");
    start(program, commands[0], answers[1]);
    close(commands[0]);
    close(answers[1]);
    out_ = commands[1];
    in_ = answers[0];
    const std::string target = call("Target.createTarget", {{"url", "about:blank"}}).at("targetId");
    session_ = call("Target.attachToTarget", {{"targetId", target}, {"flatten", true}}).at("sessionId");
    call("Page.enable", nlohmann::json::object());
    call("Page.navigate", {{"url", url}});
    while (!is_loaded_) note_event(nlohmann::json::parse(read_message()));
  }
  ~Browser() {
    close(out_);
    close(in_);
    kill(pid_, SIGKILL);
    waitpid(pid_, nullptr, 0);
  }
  Browser(const Browser&) = delete;
  Browser& operator=(const Browser&) = delete;

  // What the expression comes to in the page; of a promise, what that does.
  nlohmann::json evaluate(const std::string& expression) {
    const nlohmann::json told =
        call("Runtime.evaluate", {{"expression", expression}, {"awaitPromise", true}, {"returnByValue", true}});
    if (told.contains("exceptionDetails")) throw std::runtime_error(told.at("exceptionDetails").dump());
    return told.at("result").value("value", nlohmann::json());
  }

  // As the keyboard would: "ArrowDown", "Enter", "c".
  void press(const std::string& key) {
    nlohmann::json event{{"type", "keyDown"}, {"key", key}};
    if (key == "Enter") event.update({{"text", "\r"}, {"windowsVirtualKeyCode", 13}});
    call("Input.dispatchKeyEvent", event);
    event["type"] = "keyUp";
    event.erase("text");
    call("Input.dispatchKeyEvent", event);
  }

 private:
  static constexpr std::chrono::seconds kPatience{60};

  void start(const std::string& program, int commands, int answers) {
    std::vector<std::string> words{program,
                                   "--headless=new",
                                   "--no-sandbox",
                                   "--disable-gpu",
                                   "--disable-dev-shm-usage",
                                   "--no-first-run",
                                   "--remote-debugging-pipe",
                                   "--user-data-dir=" + folder_.path().string()};
    std::vector<char*> argv;
    for (std::string& word : words) argv.push_back(word.data());
    argv.push_back(nullptr);
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    // The program reads 3 and writes 4. `answers` is the last of four new descriptors, so it is neither of them.
    posix_spawn_file_actions_adddup2(&actions, commands, 3);
    posix_spawn_file_actions_adddup2(&actions, answers, 4);
    for (const int stream : {STDOUT_FILENO, STDERR_FILENO})
      posix_spawn_file_actions_addopen(&actions, stream, "/dev/null", O_WRONLY, 0);
    const int error = posix_spawn(&pid_, program.c_str(), &actions, nullptr, argv.data(), environ);
    posix_spawn_file_actions_destroy(&actions);
    if (error != 0) throw std::runtime_error("cannot start " + program);
  }

  nlohmann::json call(const std::string& method, const nlohmann::json& parameters) {
    nlohmann::json command{{"id", ++last_}, {"method", method}, {"params", parameters}};
    if (!session_.empty()) command["sessionId"] = session_;
    const std::string text = command.dump() + '\0';
    if (write(out_, text.data(), text.size()) != static_cast<ssize_t>(text.size()))
      throw std::runtime_error("the browser does not listen");
    for (;;) {
      const nlohmann::json answer = nlohmann::json::parse(read_message());
      if (answer.value("id", 0) != last_) {
        note_event(answer);
        continue;
      }
      if (answer.contains("error")) throw std::runtime_error(answer.at("error").dump());
      return answer.at("result");
    }
  }

  void note_event(const nlohmann::json& event) {
    is_loaded_ = is_loaded_ || event.value("method", "") == "Page.loadEventFired";
  }

  std::string read_message() {
    for (std::size_t end = 0; (end = buffer_.find('\0')) == std::string::npos;) {
      pollfd watched{in_, POLLIN, 0};
      if (poll(&watched, 1, static_cast<int>(std::chrono::milliseconds(kPatience).count())) <= 0)
        throw std::runtime_error("the browser does not answer");
      std::array<char, 65536> bytes{};
      const ssize_t count = read(in_, bytes.data(), bytes.size());
      if (count <= 0) throw std::runtime_error("the browser has ended");
      buffer_.append(bytes.data(), static_cast<std::size_t>(count));
    }
    const std::size_t end = buffer_.find('\0');
    std::string message = buffer_.substr(0, end);
    buffer_.erase(0, end + 1);
    return message;
  }

  TempFolder folder_;
  pid_t pid_ = -1;
  int out_ = -1;
  int in_ = -1;
  int last_ = 0;
  bool is_loaded_ = false;
  std::string session_;
  std::string buffer_;
};

}  // namespace parley::cli

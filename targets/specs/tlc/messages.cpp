#include "targets/specs/tlc/messages.hpp"

#include <array>
#include <ctime>

namespace parley::targets::tlc {

void Messages::print(Message code, int severity, std::string_view prefix, std::string_view text) const {
  if (is_tool)
    listener.answer(fmt::format("@!@!@STARTMSG {0}:{1} @!@!@\n{2}\n@!@!@ENDMSG {0} @!@!@\n", static_cast<int>(code),
                                severity, text));
  else
    listener.answer(fmt::format("{}{}\n", prefix, text));
}

void Messages::mark(Message code, std::string_view text) const {
  if (is_tool) tell(code, text);
}

void Messages::warn(std::string_view text) const {
  if (shows_warnings) print(Message::kGeneral, 3, "Warning: ", text);
}

void Messages::state(Message code, std::string_view text, std::string_view plain) const {
  print(code, 4, "", is_tool ? text : plain);
}

void Messages::finish() const {
  const auto spent = std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - begun_);
  const std::int64_t seconds = spent.count() / 1000;
  std::string duration = fmt::format("{:02}s", seconds % 60);
  if (seconds >= 60) duration = fmt::format("{:02}min {}", seconds / 60, duration);
  if (is_tool) duration = fmt::format("{}ms", spent.count());
  tell(Message::kFinished, fmt::format("Finished in {} at ({})", duration, time_stamp()));
}

std::string time_stamp() {
  const std::time_t now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  std::tm local{};
  localtime_r(&now, &local);
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%d %H:%M:%S", &local)};
}

}  // namespace parley::targets::tlc

#include "deploy/fleet/channel.hpp"

#include <array>
#include <cerrno>
#include <fcntl.h>
#include <unistd.h>
#include <utility>

#include "support/json_text.hpp"

namespace parley::deploy::hosts {

Channel::Channel(int input, int output) : input_(input), output_(output) {
  for (const int descriptor : {input, output}) fcntl(descriptor, F_SETFL, fcntl(descriptor, F_GETFL) | O_NONBLOCK);
}

Channel::~Channel() {
  close_output();
  if (input_ >= 0) close(input_);
}

void Channel::send(const nlohmann::json& message) {
  send_bytes(support::write_json(message) + '\n');
}

void Channel::send_bytes(std::string_view bytes) {
  if (output_ >= 0) outbox_ += bytes;
  flush();
}

void Channel::close_output() {
  if (output_ >= 0) close(std::exchange(output_, -1));
}

void Channel::flush() {
  while (has_unsent()) {
    const ssize_t written = write(output_, outbox_.data() + sent_, outbox_.size() - sent_);
    if (written < 0 && errno != EAGAIN && errno != EINTR) close_output();
    if (written <= 0) return;
    sent_ += static_cast<std::size_t>(written);
    if (has_unsent()) last_sign_ = Clock::now();
  }
  outbox_ = std::string();
  sent_ = 0;
}

void Channel::watch(std::vector<pollfd>& watched) const {
  if (input_ >= 0) watched.push_back({input_, POLLIN, 0});
  if (has_unsent()) watched.push_back({output_, POLLOUT, 0});
}

std::vector<nlohmann::json> Channel::exchange() {
  flush();
  std::size_t searched = inbox_.size();
  std::array<char, 16384> buffer{};
  while (input_ >= 0) {
    const ssize_t got = read(input_, buffer.data(), buffer.size());
    if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR)) close(std::exchange(input_, -1));
    if (got <= 0) break;
    inbox_.append(buffer.data(), static_cast<std::size_t>(got));
    last_sign_ = Clock::now();
  }
  std::vector<nlohmann::json> messages;
  std::size_t from = 0;
  for (std::size_t end = 0; (end = inbox_.find('\n', searched)) != std::string::npos; searched = from = end + 1) {
    const std::string_view line = std::string_view(inbox_).substr(from, end - from);
    if (support::nests_deeper_than(line, 2 * support::kDeepestDocument)) continue;
    nlohmann::json message = nlohmann::json::parse(line, nullptr, false);
    if (message.is_object()) messages.push_back(std::move(message));
  }
  inbox_.erase(0, from);
  return messages;
}

}  // namespace parley::deploy::hosts

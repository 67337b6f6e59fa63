// Frames on the socket to Parley, and the untyped part of the encoding.
#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <cxxabi.h>
#include <unistd.h>

#include "state.hpp"

namespace parley::kit::detail {
namespace {

struct Items {
  std::uint64_t count = 0;
  std::string bytes;
};

Items& reply() {
  static Items items;
  return items;
}

constinit bool has_greeted = false;

void send_frame(std::string_view frame) {
  std::fflush(stdout);  // Parley reads what a step has printed as soon as it has the reply
  std::string whole;
  for (int shift = 0; shift < 32; shift += 8) whole += static_cast<char>(frame.size() >> shift);
  for (std::string_view left = whole.append(frame); !left.empty();) {
    const ssize_t count = ::write(STDIN_FILENO, left.data(), left.size());
    if (count < 0 && errno != EINTR) _exit(0);
    left.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  }
}

}  // namespace

void put_number(std::string& out, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) out += static_cast<char>(number | 0x80);
  out += static_cast<char>(number);
}

void put_blob(std::string& out, std::string_view blob) {
  put_number(out, blob.size());
  out += blob;
}

std::string_view Reader::take(std::uint64_t size) {
  has_failed |= size > rest.size();
  const std::string_view taken = rest.substr(0, has_failed ? 0 : size);
  rest.remove_prefix(has_failed ? rest.size() : size);
  return taken;
}

std::uint8_t Reader::byte() {
  const std::string_view one = take(1);
  return one.empty() ? 0 : static_cast<std::uint8_t>(one[0]);
}

std::uint64_t Reader::number() {
  std::uint64_t number = 0;
  for (int shift = 0; shift < 64; shift += 7) {
    const std::uint64_t group = byte();
    number |= (group & 0x7f) << shift;
    if (group < 0x80) return has_failed ? 0 : number;
  }
  has_failed = true;
  return 0;
}

std::uint64_t Reader::below(std::uint64_t bound) {
  const std::uint64_t read = number();
  has_failed |= read >= bound;
  return has_failed ? 0 : read;
}

std::size_t Types::add(Declared type) {
  const auto index = static_cast<std::size_t>(std::find(all.begin(), all.end(), type) - all.begin());
  if (index == all.size()) all.push_back(std::move(type));
  return index;
}

std::string demangled(const char* name) {
  const std::unique_ptr<char, void (*)(void*)> text(abi::__cxa_demangle(name, nullptr, nullptr, nullptr), &std::free);
  return text != nullptr ? text.get() : name;
}

std::string plain_name(std::string_view name) {
  std::string outer;
  int depth = 0;
  for (const char letter : name) {
    depth += std::strchr("<([{", letter) != nullptr ? 1 : 0;
    if (depth == 0) outer += letter;
    depth -= depth > 0 && std::strchr(">)]}", letter) != nullptr ? 1 : 0;
  }
  if (outer.ends_with(" const")) outer.resize(outer.rfind(' '));
  return outer.substr(outer.find_last_of(": ") + 1);
}

// The finaliser of SplitMix64.
std::uint64_t mixed(std::uint64_t word) {
  word = (word ^ word >> 30) * 0xbf58476d1ce4e5b9;
  word = (word ^ word >> 27) * 0x94d049bb133111eb;
  return word ^ word >> 31;
}

std::uint64_t checksum_of(std::uint64_t before, std::string_view bytes) {
  std::uint64_t sum = mixed(mixed(before + 1) + bytes.size());
  for (std::size_t at = 0; at < bytes.size(); at += sizeof sum) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes.data() + at, std::min(sizeof word, bytes.size() - at));
    sum = mixed(sum ^ word) + 1;
  }
  return sum;
}

std::string json_of(std::string_view text) {
  std::string out = "\"";
  for (const char letter : text) {
    if (letter == '"' || letter == '\\') out += '\\';
    out += static_cast<unsigned char>(letter) < ' ' ? ' ' : letter;
  }
  return out + '"';
}

void add_item(Item kind, std::uint64_t number, std::uint64_t other, std::string_view blob) {
  ++reply().count;
  for (const std::uint64_t part : {static_cast<std::uint64_t>(kind), number, other}) put_number(reply().bytes, part);
  put_blob(reply().bytes, blob);
}

void send_question() {
  send_frame(encoding_of(reply().count) + reply().bytes);
}

void send_items() {
  send_question();
  reply() = {};
}

void send_greeting(std::string_view schema) {
  has_greeted = true;
  send_frame(schema);
}

// Parley sends no frame before it has the reply to the last.
std::string receive_frame() {
  static std::array<char, 1 << 16> buffer;
  std::string frame;
  std::uint32_t size = 0;
  while (frame.size() < sizeof size + size) {
    const ssize_t count = ::read(STDIN_FILENO, buffer.data(), buffer.size());
    if (count == 0 || (count < 0 && errno != EINTR)) _exit(0);
    frame.append(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    if (frame.size() >= sizeof size) std::memcpy(&size, frame.data(), sizeof size);
  }
  return frame.erase(0, sizeof size);
}

void refuse(const std::string& why) {
  std::fprintf(stderr, "%s\n", why.c_str());
  if (has_greeted) {
    reply() = {};
    add_item(Item::kRefuse, 0, 0, why);
    send_items();
  } else if (!is_debugged && isatty(STDIN_FILENO) == 0) {
    send_frame(R"({"interface": 3, "error": )" + json_of(why) + "}");
  }
  _exit(2);
}

}  // namespace parley::kit::detail

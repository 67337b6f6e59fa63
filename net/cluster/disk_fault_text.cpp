#include "net/cluster/disk_fault_text.hpp"

#include <array>
#include <charconv>
#include <fmt/format.h>
#include <optional>
#include <string_view>

#include "support/error.hpp"

namespace parley::cluster {

namespace {

constexpr std::array<std::string_view, 3> kKinds{"full", "sync_error", "torn_write"};  // by DiskFaultKind

std::optional<std::chrono::milliseconds> parse_ms(std::string_view text) {
  std::uint64_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  constexpr std::uint64_t kMost = std::uint64_t{1} << 40;
  if (error != std::errc() || end != text.data() + text.size() || count > kMost) return std::nullopt;
  return std::chrono::milliseconds(count);
}

}  // namespace

tcp::DiskFault parse_disk_fault(const std::string& text) {
  const std::size_t first = text.find(':');
  const std::size_t second = text.find(':', first == std::string::npos ? first : first + 1);
  if (second != std::string::npos) {
    const std::string_view whole = text;
    const auto from = parse_ms(whole.substr(first + 1, second - first - 1));
    const auto until = parse_ms(whole.substr(second + 1));
    for (std::size_t kind = 0; kind < kKinds.size(); ++kind)
      if (kKinds[kind] == whole.substr(0, first) && from && until && *from < *until)
        return {tcp::DiskFaultKind{static_cast<std::uint8_t>(kind)}, *from, *until};
  }
  throw InputError(
      "--disk-fault", text,
      "expected KIND:FROM:UNTIL with full, sync_error or torn_write and milliseconds, such as full:500:900");
}

std::string to_text(const tcp::DiskFault& fault) {
  const auto ms = [](tcp::Duration time) {
    return std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
  };
  return fmt::format("{}:{}:{}", kKinds.at(static_cast<std::size_t>(fault.kind)), ms(fault.from), ms(fault.until));
}

}  // namespace parley::cluster

#include "net/tcp/stored_types.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <utility>

#include "protocols/core/codec.hpp"
#include "support/check.hpp"

namespace parley::tcp {
namespace {

// Neither a codec's version nor a PageTag.
constexpr std::byte kLayoutTag{0x90};
constexpr std::size_t kLayoutRoots = 2;

void append_section(Bytes& out, ByteView section) {
  append_le(out, static_cast<std::uint32_t>(section.size()));
  append(out, section);
}

// Empty if `rest` holds none.
ByteView take_section(ByteView& rest) {
  if (rest.size() < sizeof(std::uint32_t)) return {};
  const std::size_t size = load_le<std::uint32_t>(rest.data());
  rest = rest.subspan(sizeof(std::uint32_t));
  return size > rest.size() ? ByteView() : std::exchange(rest, rest.subspan(size)).first(size);
}

}  // namespace

StoredTypes::StoredTypes(const reflect::Type& snapshot, const reflect::Type& entry, const reflect::ValueOps* erased,
                         Settings settings)
    : layout_(parley::encode(layout_of(std::array{&snapshot, &entry}, erased))), settings_(std::move(settings)) {}

std::expected<ByteView, std::string> StoredTypes::read_layout(ByteView record) {
  is_empty_ = false;
  is_outdated_ = true;
  if (record.empty() || record.front() != kLayoutTag) return record;
  record = record.subspan(1);
  const ByteView layout = take_section(record);
  const std::optional<Settings> settings = parley::decode<Settings>(take_section(record)).value;
  if (!settings) return std::unexpected("an unreadable layout");
  if (!std::ranges::equal(layout, layout_)) {
    std::optional<Layout> stored = parse_layout(layout, kLayoutRoots);
    if (!stored) return std::unexpected("an unreadable layout");
    change_ = std::make_unique<LayoutChange>(*std::move(stored), parse_layout(layout_, kLayoutRoots).value());
  }
  for (const auto& [name, value] : *settings)
    if (settings_.contains(name) && settings_.at(name) != value) changed_setting_ = fmt::format("{} {}", name, value);
  is_outdated_ = change_ != nullptr || *settings != settings_;
  return record;
}

std::expected<ByteView, std::string> StoredTypes::read_value(Root root, ByteView value, bool has_maps) {
  const std::uint32_t index = std::to_underlying(root);
  if (!change_ || value.empty() || change_->keeps_encoding(index, index)) return value;
  const std::expected<Bytes, std::string> converted = change_->convert(index, value.subspan(1));
  if (!converted) return std::unexpected(converted.error());
  // A detached map is known by its position alone.
  if (has_maps) return std::unexpected("the fields around a large PagedMap have moved");
  converted_.assign(1, value.front());
  append(converted_, *converted);
  return converted_;
}

ByteView StoredTypes::for_writing(Root root, ByteView record, Bytes& buffer) {
  check(root == Root::kSnapshot || !is_outdated_, "a log with another layout is replaced before it grows");
  is_outdated_ = false;
  if (!std::exchange(is_empty_, false) && root == Root::kEntry) return record;
  buffer.assign(1, kLayoutTag);
  append_section(buffer, layout_);
  append_section(buffer, parley::encode(settings_));
  append(buffer, record);
  return buffer;
}

}  // namespace parley::tcp

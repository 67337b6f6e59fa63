#include "checker/campaign/contrasts.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <boost/container/static_vector.hpp>

#include "protocols/core/reflect/access.hpp"

namespace parley::faults {
namespace {

constexpr std::size_t kMostReadings = 48;
constexpr std::uint32_t kMostDepth = 6;
constexpr std::size_t kMostDifferences = 12;
constexpr std::uint32_t kMostCompared = 3;  // other servers

std::uint32_t mixed_name(std::uint32_t first, std::uint64_t second) {
  const std::uint64_t product = ((std::uint64_t{first} << 32) + second + 1) * 0xbf58476d1ce4e5b9;
  return static_cast<std::uint32_t>(((product ^ (product >> 29)) * 0x94d049bb133111eb) >> 32);
}

// Enough to tell digests apart.
std::uint64_t leading_bytes(const void* data, std::size_t size) {
  std::uint64_t bytes = 0;
  std::copy_n(static_cast<const char*>(data), std::min(size, sizeof bytes), reinterpret_cast<char*>(&bytes));
  return bytes;
}

// None of a large map, since all its entries would have to be visited.
std::optional<reflect::ConstRef> last_entry(reflect::ConstRef map) {
  constexpr std::size_t kLargest = 32;
  std::optional<reflect::ConstRef> last;
  if (map.type->count(map.data) <= kLargest) reflect::for_each_part(map, [&](reflect::ConstRef part) { last = part; });
  return last;
}

}  // namespace

void Contrasts::reset(std::uint32_t servers) {
  values_.resize(servers);
  for (Values& values : values_) values.clear();
  is_sighted_.assign(kContrasts, false);
}

void Contrasts::look(ProcessId self, reflect::ConstRef state, reflect::ConstRef durable, std::uint32_t step,
                     std::vector<Sighting>& sightings) {
  readings_.clear();
  read_part(durable, {}, 2, 0);
  read_part(state, {}, 2, 1);
  const auto servers = static_cast<std::uint32_t>(values_.size());
  for (std::uint32_t distance = 0; distance < std::min(servers, kMostCompared + 1); ++distance)
    compare(values_[(self.value + distance) % servers], distance == 0, step, sightings);
  Values& own = values_[self.value];
  own.assign(fields_.size(), 0);
  for (const Reading& reading : readings_) own[reading.place.field] = reading.value + 1;
}

// Of a list or map, only the size and the last element are read: the latest entry of a log, the highest round.
void Contrasts::read(reflect::ConstRef value, Place place) {
  using reflect::Kind;
  if (readings_.size() >= kMostReadings || place.depth > kMostDepth) return;
  const reflect::Type& type = *value.type;
  const auto note = [&](std::uint64_t number) { readings_.push_back({place, true, number}); };
  const auto note_name = [&](std::uint64_t name) { readings_.push_back({place, false, name}); };
  switch (type.kind) {
    case Kind::kBool:
    case Kind::kInteger:
    case Kind::kEnum:
      return note(reflect::load(value));
    case Kind::kProcess:
      return note_name(reflect::load(value));
    case Kind::kProcessSet:
      return note(reflect::as<ProcessSet>(value).size());
    case Kind::kString:
    case Kind::kBytes:
      return reflect::with_blob(value, [&](const auto& blob) { note_name(leading_bytes(blob.data(), blob.size())); });
    case Kind::kArray:
      if (type.parts[0]->kind <= Kind::kEnum) note_name(leading_bytes(value.data, type.size));
      return;
    case Kind::kPerProcess:
      return;
    case Kind::kSequence:
    case Kind::kOptional: {
      const reflect::Elements elements(value);
      note(elements.size());
      if (elements.size() > 0) read_part(elements[elements.size() - 1], place, 1, 0);
      return;
    }
    case Kind::kOrdered:
      note(type.count(value.data));
      if (const std::optional<reflect::ConstRef> last = last_entry(value)) read_part(*last, place, 1, 0);
      return;
    case Kind::kVariant:
      note(type.count(value.data));
      return read_part(reflect::active_alternative(value), place, type.parts.size(), type.count(value.data));
    case Kind::kErased:
      return read(reflect::as<reflect::Value>(value).ref(), place);
    case Kind::kSigned:
      return read_part(reflect::Fields(value)[0], place, 1, 0);
    case Kind::kPair:
    case Kind::kStruct: {
      const reflect::Fields fields(value);
      if (fields.size() > 1) place.first_sibling = static_cast<std::uint32_t>(readings_.size());
      for (std::size_t index = 0; index < fields.size(); ++index) read_part(fields[index], place, fields.size(), index);
    }
  }
}

void Contrasts::read_part(reflect::ConstRef part, Place whole, std::size_t parts, std::size_t index) {
  if (fields_[whole.field].first_part == 0) {
    fields_[whole.field].first_part = static_cast<std::uint32_t>(fields_.size());
    for (std::size_t each = 0; each < parts; ++each) fields_.push_back({mixed_name(fields_[whole.field].name, each)});
  }
  const std::uint32_t field = fields_[whole.field].first_part + static_cast<std::uint32_t>(index);
  read(part, {field, whole.first_sibling, whole.depth + 1});
}

// A difference also says whether it is the first in its struct: two votes for different values in the same round are
// not like two in different rounds.
void Contrasts::compare(const Values& other, bool is_own, std::uint32_t step, std::vector<Sighting>& sightings) {
  boost::container::static_vector<std::uint32_t, kMostDifferences> differences;
  std::size_t after_last = 0;
  for (std::size_t index = 0; index < readings_.size() && differences.size() < kMostDifferences; ++index) {
    const auto& [place, is_ordered, value] = readings_[index];
    const std::uint64_t theirs = place.field < other.size() ? other[place.field] : 0;
    if (theirs == 0 || theirs == value + 1) continue;
    const bool is_first = std::exchange(after_last, index + 1) <= place.first_sibling;
    const bool is_less = is_ordered && value + 1 < theirs;
    differences.push_back(
        mixed_name(fields_[place.field].name, (is_own ? 4U : 0U) | (is_first ? 2U : 0U) | (is_less ? 1U : 0U)));
  }
  for (std::size_t second = 0; second < differences.size(); ++second)
    for (std::size_t first = 0; first <= second; ++first) {
      const std::uint32_t contrast = (differences[first] + 2 * differences[second]) % kContrasts;
      if (is_sighted_[contrast]) continue;
      is_sighted_[contrast] = true;
      sightings.push_back({contrast, step});
    }
}

}  // namespace parley::faults

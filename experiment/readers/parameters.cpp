#include "experiment/readers/parameters.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "protocols/core/reflect/access.hpp"

namespace parley::experiment::parameters_detail {

std::string enumerator_word(std::string_view name) {
  std::string word;
  for (const char c : name) {
    const bool capital = c >= 'A' && c <= 'Z';
    if (capital && !word.empty()) word += '_';
    word += capital ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return word;
}

std::int64_t read_signed(const Place& place, std::int64_t least, std::int64_t most) {
  const nlohmann::json& json = place.json();
  if (json.is_number_unsigned()) return static_cast<std::int64_t>(place.whole(0, static_cast<std::uint64_t>(most)));
  const bool fits = json.is_number_integer() && json.get<std::int64_t>() >= least;
  if (!fits) place.fail(fmt::format("expected a whole number from {} to {}", least, most));
  return json.get<std::int64_t>();
}

std::size_t read_word(const Place& place, const std::vector<std::string>& words) {
  const std::string word = place.text();
  std::vector<std::string> known;
  for (std::size_t index = 0; index < words.size(); ++index) {
    if (words[index].empty()) continue;
    if (words[index] == word) return index;
    known.push_back(words[index]);
  }
  place.fail(fmt::format("expected one of {}, found \"{}\"", fmt::join(known, ", "), word));
}

void check_members(const Place& place, const std::vector<std::string_view>& known) {
  if (!place.json().is_object()) place.fail("expected an object");
  for (const auto& [name, unused] : place.json().items())
    if (std::find(known.begin(), known.end(), name) == known.end())
      Place(unused, place.file(), place.path() + "/" + name)
          .fail(fmt::format("unknown parameter; expected one of {}", fmt::join(known, ", ")));
}

namespace {

void read_leaf(const Place& place, reflect::Ref value) {
  const reflect::Type& type = *value.type;
  if (type.kind == reflect::Kind::kString) {
    reflect::as<std::string>(value) = place.text();
  } else if (type.kind == reflect::Kind::kBool) {
    reflect::as<bool>(value) = place.flag();
  } else if (type.kind == reflect::Kind::kEnum && !type.is_number()) {
    std::vector<std::string> words;
    for (const std::string_view name : type.names) words.push_back(enumerator_word(name));
    reflect::store(value, type.values[read_word(place, words)]);
  } else if (type.is_signed) {
    const auto max = static_cast<std::int64_t>(reflect::max_of(type));
    reflect::store(value, static_cast<std::uint64_t>(read_signed(place, -max - 1, max)));
  } else {
    reflect::store(value, place.whole(0, std::min(reflect::max_of(type), support::kMostWhole)));
  }
}

std::string unit_of(double seconds) {
  constexpr std::pair<double, const char*> kUnits[] = {{1e-9, "nanoseconds"}, {1e-6, "microseconds"},
                                                       {1e-3, "milliseconds"}, {1, "seconds"},
                                                       {60, "minutes"},       {3600, "hours"}};
  for (const auto& [length, name] : kUnits)
    if (length == seconds) return name;
  return fmt::format("periods of {} s", seconds);
}

void read_value(const Place& place, const ParameterType& type, void* value) {
  if (type.unit_seconds > 0 && !place.json().is_number_integer())
    place.fail(fmt::format("expected a whole number of {}, without the unit, found {}", unit_of(type.unit_seconds),
                           place.json().dump()));
  if (type.kind == ParameterType::Kind::kLeaf) return read_leaf(place, {type.leaf, value});
  if (type.kind == ParameterType::Kind::kReal) return type.set_real(value, place.number(-type.max, type.max));
  if (type.kind == ParameterType::Kind::kTopology) place.fail("expected the topology under /topology");
  type.reset(value);
  if (type.kind == ParameterType::Kind::kObject) return read_object(place, type, value, false);
  for (const Place& element : place.elements())
    type.append(value, [&](void* added) { read_value(element, *type.parts[0], added); });
}

}  // namespace

void read_object(const Place& place, const ParameterType& type, void* object, bool top) {
  std::vector<std::string_view> known;
  for (std::size_t index = 0; index < type.names.size(); ++index) {
    const std::string_view name = type.names[index];
    const bool elsewhere = name == "n" || name == "t" || type.parts[index]->kind == ParameterType::Kind::kTopology;
    if (!top || !elsewhere) known.push_back(name);
  }
  check_members(place, known);
  std::vector<std::uint32_t> offsets(type.names.size());
  if (!offsets.empty()) type.offsets(object, offsets.data());
  for (std::size_t index = 0; index < offsets.size(); ++index)
    if (const auto member = place.find(type.names[index]))
      read_value(*member, *type.parts[index], static_cast<char*>(object) + offsets[index]);
}

}  // namespace parley::experiment::parameters_detail

#include "explain/code/conditions.hpp"

#include <algorithm>

#include "protocols/core/reflect/access.hpp"

namespace parley::explain {
namespace {

// An id has 16 bits each for the test, the event, the field and the operand.
constexpr std::uint64_t kIdPart = 0xffff;
constexpr std::uint64_t kProcessUnit = 1;
constexpr int kMaxFieldDepth = 6;
constexpr std::size_t kMaxNumbers = 128;

std::string_view enumerator_name(const reflect::Type& type, std::size_t index) {
  return index < type.names.size() ? type.names[index] : "?";
}

// Other types have the names of their implementation, such as basic_string.
bool has_own_name(const reflect::Type& type) {
  return type.kind == reflect::Kind::kStruct || type.kind == reflect::Kind::kEnum ||
         type.kind == reflect::Kind::kSigned;
}

}  // namespace

std::uint32_t Conditions::part_of(std::uint32_t whole, std::string_view name) {
  for (const std::uint32_t part : fields_[whole].parts)
    if (fields_[part].name == name) return part;
  if (fields_.size() > kIdPart) return whole;
  const bool is_element = name.starts_with('[');
  const std::uint64_t unit = std::hash<std::string_view>()(name.substr(name.rfind('_') + 1));
  fields_[whole].parts.push_back(static_cast<std::uint32_t>(fields_.size()));
  fields_.push_back({fields_[whole].path + (whole == 0 || is_element ? "" : ".") + std::string(name), name,
                     is_element ? fields_[whole].unit : unit});
  return fields_[whole].parts.back();
}

void Conditions::add(Test test, std::uint32_t field, std::uint64_t operand) {
  held_.push_back(static_cast<std::uint64_t>(test) << 48 | std::uint64_t{event_} << 32 | std::uint64_t{field} << 16 |
                  std::min(operand, kIdPart));
}

void Conditions::read(reflect::ConstRef value, std::uint32_t field, int depth) {
  using reflect::Kind;
  if (value.type == nullptr || depth > kMaxFieldDepth || numbers_.size() > kMaxNumbers) return;
  const reflect::Type& type = *value.type;
  if (type.kind == Kind::kBool || type.kind == Kind::kEnum) {
    fields_[field].type = &type;
    const std::uint64_t raw = reflect::load(value);
    add(Test::kIs, field, type.kind == Kind::kEnum ? type.enumerator_index(raw) : raw);
  } else if (type.kind == Kind::kInteger || type.kind == Kind::kProcess) {
    if (type.kind == Kind::kProcess) fields_[field].unit = kProcessUnit;
    numbers_.push_back({field, static_cast<std::int64_t>(reflect::load(value))});
  } else if (type.kind == Kind::kProcessSet) {
    add(Test::kHasSender, field, reflect::as<ProcessSet>(value).contains(from_) ? 1 : 0);
  } else if (type.kind == Kind::kStruct) {
    const reflect::Fields parts(value);
    for (std::size_t at = 0; at < parts.size(); ++at) {
      const bool is_wrapper = parts.size() == 1 && depth > 0;
      read(parts[at], is_wrapper ? field : part_of(field, type.names[at]), depth + 1);
    }
  } else if (type.kind == Kind::kSigned) {
    read(reflect::Fields(value)[0], field, depth);
    read(reflect::Fields(value)[1], part_of(field, "signer"), depth);
  } else if (type.kind == Kind::kVariant) {
    const reflect::ConstRef active = reflect::active_alternative(value);
    read(active, has_own_name(*active.type) ? part_of(field, active.type->name) : field, depth + 1);
  } else if (!type.is_leaf() && type.count != nullptr) {
    read_container(value, field, depth + 1);
  }
}

// Of many elements, a guard most often looks at the last one or at the sender's.
void Conditions::read_container(reflect::ConstRef value, std::uint32_t field, int depth) {
  using reflect::Kind;
  const std::size_t count = value.type->count(value.data);
  if (value.type->kind == Kind::kOptional) {
    add(Test::kSet, field, count);
    if (count > 0) read(reflect::Elements(value)[0], field, depth);
  } else if (value.type->kind == Kind::kPerProcess) {
    if (from_.value < count) read(reflect::Elements(value)[from_.value], part_of(field, "[from]"), depth);
  } else if (value.type->kind != Kind::kArray) {
    numbers_.push_back({part_of(field, "size()"), static_cast<std::int64_t>(count)});
    if (value.type->kind == Kind::kSequence && count > 0)
      read(reflect::Elements(value)[count - 1], part_of(field, "[last]"), depth);
  }
}

void Conditions::compare(const Number& left, const Number& right) {
  const std::uint64_t unit = fields_[left.field].unit;
  if (unit != fields_[right.field].unit) return;
  add(left.value == right.value ? Test::kEqual : Test::kUnequal, left.field, right.field);
  if (left.value != right.value && unit != kProcessUnit)
    add(left.value < right.value ? Test::kLess : Test::kGreater, left.field, right.field);
}

void Conditions::begin(reflect::ConstRef event, ProcessId from, ProcessId self, reflect::ConstRef state) {
  using reflect::Kind;
  held_.clear();
  numbers_.clear();
  from_ = from;
  std::string_view name = "a start";
  if (event.type != nullptr) {
    if (event.type->kind == Kind::kVariant) event = reflect::active_alternative(event);
    name = (event.type->kind == Kind::kSigned ? event.type->parts[0] : event.type)->name;
    if (!has_own_name(*event.type)) name = "the event";
    if (event.type->kind == Kind::kEnum)
      name = enumerator_name(*event.type, event.type->enumerator_index(reflect::load(event)));
  }
  event_ = part_of(0, name);
  add(Test::kHolds, event_);
  read(event, event_, 0);
  if (from != self) read(reflect::const_ref(from), part_of(0, "from"), 0);
  read(reflect::const_ref(self), part_of(0, "self"), 0);
  const std::size_t of_event = numbers_.size();
  read(state, part_of(0, "state"), 0);
  for (std::size_t left = 0; left < of_event; ++left)
    for (std::size_t right = left + 1; right < numbers_.size(); ++right) compare(numbers_[left], numbers_[right]);
}

void Conditions::note(std::string_view text) {
  add(Test::kHolds, part_of(0, text));
}

const std::vector<ConditionId>& Conditions::end(reflect::ConstRef state) {
  const std::vector<Number> before = numbers_;
  const std::size_t known = held_.size();
  numbers_.clear();
  read(state, part_of(0, "state"), 0);
  held_.resize(known);
  for (const Number& now : numbers_) {
    const auto old = std::ranges::find(before, now.field, &Number::field);
    if (old != before.end() && old->value != now.value && fields_[now.field].unit != kProcessUnit)
      add(now.value < old->value ? Test::kFalls : Test::kRises, now.field);
  }
  return held_;
}

std::string Conditions::text_of(ConditionId id) const {
  const std::string& event = fields_[id >> 32 & kIdPart].path;
  const Field& field = fields_[id >> 16 & kIdPart];
  const std::uint64_t operand = id & kIdPart;
  std::string subject = (field.path.starts_with(event) ? "" : event + " and ") + field.path;
  switch (static_cast<Test>(id >> 48)) {
    case Test::kHolds:
      break;
    case Test::kIs:
      if (field.type->kind == reflect::Kind::kBool) return subject + (operand != 0 ? " == true" : " == false");
      return subject + " == " + std::string(enumerator_name(*field.type, operand));
    case Test::kSet:
      return subject + (operand != 0 ? " set" : " not set");
    case Test::kHasSender:
      return subject + (operand != 0 ? " containing the sender" : " lacking the sender");
    case Test::kLess:
      return subject + " < " + fields_[operand].path;
    case Test::kEqual:
      return subject + " == " + fields_[operand].path;
    case Test::kGreater:
      return subject + " > " + fields_[operand].path;
    case Test::kUnequal:
      return subject + " != " + fields_[operand].path;
    case Test::kFalls:
      return subject + " decreasing";
    case Test::kRises:
      return subject + " increasing";
  }
  return subject;
}

}  // namespace parley::explain

#include "modules/hosted/schema.hpp"

#include <fmt/format.h>
#include <map>

#include "modules/hosted/container.hpp"
#include "modules/hosted/functions.hpp"
#include "protocols/core/hash_watch.hpp"
#include "protocols/core/reflect/numbers.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/place.hpp"

namespace parley::hosted {
namespace {

using reflect::Kind;
using reflect::Type;
using support::Place;

template <class T>
constexpr const Type* kTypeOf = &reflect::Description<T>::kType;

constexpr std::size_t kMostParts = reflect::kMaxFields - monitor_field::kCount;
// In parts at any depth. A few lines of a schema can describe billions, and engines walk some types part by part.
constexpr std::size_t kLargestType = 1 << 18;

struct Compound {
  Kind kind;
  std::string_view name;  // empty: the schema names it, and its parts or members
  std::size_t least_parts;
  std::size_t most_parts;
};

// Together in the order of read_type's words.
constexpr std::array kLeaves{kTypeOf<bool>,
                             kTypeOf<std::int64_t>,
                             kTypeOf<std::uint64_t>,
                             kTypeOf<ProcessId>,
                             kTypeOf<std::string>,
                             kTypeOf<std::vector<std::uint8_t>>,
                             kTypeOf<crypto::HashValue>,
                             kTypeOf<std::int8_t>,
                             kTypeOf<std::int16_t>,
                             kTypeOf<std::int32_t>,
                             kTypeOf<std::uint8_t>,
                             kTypeOf<std::uint16_t>,
                             kTypeOf<std::uint32_t>};
constexpr std::array kCompounds{Compound{Kind::kEnum, "", 0, 0},
                                Compound{Kind::kStruct, "", 0, kMostParts},
                                Compound{Kind::kPair, "tuple", 1, kMostParts},
                                Compound{Kind::kSequence, "vector", 1, 1},
                                Compound{Kind::kOrdered, "set", 1, 1},
                                Compound{Kind::kOrdered, "map", 2, 2},
                                Compound{Kind::kOptional, "optional", 1, 1},
                                Compound{Kind::kVariant, "variant", 1, kMostParts},
                                Compound{Kind::kSigned, "Signed", 1, 1},
                                Compound{Kind::kSequence, "dict", 1, 1}};

// Lists, so deeply nested, of ids or of numbers without a sign.
bool is_list_of_naturals(const Type& type, int depth) {
  if (depth > 0) return type.kind == Kind::kSequence && is_list_of_naturals(*type.parts[0], depth - 1);
  return type.kind == Kind::kProcess || (type.kind == Kind::kInteger && !type.is_signed);
}

class SchemaReader {
 public:
  SchemaReader(Place root, Schema& schema) : root_(std::move(root)), schema_(schema) {}

  void read() {
    root_.only({"interface",   "name",        "code",       "files",          "types",         "config",
                "defaults",    "state",       "monitor",    "message",        "output",        "timer",
                "durable",     "properties",  "invariants", "ranges",         "resilience",    "tolerates_byzantine",
                "uniform",     "keeps_nodes", "limits",     "shares_values",  "compares",      "packs_signatures",
                "ignores_who", "words",       "functions",  "calls",          "stake",         "topology",
                "schedules",   "journal",     "sources",    "ignores_sender", "sees_restarted"});
    read_options();
    for (const Place& type : root_.require("types").elements()) schema_.types.push_back(read_type(type));
    read_slots();
    read_config();
    for (const Place& property : root_.require("properties").elements()) read_property(property);
    schema_.facts.first_invariant = schema_.properties.size();
    for (const Place& invariant : root_.require("invariants").elements()) read_invariant(invariant);
    if (schema_.properties.empty()) root_.fail_at("properties", "expected at least one property or invariant");
    read_facts();
  }

 private:
  std::string_view keep(std::string text) { return schema_.texts.emplace_back(std::move(text)); }

  void read_options() {
    const auto text = [&](std::string_view member) { return root_.has(member) ? root_.require(member).text() : ""; };
    const auto flag = [&](std::string_view member) { return root_.has(member) && root_.require(member).flag(); };
    const auto list = [&](std::string_view member) {
      return root_.has(member) ? root_.require(member).elements() : std::vector<Place>();
    };
    schema_.code = text("code");
    for (const Place& file : list("files")) schema_.files.push_back(file.text());
    schema_.limits = text("limits");
    schema_.sources = text("sources");
    schema_.stake = text("stake");
    schema_.topology = text("topology");
    schema_.keeps_nodes = flag("keeps_nodes");
    schema_.has_schedules = flag("schedules");
    schema_.has_journal = root_.has("journal");
    schema_.shares_values = flag("shares_values");
    schema_.observes_anybody_alike = flag("ignores_who");
    schema_.compares = flag("compares");
    schema_.packs_signatures = flag("packs_signatures");
    for (const Place& call : list("calls")) {
      call.one_of({"fallible", "within_bounds", "alphabet", "operation_of", "measures", "seal_altered"});
      schema_.calls.push_back(call.text());
    }
    std::vector<std::string_view> words;
    for (const Place& word : list("words")) words.push_back(keep(word.text()));
    schema_.has_words = !words.empty();
    if (schema_.has_words) string_ = schema_.store.add_leaf(*string_, std::move(words));
    for (const Place& function : list("functions")) schema_.functions.push_back(read_function(function));
  }

  // Names appear in scenarios, and in the names of files.
  std::string_view read_name(const Place& place) {
    const std::string name = place.text();
    if (name.empty() || !std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; }))
      place.fail(fmt::format("expected a name of ASCII letters, digits and underscores, found \"{}\"", name));
    return keep(name);
  }

  const Type* type_at(const Place& place) const {
    if (place.whole(0) >= schema_.types.size()) place.fail("expected the index of an earlier type");
    return schema_.types[place.whole(0)];
  }

  const Type* struct_at(const Place& place) const {
    if (type_at(place)->kind != Kind::kStruct) place.fail("expected the index of a struct");
    return type_at(place);
  }

  std::vector<std::string_view> read_names(const Place& place) {
    std::vector<std::string_view> names;
    for (const Place& name : place.elements()) {
      names.push_back(read_name(name));
      if (std::ranges::count(names, names.back()) > 1) name.fail(fmt::format("{} is there twice", names.back()));
    }
    return names;
  }

  // A real signature covers only the name of the statement's type.
  void check_statement(const Place& place) const {
    if (schema_.store.signed_count() == kMostSignedTypes)
      place.fail(fmt::format("expected at most {} signed types", kMostSignedTypes));
    const std::string_view name = struct_at(place)->name;
    if (std::ranges::count(schema_.types, name, &Type::statement) > 0)
      place.fail(fmt::format("two signed types are named {}", name));
  }

  const Type* read_type(const Place& place) {
    place.only({"kind", "parts", "name", "names", "shared"});
    const std::size_t kind = place.require("kind").one_of(
        {"bool",  "int",      "nat",   "id",     "str",  "bytes",   "digest",  "int8",  "int16",
         "int32", "nat8",     "nat16", "nat32",  "enum", "struct",  "tuple",   "list",  "set",
         "map",   "optional", "union", "signed", "dict", "natural", "integer", "float", "packed"});
    if (kind < kLeaves.size()) return kLeaves[kind]->kind == Kind::kString ? string_ : kLeaves[kind];
    if (const std::string word = place.require("kind").text(); kind >= kLeaves.size() + kCompounds.size()) {
      if (word == "packed") return schema_.store.add_leaf(*kTypeOf<std::vector<std::uint8_t>>);
      return word == "float" ? &reflect::float_type() : &reflect::unbounded_type(word == "integer");
    }
    Compound shape = kCompounds[kind - kLeaves.size()];
    const std::vector<Place> listed = place.require("parts").elements();
    if (listed.size() < shape.least_parts || listed.size() > shape.most_parts)
      place.fail_at("parts", fmt::format("expected {} to {} parts", shape.least_parts, shape.most_parts));
    if (shape.kind == Kind::kSigned) check_statement(listed[0]);
    std::vector<const Type*> parts(listed.size());
    std::ranges::transform(listed, parts.begin(), [&](const Place& part) { return type_at(part); });
    for (const Type* part : parts)
      if (shape.kind == Kind::kVariant && std::ranges::count(parts, part) > 1)
        place.fail(fmt::format("two alternatives of a union have the type {}", part->name));
    std::vector<std::string_view> names;
    if (shape.name.empty()) {
      shape.name = read_name(place.require("name"));
      names = read_names(place.require("names"));
      if (shape.kind == Kind::kEnum ? names.empty() : names.size() != parts.size())
        place.fail_at("names", fmt::format("expected a name for each field or member of {}", shape.name));
    }
    if (shape.kind == Kind::kSequence && shape.name == "dict" &&
        (parts[0]->kind != Kind::kPair || parts[0]->parts.size() != 2))
      place.fail_at("parts", "expected a tuple of a key and a value");
    if (parts_within(parts) > kLargestType)
      place.fail(fmt::format("{} has over {} fields and elements at all depths together", shape.name, kLargestType));
    RuntimeType* type = schema_.store.add(shape.kind, shape.name, std::move(parts), std::move(names));
    type->is_shared = place.has("shared") && place.require("shared").flag();
    return type;
  }

  // Of a type with these parts.
  std::size_t parts_within(std::span<const Type* const> parts) {
    std::size_t count = 1;
    for (const Type* part : parts) {
      if (!sizes_.contains(part)) sizes_[part] = parts_within(part->parts);
      count += sizes_[part];
    }
    return count;
  }

  const Type* with_fields(const Type& given, std::vector<std::string_view> names, std::vector<const Type*> parts) {
    names.insert(names.begin(), given.names.begin(), given.names.end());
    parts.insert(parts.begin(), given.parts.begin(), given.parts.end());
    return schema_.store.add(Kind::kStruct, given.name, std::move(parts), std::move(names));
  }

  void read_slots() {
    const auto optional = [&](std::string_view member, std::string_view none) {
      return root_.has(member) ? type_at(root_.require(member)) : schema_.store.add(Kind::kStruct, none, {});
    };
    auto& slots = schema_.slots;
    slots[value_slot::kState] = struct_at(root_.require("state"));
    const Type* durable = slots[value_slot::kDurable] = slots[value_slot::kRecord] =
        optional(schema_.has_journal ? "journal" : "durable", "NoDurable");
    if (schema_.has_journal && (durable->kind != Kind::kSequence || !is_described_container(*durable)))
      root_.fail_at("journal", "expected the index of a list");
    slots[value_slot::kMessage] = type_at(root_.require("message"));
    slots[value_slot::kTimer] = optional("timer", "NoTimer");
    slots[value_slot::kOutput] = type_at(root_.require("output"));
    if (slots[value_slot::kMessage]->kind != Kind::kVariant) root_.fail_at("message", "expected the index of a union");
    const Type* set = kTypeOf<std::uint32_t>;
    slots[value_slot::kProblem] =
        with_fields(*struct_at(root_.require("monitor")), {"config", "broken", "witnessed", "unfulfilled"},
                    {kTypeOf<std::string>, set, set, set});
    if (!schema_.keeps_nodes) return;
    schema_.nothing = Box(*schema_.store.add(Kind::kStruct, "NoDurable", {}));
    if (std::ranges::count(slots[value_slot::kState]->names, "fingerprint") > 0)
      root_.fail_at("state", "Parley adds the field fingerprint; give yours another name");
    slots[value_slot::kState] =
        with_fields(*slots[value_slot::kState], {"fingerprint"}, {kTypeOf<std::vector<std::uint8_t>>});
  }

  const experiment::ParameterType* parameter_type(const Type& type, std::string_view name) {
    experiment::ParameterType& made = schema_.parameter_types.emplace_back();
    if (name == schema_.topology) {
      made.kind = experiment::ParameterType::Kind::kTopology;
    } else if (&type == &reflect::float_type()) {
      made.kind = experiment::ParameterType::Kind::kReal;
      made.max = std::numeric_limits<double>::max();
      made.set_real = [](void* word, double real) {
        *static_cast<std::uint64_t*>(word) = reflect::word_of_float(real);
      };
    } else if (type.kind <= Kind::kString) {
      made.leaf = &type;
    } else if (type.kind == Kind::kSequence) {
      made.kind = experiment::ParameterType::Kind::kList;
      made.parts = schema_.parameter_parts.emplace_back(1, parameter_type(*type.parts[0], name));
      made.reset = &clear_elements;
      made.append = [](void* list, FunctionRef<void(void*)> fill) { fill(append_element(list)); };
    } else {
      root_.fail_at("config", fmt::format("the parameter {} must be a number, bool, enum, text or list", name));
    }
    return &made;
  }

  void read_config() {
    const Type& config = *struct_at(root_.require("config"));
    if (config.parts.size() < 2 || config.names[0] != "n" || config.names[1] != "t" ||
        !is_list_of_naturals(*config.parts[0], 0) || config.parts[0]->size != sizeof(std::uint64_t) ||
        config.parts[1] != config.parts[0])
      root_.fail_at("config", "expected a struct that begins with the nats n and t");
    auto& parts = schema_.parameter_parts.emplace_back();
    for (std::size_t index = 0; index < config.parts.size(); ++index) {
      parts.push_back(parameter_type(*config.parts[index], config.names[index]));
      if (config.names[index] == "clients" && config.parts[index]->kind != Kind::kInteger)
        root_.fail_at("config", "the parameter clients must be a number");
    }
    for (const auto& [member, depth] : {std::pair("stake", 1), std::pair("topology", 2)}) {
      if (!root_.has(member)) continue;
      const auto at = static_cast<std::size_t>(std::ranges::find(config.names, root_.require(member).text()) -
                                               config.names.begin());
      if (at == config.parts.size() || !is_list_of_naturals(*config.parts[at], depth))
        root_.fail_at(member, "expected a parameter that lists a weight, or the neighbours, of each server");
    }
    schema_.parameters = &schema_.parameter_types.emplace_back(
        experiment::ParameterType{.kind = experiment::ParameterType::Kind::kObject,
                                  .parts = parts,
                                  .names = config.names,
                                  .offsets = config.offsets});
    std::string bytes;
    for (const Place& byte : root_.require("defaults").elements()) bytes += static_cast<char>(byte.whole(0, 255));
    std::optional<Box> defaults = value_from(config, bytes);
    if (!defaults) root_.fail_at("defaults", "expected the encoding of a config");
    schema_.default_config = *std::move(defaults);
    for (const auto& [name, values] : root_.require("ranges").members()) {
      if (std::ranges::count(config.names, name) == 0 || values.elements().empty())
        values.fail("expected a parameter, with at least one value");
      schema_.ranges.push_back(among(keep(name), keep(support::write_json(values.json()))));
    }
  }

  PropertyInfo& add_property(const Place& place, PropertyKind kind) {
    const std::string_view name = read_name(place.require("name"));
    if (name == kHandlersReturn.name || name == "replay" ||
        std::ranges::count(schema_.properties, name, &PropertyInfo::name) > 0)
      place.fail(fmt::format("another property is named {}", name));
    if (schema_.properties.size() == kMostProperties)
      place.fail(fmt::format("expected at most {} properties and invariants together", kMostProperties));
    return schema_.properties.emplace_back(PropertyInfo{name, kind, keep(place.require("formula").text())});
  }

  void read_property(const Place& place) {
    place.only({"name", "kind", "formula", "tested_by", "within", "again_within"});
    const auto kind = static_cast<PropertyKind>(
        place.require("kind").one_of({"always", "sometimes", "eventually", "eventually_always"}));
    PropertyInfo& property = add_property(place, kind);
    if (!is_liveness(kind) && (place.has("within") || place.has("again_within")))
      place.fail(fmt::format("{} cannot have a bound, since it is no eventually property", property.name));
    if (const auto ticks = place.find("within")) property = property.within(Ticks{ticks->whole(1)});
    if (const auto ticks = place.find("again_within")) property = property.again_within(Ticks{ticks->whole(1)});
    const std::optional<Place> tester = place.find("tested_by");
    if (!tester) return;
    const Type& output = *schema_.slots[value_slot::kOutput];
    if (output.kind != Kind::kVariant) tester->fail("expected an output that is a union");
    const std::size_t chosen = tester->whole(0, output.parts.size() - 1);
    property.needs = keep(fmt::format("the output {}", output.parts[chosen]->name));
    schema_.untested_by.resize(output.parts.size());
    for (std::size_t other = 0; other < output.parts.size(); ++other)
      if (other != chosen) schema_.untested_by[other].insert(schema_.properties.size() - 1);
  }

  void read_invariant(const Place& place) {
    place.only({"name", "kind", "formula"});
    add_property(place, PropertyKind::kAlways).needs = kNeedsNoOutput;
    schema_.scopes.push_back(static_cast<InvariantScope>(
        place.require("kind").one_of({"each_process", "each_pair", "all_processes", "each_step"})));
  }

  void read_facts() {
    const auto messages = schema_.slots[value_slot::kMessage]->parts;
    const bool collide = std::ranges::count(messages, Kind::kSigned, &Type::kind) > 1;  // as in facts.hpp
    std::vector<std::string_view> names;
    for (const Type* message : messages) {
      const bool is_prefixed = collide && message->kind == Kind::kSigned;
      names.push_back(is_prefixed ? keep(fmt::format("Signed_{}", message->statement)) : message->name);
      schema_.message_kinds.push_back(keep(facts_detail::distinct_kind(names, names.size() - 1)));
    }
    if (const auto listed = root_.find("ignores_sender")) {
      schema_.ignores_sender.resize(messages.size());
      for (const Place& index : listed->elements()) schema_.ignores_sender[index.whole(0, messages.size() - 1)] = true;
    }
    schema_.resilience = static_cast<std::uint32_t>(root_.require("resilience").whole(0, 1000));
    ProtocolFacts& facts = schema_.facts;
    facts.name = read_name(root_.require("name"));
    facts.properties = schema_.properties;
    facts.ranges = schema_.ranges;
    facts.message_kinds = schema_.message_kinds;
    facts.has_operations = schema_.offers("operation_of");
    facts.has_timers = root_.has("timer");
    facts.has_durable = facts.has_records = root_.has("durable");
    facts.tolerates_byzantine = root_.require("tolerates_byzantine").flag();
    facts.sees_restarted = (root_.has("sees_restarted") && root_.require("sees_restarted").flag()) || facts.has_durable;
    facts.is_uniform = root_.require("uniform").flag() || facts.sees_restarted;
  }

  Place root_;
  Schema& schema_;
  const Type* string_ = kTypeOf<std::string>;
  std::map<const Type*, std::size_t> sizes_;
};

}  // namespace

std::unique_ptr<const Schema> read_schema(std::string_view text, const std::string& file) {
  const nlohmann::json document = support::parse_json(text, file);
  const Place root(document, file, "schema");
  if (const std::uint64_t version = root.require("interface").whole(0); version != kInterface) {
    const std::string_view step = version < kInterface
                                      ? "replace the program's copy of the kit with the one that parley new writes"
                                      : "upgrade Parley";
    root.fail_at("interface", fmt::format("expected version {}, found {}; {}", kInterface, version, step));
  }
  if (const auto error = root.find("error")) throw InputError(file, "", error->text());
  auto schema = std::make_unique<Schema>();
  SchemaReader(root, *schema).read();
  return schema;
}

}  // namespace parley::hosted

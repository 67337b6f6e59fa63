#include "modules/hosted/table.hpp"

#include <fmt/format.h>
#include <sstream>

#include "checker/campaign/hosted_usage.hpp"
#include "checker/campaign/search/hosted_calls.hpp"
#include "modules/hosted/alphabet.hpp"
#include "modules/hosted/config.hpp"
#include "modules/hosted/host.hpp"
#include "modules/hosted/parts.hpp"
#include "modules/hosted/past.hpp"
#include "modules/hosted/seal.hpp"
#include "protocols/core/hash_watch.hpp"
#include "protocols/core/scratch.hpp"
#include "support/cpu_clock.hpp"

namespace parley::hosted {
namespace {

ProtocolTable hosted_table;
std::array<Invariant, kMostProperties> hosted_invariants;
modules::ProtocolModule hosted_module;
faults::ReportedCode reported_code;
support::CpuClock hosted_cpu_clock;

struct SiteCounts : std::vector<std::uint32_t> {};

template <class Void>
reflect::BasicRef<Void> in_slot(std::size_t slot, Void* value) {
  return {hosted_table.values[slot].type, value};
}

void add_fields(std::size_t slot, const void* value, Call& call) {
  const reflect::ConstRef whole = in_slot(slot, value);
  if (call.fields.empty()) call.fields.reserve(whole.type->parts.size());
  for_each_inline_part(whole, [&](reflect::ConstRef field) { call.fields.push_back(field); });
}

void write_fields(const Outcome& outcome, reflect::Ref target) {
  const reflect::Fields fields(target);
  for (const auto& [item, value] : outcome.actions)
    if (item.kind == ItemKind::kWrite) assign_value(fields[item.number], value.data());
}

void require_own_signatures(const Outcome& outcome, ProcessId self) {
  outcome.signers.for_each([&](ProcessId signer) {
    if (signer != self)
      refuse_program(fmt::format("p{} holds a signature of p{} that it has not received", self.value, signer.value));
  });
}

// The sink copies the value, so the remembered one stays whole.
void perform(const Action& action, const Config& config, EffectSink& sink) {
  const auto& [item, value] = action;
  if (item.kind == ItemKind::kSend) {
    if (item.number >= config.n + config.clients) throw std::out_of_range(fmt::format("no process {}", item.number));
    sink.send({static_cast<std::uint32_t>(item.number)}, value.data());
  }
  if (item.kind == ItemKind::kBroadcast) sink.broadcast(value.data());
  if (item.kind == ItemKind::kSetTimer) sink.set_timer(value.data(), {{item.number}, {item.other}});
  if (item.kind == ItemKind::kCancelTimer) sink.cancel_timer(value.data());
  if (item.kind == ItemKind::kPersist) sink.persist(value.data());
  if (item.kind == ItemKind::kEmit) sink.emit(value.data());
  if (item.kind == ItemKind::kHash) {
    crypto::HashValue digest{};
    std::memcpy(digest.data(), item.data.data(), digest.size());
    crypto::report_hash(digest);
  }
}

void persist_with_past(const Box& value, const std::shared_ptr<History>& writer, EffectSink& sink) {
  reflect::Value record(hosted_table.values[value_slot::kRecord]);
  assign_value(record.ref(), value.data());
  past_of<value_slot::kRecord>(record.data())->writer = writer;
  sink.persist(record.data());
}

void append_to_journal(void* journal, const void* entries) {
  const reflect::Ref whole = in_slot(value_slot::kDurable, journal);
  assign_value(whole, spliced(to_const(whole), elements_at(journal).size(), 0, {whole.type, entries}).value().data());
}

void apply_record(void* durable, const void* record) {
  if (hosted_schema().has_journal) return append_to_journal(durable, record);
  assign_value(in_slot(value_slot::kDurable, durable), record);
}

const Outcome& handle_kept(Call call, const Config& config, void* state) {
  EffectSink& sink = *call.sink;
  Past& past = *past_of(state);
  if (call.kind == CallKind::kStart)
    std::tie(call.number, call.input) = std::pair(sink.self.value, past.durable.view());
  if (call.kind == CallKind::kStart ? past.durable.data() == nullptr : past.history == nullptr)
    refuse_program("this command makes up a state, but a kept node can only be restored from its steps");
  std::vector<KnownSignature> signatures = signatures_in(call.input);
  const bool has_real = std::ranges::any_of(signatures, [](const KnownSignature& one) { return !one.bytes.empty(); });
  const Box plain = has_real ? without_signatures(call.input) : Box();
  if (has_real) call.input = plain.view();
  const Hash128 event = combine(hash_of(to_const(in_slot(value_slot::kState, state))),
                                call.input.type != nullptr ? hash_of(call.input) : Hash128{});
  std::ranges::move(signatures_known_to(past.writer.get()), std::back_inserter(signatures));
  KeptCall kept{std::move(call), past.history, std::move(signatures), sink.self, config.n + config.clients};
  const Outcome& outcome = call_host(kept);
  faults::note_hosted_call(
      {combine(event, hash_of(outcome.state.view())).low, static_cast<std::uint32_t>(outcome.actions.size())});
  past = {{}, std::move(kept.history)};
  assign_value(in_slot(value_slot::kState, state), outcome.state.data());
  for (const Action& action : outcome.actions) {
    const bool is_real = sink.key.sign != nullptr && action.value.data() != nullptr;
    const Action copy = is_real ? action : Action{};
    if (is_real) attach_signatures(copy.value.ref(), *past.history, hosted_schema(), sink);
    if (action.item.kind == ItemKind::kPersist) {
      persist_with_past((is_real ? copy : action).value, past.history, sink);
    } else {
      perform(is_real ? copy : action, config, sink);
    }
  }
  return outcome;
}

// The program first hears of a kept node when it starts.
void keep_nodes(ProtocolTable& table) {
  table.initial = [](const void*, ProcessId self, const void* durable, const reflect::ValueOps& ops) {
    reflect::Value state(ops);
    // A node that has written nothing has the fingerprints of one without a journal, which traces hold.
    const bool is_blank = hosted_schema().has_journal && elements_at(durable).empty();
    const reflect::ConstRef saved = is_blank ? hosted_schema().nothing.view() : in_slot(value_slot::kDurable, durable);
    *past_of(state.data()) = {Box(*saved.type, saved.data), nullptr, past_of<value_slot::kDurable>(durable)->writer};
    set_fingerprint(state.ref(), hash128(std::pair(encoding_of(without_signatures(saved).view()), self)));
    return state;
  };
  table.apply = [](void* durable, const void* record) {
    apply_record(durable, record);
    past_of<value_slot::kDurable>(durable)->writer = past_of<value_slot::kRecord>(record)->writer;
  };
  faults::hosted_keeps_nodes = true;
  add_past<value_slot::kState>(table);
  add_past<value_slot::kDurable>(table);
  add_past<value_slot::kRecord>(table);
}

const Outcome& handle_declared(Call call, const Config& config, void* state) {
  EffectSink& sink = *call.sink;
  add_fields(value_slot::kState, state, call);
  const Outcome& outcome = call_host(std::move(call));
  require_own_signatures(outcome, sink.self);
  write_fields(outcome, in_slot(value_slot::kState, state));
  for (const Action& action : outcome.actions) perform(action, config, sink);
  return outcome;
}

void handle(Call call, const Config& config, void* state, bool counts) {
  const Schema& schema = hosted_schema();
  if (schema.packs_signatures && call.sink->key.sign != nullptr)
    refuse_program(
        "real nodes cannot verify the signatures within a class that contains itself; refer to it by its digest");
  std::tie(call.config, call.stake, call.n, call.t) = std::tie(config.bytes, config.stake, config.n, config.t);
  call.ignores_number = call.kind == CallKind::kMessage && !schema.ignores_sender.empty() &&
                        schema.ignores_sender[call.input.type->count(call.input.data)];
  call.compares = schema.compares && !schema.keeps_nodes && faults::are_comparisons_watched();
  const Outcome& outcome = (schema.keeps_nodes ? handle_kept : handle_declared)(std::move(call), config, state);
  for (const faults::Comparison& comparison : outcome.comparisons) report_comparison(comparison);
  if (!counts) return;
  auto& times = thread_scratch<SiteCounts>();
  if (!outcome.ran.empty() && outcome.ran.back() >= times.size()) times.resize(outcome.ran.back() + 1);
  for (const std::uint32_t site : outcome.ran) ++times[site];
}

template <bool kCounts>
void add_steps(ProtocolTable& table) {
  table.on_start = [](const void* config, void* state, EffectSink& sink) {
    handle({CallKind::kStart, {}, 0, {}, {}, &sink}, config_at(config), state, kCounts);
  };
  table.on_message = [](const void* config, void* state, ProcessId from, const void* message, EffectSink& sink) {
    handle({CallKind::kMessage, {}, from.value, in_slot(value_slot::kMessage, message), {}, &sink}, config_at(config),
           state, kCounts);
  };
  table.on_timer = [](const void* config, void* state, const void* timer, EffectSink& sink) {
    handle({CallKind::kTimer, {}, 0, in_slot(value_slot::kTimer, timer), {}, &sink}, config_at(config), state, kCounts);
  };
}

void add_handlers(ProtocolTable& table) {
  table.initial = [](const void* config, ProcessId self, const void* durable, const reflect::ValueOps& ops) {
    const Outcome& outcome =
        call_host({CallKind::kInitial, config_at(config).bytes, self.value, in_slot(value_slot::kDurable, durable)});
    require_own_signatures(outcome, self);
    reflect::Value state(ops);
    write_fields(outcome, state.ref());
    return state;
  };
  add_steps<false>(table);
  table.apply = &apply_record;
}

template <class T, class Void>
auto& own_field(Void* monitor, std::size_t field) {
  const reflect::Fields fields(in_slot(value_slot::kProblem, monitor));
  return reflect::as<T>(fields[fields.size() - monitor_field::kCount + field]);
}

template <std::size_t kField>
PropertySet verdicts_in(const void* monitor) {
  return {own_field<std::uint32_t>(monitor, kField)};
}

// What has been broken or witnessed stays so, whatever the program says later.
void update_monitor(void* monitor, const Outcome& outcome) {
  write_fields(outcome, in_slot(value_slot::kProblem, monitor));
  const auto of_kind = [](PropertyKind kind) {
    PropertySet all;
    for (std::size_t index = 0; index < hosted_table.facts.first_invariant; ++index)
      if (hosted_table.facts.properties[index].kind == kind) all.insert(index);
    return all.bits;
  };
  const auto are_true = static_cast<std::uint32_t>(outcome.result->number);
  own_field<std::uint32_t>(monitor, monitor_field::kBroken) |= ~are_true & of_kind(PropertyKind::kAlways);
  own_field<std::uint32_t>(monitor, monitor_field::kWitnessed) |= are_true & of_kind(PropertyKind::kSometimes);
  own_field<std::uint32_t>(monitor, monitor_field::kUnfulfilled) =
      ~are_true & (of_kind(PropertyKind::kEventually) | of_kind(PropertyKind::kEventuallyAlways));
}

const Outcome& ask_monitor(CallKind kind, const void* monitor, ProcessId who = {}, reflect::ConstRef input = {}) {
  Call call{kind, own_field<std::string>(monitor, monitor_field::kConfig), who.value, input};
  add_fields(value_slot::kProblem, monitor, call);
  call.fields.resize(call.fields.size() - monitor_field::kCount);
  return call_host(std::move(call));
}

void add_monitor(ProtocolTable& table) {
  table.problem = [](const void* config, const ProcessSet& correct) {
    std::vector<ProcessId> ids;
    correct.for_each([&](ProcessId id) { ids.push_back(id); });
    reflect::Value monitor(hosted_table.values[value_slot::kProblem]);
    own_field<std::string>(monitor.data(), monitor_field::kConfig) = config_at(config).bytes;
    update_monitor(monitor.data(),
                   call_host({CallKind::kMonitor, config_at(config).bytes, 0, reflect::const_ref(ids)}));
    return monitor;
  };
  table.observe = [](void* monitor, ProcessId who, const void* output) {
    if (hosted_schema().observes_anybody_alike) who = {};  // so one remembered step serves all
    update_monitor(monitor, ask_monitor(CallKind::kObserve, monitor, who, in_slot(value_slot::kOutput, output)));
  };
  table.broken = &verdicts_in<monitor_field::kBroken>;
  table.witnessed = &verdicts_in<monitor_field::kWitnessed>;
  table.unfulfilled = &verdicts_in<monitor_field::kUnfulfilled>;
  if (hosted_schema().untested_by.empty()) return;
  table.tested_by = [](const void*, ProcessId, const void* output) {
    return PropertySet{~hosted_schema().untested_by[hosted_schema().slots[value_slot::kOutput]->count(output)].bits};
  };
}

[[gnu::noinline]] bool invariant_holds(std::size_t index, const InvariantInput& input) {
  const InvariantScope scope = hosted_invariants[index].scope;
  const std::array two{input.state, scope == InvariantScope::kProcess ? nullptr : input.other};
  Call call{CallKind::kInvariant, config_at(input.config).bytes, index};
  for (const void* state : scope == InvariantScope::kAll ? input.states : std::span<const void* const>(two)) {
    const bool has_no_view = state != nullptr && hosted_schema().keeps_nodes && past_of(state)->history == nullptr;
    if (has_no_view && scope != InvariantScope::kAll) return true;
    if (state != nullptr && !has_no_view) add_fields(value_slot::kState, state, call);
  }
  const bool are_all_down = scope == InvariantScope::kAll && call.fields.empty();
  return are_all_down || call_host(std::move(call)).result->number != 0;
}

template <std::size_t kIndex = 0>
void add_invariants(const Schema& schema) {
  if constexpr (kIndex < kMostProperties) {
    if (kIndex == schema.scopes.size()) return;
    hosted_invariants[kIndex] = {schema.properties[schema.facts.first_invariant + kIndex],
                                 schema.scopes[kIndex],
                                 {},
                                 [](const InvariantInput& input) { return invariant_holds(kIndex, input); }};
    add_invariants<kIndex + 1>(schema);
  }
}

template <std::size_t kSlot = 0>
void add_values(const Schema& schema) {
  reflect::ValueOps& ops = hosted_table.values[kSlot] = {schema.slots[kSlot], &typeid(RuntimeType), &hosted_table};
  ops.encode = [](const void* value, Bytes& out) {
    const std::string text = encoding_of(in_slot(kSlot, value));
    const std::span bytes = std::as_bytes(std::span(text));
    out.insert(out.end(), bytes.begin(), bytes.end());
  };
  ops.create = [] { return create_value(*hosted_table.values[kSlot].type, nullptr); };
  ops.clone = [](const void* value) { return create_value(*hosted_table.values[kSlot].type, value); };
  ops.take = [](void* value) { return create_value(*hosted_table.values[kSlot].type, value); };
  ops.destroy = [](void* value) { destroy_value(*hosted_table.values[kSlot].type, value); };
  if constexpr (kSlot + 1 < value_slot::kCount) add_values<kSlot + 1>(schema);
}

bool is_within_bounds(const void* config, const void* state) {
  if (hosted_schema().keeps_nodes && past_of(state)->history == nullptr) return true;
  Call call{CallKind::kBounds, config_at(config).bytes};
  add_fields(value_slot::kState, state, call);
  return call_host(std::move(call)).result->number != 0;
}

std::optional<Operation> operation_in(const void* output) {
  const std::string config = encoding_of(hosted_schema().default_config.view());
  const Item& result = *call_host({CallKind::kOperation, config, 0, in_slot(value_slot::kOutput, output)}).result;
  return result.number == 0 ? std::nullopt : std::optional(Operation{result.other, result.number == 2});
}

void list_measures(const void* monitor, FunctionRef<void(std::string_view, double)> take) {
  std::istringstream lines(ask_monitor(CallKind::kMeasures, monitor).result->data);
  for (std::string name; lines >> name;) {
    double value = 0;
    if (!(lines >> value)) refuse_program("the measure " + name + " needs a name of one word, and a finite value");
    take(name, value);
  }
}

double cpu_seconds_of_all() {
  return hosted_cpu_clock.read();
}

void add_optional_calls(const Schema& schema, ProtocolTable& table) {
  if (schema.offers("fallible")) table.fallible = &fallible_processes;
  if (schema.offers("within_bounds")) table.within_bounds = &is_within_bounds;
  if (schema.offers("alphabet")) table.alphabet = &list_alphabet;
  if (schema.offers("operation_of")) table.operation_of = &operation_in;
  if (schema.offers("seal_altered")) table.seal_altered = &seal_hosted;
  if (schema.offers("measures")) table.measures = &list_measures;
}

}  // namespace

const modules::ProtocolModule& build_module() {
  const Schema& schema = hosted_schema();
  ProtocolTable& table = hosted_table;
  table.facts = schema.facts;
  add_values(schema);
  add_handlers(table);
  if (schema.keeps_nodes) keep_nodes(table);
  add_monitor(table);
  add_optional_calls(schema, table);
  add_invariants(schema);
  table.invariants = std::span(hosted_invariants).first(schema.scopes.size());
  table.validate = &validate_hosted;
  // A program may keep an id in a plain number, which renaming would miss. So no two processes are symmetric.
  table.named_processes = [](const void* config) {
    return ProcessSet::first(static_cast<std::uint32_t>(config_at(config).n + config_at(config).clients));
  };
  table.outline = [](const void* state) {
    faults::detail::Outline outline;
    reflect::read(outline, in_slot(value_slot::kState, state));
    return outline.value();
  };
  faults::table_of_hosted_protocol = &table;
  faults::hosted_search = {schema.compares || schema.has_words, !schema.keeps_nodes, &cpu_seconds_of_all};
  hosted_module.table = &table;
  hosted_module.family = "hosted";
  hosted_module.configure = [](const modules::ConfigSource& source) { return configure_hosted(source, hosted_table); };
  hosted_module.takes_topology = !schema.topology.empty();
  return hosted_module;
}

const faults::ReportedCode* build_reported_code(const std::filesystem::path& folder) {
  if (hosted_schema().functions.empty()) return nullptr;
  reported_code = {folder, hosted_schema().functions, hosted_table};
  add_steps<true>(reported_code.table);
  reported_code.drain = [](FunctionRef<void(std::uint32_t, std::uint64_t)> tell) {
    auto& times = thread_scratch<SiteCounts>();
    for (std::uint32_t site = 0; site < times.size(); ++site)
      if (times[site] > 0) tell(site, std::exchange(times[site], 0));
  };
  return &reported_code;
}

}  // namespace parley::hosted

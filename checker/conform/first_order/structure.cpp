#include "checker/conform/first_order/structure.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <numeric>
#include <utility>

namespace parley::conform {

using first_order::Op;

struct Structure::Solutions {
  std::vector<Value>* outputs = nullptr;
  std::size_t count = 0;
};

Structure::Structure(const first_order::Model& model, const Schema& schema, first_order::Universe universe,
                     const std::atomic<bool>* stop)
    : model_(model),
      schema_(schema),
      universe_(std::move(universe)),
      stop_(stop),
      contents_(model.symbols.size()),
      slots_(schema.slots) {
  for (SymbolId symbol = 0; symbol < contents_.size(); ++symbol) allocate(symbol);
}

void Structure::allocate(SymbolId symbol) {
  const first_order::Symbol& declared = model_.symbols[symbol];
  Contents& contents = contents_[symbol];
  const auto too_large = [&] { return Undecided("the run is too long for the table of " + declared.name); };
  if (schema_.is_order[symbol]) {
    contents.values.resize(universe_[declared.domain[0]]);
    std::iota(contents.values.begin(), contents.values.end(), 0);
  } else if (declared.range != first_order::kBoolSort) {
    const std::size_t size = first_order::table_size(universe_, declared.domain);
    if (size > first_order::kMaxTableSize) throw too_large();
    contents.values.assign(size,
                           declared.mutability == first_order::Mutability::kMutable ? 0 : first_order::kUndefined);
  } else {
    for (const ColumnOrder& columns : schema_.indexes[symbol]) {
      std::vector<unsigned>& bits = contents.indexes.emplace_back().bits;
      for (const std::size_t column : columns)
        bits.push_back(static_cast<unsigned>(std::bit_width(universe_[declared.domain[column]] - 1)));
      if (std::accumulate(bits.begin(), bits.end(), 0U) > 63) throw too_large();
    }
  }
}

std::uint64_t Structure::key_of(SymbolId symbol, std::size_t index, std::span<const Value> arguments) const {
  const ColumnOrder& columns = schema_.indexes[symbol][index];
  const std::vector<unsigned>& bits = contents_[symbol].indexes[index].bits;
  std::uint64_t key = 0;
  for (std::size_t at = 0; at < columns.size(); ++at)
    key = key << bits[at] | static_cast<std::uint64_t>(arguments[columns[at]]);
  return key;
}

std::size_t Structure::offset_of(SymbolId symbol, std::span<const Value> arguments) const {
  const std::vector<SortId>& domain = model_.symbols[symbol].domain;
  std::size_t offset = 0;
  for (std::size_t at = 0; at < domain.size(); ++at)
    offset = offset * universe_[domain[at]] + static_cast<std::size_t>(arguments[at]);
  return offset;
}

Value Structure::get(SymbolId symbol, std::span<const Value> arguments) const {
  const Contents& contents = contents_[symbol];
  if (!contents.indexes.empty()) {
    const std::vector<std::uint64_t>& keys = contents.indexes.front().keys;
    return std::binary_search(keys.begin(), keys.end(), key_of(symbol, 0, arguments)) ? 1 : 0;
  }
  if (!schema_.is_order[symbol]) return contents.values[offset_of(symbol, arguments)];
  const auto key = [&](Value element) {
    return std::pair(contents.values[static_cast<std::size_t>(element)], element);
  };
  return key(arguments[0]) < key(arguments[1]) ? 1 : 0;
}

void Structure::set(SymbolId symbol, std::span<const Value> arguments, Value value) {
  Contents& contents = contents_[symbol];
  if (contents.indexes.empty()) contents.values[offset_of(symbol, arguments)] = value;
  for (std::size_t index = 0; index < contents.indexes.size(); ++index) {
    std::vector<std::uint64_t>& keys = contents.indexes[index].keys;
    const std::uint64_t key = key_of(symbol, index, arguments);
    const auto place = std::lower_bound(keys.begin(), keys.end(), key);
    const bool is_present = place != keys.end() && *place == key;
    if (is_present == (value != 0)) return;
    is_present ? keys.erase(place) : keys.insert(place, key);
  }
}

void Structure::set_sort_key(SymbolId order, Value element, Value key) {
  contents_[order].values[static_cast<std::size_t>(element)] = key;
}

bool Structure::is_total(SymbolId symbol) const {
  return std::ranges::count(contents_[symbol].values, first_order::kUndefined) == 0;
}

Value Structure::evaluate(const BoundTerm& term) {
  switch (term.op) {
    case Op::kBoolean:
    case Op::kInteger:
      return term.value;
    case Op::kVariable:
      return slots_[term.id];
    case Op::kApply:
      return apply(term);
    case Op::kNot:
      return 1 - evaluate(term.operands[0]);
    case Op::kAnd:
    case Op::kOr: {
      const Value decisive = term.op == Op::kOr ? 1 : 0;
      for (const BoundTerm& operand : term.operands)
        if (evaluate(operand) == decisive) return decisive;
      return 1 - decisive;
    }
    case Op::kIf:
      return evaluate(term.operands[evaluate(term.operands[0]) == 1 ? 1 : 2]);
    case Op::kForall:
    case Op::kExists:
      return run(*term.search, nullptr) == (term.op == Op::kExists) ? 1 : 0;
    default:
      return calculate(term);
  }
}

Value Structure::apply(const BoundTerm& term) {
  std::array<Value, kMaxArity> arguments{};
  for (std::size_t at = 0; at < term.operands.size(); ++at) {
    const BoundTerm& operand = term.operands[at];
    arguments[at] = operand.op == Op::kVariable ? slots_[operand.id] : evaluate(operand);
  }
  return get(term.id, arguments);
}

Value Structure::calculate(const BoundTerm& term) {
  const Value left = evaluate(term.operands[0]);
  const Value right = evaluate(term.operands[1]);
  if (term.op == Op::kEqual) return left == right ? 1 : 0;
  if (term.op == Op::kLess) return left < right ? 1 : 0;
  Value result = 0;
  if ((term.op == Op::kAdd && __builtin_add_overflow(left, right, &result)) ||
      (term.op == Op::kSubtract && __builtin_sub_overflow(left, right, &result)) ||
      (term.op == Op::kMultiply && __builtin_mul_overflow(left, right, &result)))
    throw Undecided("an integer of the model exceeds 64 bits");
  return result;
}

std::size_t Structure::collect(const Plan& plan, std::vector<Value>& outputs) {
  Solutions solutions{&outputs};
  run(plan, &solutions);
  return solutions.count;
}

// Loops run from the greatest element down, because guards mostly speak of the latest terms and entries.
bool Structure::run(const Plan& plan, Solutions* solutions) {
  constexpr std::uint32_t kPollEvery = 1U << 16;
  if (++loops_ % kPollEvery == 0 && stop_ != nullptr && stop_->load()) throw Undecided("stopped before the end");
  switch (plan.kind) {
    case Plan::Kind::kYield:
      if (solutions == nullptr) return true;
      for (const std::size_t output : plan.slots) solutions->outputs->push_back(slots_[output]);
      ++solutions->count;
      return false;
    case Plan::Kind::kBranch:
      return std::ranges::any_of(plan.next, [&](const Plan& next) { return run(next, solutions); });
    case Plan::Kind::kTest:
      return (evaluate(plan.terms[0]) == 1) == plan.wanted && run(plan.next[0], solutions);
    case Plan::Kind::kBind:
      slots_[plan.slots[0]] = evaluate(plan.terms[0]);
      return run(plan.next[0], solutions);
    case Plan::Kind::kScan:
      return scan(plan, solutions);
    case Plan::Kind::kEnumerate:
      break;
  }
  for (std::size_t element = std::min(universe_[plan.id], loop_limit_); element-- > 0;) {
    slots_[plan.slots[0]] = static_cast<Value>(element);
    if (run(plan.next[0], solutions)) return true;
  }
  return false;
}

bool Structure::scan(const Plan& plan, Solutions* solutions) {
  const auto& [keys, bits] = contents_[plan.id].indexes[plan.index];
  std::uint64_t prefix = 0;
  unsigned open_bits = 0;
  for (std::size_t at = 0; at < bits.size(); ++at) {
    if (at < plan.terms.size()) {
      prefix = prefix << bits[at] | static_cast<std::uint64_t>(evaluate(plan.terms[at]));
    } else {
      open_bits += bits[at];
    }
  }
  auto place = std::lower_bound(keys.begin(), keys.end(), (prefix + 1) << open_bits);
  while (place != keys.begin() && *--place >> open_bits == prefix) {
    std::uint64_t key = *place;
    for (std::size_t at = plan.slots.size(); at-- > 0;) {
      const unsigned width = bits[plan.terms.size() + at];
      slots_[plan.slots[at]] = static_cast<Value>(key & ((std::uint64_t{1} << width) - 1));
      key >>= width;
    }
    if (run(plan.next[0], solutions)) return true;
  }
  return false;
}

}  // namespace parley::conform

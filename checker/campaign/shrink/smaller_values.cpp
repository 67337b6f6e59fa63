#include "checker/campaign/shrink/smaller_values.hpp"

#include <bit>
#include <cctype>
#include <set>

#include "faults/value_parts.hpp"
#include "protocols/core/equal.hpp"
#include "protocols/core/hash.hpp"
#include "support/minimize.hpp"

namespace parley::faults::campaign {
namespace {

// Offers ever smaller numbers in place of `number`.
void lower_number(std::uint64_t number, FunctionRef<bool(std::uint64_t)> accept) {
  constexpr std::uint64_t kTriedInTurn = 8;
  constexpr std::uint64_t kKeepsRemainders = 2520;  // modulo up to 10, as of a view that selects a leader
  std::uint64_t low = 0;
  for (; low < std::min(number, kTriedInTurn); ++low)
    if (accept(low)) return;
  const auto take = [&](std::uint64_t smaller) {
    if (smaller < low || smaller >= number || !accept(smaller)) return false;
    number = smaller;
    return true;
  };
  // A digest fails all three, and is spared the bisection.
  if (!take(number % kKeepsRemainders + kKeepsRemainders) && !take(number / 2) && !take(number - 1)) return;
  while (low < number) {
    const auto spare_bits = std::bit_width(number) - std::bit_width(low);
    const std::uint64_t middle = spare_bits > 2 ? low << (spare_bits / 2) : low + (number - low) / 2;
    if (!take(middle)) low = middle + 1;
  }
}

bool is_text_or_bytes(const reflect::Type& type) {
  return type.kind == reflect::Kind::kString || type.kind == reflect::Kind::kBytes;
}

// Of what can lose elements; else 0.
std::size_t removable_parts(reflect::ConstRef value) {
  using reflect::Kind;
  const Kind kind = value.type->kind;
  std::size_t size = 0;
  if (is_text_or_bytes(*value.type)) with_blob(value, [&](const auto& blob) { size = blob.size(); });
  if (kind == Kind::kProcessSet) size = reflect::as<ProcessSet>(value).size();
  if (kind == Kind::kSequence || kind == Kind::kOrdered || (kind == Kind::kOptional && !value.type->is_added))
    size = value.type->count(value.data);
  return size;
}

void remove_parts(reflect::Ref value, std::size_t begin, std::size_t end) {
  if (is_text_or_bytes(*value.type)) {
    with_blob(value, [&](auto& blob) {
      blob.erase(blob.begin() + static_cast<std::ptrdiff_t>(begin), blob.begin() + static_cast<std::ptrdiff_t>(end));
    });
  } else if (value.type->kind == reflect::Kind::kProcessSet) {
    auto& members = reflect::as<ProcessSet>(value);
    std::size_t index = 0;
    ProcessSet(members).for_each([&](ProcessId id) {
      if (index >= begin && index < end) members.erase(id);
      ++index;
    });
  } else if (value.type->kind == reflect::Kind::kOptional) {
    value.type->reset(value.data, 0);
  } else {
    while (end-- > begin) value.type->erase(value.data, end);
  }
}

// A value, and which of its copies change with it.
struct ValueSite {
  ValueName name;
  std::optional<std::string_view> field;  // none: in any
  std::optional<std::size_t> item;        // none: in any
  std::uint64_t size = 0;                 // of a number: its distance from 0
  bool is_negative = false;

  friend bool operator==(const ValueSite&, const ValueSite&) = default;
};

// Statements of correct processes change like any other part. A candidate stands only if they then sign just that.
class MessageShrinker {
 public:
  MessageShrinker(const SpelledRun& run, Values which, const ValueTrial& trial)
      : run_(run), items_(run.items), which_(which), trial_(trial) {}

  // A quorum needs equal values, so all copies change together at first.
  bool shrink() {
    for (const Reach reach : {Reach::kRun, Reach::kField, Reach::kMessage})
      while (const std::optional<ValueSite> site = next_site(reach))
        site->name.first == nullptr ? shrink_number(*site) : shrink_collection(*site);
    return has_shrunk_;
  }

 private:
  enum class Reach : std::uint8_t { kRun, kField, kMessage };
  using Edit = FunctionRef<void(reflect::Ref)>;

  template <class Void, class Visit>
  static void walk(reflect::BasicRef<Void> value, std::string_view field, const Visit& visit) {
    visit(value, field);
    for_each_named(value, field, [&](reflect::BasicRef<Void> part, std::string_view name) { walk(part, name, visit); });
  }

  std::optional<ValueSite> site_of(reflect::ConstRef value, std::size_t at) const {
    const bool is_number = value.type->kind == reflect::Kind::kInteger;
    ValueSite site;
    site.size = is_number ? reflect::load(value) : removable_parts(value);
    site.is_negative = is_number && value.type->is_signed && static_cast<std::int64_t>(site.size) < 0;
    if (site.is_negative) site.size = -site.size;
    const bool is_bulky = site.size >= (is_number ? 10U : 3U);
    const bool is_least = site.size <= (is_number && !site.is_negative ? 1U : 0U);
    if (is_least || (which_ == Values::kBulky && !is_bulky)) return std::nullopt;
    site.name = name_of_value(value);
    if (which_ == Values::kAll && is_bulky) return site;
    // What only repeats a correct process, such as the current term, is the plainest thing to say.
    const auto said = run_.first_said.find(site.name);
    return said != run_.first_said.end() && said->second < at ? std::nullopt : std::optional(site);
  }

  std::optional<ValueSite> next_site(Reach reach) {
    std::optional<ValueSite> next;
    for (std::size_t at = 0; at < items_.size() && !next; ++at) {
      if (items_[at].forged == nullptr || trial_.is_spent()) continue;
      walk(items_[at].forged->ref(), {}, [&](reflect::ConstRef value, std::string_view field) {
        std::optional<ValueSite> site = next ? std::nullopt : site_of(value, at);
        if (site && reach >= Reach::kField) site->field = field;
        if (site && reach == Reach::kMessage) site->item = at;
        if (site && std::ranges::count(visited_, *site) == 0) next = visited_.emplace_back(*site);
      });
    }
    return next;
  }

  // `edit` sees every part of `items` within the site's reach.
  bool accept_edit(std::vector<Item> items, const ValueSite& site, Edit edit) {
    if (trial_.is_spent()) return false;
    std::vector<std::uint64_t> contents;
    bool is_changed = false;
    for (std::size_t at = 0; at < items.size(); ++at) {
      if (items[at].forged == nullptr) continue;
      const auto message = std::make_shared<Erased::Message>(*items[at].forged);
      walk(message->ref(), {}, [&](reflect::Ref value, std::string_view field) {
        if (site.item.value_or(at) == at && site.field.value_or(field) == field) edit(value);
      });
      contents.push_back(hash64(*message));
      if (equal(*message, *items[at].forged)) continue;
      items[at].forged = message;
      is_changed = true;
    }
    if (!is_changed || !tried_.insert(hash64(contents)).second || !trial_.accept(items)) return false;
    items_ = std::move(items);
    has_shrunk_ = true;
    return true;
  }

  // If a large number cannot shrink alone, it takes its successors along.
  void shrink_number(const ValueSite& site) {
    constexpr std::uint64_t kSuccessors = 8;
    const auto with_sign = [&](std::uint64_t size) { return site.is_negative ? -size : size; };
    const std::vector<Item> before = items_;
    const auto move = [&](std::uint64_t to, std::uint64_t successors) {
      return accept_edit(before, site, [&](reflect::Ref value) {
        if (value.type->kind != reflect::Kind::kInteger) return;
        const std::uint64_t offset = reflect::load(to_const(value)) - with_sign(site.size);
        if (offset <= successors) reflect::store(value, to + offset);
      });
    };
    const auto move_to = [&](std::uint64_t to) {
      return move(to, 0) || (site.size > 2 * kSuccessors && move(to, kSuccessors));
    };
    if (site.is_negative && (move_to(0) || move_to(1))) return;
    lower_number(site.size, [&](std::uint64_t size) { return move_to(with_sign(size)); });
  }

  void shrink_collection(ValueSite site) {
    constexpr std::size_t kLongestCombed = 16;  // longer ones lose only their ends
    const auto change = [&](Edit edit) {
      ValueSite changed = site;
      const bool is_accepted = accept_edit(items_, site, [&](reflect::Ref value) {
        if (value.type != site.name.first || encoding(value) != site.name.second) return;
        edit(value);
        changed.name = name_of_value(to_const(value));
        changed.size = removable_parts(to_const(value));
      });
      if (is_accepted) site = visited_.emplace_back(changed);
      return is_accepted;
    };
    const auto remove = [&](std::size_t begin, std::size_t end) {
      return change([&](reflect::Ref value) { remove_parts(value, begin, end); });
    };
    lower_number(site.size, [&](std::uint64_t size) { return remove(size, site.size); });
    lower_number(site.size, [&](std::uint64_t size) { return remove(0, site.size - size); });
    remove_chunks([&] { return site.size > kLongestCombed ? 0 : site.size; },
                  [&](std::size_t begin, std::size_t end) { remove(begin, end); });
    if (site.name.first->kind == reflect::Kind::kString)
      change([](reflect::Ref value) { std::ranges::fill(reflect::as<std::string>(value), 'a'); });
  }

  const SpelledRun& run_;
  std::vector<Item> items_;
  Values which_;
  const ValueTrial& trial_;
  std::vector<ValueSite> visited_;
  std::set<std::uint64_t> tried_;
  bool has_shrunk_ = false;
};

std::string without_values(std::string_view text) {
  std::string rest;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char next = text[at];
    const bool is_in_word =
        !rest.empty() && (std::isalnum(static_cast<unsigned char>(rest.back())) != 0 || rest.back() == ':');
    const bool opens = !is_in_word && (next == '\'' || next == '"' || next == '[');
    if (const std::size_t close = opens ? text.find(next == '[' ? ']' : next, at + 1) : text.size();
        close < text.size()) {
      at = close;
    } else if (is_in_word || (next != '-' && std::isdigit(static_cast<unsigned char>(next)) == 0)) {
      rest += next;
    }
  }
  return rest;
}

}  // namespace

bool shrink_messages(const SpelledRun& run, Values which, const ValueTrial& trial) {
  return MessageShrinker(run, which, trial).shrink();
}

bool shrink_equal_draws(std::vector<Item> items, const ProcessSet& liars, const ValueTrial& trial) {
  std::map<std::uint64_t, std::vector<std::pair<std::size_t, std::size_t>>> places;
  for (std::size_t at = 0; at < items.size(); ++at)
    for (std::size_t index = 0; index < items[at].choices.size() && !liars.contains(items[at].process); ++index)
      places[items[at].choices[index]].emplace_back(at, index);
  bool has_shrunk = false;
  for (const auto& drawn : places) {
    if (drawn.first < 2 || drawn.second.size() < 2) continue;
    lower_number(drawn.first, [&](std::uint64_t smaller) {
      if (trial.is_spent()) return false;
      std::vector<Item> changed = items;
      for (const auto& [at, index] : drawn.second) changed[at].choices[index] = smaller;
      if (!trial.accept(changed)) return false;
      items = std::move(changed);
      has_shrunk = true;
      return true;
    });
  }
  return has_shrunk;
}

bool differ_only_in_values(std::string_view one, std::string_view other) {
  return without_values(one) == without_values(other);
}

}  // namespace parley::faults::campaign

#include "checker/history/transactions/models.hpp"

#include "checker/history/kv_history.hpp"
#include "support/text_file.hpp"

namespace parley::txn {
namespace {

constexpr Model kModels[] = {
    {"read-uncommitted", Level::kUncommitted},
    {"read-committed", Level::kCommitted},
    {"cursor-stability", Level::kCommitted, Order::kNone, Extra::kLostUpdate},
    {"monotonic-atomic-view", Level::kAtomicView},
    {"read-atomic", Level::kReadAtomic},
    {"snapshot-isolation", Level::kSnapshot},
    {"repeatable-read", Level::kSerializable},  // the two differ only in reads by predicate
    {"serializable", Level::kSerializable},
    {"strong-session-read-uncommitted", Level::kUncommitted, Order::kSession},
    {"strong-session-read-committed", Level::kCommitted, Order::kSession},
    {"strong-session-snapshot-isolation", Level::kSnapshot, Order::kSession},
    {"strong-session-serializable", Level::kSerializable, Order::kSession},
    {"strong-read-uncommitted", Level::kUncommitted, Order::kRealTime},
    {"strong-read-committed", Level::kCommitted, Order::kRealTime},
    {"strong-snapshot-isolation", Level::kSnapshot, Order::kRealTime},
    {"strict-serializable", Level::kSerializable, Order::kRealTime},
    {"monotonic-view", Level::kCommitted, Order::kNone, Extra::kNone, "snapshot-isolation"},
    {"monotonic-snapshot-read", Level::kCommitted, Order::kNone, Extra::kNone, "snapshot-isolation"},
    {"causal-cerone", Level::kReadAtomic, Order::kNone, Extra::kMissedCause, "snapshot-isolation"},
    {"prefix", Level::kReadAtomic, Order::kNone, Extra::kMissedCause, "snapshot-isolation"},
    {"update-atomic", Level::kReadAtomic, Order::kNone, Extra::kLostUpdate, "snapshot-isolation"},
    {"consistent-view", Level::kReadAtomic, Order::kNone, Extra::kGSingle, "snapshot-isolation"},
    {"forward-consistent-view", Level::kReadAtomic, Order::kNone, Extra::kGSingle, "snapshot-isolation"},
    {"parallel-snapshot-isolation", Level::kReadAtomic, Order::kNone, Extra::kGSingle, "snapshot-isolation"},
    {"update-serializable", Level::kReadAtomic, Order::kNone, Extra::kGSingle, "serializable"}};

constexpr std::pair<std::string_view, std::string_view> kModelAliases[] = {
    {"strong-serializable", "strict-serializable"},
    {"conflict-serializable", "serializable"},
    {"view-serializable", "serializable"},
    {"PL-1", "read-uncommitted"},
    {"PL-2", "read-committed"},
    {"PL-2L", "monotonic-view"},
    {"PL-2+", "consistent-view"},
    {"PL-2.99", "repeatable-read"},
    {"PL-3", "serializable"},
    {"PL-3U", "update-serializable"},
    {"PL-CS", "cursor-stability"},
    {"PL-FCV", "forward-consistent-view"},
    {"PL-MSR", "monotonic-snapshot-read"},
    {"PL-SI", "snapshot-isolation"},
    {"PL-SS", "strict-serializable"}};

}  // namespace

const Model* find_model(std::string_view name) {
  name = support::trim(name);
  for (const auto& [alias, meant] : kModelAliases)
    if (name == alias) name = meant;
  for (const Model& model : kModels)
    if (model.name == name) return &model;
  return nullptr;
}

std::string check_model_name(std::string_view name) {
  if (find_model(name) != nullptr) return {};
  std::string text = "expected one of ";
  for (const Model& model : kModels) text.append(model.name) += ", ";
  return text + "found \"" + history::printable_value(name, 60) + '"';
}

}  // namespace parley::txn

// Consistency models of transactions, under the names that Elle and Maelstrom give them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace parley::txn {

// Each level forbids all that the earlier ones do.
enum class Level : std::uint8_t { kUncommitted, kCommitted, kAtomicView, kReadAtomic, kSnapshot, kSerializable };

// What orders transactions beside their data.
enum class Order : std::uint8_t { kNone, kSession, kRealTime };

// What a model forbids beyond its level.
enum class Extra : std::uint8_t { kNone, kLostUpdate, kGSingle, kMissedCause };

struct Model {
  std::string_view name;
  Level level = Level::kSerializable;
  Order order = Order::kNone;
  Extra extra = Extra::kNone;
  // If given, the other members are only necessary, and this stronger model is sufficient.
  std::string_view implied_by = {};

  // Whether a transaction must see all that the transactions which it sees have seen.
  bool is_causal() const {
    return level >= Level::kSnapshot || extra == Extra::kGSingle || extra == Extra::kMissedCause;
  }
};

inline constexpr std::string_view kDefaultModel = "strict-serializable";

// Null if there is none.
const Model* find_model(std::string_view name);

// What is wrong with the name, or an empty text.
std::string check_model_name(std::string_view name);

}  // namespace parley::txn

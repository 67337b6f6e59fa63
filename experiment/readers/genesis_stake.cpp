#include "experiment/readers/genesis_stake.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <map>

#include "protocols/core/weights.hpp"

namespace parley::experiment {
namespace {

// Releases of the SDK differ in their names, and write null for an empty list.
std::optional<Place> first_present(const Place& place, std::initializer_list<const char*> paths) {
  for (const char* path : paths)
    if (const nlohmann::json::json_pointer pointer(path);
        place.json().contains(pointer) && !place.json().at(pointer).empty())
      return Place(place.json().at(pointer), place.file(), place.path() + path);
  return std::nullopt;
}

class GenesisStake {
 public:
  explicit GenesisStake(const Place& state) : state_(state) {
    if (const auto denom = first_present(state, {"/staking/params/bond_denom"})) denom_ = denom->text();
    for (const Place& validator : list_at(state, {"/staking/validators"})) {
      const auto jailed = validator.find("jailed");
      add(validator, "operator_address", {tokens_at(validator.require("tokens")), jailed && jailed->flag()});
    }
    for (const Place& transaction : list_at(state, {"/genutil/gen_txs", "/genutil/gentxs", "/gentxs"})) {
      const auto messages = first_present(transaction, {"/body/messages", "/value/msg"});
      if (!messages) transaction.fail("expected a transaction in JSON, with body/messages or value/msg");
      for (const Place& message : messages->elements()) execute(message);
    }
  }

  // The tokens per unit of power are in the chain's code, not in the file. The SDK's default is 10^6. If that exceeds
  // what CometBFT allows, the chain has a coin of 18 decimals. If it leaves nobody any power, the SDK is older than
  // that default.
  std::vector<std::uint64_t> powers() const {
    constexpr std::uint64_t kDefaultUnit = 1'000'000;
    std::vector<Tokens> bonded;
    for (const Validator& validator : validators_)
      if (!validator.is_jailed) bonded.push_back(validator.tokens);
    if (const auto most = first_present(state_, {"/staking/params/max_validators"}))
      for (const Tokens seats = tokens_at(*most); bonded.size() > seats;)
        bonded.erase(std::ranges::min_element(bonded));
    Tokens total = 0;
    for (const Tokens tokens : bonded) total += tokens / kDefaultUnit;
    std::uint64_t unit = total == 0 ? 1 : kDefaultUnit;
    if (total > kMaxTotalStake) unit *= kDefaultUnit * kDefaultUnit;
    std::vector<std::uint64_t> all;
    for (const Tokens tokens : bonded)
      if (tokens >= unit) all.push_back(static_cast<std::uint64_t>(tokens / unit));
    if (all.empty())
      state_.fail(
          "expected a validator with stake in genutil/gen_txs or staking/validators; is this the final genesis?");
    return all;
  }

 private:
  __extension__ using Tokens = unsigned __int128;
  static constexpr Tokens kMostTokens = Tokens{1} << 120;

  struct Validator {
    Tokens tokens = 0;
    bool is_jailed = false;
  };

  static std::vector<Place> list_at(const Place& place, std::initializer_list<const char*> paths) {
    const std::optional<Place> list = first_present(place, paths);
    return list ? list->elements() : std::vector<Place>();
  }

  static Tokens tokens_at(const Place& place) {
    constexpr std::size_t kMostDigits = 36;
    const std::string digits = place.json().is_string() ? place.text() : place.json().dump();
    if (digits.empty() || digits.size() > kMostDigits || digits.find_first_not_of("0123456789") != std::string::npos)
      place.fail(fmt::format("expected a whole number of at most {} digits", kMostDigits));
    Tokens tokens = 0;
    for (const char digit : digits) tokens = 10 * tokens + static_cast<unsigned>(digit - '0');
    return tokens;
  }

  Tokens staked_by(const Place& message) {
    const auto coin = first_present(message, {"/value", "/amount", "/delegation"});
    if (!coin) message.fail_at("value", "expected the staked coin");
    const Place denom = coin->require("denom");
    if (denom_.empty()) denom_ = denom.text();
    if (denom.text() != denom_) denom.fail("expected the chain's one staking coin, " + nlohmann::json(denom_).dump());
    return tokens_at(coin->require("amount"));
  }

  void add(const Place& place, const char* address, const Validator& validator) {
    for (const auto& identity :
         {std::optional(place.require(address)), first_present(place, {"/pubkey", "/consensus_pubkey"})})
      if (identity && !positions_.emplace(identity->json().dump(), validators_.size()).second)
        identity->fail("expected each validator once");
    validators_.push_back(validator);
  }

  // Other messages, such as those that register a bridge's keys, move no stake.
  void execute(const Place& message) {
    const bool is_amino = !message.has("@type");
    const Place type = message.require(is_amino ? "type" : "@type");
    const Place body = is_amino ? message.require("value") : message;
    const std::string name = type.text();
    if (name.ends_with("CreateValidator")) {
      const Place creation = body.find("msg_create_validator").value_or(body);
      add(creation, "validator_address", {staked_by(creation)});
    } else if (name.ends_with("MsgDelegate")) {
      const Place address = body.require("validator_address");
      const auto known = positions_.find(address.json().dump());
      if (known == positions_.end()) address.fail("expected a validator that was created before");
      if ((validators_[known->second].tokens += staked_by(body)) > kMostTokens)
        body.fail("expected at most 2^120 tokens");
    } else if (name.ends_with("elegate") || name.ends_with("MsgExec") || name.ends_with("MsgUnjail")) {
      type.fail("expected stake to move by MsgCreateValidator and MsgDelegate only; use the answer to /validators");
    }
  }

  Place state_;
  std::string denom_;
  std::vector<Validator> validators_;
  std::map<std::string, std::size_t> positions_;  // by address and by key
};

}  // namespace

std::optional<Place> provided_validators(const Place& app_state) {
  return first_present(app_state, {"/ccvconsumer/provider/initial_val_set", "/ccvconsumer/initial_val_set"});
}

std::vector<std::uint64_t> genesis_powers(const Place& app_state) {
  return GenesisStake(app_state).powers();
}

}  // namespace parley::experiment

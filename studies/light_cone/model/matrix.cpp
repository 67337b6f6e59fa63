#include "studies/light_cone/model/matrix.hpp"

#include "checker/history/causal.hpp"
#include "checker/history/linearizability.hpp"
#include "checker/history/sequential.hpp"

namespace parley::light_cone {

bool guarantees(const Configuration& configuration, Property property) {
  const Order order = configuration.order;
  const Closure closure = configuration.closure;
  const bool at_once = configuration.staleness_ticks == 0;
  const bool total = order != Order::trivial;
  const bool refines = order == Order::topological || order == Order::serializer;
  const bool carries = closure != Closure::none && closure != Closure::writes_follow_reads;
  const bool past_is_visible = closure == Closure::full || at_once;
  switch (property) {
    case Property::kReadYourWrites:
    case Property::kMonotonicReads:
      return total && (carries || at_once);
    case Property::kNoInversion:
      return refines || !total;
    case Property::kConvergence:
      return total;
    case Property::kCausal:
      return past_is_visible && (refines || !total);
    case Property::kCausalConvergence:
      return past_is_visible && refines;
    case Property::kSequential:
    case Property::kLinearizable:
      return at_once && order == Order::serializer;
  }
  return false;
}

namespace {

// Those of a run that its history does not show count as kept.
bool is_kept_by(const history::RegisterHistory& history, Property property) {
  using history::CausalModel;
  using history::SessionGuarantee;
  switch (property) {
    case Property::kReadYourWrites:
      return !history::session_violation(history, SessionGuarantee::kReadYourWrites);
    case Property::kMonotonicReads:
      return !history::session_violation(history, SessionGuarantee::kMonotonicReads);
    case Property::kNoInversion:
    case Property::kConvergence:
      return true;
    case Property::kCausal:
      return !history::causal_violation(history, CausalModel::kConsistency);
    case Property::kCausalConvergence:
      return !history::causal_violation(history, CausalModel::kConvergence);
    case Property::kSequential:
      return history::check_sequential(history::Registers{}, history).verdict == Verdict::kHolds;
    case Property::kLinearizable:
      return history::check_linearizability(history::Registers{}, history).verdict == Verdict::kHolds;
  }
  return false;
}

}  // namespace

bool has(const Run& run, Property property) {
  if (property == Property::kNoInversion) return run.inversions == 0;
  if (property == Property::kConvergence) return run.converges;
  return is_kept_by(run.history, property);
}

std::optional<Property> refutation(const history::RegisterHistory& history, const Configuration& configuration) {
  for (std::size_t at = 0; at < kPropertyCount; ++at) {
    const auto property = static_cast<Property>(at);
    if (guarantees(configuration, property) && !is_kept_by(history, property)) return property;
  }
  return std::nullopt;
}

std::string verdict_on(const Configuration& configuration) {
  for (const Property strong : {Property::kLinearizable, Property::kCausalConvergence, Property::kCausal})
    if (guarantees(configuration, strong)) return std::string(kPropertyNames[static_cast<std::size_t>(strong)]);
  std::string text;
  const auto add = [&](Property property, std::string_view name) {
    if (guarantees(configuration, property)) text += (text.empty() ? "" : ", ") + std::string(name);
  };
  add(Property::kReadYourWrites, "session");  // and monotonic reads: they come together
  add(Property::kNoInversion, "no inversion");
  add(Property::kConvergence, "converges");
  return text.empty() ? "nothing" : text;
}

std::string_view to_string(Closure closure) {
  constexpr std::array<std::string_view, kClosures> kNames{"none",    "session", "process", "writes follow reads",
                                                           "per key", "full"};
  return kNames[static_cast<std::size_t>(closure)];
}

std::string_view to_string(Order order) {
  constexpr std::array<std::string_view, kOrders> kNames{"trivial",     "timestamp", "hash",
                                                         "topological", "process",   "serializer"};
  return kNames[static_cast<std::size_t>(order)];
}

const std::vector<NamedModel>& named_models() {
  static const std::vector<NamedModel> models{
      {"eventual, siblings", {Closure::none, Order::trivial, {}}, Property::kConvergence},
      {"eventual, last writer wins", {Closure::none, Order::timestamp, {}}, Property::kReadYourWrites},
      {"session guarantees", {Closure::session, Order::timestamp, {}}, Property::kCausal},
      {"process order", {Closure::process, Order::topological, {}}, Property::kCausal},
      {"writes follow reads", {Closure::writes_follow_reads, Order::topological, {}}, Property::kMonotonicReads},
      {"causal by key", {Closure::per_key, Order::topological, {}}, Property::kCausal},
      {"causal, siblings", {Closure::full, Order::trivial, {}}, Property::kCausalConvergence},
      {"causal+", {Closure::full, Order::topological, {}}, Property::kSequential},
      {"one order, no real time", {Closure::full, Order::serializer, {}}, Property::kLinearizable},
      {"bounded staleness", {Closure::none, Order::serializer, 20}, Property::kLinearizable},
  };
  return models;
}

}  // namespace parley::light_cone

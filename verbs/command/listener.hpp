// How a verb reaches its caller while it runs. A verb prints nothing itself, so the command line and the testing API
// can call the same one.
#pragma once

#include <fmt/format.h>
#include <memory>

#include "verbs/command/campaigns.hpp"

namespace parley::verbs {

// Shows how a cluster stands: the status of each process, the seconds since its start, and the kills so far.
using ClusterWatch = std::function<void(const std::vector<nlohmann::json>&, double, std::uint32_t)>;

// This one ignores all that it hears, and keeps campaigns in memory. The command line's is in cli/console.
class Listener {
 public:
  virtual ~Listener() = default;

  // Whole lines about the progress or the evidence, which --quiet drops.
  virtual void tell(std::string_view /*text*/) {}
  // Lines without which the verb is of no use, such as the address that it serves.
  virtual void answer(std::string_view /*text*/) {}
  // A verdict on `file`, as soon as it is known. See VerbOutcome::Listing::kTold.
  virtual void decided(const std::string& /*file*/, const PropertyVerdict& /*verdict*/) {}
  // Empty if nobody watches. What it shows goes away with it.
  virtual ClusterWatch watch_cluster() { return {}; }

  // The verb is about to replace what it found on that experiment before.
  virtual void make_room(const Experiment& /*experiment*/, std::string_view /*verb*/) {}
  // A step of a tour has ended. Throws EnvironmentError.
  virtual void keep_step(const VerbResult& /*result*/) {}
  // At most once for a verb. They last as long as the listener. Throws InputError.
  virtual Campaigns& open_campaigns(const Command& command, const std::atomic<bool>& stop) {
    return *(campaigns_ = std::make_unique<Campaigns>(command, stop));
  }

  // Whether the program exists for this verb, which may then install handlers that end it.
  virtual bool owns_program() const { return false; }
  // The verb has not stopped when asked to, and this is what it has so far. It comes from another thread. A listener
  // that owns the program ends it.
  virtual void give_up(VerbResult& /*partial*/) {}

 private:
  std::unique_ptr<Campaigns> campaigns_;
};

// What every verb is given.
struct VerbCall {
  const Command& command;
  const std::atomic<bool>& stop;
  Listener& listener;

  template <class... Values>
  void tell(fmt::format_string<Values...> format, Values&&... values) const {
    listener.tell(fmt::format(format, std::forward<Values>(values)...));
  }
  VerbCall with(const Command& other) const { return {other, stop, listener}; }
};

}  // namespace parley::verbs

// Most folders use it.
namespace parley {
using verbs::VerbCall;
}  // namespace parley

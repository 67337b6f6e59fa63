// The start of a real node, which `parley node` and a node in a user's program (parley/node.hpp) share: the guards
// against a lost log, what the protocol is told about its folder, and the events for the operator. first_start.hpp
// tells a new folder from a lost one, and embedded.hpp runs a node on the user's executor.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "deploy/runtime/first_start.hpp"
#include "modules/module.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/node_events.hpp"

namespace parley::deploy {

// For a process whose empty folder may be a lost one. A protocol learns that through its parameter guard_folders, which
// this sets in `parameters` if the protocol has it and they do not.
void guard_folders(const modules::ProtocolModule& protocol, std::uint32_t n, std::uint64_t t,
                   nlohmann::json& parameters);

// Each setting that voids the protocol's guarantees, as "name=value". Null: the protocol is not at hand.
std::vector<std::string> unsafe_settings(const tcp::Cluster& cluster, const ErasedConfig* config);
// An enumerator may be declared without its quotes.
nlohmann::json safe_value_of(const UnsafeParameter& parameter);

struct NodeFiles {
  std::filesystem::path key;
  std::filesystem::path log_folder;              // empty: the log is in a storage
  std::vector<std::filesystem::path> witnesses;  // files that only a process that has run leaves
  bool has_parent = false;                       // which has made the folders itself
};

class StartUp {
 public:
  // Before the log is opened. `experiment` has the parameters in effect. Throws InputError if the log is lost, and
  // EnvironmentError.
  StartUp(const tcp::Cluster& cluster, std::uint32_t id, const ProtocolFacts& facts, const nlohmann::json& experiment,
          const NodeFiles& files);

  const std::string& warning() const { return warning_; }  // empty: none

  // `callbacks` are those of a tcp::Node, and `text_of` prints one of its timers.
  template <class Callbacks, class TextOf>
  static void attach(const std::shared_ptr<StartUp>& start, Callbacks& callbacks, TextOf text_of) {
    callbacks.first_choices = [start](const tcp::LogOpening& log) { return start->first_choices(log); };
    if (start->is_guarded_)
      callbacks.may_fire = [start, text_of](const auto& timer) { return start->may_fire(text_of(timer)); };
  }

 private:
  std::vector<std::uint64_t> first_choices(const tcp::LogOpening& log);
  bool may_fire(std::string_view timer);

  FirstStart first_start_;
  bool is_guarded_ = false;
  std::string warning_;
};

// Turns what a node counts into events.
class NodeWatch {
 public:
  static constexpr std::chrono::milliseconds kPause{500};  // between two looks

  // `founding_command` is how the operator confirms a first start.
  NodeWatch(const tcp::Cluster& cluster, std::uint32_t id, std::vector<std::string> unsafe_settings,
            std::string founding_command);

  // Once, when the node has opened its log.
  std::vector<tcp::NodeEvent> opened(const tcp::LogOpening& log) { return with_events_of(log, std::move(opening_)); }
  // What has happened since the last look.
  std::vector<tcp::NodeEvent> look(tcp::NodeMetrics now);
  const tcp::NodeMetrics& seen() const { return seen_; }

 private:
  static std::vector<tcp::NodeEvent> with_events_of(const tcp::LogOpening& log, std::vector<tcp::NodeEvent> events);

  std::uint32_t id_;
  std::vector<tcp::Address> addresses_;
  std::string founding_command_;
  std::vector<tcp::NodeEvent> opening_;
  tcp::NodeMetrics seen_;
};

}  // namespace parley::deploy

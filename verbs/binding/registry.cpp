#include <map>
#include <mutex>

#include "modules/catalog.hpp"
#include "modules/loaded.hpp"
#include "verbs/binding/entry.hpp"
#include "verbs/core/hosted.hpp"

namespace parley::verbs {
namespace {

// Process-wide, as the loaded modules are.
std::mutex entries_mutex;
std::map<const modules::ProtocolModule*, ProtocolEntry> entries_by_module;
std::optional<HostedProtocol> loaded_hosted;

ProtocolEntry& bound_entry(const modules::ProtocolModule& loaded) {
  const std::scoped_lock lock(entries_mutex);
  if (!entries_by_module.contains(&loaded)) entries_by_module.emplace(&loaded, entry_of(loaded));
  return entries_by_module.at(&loaded);
}

}  // namespace

const ProtocolEntry& register_module(const modules::ProtocolModule& described) {
  return bound_entry(modules::keep_linked_module(described));
}

void keep_hosted(const HostedProtocol& hosted, const std::filesystem::path& file) {
  loaded_hosted = hosted;
  hosted.guard(bound_entry(modules::keep_hosted_module(*hosted.module, file, hosted.code)));
}

const HostedProtocol* hosted_protocol() {
  return loaded_hosted ? &*loaded_hosted : nullptr;
}

const ProtocolEntry* protocol_named(std::string_view name) {
  const modules::ProtocolModule* loaded = modules::module_named(name);
  return loaded == nullptr ? nullptr : &bound_entry(*loaded);
}

const ProtocolEntry& find_protocol(const Experiment& experiment) {
  return bound_entry(modules::find_module(experiment));
}

const std::vector<ProtocolEntry>& registry() {
  static const std::vector<ProtocolEntry> entries = [] {
    std::vector<ProtocolEntry> all;
    for (const modules::ProtocolSummary& summary : modules::protocol_summaries())
      all.push_back(*protocol_named(summary.name));
    return all;
  }();
  return entries;
}

}  // namespace parley::verbs

#include "modules/probes.hpp"

#include "modules/module.hpp"
#include "support/error.hpp"

namespace parley::modules {
namespace {

struct OfferedProbe {
  std::function<std::filesystem::path()> make;
  std::unique_ptr<faults::Probe> probe;
  std::string why_none = "the protocol has no instrumented build";
};

// Process-wide, as the loaded modules are.
std::mutex probes_mutex;
std::map<const ProtocolTable*, OfferedProbe> offered_probes;

}  // namespace

void offer_probe(const ProtocolTable& table, std::function<std::filesystem::path()> make) {
  const std::lock_guard lock(probes_mutex);
  offered_probes[&table].make = std::move(make);
}

void offer_probe(const ProtocolTable& table, const faults::ReportedCode& reported) {
  const std::lock_guard lock(probes_mutex);
  offered_probes[&table].probe = std::make_unique<faults::Probe>(reported);
}

FoundProbe probe_of(std::string_view protocol) {
  const ProtocolTable& table = *loaded_module(protocol).table;
  const std::lock_guard lock(probes_mutex);
  OfferedProbe& offered = offered_probes[&table];
  if (const auto make = std::exchange(offered.make, nullptr)) {
    try {
      if (const std::filesystem::path file = make(); std::filesystem::exists(file))
        offered.probe = std::make_unique<faults::Probe>(file, table);
    } catch (const EnvironmentError& error) {
      offered.why_none = error.what();
    }
  }
  return {offered.probe.get(), offered.why_none};
}

}  // namespace parley::modules

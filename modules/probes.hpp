// Finds the probe (checker/campaign/probe/export.hpp) that belongs to a loaded module, and builds it on first use.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "checker/campaign/probe/probe.hpp"

namespace parley::modules {

struct FoundProbe {
  faults::Probe* probe = nullptr;
  std::string why_none;
};

// `make` returns the probe's file, or throws EnvironmentError.
void offer_probe(const ProtocolTable& table, std::function<std::filesystem::path()> make);
void offer_probe(const ProtocolTable& table, const faults::ReportedCode& reported);

// REQUIRES: the protocol is loaded.
FoundProbe probe_of(std::string_view protocol);

}  // namespace parley::modules

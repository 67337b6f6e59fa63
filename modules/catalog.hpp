// What is known about every protocol and study without loading, or building, its module.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "models/maps/projection.hpp"
#include "protocols/core/study.hpp"

namespace parley::modules {

struct ProtocolSummary {
  std::string_view name;
  std::string_view family;
  std::string_view file;  // of its module, without the extension
  std::span<const std::string_view> models = {};
  std::string_view no_model = {};
};

struct StudySummary {
  std::string_view name;
  std::string_view family;
  bool explores = false;
  bool simulates = false;
  bool attacks = false;
};

struct Catalog {
  std::span<const ProtocolSummary> protocols;
  std::span<const StudySummary> studies;
};

template <class P>
constexpr ProtocolSummary summarize_protocol(std::string_view family, std::string_view file) {
  ProtocolSummary summary{P::kName, family, file};
  if constexpr (requires { ModelMap<P>::kModels; }) summary.models = ModelMap<P>::kModels;
  if constexpr (requires { P::kNoModel; }) summary.no_model = P::kNoModel;
  return summary;
}

template <class S>
constexpr StudySummary summarize_study(std::string_view family) {
  return {S::kName, family, Explores<S>, Simulates<S>, Attacks<S>};
}

// The user's own protocols first, then the built-in ones that they do not replace.
std::vector<ProtocolSummary> protocol_summaries();
std::span<const StudySummary> study_summaries();

}  // namespace parley::modules

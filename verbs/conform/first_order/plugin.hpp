// What the verbs on protocols need of first-order models. mapped_run.hpp re-executes a run and checks each mapped step,
// for one trace (trace_conformance.hpp) or a campaign (campaign_conformance.hpp). prove.hpp gives the model's proof as
// one verdict.
#pragma once

#include "models/first_order/reader.hpp"
#include "modules/plugin.hpp"
#include "verbs/conform/first_order/campaign_conformance.hpp"
#include "verbs/conform/first_order/prove.hpp"
#include "verbs/conform/first_order/trace_conformance.hpp"
#include "verbs/conform/model_standing.hpp"

namespace parley::verbs {

struct FirstOrderEngines : modules::Plugin {
  static constexpr const char* kName = "first_order";
  decltype(&first_order::read_pyv) read = first_order::read_pyv;
  decltype(&conform::make_executable) executable = conform::make_executable;
  decltype(&add_proof) prove = add_proof;
  decltype(&prove_or_watch) standing = prove_or_watch;
  decltype(&conform_to_first_order) check_trace = conform_to_first_order;
  decltype(&attack_with_conformance) attack = attack_with_conformance;
};

}  // namespace parley::verbs

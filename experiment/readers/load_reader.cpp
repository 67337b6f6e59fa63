#include "experiment/readers/load_reader.hpp"

#include "experiment/readers/section_reader.hpp"

namespace parley::experiment {

LoadSection read_load(const Place& experiment) {
  LoadSection section;
  const std::optional<Place> load = experiment.find("load");
  if (!load) return section;
  load->only({"rate", "sessions", "seconds", "warm_up", "runs", "mix", "keys", "skew", "value_bytes", "simulated",
              "generators", "saturate", "max_steps", "processes"});
  if (const auto rate = load->find("rate")) section.rate = rate->number(0, 1e7);
  if (const auto sessions = load->find("sessions")) section.sessions = whole32(*sessions, 1, 10'000);
  if (const auto seconds = load->find("seconds")) section.seconds = seconds->number(0.1, 1e9);
  if (const auto warm_up = load->find("warm_up")) section.warm_up = warm_up->number(0, 1e6);
  if (const auto runs = load->find("runs")) section.runs = runs->whole(1, 1'000'000);
  if (const auto mix = load->find("mix")) section.mix = mix->text();
  if (const auto keys = load->find("keys")) section.keys = whole32(*keys, 1, 10'000'000);
  if (const auto skew = load->find("skew")) section.skew = skew->number(0, 10);
  if (const auto bytes = load->find("value_bytes")) section.value_bytes = whole32(*bytes, 1, 1'000'000);
  if (const auto simulated = load->find("simulated")) section.simulated = simulated->flag();
  if (const auto generators = load->find("generators")) section.generators = whole32(*generators, 1, 1000);
  if (const auto saturate = load->find("saturate")) section.saturate = saturate->flag();
  if (const auto steps = load->find("max_steps")) section.max_steps = steps->whole(1);
  if (const auto processes = load->find("processes")) {
    for (const Place& id : processes->elements()) section.processes.push_back(whole32(id, 0, UINT32_MAX));
    if (section.processes.empty()) processes->fail("expected at least one process");
  }
  return section;
}

}  // namespace parley::experiment

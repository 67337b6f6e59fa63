#include "studies/light_cone/model/readability.hpp"

#include <array>
#include <string>
#include <utility>

#include "studies/light_cone/model/matrix.hpp"

namespace parley::light_cone {

namespace {

constexpr MetadataSet kWholePast = kSession | kReads | kKeyPast | kPast;

bool has_all(MetadataSet kept, MetadataSet needed) {
  return (needed & ~kept) == 0;
}

std::vector<Configuration> every_configuration() {
  std::vector<Configuration> all;
  for (std::uint32_t closure = 0; closure < kClosures; ++closure)
    for (std::uint32_t order = 0; order < kOrders; ++order)
      all.push_back({static_cast<Closure>(closure), static_cast<Order>(order)});
  return all;
}

std::string words_of(MetadataSet kept) {
  constexpr std::array<std::pair<Metadata, std::string_view>, 6> kNames{{{kPast, "ancestors"},
                                                                         {kSession, "session"},
                                                                         {kReads, "reads"},
                                                                         {kKeyPast, "ancestors of the key"},
                                                                         {kClock, "clock"},
                                                                         {kSerial, "serial number"}}};
  std::string text;
  for (const auto& [one, name] : kNames) {
    const bool is_implied = one != kPast && (kWholePast & one) != 0 && (kept & kPast) != 0;
    if ((kept & one) != 0 && !is_implied) text += (text.empty() ? "" : ", ") + std::string(name);
  }
  return text.empty() ? "nothing" : text;
}

StudyTable configurations_table(const std::vector<Configuration>& all) {
  StudyTable table{"readability",
                   "Whose data a configuration reads honestly, of 36",
                   {"closure", "order", "keeps with an event", "reads", "is read by"}};
  for (const Configuration& one : all) {
    std::uint64_t reads = 0;
    std::uint64_t is_read_by = 0;
    for (const Configuration& other : all) {
      reads += can_read(one, other) ? 1U : 0U;
      is_read_by += can_read(other, one) ? 1U : 0U;
    }
    table.rows.push_back({std::string(to_string(one.closure)), std::string(to_string(one.order)),
                          words_of(kept_by(one)), reads, is_read_by});
  }
  return table;
}

struct Pairs {
  std::uint64_t all = 0;
  std::uint64_t readable = 0;
  std::uint64_t not_by_axes = 0;
};

StudyTable split_table(const std::vector<Configuration>& all) {
  std::array<Pairs, 4> counts = {};  // by whether the writer's order refines ->, then the reader's
  for (const Configuration& reader : all)
    for (const Configuration& writer : all) {
      Pairs& pairs = counts[(refines_causality(writer.order) ? 2U : 0U) + (refines_causality(reader.order) ? 1U : 0U)];
      ++pairs.all;
      if (!can_read(reader, writer)) continue;
      ++pairs.readable;
      pairs.not_by_axes += can_read_by_axes(reader, writer) ? 0U : 1U;
    }
  StudyTable table{"readability-split",
                   "Pairs that are readable, and those of them that are not so by closure and order apart",
                   {"writer's order refines ->", "reader's", "pairs", "readable", "not by axes"}};
  for (std::size_t at = 0; at < counts.size(); ++at)
    table.rows.push_back({std::string((at & 2) != 0 ? "yes" : "no"), std::string((at & 1) != 0 ? "yes" : "no"),
                          counts[at].all, counts[at].readable, counts[at].not_by_axes});
  return table;
}

}  // namespace

MetadataSet needs(Closure closure) {
  switch (closure) {
    case Closure::none:
      return 0;
    case Closure::session:
    case Closure::process:
      return kSession;
    case Closure::writes_follow_reads:
      return kReads;
    case Closure::per_key:
      return kSession | kKeyPast;  // clients carry what they saw
    case Closure::full:
      return kWholePast;
  }
  return 0;
}

MetadataSet needs(Order order) {
  switch (order) {
    case Order::trivial:
      return kKeyPast;  // it hides what a visible event of the key follows
    case Order::timestamp:
      return kClock;
    case Order::hash:
      return 0;  // of the event itself
    case Order::topological:
      return kWholePast;
    case Order::process:
      return kSession;
    case Order::serializer:
      return kWholePast | kSerial;
  }
  return 0;
}

bool refines_causality(Order order) {
  return order == Order::topological || order == Order::serializer;
}

MetadataSet kept_by(const Configuration& configuration) {
  return needs(configuration.closure) | needs(configuration.order);
}

bool can_read(const Configuration& reader, const Configuration& writer) {
  return has_all(kept_by(writer), kept_by(reader));
}

bool can_read_by_axes(const Configuration& reader, const Configuration& writer) {
  return has_all(needs(writer.closure), needs(reader.closure)) && has_all(needs(writer.order), needs(reader.order));
}

std::vector<StudyTable> readability_tables() {
  const std::vector<Configuration> all = every_configuration();
  return {configurations_table(all), split_table(all)};
}

}  // namespace parley::light_cone

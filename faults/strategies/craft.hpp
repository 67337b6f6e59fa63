// Says whatever the faulty processes can: edits what its process sends, and adds messages of any kind, built from what
// it has sent and heard (faults/crafting.hpp).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "faults/crafting.hpp"
#include "faults/strategy.hpp"
#include "protocols/core/reflect/describe.hpp"

namespace parley::faults {

struct Craft {
  static constexpr std::string_view kName = "craft";

  std::uint32_t memory = 4;                // messages of each kind; at least 1
  std::uint32_t changes = 2;               // to one message, at most
  Chance probability{250};                 // that a message is edited
  Chance extra{100};                       // that a step sends one more
  Chance inward{0};                        // that its own handlers first get an edited copy of what arrives
  std::uint32_t habit = 0;                 // not 0: the seed of every edit, so that the same lie is kept up
  std::vector<std::string> messages = {};  // kinds that are edited and added
  // Not 0: edits reach any depth, and the k-th message of a kind has variants / k chances to be edited. A rare message
  // costs a whole run to reach, and another lie about it only a few steps.
  std::uint32_t variants = 0;

  template <class P>
  bool receive(const Scene&, Layer<P>& layer, ProcessId, const typename P::Message& message) const {
    const std::uint32_t place = keep(layer, message);
    if (variants == 0) return true;
    Traffic& traffic = traffic_of(layer);
    traffic.latest = place;
    traffic.answers = count_chances(variants / 4, kind_index(message), traffic.received);
    return true;
  }

  // The handlers then build on the lie: they compute the digests and certificates that an edit cannot.
  template <class P>
  std::optional<typename P::Message> mislead(const Scene& scene, const Layer<P>& layer,
                                             const typename P::Message& message) const {
    const std::optional<std::uint64_t> seed = draw_lie(*this, inward, habit, scene.choices);
    if (!seed) return std::nullopt;
    std::optional<typename P::Message> lie = message;
    ProcessSet nobody;
    edit_message(*this, scene, known(layer), *seed, reflect::ref(*lie), nobody);
    return lie;
  }

  template <class P>
  void send(const Scene& scene, Layer<P>& layer, Outbox<P>& outbox) const {
    const std::size_t wanted = outbox.sends.size();
    for (std::size_t index = 0; index < wanted; ++index) {
      keep(layer, outbox.sends[index].message);
      if (selects(messages, outbox.sends[index].message)) lie_about(index, scene, layer, outbox.sends);
    }
    for (std::uint32_t left = layer.traffic ? std::exchange(layer.traffic->answers, 1) : 1; left > 0; --left) {
      const auto seed = layer.held.empty() ? std::nullopt : draw_lie(*this, extra, 0, scene.choices);
      if (!seed) continue;
      Outgoing<P> lie = layer.held.front().payload;
      lie.to = invent_message(*this, scene, known(layer), *seed, reflect::ref(lie.message));
      outbox.sends.push_back(std::move(lie));
    }
    std::erase_if(outbox.sends, [](const Outgoing<P>& payload) { return payload.to && payload.to->empty(); });
  }

 private:
  // The lies leave before the truth. The first decides who is told the truth too, and is remembered.
  template <class P>
  void lie_about(std::size_t truth, const Scene& scene, Layer<P>& layer, std::vector<Outgoing<P>>& sends) const {
    const std::size_t kind = kind_index(sends[truth].message);
    std::optional<ProcessSet> intended;
    for (std::uint32_t left = variants == 0 || habit != 0 ? 1 : count_chances(variants, kind, traffic_of(layer).sent);
         left > 0; --left) {
      const std::optional<std::uint64_t> seed = draw_lie(*this, probability, habit, scene.choices);
      if (!seed) continue;
      const bool is_first = !intended;
      if (is_first) intended = receivers(scene, sends[truth]);
      ProcessSet truthful = *intended;
      Outgoing<P> lie = sends[truth];
      lie.to = edit_message(*this, scene, known(layer), *seed, reflect::ref(lie.message), truthful);
      if (is_first) sends[truth].to = std::move(truthful);
      if (is_first) keep(layer, lie.message);
      sends.push_back(std::move(lie));
      std::swap(sends[std::exchange(truth, sends.size() - 1)], sends.back());
    }
  }

  // Place k of a kind is overwritten a third as often as place k - 1, so both fresh and stale messages are at hand.
  // Returns the message's index in `layer.held`.
  template <class P>
  std::uint32_t keep(Layer<P>& layer, const typename P::Message& message) const {
    const auto kind = static_cast<std::uint32_t>(kind_index(message));
    InlineVector<std::uint32_t, 16> places;
    for (std::uint32_t place = 0; place < layer.held.size(); ++place) {
      if (layer.held[place].ticket != kind) continue;
      const reflect::ConstRef held = reflect::const_ref(layer.held[place].payload.message);
      if (variants != 0 && reflect::equal_values(unerased(held), unerased(reflect::const_ref(message)))) return place;
      places.push_back(place);
    }
    if (places.size() < memory) {
      layer.held.push_back({kind, {0, std::nullopt, message}});
      return static_cast<std::uint32_t>(layer.held.size() - 1);
    }
    for (std::uint32_t count = ++layer.count; count % 3 == 0 && places.size() > 1; count /= 3) places.pop_back();
    layer.held[places.back()].payload.message = message;
    return places.back();
  }

  template <class P>
  static Traffic& traffic_of(Layer<P>& layer) {
    return layer.traffic ? *layer.traffic : layer.traffic.emplace();
  }

  template <class P>
  static KnownMessages known(const Layer<P>& layer) {
    KnownMessages known;
    for (const Held<P>& held : layer.held) known.all.push_back(unerased(reflect::const_ref(held.payload.message)));
    if (layer.traffic && layer.traffic->latest) known.latest = known.all[*layer.traffic->latest];
    return known;
  }
};

// Ignores one process: its messages, and every message that carries a statement of it.
struct Censor {
  static constexpr std::string_view kName = "censor";

  ProcessId victim = {};

  template <class P>
  bool receive(const Scene&, Layer<P>&, ProcessId from, const typename P::Message& message) const {
    return from != victim && !quotes(reflect::const_ref(message), victim);
  }
};

}  // namespace parley::faults

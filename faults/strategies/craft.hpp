// Says whatever the faulty processes can: edits what its process sends, and adds messages of any kind, built from what
// it has sent and heard (faults/crafting.hpp).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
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

  template <class P>
  bool receive(const Scene&, Layer<P>& layer, ProcessId, const typename P::Message& message) const {
    keep(layer, message);
    return true;
  }

  // The handlers then build on the lie: they compute the digests and certificates that an edit cannot.
  template <class P>
  std::optional<typename P::Message> mislead(const Scene& scene, const Layer<P>& layer,
                                             const typename P::Message& message) const {
    if (!inward.happens(scene.choices)) return std::nullopt;
    std::optional<typename P::Message> lie = message;
    ProcessSet nobody;
    edit_message(*this, scene, known(layer), reflect::ref(*lie), nobody);
    return lie;
  }

  template <class P>
  void send(const Scene& scene, Layer<P>& layer, Outbox<P>& outbox) const {
    const std::size_t wanted = outbox.sends.size();
    for (std::size_t index = 0; index < wanted; ++index) {
      keep(layer, outbox.sends[index].message);
      if (!selects(messages, outbox.sends[index].message) || !probability.happens(scene.choices)) continue;
      ProcessSet truthful = receivers(scene, outbox.sends[index]);
      Outgoing<P> lie = outbox.sends[index];
      lie.to = edit_message(*this, scene, known(layer), reflect::ref(lie.message), truthful);
      outbox.sends[index].to = std::move(truthful);
      keep(layer, lie.message);
      outbox.sends.push_back(std::move(lie));
      std::swap(outbox.sends[index], outbox.sends.back());
    }
    if (!layer.held.empty() && extra.happens(scene.choices)) {
      Outgoing<P> lie = layer.held.front().payload;
      lie.to = invent_message(*this, scene, known(layer), reflect::ref(lie.message));
      outbox.sends.push_back(std::move(lie));
    }
    std::erase_if(outbox.sends, [](const Outgoing<P>& payload) { return payload.to && payload.to->empty(); });
  }

 private:
  // Place k of a kind is overwritten a third as often as place k - 1, so both fresh and stale messages are at hand.
  template <class P>
  void keep(Layer<P>& layer, const typename P::Message& message) const {
    const auto kind = static_cast<std::uint32_t>(kind_index(message));
    InlineVector<Held<P>*, 8> places;
    for (Held<P>& held : layer.held)
      if (held.ticket == kind) places.push_back(&held);
    if (places.size() < memory) return layer.held.push_back({kind, {0, std::nullopt, message}});
    for (std::uint32_t count = ++layer.count; count % 3 == 0 && places.size() > 1; count /= 3) places.pop_back();
    places.back()->payload.message = message;
  }

  template <class P>
  static KnownMessages known(const Layer<P>& layer) {
    KnownMessages all;
    for (const Held<P>& held : layer.held) all.push_back(reflect::const_ref(held.payload.message));
    return all;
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

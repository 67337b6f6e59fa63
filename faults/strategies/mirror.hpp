// Agrees with everybody: tells each correct server, as its own word, what that server has just said. Any two groups
// that differ then both count the mirror's vote, in every phase, which no single edit of a message achieves.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "faults/crafting.hpp"
#include "faults/strategy.hpp"
#include "protocols/core/reflect/describe.hpp"

namespace parley::faults {

struct Mirror {
  static constexpr std::string_view kName = "mirror";

  std::vector<std::string> messages = {};  // kinds that are mirrored

  template <class P>
  bool receive(const Scene& scene, Layer<P>& layer, ProcessId from, const typename P::Message& message) const {
    const bool is_liar = from == scene.self || (scene.liars != nullptr && scene.liars->contains(from));
    if (from.value >= scene.n || is_liar || !selects(messages, message)) return true;
    layer.held.push_back({0, {0, ProcessSet{from}, message}});
    adopt_message(scene, from, reflect::ref(layer.held.back().payload.message));
    return true;
  }

  // What its process announces to several others is withheld, since only the first vote of a process usually counts.
  template <class P>
  void send(const Scene& /*scene*/, Layer<P>& layer, Outbox<P>& outbox) const {
    std::erase_if(outbox.sends, [&](const Outgoing<P>& payload) {
      return (!payload.to || payload.to->size() > 1) && selects(messages, payload.message);
    });
    for (Held<P>& held : layer.held) outbox.sends.push_back(std::move(held.payload));
    layer.held.clear();
  }
};

}  // namespace parley::faults

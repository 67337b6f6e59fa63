// The steps that a kept node has taken since it started. They stand for its memory, which cannot be copied.
#pragma once

#include "modules/hosted/calls.hpp"
#include "protocols/core/hash.hpp"

namespace parley::hosted {

// Of a signed value without its signatures, or of the memory of a node.
using Identity = Hash128;

struct HashOfIdentity {
  std::size_t operator()(const Identity& identity) const { return identity.low; }
};

struct KeptStep {
  std::string request;
  std::uint64_t effects = 0;  // the program's checksums
  std::uint64_t state = 0;
  Identity from = {};
  Identity to = {};
  Identity shown = {};      // the state's fingerprint, which leaves out the config so that a trace replays with another
  bool is_merging = false;  // other histories may lead to `to`
};

struct KnownSignature {
  Identity value;
  std::vector<std::uint8_t> bytes;  // empty unless it is real
};

struct History {
  std::shared_ptr<History> before;
  std::shared_ptr<const KeptStep> step;
  std::size_t length;
  std::vector<KnownSignature> signatures;  // those that the step received or used

  History(std::shared_ptr<History> earlier, std::shared_ptr<const KeptStep> last)
      : before(std::move(earlier)), step(std::move(last)), length(before == nullptr ? 1 : before->length + 1) {}
  ~History();
  History(const History&) = delete;
  History& operator=(const History&) = delete;
};

// The earliest first, and without those of `known`, with which the history begins.
std::vector<const KeptStep*> steps_of(const History* history, const History* known = nullptr);

// The last field of a kept node's state.
std::vector<std::uint8_t>& fingerprint_in(reflect::Ref state);
void set_fingerprint(reflect::Ref state, const Identity& fingerprint);

Box without_signatures(reflect::ConstRef value);
std::vector<KnownSignature> signatures_in(reflect::ConstRef value);

// Each once.
std::vector<KnownSignature> signatures_known_to(const History* history);

// Throws Refusal if `value` has another process's signature that the node has not received.
void require_received(reflect::ConstRef value, History& history, ProcessId self);

// A kept node never sees a real signature. This makes its own, and puts back those that it was sent.
void attach_signatures(reflect::Ref value, const History& history, const Schema& schema, const EffectSink& sink);

}  // namespace parley::hosted

// The adversary of a finding on real sockets. A finding's messages have symbolic signatures, and nodes accept only real
// ones. So it signs with the keys of the faulty processes, and takes any other signature from a message that was sent.
// It has no correct process's key, so a finding that rests on a forgery does not happen again.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "net/tcp/identity.hpp"
#include "protocols/core/erased.hpp"
#include "protocols/core/signing.hpp"

namespace parley::deploy {

using FaultyKeys = std::map<ProcessId, tcp::Identity>;

// From a cluster's folder. Throws InputError.
FaultyKeys load_faulty_keys(const std::filesystem::path& folder, const ProcessSet& faulty);

// Messages are encoded, in hexadecimal.
class RealAdversary {
 public:
  RealAdversary(ErasedConfig config, FaultyKeys keys);

  void overhear(const std::string& message);
  // None if it is no message of the protocol, or needs a signature that cannot be had.
  std::optional<std::string> sign(const std::string& message) const;

 private:
  std::optional<Erased::Message> message_of(const std::string& text) const;
  bool sign_parts(reflect::Ref value) const;
  Bytes covered_by(const reflect::SignedView& value) const;

  ErasedConfig config_;
  FaultyKeys keys_;
  SignedTypes signed_types_;
  std::map<Bytes, std::vector<std::uint8_t>> overheard_;  // signatures, by the bytes that they cover
};

}  // namespace parley::deploy

#include "protocols/consensus/raft/machine_digest.hpp"

namespace parley::raft {

consensus::Digest machine_digest(const Machine& machine) {
  if (!machine.texts.is_large() || !has_fence(machine)) return consensus::digest_of(machine);
  Bytes bytes(1, std::byte{0});  // no codec version, so no small store has these bytes
  encode_part(machine.registers, bytes);
  encode_part(machine.texts.root()->digest(), bytes);
  encode_part(machine.sessions, bytes);
  return consensus::sha256(bytes);
}

bool has_digest(const Machine& machine, const consensus::Digest& digest) {
  constexpr std::size_t kMaxEncodedBytes = std::size_t{64} << 20U;  // the default max_frame
  return (has_fence(machine) || machine.texts.bytes() <= kMaxEncodedBytes) && machine_digest(machine) == digest;
}

}  // namespace parley::raft

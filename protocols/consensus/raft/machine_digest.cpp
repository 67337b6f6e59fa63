#include "protocols/consensus/raft/machine_digest.hpp"

namespace parley::raft {

consensus::Digest machine_digest(const Machine& machine) {
  if (!machine.texts.is_large()) return consensus::digest_of(machine);
  Bytes bytes(1, std::byte{0});  // no codec version, so no small store has these bytes
  encode_part(machine.registers, bytes);
  encode_part(machine.texts.root()->digest(), bytes);
  encode_part(machine.sessions, bytes);
  return consensus::sha256(bytes);
}

bool has_digest(const Machine& machine, const consensus::Digest& digest) {
  constexpr std::size_t kMaxReleasedBytes = std::size_t{64} << 20U;  // what that release transferred by default
  if (machine_digest(machine) == digest) return true;
  return machine.texts.is_large() && machine.texts.bytes() <= kMaxReleasedBytes &&
         consensus::digest_of(machine) == digest;
}

}  // namespace parley::raft

// Stand-ins for a value from 0 to 2, with which `bench/flaws.py --hashed` rewrites a protocol's messages: a proposal
// carries a block and its digest, and a vote only the digest. Everybody knows these blocks, so none has to be fetched.
#pragma once

#include "parley/protocol.hpp"

namespace parley::flaws {

using BlockDigest = DigestOf<std::uint32_t>;
inline const std::array kKnownBlocks{BlockDigest::from(0), BlockDigest::from(1), BlockDigest::from(2)};
inline constexpr std::uint32_t kInvalidBlock = 3;

// NOLINTBEGIN(google-explicit-constructor): the handlers stay as they are
class Block {
 public:
  Block() : Block(0U) {}
  Block(std::integral auto payload)
      : payload_(static_cast<std::uint32_t>(payload)), digest_(BlockDigest::from(payload_)) {}
  operator std::uint32_t() const { return BlockDigest::from(payload_) == digest_ ? payload_ : kInvalidBlock; }

 private:
  std::uint32_t payload_;
  BlockDigest digest_;
  BOOST_DESCRIBE_CLASS(Block, (), (), (), (payload_, digest_))
};

class BlockName {
 public:
  BlockName() = default;
  BlockName(std::same_as<std::uint32_t> auto payload) : digest_(BlockDigest::from(payload)) {}
  BlockName(const std::same_as<Block> auto& block) : BlockName(std::uint32_t{block}) {}
  operator std::uint32_t() const {
    return static_cast<std::uint32_t>(std::ranges::find(kKnownBlocks, digest_) - kKnownBlocks.begin());
  }

 private:
  BlockDigest digest_;
  BOOST_DESCRIBE_CLASS(BlockName, (), (), (), (digest_))
};
// NOLINTEND(google-explicit-constructor)

}  // namespace parley::flaws

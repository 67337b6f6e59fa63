#include "protocols/broadcast/avid/dispersal.hpp"

#include <utility>

#include "protocols/broadcast/avid/thresholds.hpp"
#include "protocols/core/bulk_crypto.hpp"

namespace parley::avid {

namespace {

// What is hashed in place of the bytes. All fragments of an instance have one length, so a list of digests cannot pass
// for a fragment.
class Condensed {
 public:
  Condensed(const Config& config, std::string_view bytes) : whole_(bytes) {
    if (config.chunk_bytes != 0 && bytes.size() > config.chunk_bytes)
      digests_ = crypto::chunk_digests(bytes, config.chunk_bytes);
  }
  std::string_view bytes() const { return digests_.empty() ? whole_ : digests_; }

 private:
  std::string_view whole_;
  std::string digests_;
};

crypto::MerkleTree tree_over(const Config& config, const std::vector<std::string_view>& fragments) {
  std::vector<std::string> leaves;
  for (const std::string_view fragment : fragments) leaves.emplace_back(Condensed(config, fragment).bytes());
  return crypto::merkle_tree(leaves);
}

Dispersal under_root(const Config& config, const std::vector<std::string_view>& fragments) {
  crypto::MerkleTree tree = tree_over(config, fragments);
  Dispersal dispersal{tree.root, {}};
  for (std::size_t index = 0; index < fragments.size(); ++index)
    dispersal.pieces.push_back({std::string(fragments[index]), std::move(tree.paths[index])});
  return dispersal;
}

}  // namespace

Dispersal disperse(const Config& config, std::string_view payload) {
  return under_root(config, crypto::codeword_of(code_of(config), payload).fragments);
}

Digest root_of(const Config& config, const std::vector<std::string_view>& fragments) {
  return tree_over(config, fragments).root;
}

std::uint64_t fingerprint_of(const Config& config, std::string_view payload) {
  return broadcast::fingerprint(crypto::sha256(Condensed(config, payload).bytes()));
}

Dispersal disperse_torn(const Config& config, std::string_view low, std::string_view high) {
  crypto::Codeword torn = crypto::codeword_of(code_of(config), low);
  const crypto::Codeword other = crypto::codeword_of(code_of(config), high);
  for (std::size_t index = config.n / 2; index < config.n; ++index) torn.fragments[index] = other.fragments[index];
  return under_root(config, torn.fragments);
}

bool is_piece(const Config& config, const Digest& root, ProcessId owner, const Piece& piece) {
  return piece.fragment.size() == crypto::fragment_bytes(code_of(config), config.payload_bytes) &&
         crypto::merkle_verify(root, config.n, owner.value, Condensed(config, piece.fragment).bytes(), piece.path);
}

}  // namespace parley::avid

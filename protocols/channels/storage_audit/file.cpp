#include "protocols/channels/storage_audit/file.hpp"

namespace parley::storage_audit {

namespace {

constexpr keytree::Tree kTree = keytree::Tree::encryption;
constexpr std::size_t kTrack = 0;  // data

keytree::TreeShape shape_of(const Config& config) {
  return {2, config.chunks};
}

}  // namespace

keytree::KeyTree keys_of(const Config& config) {
  Rng rng = Rng::stream(config.contents, config.chunks);
  return {keytree::random_digest(rng), shape_of(config), config.flaw};
}

keytree::Bytes text_of(const Config& config, std::uint32_t index) {
  Rng rng = Rng::stream(config.contents, index);
  return keytree::random_bytes(config.chunk_bytes, rng);
}

File seal_file(const Config& config) {
  const keytree::KeyTree keys = keys_of(config);
  File file;
  std::vector<keytree::Digest> ids;
  for (std::uint32_t index = 0; index < config.chunks; ++index) {
    const keytree::Digest leaf = keys.node(kTree, kTrack, {keys.shape().depth(), index});
    file.chunks.push_back({keytree::seal_chunk(leaf, index, text_of(config, index), config.cipher), {}});
    ids.push_back(keytree::cid_of(file.chunks.back().bytes));
  }
  const keytree::MerkleTree tree(ids);
  file.root = tree.root();
  for (std::uint32_t index = 0; index < config.chunks; ++index) file.chunks[index].path = tree.path(index);
  return file;
}

Grant grant_of(const Config& config) {
  return {seal_file(config).root, keys_of(config).granted(kTree, kTrack, {config.grant_level, config.grant_index})};
}

keytree::Range granted_range(const Config& config) {
  return keytree::range_of(shape_of(config), {config.grant_level, config.grant_index});
}

std::optional<keytree::Bytes> try_to_read(const Config& config, const keytree::Digest& secret, std::uint32_t index,
                                          const keytree::Bytes& sealed) {
  const keytree::KeyTree labels({}, shape_of(config), config.flaw);  // derives with the system's labels, from anything
  for (std::uint32_t below = 0; below <= labels.shape().depth(); ++below) {
    keytree::Digest leaf = secret;
    for (std::uint32_t digit = below; digit-- > 0;) leaf = labels.child(kTree, leaf, (index >> digit) & 1);
    if (auto text = keytree::open_chunk(leaf, index, sealed)) return text;
  }
  return std::nullopt;
}

}  // namespace parley::storage_audit

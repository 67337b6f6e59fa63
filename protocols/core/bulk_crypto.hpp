// More of the crypto service (crypto.hpp), for long inputs: these functions work on them where they lie.
#pragma once

#include <memory>

#include "protocols/core/masking.hpp"

namespace parley::crypto {

// The SHA-256 digests of consecutive chunks, joined; the last chunk may be shorter. Unlike the blocks of one digest,
// chunks are hashed side by side. REQUIRES: chunk_bytes > 0.
std::string chunk_digests(std::string_view bytes, std::size_t chunk_bytes);

struct FragmentView {
  std::uint32_t index = 0;
  std::string_view bytes;
};

// As decode().
std::optional<std::string> decode_views(const Code& code, std::span<const FragmentView> fragments);

// Fragments by index. Each lies in `storage`, or is one of those that the codeword was made from.
struct Codeword {
  std::unique_ptr<char[]> storage;
  std::vector<std::string_view> fragments;
};

// As encode().
Codeword codeword_of(const Code& code, std::string_view payload);
// That of the payload which the fragments decode to. Nothing if there is none, or if its fragments have another length.
std::optional<Codeword> codeword_from(const Code& code, std::span<const FragmentView> fragments);

// REQUIRES: equal lengths.
void add_to(Elements& sum, const Elements& other);

}  // namespace parley::crypto

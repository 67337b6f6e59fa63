// One address space of a modelled device. Its addresses are the host's, and only those of live blocks may be used.
#pragma once

#include <cstdint>
#include <cstring>
#include <map>
#include <span>
#include <stdexcept>
#include <vector>

namespace parley::gpu::device {

// What a device would report, or silently get wrong.
struct Fault : std::runtime_error {
  using std::runtime_error::runtime_error;
};

inline constexpr int kPoison = 0xa5;

inline std::uint64_t address_of(const void* pointer) {
  return reinterpret_cast<std::uintptr_t>(pointer);
}

class Memory {
 public:
  // Poisoned, and not yet live. It has no more than the alignment asked for, and a gap on each side.
  std::span<std::byte> reserve(std::size_t size, std::size_t alignment) {
    constexpr std::size_t kGap = 1024;
    std::vector<std::byte> storage(size + 2 * kGap + 2 * alignment, std::byte{kPoison});
    const std::size_t skipped = kGap + (alignment - address_of(storage.data() + kGap)) % (2 * alignment);
    const std::span<std::byte> bytes(storage.data() + skipped, size);
    blocks_[address_of(bytes.data())] = {std::move(storage), bytes};
    return bytes;
  }
  void make_live(const void* block) { named(block).is_live = true; }
  void release(const void* block) {
    if (!named(block).is_live) throw Fault("memory is freed before it is allocated");
    blocks_.erase(address_of(block));
    recent_ = {};
  }

  // Null unless all the bytes lie in one live block.
  std::byte* find(std::uint64_t address, std::size_t size) {
    if (std::byte* bytes = within(recent_, address, size)) return bytes;
    auto block = blocks_.upper_bound(address);
    if (block == blocks_.begin() || !(--block)->second.is_live) return nullptr;
    recent_ = block->second.bytes;
    return within(recent_, address, size);
  }
  std::byte* at(std::uint64_t address, std::size_t size) {
    if (std::byte* bytes = find(address, size)) return bytes;
    throw Fault("an access is out of bounds");
  }

 private:
  struct Block {
    std::vector<std::byte> storage;
    std::span<std::byte> bytes;
    bool is_live = false;
  };

  static std::byte* within(std::span<std::byte> block, std::uint64_t address, std::size_t size) {
    const std::uint64_t offset = address - address_of(block.data());
    return offset <= block.size() && size <= block.size() - offset ? block.data() + offset : nullptr;
  }
  Block& named(const void* block) {
    const auto found = blocks_.find(address_of(block));
    if (found == blocks_.end()) throw Fault("no block begins at this address");
    return found->second;
  }

  std::map<std::uint64_t, Block> blocks_;
  std::span<std::byte> recent_;
};

}  // namespace parley::gpu::device

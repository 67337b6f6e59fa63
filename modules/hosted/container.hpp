// The elements of a list, optional, set or map of a hosted protocol. Copies share them.
//
// A part is either frozen, and then has a hash and any number of owners, or belongs to one value alone. Whoever asks to
// write thaws it, and a copy of what is thawed is made anew. So a pointer for writing never reaches a shared part,
// however long an engine keeps it.
#pragma once

#include <memory>
#include <span>

#include "modules/hosted/values.hpp"

namespace parley::hosted {

inline Hash128 chained(Hash128 chain, std::uint64_t low, std::uint64_t high) {
  return {hash_detail::mix(chain.low, low, 0xa0761d6478bd642f) + hash_detail::kSeedLow,
          hash_detail::mix(chain.high, high, 0xe7037ed1a0b428db) + hash_detail::kSeedHigh};
}

// `Content` has freeze() and hash().
template <class Content>
class Shared {
 public:
  Shared() = default;
  Shared(const Shared& other) : node_(other.node_) {
    if (node_ == nullptr || node_->hash) return;
    node_ = new_node(*node_);
    freeze();
  }
  Shared(Shared&&) noexcept = default;
  Shared& operator=(Shared other) noexcept {
    node_.swap(other.node_);
    return *this;
  }
  ~Shared() = default;

  // Null until it is written.
  const Content* get() const { return node_ == nullptr ? nullptr : &node_->content; }
  Content& thaw() {
    if (node_.use_count() != 1) node_ = node_ == nullptr ? new_node() : new_node(*node_);
    node_->hash.reset();
    return node_->content;
  }
  // REQUIRES: nobody keeps a pointer for writing.
  void freeze() {
    if (node_ == nullptr || node_->hash) return;
    node_->content.freeze();
    node_->hash = node_->content.hash();
  }
  // REQUIRES: its parts are frozen, and `known` is its hash.
  void freeze_as(const Hash128& known) { node_->hash = known; }
  Hash128 hash() const { return node_ == nullptr ? Hash128{} : node_->hash ? *node_->hash : node_->content.hash(); }

 private:
  struct Node {
    std::optional<Hash128> hash;
    Content content;
  };
  static std::shared_ptr<Node> new_node(const auto&... source) {
    return std::allocate_shared<Node>(Pooled<Node>(), source...);
  }

  std::shared_ptr<Node> node_;
};

struct Entry {
  Box value;
  Box mapped = {};  // in a map

  void freeze() const;
  Hash128 hash() const;
};
using Element = Shared<Entry>;

struct ElementList : PooledVector<Element> {
  void freeze();
  Hash128 hash() const;
};

struct Container {
  const RuntimeType* type;
  Shared<ElementList> list;
};

inline bool is_container(const reflect::Type& type) {
  using reflect::Kind;
  return type.kind == Kind::kSequence || type.kind == Kind::kOptional || type.kind == Kind::kOrdered;
}

inline std::span<const Element> elements_at(const void* container) {
  const ElementList* list = static_cast<const Container*>(container)->list.get();
  return list == nullptr ? std::span<const Element>() : std::span<const Element>(*list);
}

void reserve_elements(void* container, std::size_t count);
void describe_container(reflect::Type& type);
bool is_described_container(const reflect::Type& type);

// Keeps so many of the first and last elements, and puts those of `middle` between them, or in order. None if `base`
// has too few, or a key would be there twice.
std::optional<Box> spliced(reflect::ConstRef base, std::size_t front, std::size_t back, reflect::ConstRef middle);

}  // namespace parley::hosted

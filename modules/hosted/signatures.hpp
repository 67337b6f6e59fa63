// Checks that a call holds no signature of another process that it was not given.
#pragma once

#include "modules/hosted/container.hpp"

namespace parley::hosted {

class UnseenSignatures {
 public:
  // Those of `own` are left out.
  explicit UnseenSignatures(std::optional<ProcessId> own) : own_(own) {}

  // A value that the call was given. It must outlive this. Name them all before the first add().
  void give(reflect::ConstRef value);
  // `before` is null, or a given value of that type. Where the two agree, there is nothing to look for. The elements of
  // a container stand in the place of those of `before` from `first` on.
  void add(reflect::ConstRef value, const void* before = nullptr, std::size_t first = 0);
  // Of the added signatures that are in no given value.
  PooledVector<ProcessId> signers();

 private:
  struct Signature {
    const reflect::Type* type;
    ProcessId signer;
    Hash128 hash;
  };

  void note_containers(reflect::ConstRef value);
  void add_elements(const Container& container, const Container* before, std::size_t first);
  void remove(reflect::ConstRef value);

  std::optional<ProcessId> own_;
  PooledVector<reflect::ConstRef> given_;
  PooledVector<Hash128> given_containers_;  // the outermost ones, which handlers mostly pass on whole
  PooledVector<Signature> unseen_;
};

}  // namespace parley::hosted

// The records that a process, or the monitor, has of each process of one instance. They decide which path a step takes.
#pragma once

#include "checker/derive/records.hpp"

namespace parley::derive {

class InstanceRecords {
 public:
  // `words` must outlive this, and may grow meanwhile. REQUIRES: each named process is below n.
  InstanceRecords(const Vocabulary& words, std::uint32_t n, std::uint64_t t) : words_(words), t_(t), records_(n) {}

  Who name_of(std::uint32_t process) const;
  Record& of(std::uint32_t process) { return records_.at(process); }

  // `origin` is the process that the path's input comes from.
  bool allows(const Path& path, std::uint32_t origin) const;
  void take(const Path& path, std::uint32_t self, std::uint32_t origin);

 private:
  std::int64_t value_of(Variable variable) const;
  std::int64_t quotient(Variable variable) const;

  const Vocabulary& words_;
  std::uint64_t t_;
  std::vector<Record> records_;  // by process
};

}  // namespace parley::derive

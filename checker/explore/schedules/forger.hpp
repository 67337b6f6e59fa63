// Builds messages from the parts of those that the adversary has seen, by reflection. It lists far fewer than
// enumerate.hpp, because a list of signatures is filled only with a certificate: statements of different signers on one
// matter. A correct process's signature is only ever copied together with its statement.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "protocols/core/enumerate.hpp"

namespace parley::explore::schedules {

template <class T>
using ByEncoding = std::map<Bytes, T>;

class Forger {
 public:
  using Encodings = std::set<Bytes>;  // for reflect::assign_bytes

  // Of `domain`, which must outlive the forger, it uses the values, processes and signers.
  Forger(const Domain& domain, std::uint32_t n, std::uint32_t t, bool has_stake = false)
      : domain_(domain), n_(n), t_(t), has_stake_(has_stake) {}

  // REQUIRES: values() has not been called.
  void see(reflect::ConstRef value);
  const Encodings& values(const reflect::Type& type);
  // Those of values(variant) that hold this alternative, without building the others.
  Encodings alternative(const reflect::Type& variant, std::uint64_t index);
  // In place of certificates, it builds lists that a receiver must refuse: too short, or with one vote repeated.
  // REQUIRES: values() has not been called.
  void spoil_certificates() { spoils_ = true; }

 private:
  using Parts = std::vector<Bytes>;
  using BySigner = std::map<std::uint32_t, Encodings>;  // signed values

  struct Seen {
    ByEncoding<Parts> values;
    ByEncoding<BySigner> votes;  // of a signed type, by statement
    bool by_server = false;
    bool by_client = false;
  };

  Encodings build(const reflect::Type& type);
  Encodings part_values(const reflect::Type& type, std::size_t index);
  Encodings combinations(const reflect::Type& type);
  Encodings single_edits(const reflect::Type& type);
  Encodings lists(const reflect::Type& type);
  void sign(const reflect::Type& type, const Bytes& statement, BySigner& signed_values);
  Encodings certificates(const reflect::Type& list);
  Encodings spoiled_certificates(const reflect::Type& list, const std::set<std::size_t>& sizes);
  bool holds_reports(const reflect::Type& list);
  ByEncoding<BySigner> reports_by_round(const reflect::Type& type);

  const Domain& domain_;
  std::uint32_t n_;
  std::uint32_t t_;
  bool has_stake_;
  bool spoils_ = false;
  std::map<const reflect::Type*, Seen> seen_;
  std::map<const reflect::Type*, Encodings> built_;
};

}  // namespace parley::explore::schedules

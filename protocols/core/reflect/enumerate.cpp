// Values are enumerated as their encodings, which compose by concatenation whatever the type.
#include "protocols/core/enumerate.hpp"

#include "protocols/core/reflect/access.hpp"
#include "protocols/core/reflect/numbers.hpp"

namespace parley::reflect {
namespace {

using Encodings = std::vector<Bytes>;

constexpr std::uint32_t kMaxProcessesForSubsets = 6;
constexpr int kMaxNesting = 64;

template <class T>
Bytes encoding_of(const T& value) {
  return bytes_of(const_ref(value));
}

Bytes joined(const Bytes& front, const Bytes& back) {
  Bytes both;
  both.reserve(front.size() + back.size());
  both.insert(both.end(), front.begin(), front.end());
  both.insert(both.end(), back.begin(), back.end());
  return both;
}

class Enumerator {
 public:
  explicit Enumerator(const Domain& domain) : domain_(domain) {}

  Encodings all(const Type& type) {
    if (++depth_ > kMaxNesting) limit(SIZE_MAX, type);  // it contains itself
    Encodings values = type.is_leaf() ? leaves(type) : compounds(type);
    --depth_;
    return values;
  }

 private:
  void limit(std::size_t count, const Type& type) const {
    if (count > domain_.max_count)
      throw NotApplicable("adversary", type.name,
                          "has more than " + std::to_string(domain_.max_count) +
                              " values over the values in play: use fewer values, or give the protocol an alphabet");
  }

  Encodings product(const Encodings& fronts, const Encodings& backs, const Type& type) const {
    limit(fronts.size() * backs.size(), type);
    Encodings values;
    for (const Bytes& front : fronts)
      for (const Bytes& back : backs) values.push_back(joined(front, back));
    return values;
  }

  Encodings leaves(const Type& type) const {
    if (type.kind == Kind::kBool) return {encoding_of(false), encoding_of(true)};
    if (type.kind == Kind::kProcessSet) return process_sets();
    Encodings values;
    if (type.kind == Kind::kEnum && !type.is_number()) {
      for (const std::uint64_t value : type.values) values.push_back(encoding_of(value));
    } else if (type.kind == Kind::kProcess) {
      for (std::uint64_t id = 0; id < domain_.processes; ++id) values.push_back(encoding_of(id));
    } else if (type.is_number()) {
      for (const std::uint64_t value : domain_.values) {
        std::uint64_t storage = 0;
        store({&type, &storage}, &type == &float_type() ? word_of_float(static_cast<double>(value)) : value);
        if (value <= max_of(type)) values.push_back(bytes_of({&type, &storage}));
      }
    } else {
      values.push_back(encoding_of(std::string()));
      for (const std::uint64_t value : domain_.values) values.push_back(encoding_of(std::to_string(value)));
      for (const std::string_view word : type.names) values.push_back(encoding_of(std::string(word)));
    }
    return values;
  }

  Encodings process_sets() const {
    Encodings values{encoding_of(ProcessSet{})};
    if (domain_.processes > kMaxProcessesForSubsets) {
      for (std::uint32_t id = 0; id < domain_.processes; ++id) values.push_back(encoding_of(ProcessSet{ProcessId{id}}));
      values.push_back(encoding_of(ProcessSet::first(domain_.processes)));
      return values;
    }
    for (std::uint64_t bits = 1; bits < (std::uint64_t{1} << domain_.processes); ++bits) {
      ProcessSet set;
      set.append_word(0, bits);
      values.push_back(encoding_of(set));
    }
    return values;
  }

  Encodings compounds(const Type& type) {
    Encodings values;
    switch (type.kind) {
      case Kind::kSequence:
      case Kind::kOrdered:
        return containers(type);
      case Kind::kArray:
        return repeated({}, type.capacity, type);
      case Kind::kPerProcess:
        return repeated(encoding_of(domain_.processes), domain_.processes, type);
      case Kind::kSigned:
        return signed_values(type);
      case Kind::kOptional:
        values.push_back(type.is_added ? Bytes() : encoding_of(false));
        for (const Bytes& value : all(*type.parts[0]))
          values.push_back(joined(type.is_added ? encoding_of(kAddedMarker) : encoding_of(true), value));
        return values;
      case Kind::kVariant:
        for (std::uint64_t index = 0; index < type.parts.size(); ++index)
          for (const Bytes& value : all(*type.parts[index])) values.push_back(joined(encoding_of(index), value));
        limit(values.size(), type);
        return values;
      default:
        values.emplace_back();
        for (const Type* part : type.parts) values = product(values, all(*part), type);
        return values;
    }
  }

  Encodings repeated(const Bytes& prefix, std::size_t count, const Type& type) {
    const Encodings elements = all(*type.parts[0]);
    Encodings values{prefix};
    for (std::size_t index = 0; index < count; ++index) values = product(values, elements, type);
    return values;
  }

  Encodings containers(const Type& type) {
    struct Partial {
      Bytes elements;
      Encodings keys;  // of a map or set, which holds none twice
    };
    const Encodings keys = all(*type.parts[0]);
    const Encodings mapped = type.parts.size() > 1 ? all(*type.parts[1]) : Encodings(1);
    Encodings values{encoding_of(std::uint64_t{0})};
    std::vector<Partial> longest(1);
    for (std::uint64_t length = 1; length <= std::min(domain_.max_sequence, type.capacity); ++length) {
      limit(longest.size() * keys.size() * mapped.size(), type);
      for (const Partial& shorter : std::exchange(longest, {})) {
        for (const Bytes& key : keys) {
          if (std::find(shorter.keys.begin(), shorter.keys.end(), key) != shorter.keys.end()) continue;
          for (const Bytes& value : mapped) {
            longest.push_back({joined(shorter.elements, joined(key, value)), shorter.keys});
            if (type.kind == Kind::kOrdered) longest.back().keys.push_back(key);
            values.push_back(joined(encoding_of(length), longest.back().elements));
          }
        }
      }
      limit(values.size(), type);
    }
    return values;
  }

  // Any statement under the adversary's own keys, and the statements of others that it has seen.
  Encodings signed_values(const Type& type) {
    Encodings values;
    const Bytes no_signature = encoding_of(std::string());
    for (const Bytes& statement : domain_.signers.empty() ? Encodings() : all(*type.parts[0]))
      domain_.signers.for_each(
          [&](ProcessId id) { values.push_back(joined(statement, joined(encoding_of(id), no_signature))); });
    type.with_temporary([&](void* data) {
      const Ref value{&type, data};
      for (const KnownStatement& known : domain_.known)
        if (known.type == type.statement && decode_into(value, known.bytes) == CodecReject::kNone &&
            !domain_.signers.contains(as<ProcessId>(Fields(value)[1])))
          values.emplace_back(known.bytes.begin() + 1, known.bytes.end());
    });
    return values;
  }

  const Domain& domain_;
  int depth_ = 0;
};

}  // namespace

std::vector<Bytes> enumerate_encodings(const Type& type, const Domain& domain) {
  return Enumerator(domain).all(type);
}

}  // namespace parley::reflect

namespace parley {

Bytes StatementRenaming::operator()(const Bytes& bytes, const Renaming& renaming) const {
  Bytes renamed;
  type->with_temporary([&](void* data) {
    reflect::assign_bytes({type, data}, std::span(bytes).subspan(1));
    reflect::rename_processes({type, data}, renaming);
    renamed = reflect::bytes_of({type, data}, {std::byte{kCodecVersion}});
  });
  return renamed;
}

}  // namespace parley

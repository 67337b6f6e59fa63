#include "checker/explore/schedules/forger.hpp"

#include "protocols/core/reflect/access.hpp"

namespace parley::explore::schedules {
namespace {

using reflect::Kind;
using reflect::Type;

// Of the fields of one struct, and of the reports in the certificates of one round and size.
constexpr std::size_t kMostCombinations = 1024;

template <class T>
Bytes encoded(const T& value) {
  return reflect::bytes_of(reflect::const_ref(value));
}

Bytes concatenated(Bytes front, const Bytes& back) {
  std::ranges::copy(back, std::back_inserter(front));
  return front;
}

// Such as a digest, of which a changed byte means nothing.
bool is_opaque(const Type& type) {
  return type.is_leaf() || reflect::is_byte_table(type) ||
         (type.kind == Kind::kArray && type.parts[0]->kind == Kind::kInteger && type.parts[0]->size == 1);
}

// Up to `most` lists of `size` signed values, with different signers in ascending order.
std::vector<Bytes> quorums(const std::map<std::uint32_t, Forger::Encodings>& by_signer, std::size_t size,
                           std::size_t most) {
  std::vector<std::vector<Bytes>> by_length(size + 1);
  by_length[0].push_back(encoded(std::uint64_t{size}));
  for (const auto& [signer, choices] : by_signer)
    for (std::size_t length = size; length > 0; --length)
      for (const Bytes& shorter : by_length[length - 1])
        for (const Bytes& choice : choices)
          if (by_length[length].size() < most) by_length[length].push_back(concatenated(shorter, choice));
  return std::move(by_length[size]);
}

// A statement's first field, if that is an integer, is taken for its round or view.
Bytes round_of(const Type& type, const Bytes& statement) {
  if (type.kind != Kind::kStruct || type.parts.empty() || type.parts[0]->kind != Kind::kInteger) return {};
  const auto last = std::ranges::find_if(statement, [](std::byte byte) { return byte < std::byte{0x80}; });  // a varint
  return {statement.begin(), last == statement.end() ? last : last + 1};
}

}  // namespace

void Forger::see(reflect::ConstRef value) {
  if (value.type->kind <= Kind::kProcess) return;  // numbers are remembered by field
  Seen& seen = seen_[value.type];
  const auto [entry, fresh] = seen.values.try_emplace(reflect::bytes_of(value));
  if (!fresh || is_opaque(*value.type)) return;
  Parts& parts = entry->second;
  reflect::for_each_part(value, [&](reflect::ConstRef part) {
    parts.push_back(reflect::bytes_of(part));
    see(part);
  });
  if (value.type->kind != Kind::kSigned) return;
  const ProcessId signer = reflect::as<ProcessId>(reflect::Fields(value)[1]);
  seen.votes[parts[0]][signer.value].insert(entry->first);
  (signer.value < n_ ? seen.by_server : seen.by_client) = true;
}

// Inside a type that contains itself, only the values that were seen are used.
const Forger::Encodings& Forger::values(const Type& type) {
  const auto [entry, fresh] = built_.try_emplace(&type);
  if (!fresh) return entry->second;
  for (const auto& [bytes, parts] : seen_[&type].values) entry->second.insert(bytes);
  entry->second.merge(build(type));
  return entry->second;
}

Forger::Encodings Forger::alternative(const Type& variant, std::uint64_t index) {
  const Bytes tag = encoded(index);
  Encodings all;
  for (const Bytes& value : values(*variant.parts[index])) all.insert(all.end(), concatenated(tag, value));
  for (const auto& [bytes, parts] : seen_[&variant].values)
    if (std::ranges::mismatch(tag, bytes).in1 == tag.end()) all.insert(bytes);
  return all;
}

Forger::Encodings Forger::build(const Type& type) {
  Encodings built;
  const auto add_tagged = [&](const Bytes& tag, const Type& part) {
    for (const Bytes& value : values(part)) built.insert(concatenated(tag, value));
  };
  if (type.is_leaf()) {
    for (Bytes& value : reflect::enumerate_encodings(type, domain_)) built.insert(std::move(value));
  } else if (type.kind == Kind::kOptional) {
    built.insert(type.is_added ? Bytes() : encoded(false));
    add_tagged(type.is_added ? encoded(kAddedMarker) : encoded(true), *type.parts[0]);
  } else if (type.kind == Kind::kVariant) {
    for (std::uint64_t index = 0; index < type.parts.size(); ++index) add_tagged(encoded(index), *type.parts[index]);
  } else if (type.kind == Kind::kSigned) {
    BySigner own;
    for (const Bytes& statement : values(*type.parts[0])) sign(type, statement, own);
    for (auto& [signer, signed_values] : own) built.merge(signed_values);
  } else if (type.kind == Kind::kSequence) {
    built = type.parts[0]->kind == Kind::kSigned ? certificates(type) : lists(type);
  } else if (type.kind == Kind::kStruct || type.kind == Kind::kPair) {
    built = combinations(type);
  } else if (type.kind == Kind::kArray || type.kind == Kind::kPerProcess) {
    built = single_edits(type);
  }
  if (type.kind == Kind::kSequence || type.kind == Kind::kOrdered) built.insert(encoded(std::uint64_t{0}));
  return built;
}

Forger::Encodings Forger::part_values(const Type& type, std::size_t index) {
  Encodings all = values(*type.parts[std::min(index, type.parts.size() - 1)]);
  for (const auto& [bytes, parts] : seen_[&type].values)
    if (index < parts.size()) all.insert(parts[index]);
  return all;
}

Forger::Encodings Forger::combinations(const Type& type) {
  Encodings all{Bytes()};
  for (std::size_t index = 0; index < type.parts.size(); ++index) {
    const Encodings choices = part_values(type, index);
    if (all.size() * choices.size() > kMostCombinations) return single_edits(type);
    for (const Bytes& front : std::exchange(all, {}))
      for (const Bytes& choice : choices) all.insert(all.end(), concatenated(front, choice));
  }
  return all;
}

// The values that were seen, each with one part replaced.
Forger::Encodings Forger::single_edits(const Type& type) {
  Encodings all;
  for (const auto& [bytes, parts] : seen_[&type].values) {
    auto end = bytes.end();
    for (std::size_t index = parts.size(); index-- > 0;) {
      const auto begin = end - static_cast<std::ptrdiff_t>(parts[index].size());
      for (const Bytes& choice : part_values(type, index))
        all.insert(concatenated(concatenated({bytes.begin(), begin}, choice), {end, bytes.end()}));
      end = begin;
    }
  }
  return all;
}

Forger::Encodings Forger::lists(const Type& type) {
  Encodings all = single_edits(type);
  if (type.capacity == 0) return all;
  for (const Bytes& element : values(*type.parts[0])) all.insert(concatenated(encoded(std::uint64_t{1}), element));
  return all;
}

// A server does not sign what it has seen only clients sign, nor the reverse.
void Forger::sign(const Type& type, const Bytes& statement, BySigner& signed_values) {
  const Seen& seen = seen_[&type];
  domain_.signers.for_each([&](ProcessId id) {
    if (seen.votes.empty() || (id.value < n_ ? seen.by_server : seen.by_client))
      signed_values[id.value].insert(concatenated(concatenated(statement, encoded(id)), encoded(std::string())));
  });
}

// Any quorum of equal votes is as good as another. Reports differ, so the choice among them matters.
Forger::Encodings Forger::certificates(const Type& list) {
  const Type& element = *list.parts[0];
  std::set<std::size_t> sizes;
  for (const auto& [bytes, parts] : seen_[&list].values)
    if (!parts.empty()) sizes.insert(parts.size());
  if (sizes.empty()) sizes = {t_ + 1, 2 * t_ + 1, n_ - t_, n_};
  if (spoils_) return spoiled_certificates(list, sizes);
  Encodings all;
  const auto add = [&](const BySigner& by_signer, std::size_t most) {
    for (const std::size_t size : sizes)
      if (size <= std::min(list.capacity, by_signer.size()))
        for (Bytes& quorum : quorums(by_signer, size, most)) all.insert(std::move(quorum));
  };
  for (const auto& [statement, voters] : seen_[&element].votes) {
    BySigner with_own = voters;
    sign(element, statement, with_own);
    add(with_own, 1);
    // With stake, a quorum has no fixed size. If any of these votes make one, all of them do.
    if (has_stake_ && with_own.size() <= list.capacity) all.insert(quorums(with_own, with_own.size(), 1).front());
  }
  if (holds_reports(list))
    for (const auto& [round, reports] : reports_by_round(element)) add(reports, kMostCombinations);
  return all;
}

// `sizes` are those of true certificates.
Forger::Encodings Forger::spoiled_certificates(const Type& list, const std::set<std::size_t>& sizes) {
  const Type& element = *list.parts[0];
  Encodings all;
  for (const Bytes& statement : values(*element.parts[0])) {
    BySigner votes;
    sign(element, statement, votes);
    for (const auto& [signer, own] : votes)
      for (const std::size_t size : {std::size_t{1}, *sizes.rbegin()}) {
        Bytes repeated = encoded(std::uint64_t{size});
        for (std::size_t count = 0; count < size; ++count) repeated = concatenated(std::move(repeated), *own.begin());
        if (size <= list.capacity) all.insert(std::move(repeated));
      }
  }
  for (const auto& [statement, voters] : seen_[&element].votes) {
    BySigner with_own = voters;
    sign(element, statement, with_own);
    for (const std::size_t size : sizes)
      if (size > 1 && size - 1 <= list.capacity)
        for (Bytes& too_few : quorums(with_own, size - 1, 1)) all.insert(std::move(too_few));
  }
  return all;
}

// Whether its statements carry evidence of their own, or were seen to differ within one list.
bool Forger::holds_reports(const Type& list) {
  const Type& element = *list.parts[0];
  const auto is_evidence = [](const Type* field) {
    return field->kind == Kind::kOptional || (field->kind == Kind::kSequence && field->parts[0]->kind == Kind::kSigned);
  };
  if (std::ranges::any_of(element.parts[0]->parts, is_evidence)) return true;
  const ByEncoding<Parts>& signed_values = seen_[&element].values;
  for (const auto& [bytes, parts] : seen_[&list].values)
    for (const Bytes& part : parts)
      if (signed_values.at(part)[0] != signed_values.at(parts[0])[0]) return true;
  return false;
}

ByEncoding<Forger::BySigner> Forger::reports_by_round(const Type& type) {
  const Type& report = *type.parts[0];
  ByEncoding<BySigner> rounds;
  for (const auto& [statement, voters] : seen_[&type].votes)
    for (const auto& [signer, signed_values] : voters)
      rounds[round_of(report, statement)][signer].insert(signed_values.begin(), signed_values.end());
  for (const Bytes& statement : values(report))
    if (const auto round = rounds.find(round_of(report, statement)); round != rounds.end())
      sign(type, statement, round->second);
  return rounds;
}

}  // namespace parley::explore::schedules

// All that a node may use of the world. Any of its threads may call these, also from a callback in C.
#pragma once

#include "values.hpp"

namespace parley::kit {
namespace detail {

// Each takes the encoding of a value of that type, and refuses a type that the protocol has not declared.
void send(std::optional<Id> to, const std::type_info& type, const std::string& value);
void emit(const std::type_info& type, const std::string& value);
void persist(const std::type_info& type, const std::string& value);
std::string saved(const std::type_info& type);
Digest digest_of(std::string_view bytes);

}  // namespace detail

// The same under the name that handlers use, and the one that the other kits do.
Id self();
inline Id id() {
  return self();
}

// Takes a Message, or one of its alternatives.
template <class T>
void send(Id to, const T& message) {
  detail::send(to, typeid(T), detail::encoding_of(message));
}

// To every other server.
template <class T>
void broadcast(const T& message) {
  detail::send(std::nullopt, typeid(T), detail::encoding_of(message));
}

// Tells the monitor.
template <class T>
void emit(const T& output) {
  detail::emit(typeid(T), detail::encoding_of(output));
}

// Replaces what survives a crash. Later effects wait until it is on disk.
template <class Durable>
void persist(const Durable& value) {
  detail::persist(typeid(Durable), detail::encoding_of(value));
}

// What was last persisted. Before that, every field is zero or empty.
template <class Durable>
Durable saved() {
  return detail::load<Durable>(detail::saved(typeid(Durable)));
}

// Arms a timer for on_timer, or arms it anew. Parley chooses the delay within the range.
void set_timer_between(const std::string& name, std::uint64_t least_ticks, std::uint64_t most_ticks);
inline void set_timer(const std::string& name, std::uint64_t ticks) {
  set_timer_between(name, ticks, ticks);
}
void cancel_timer(const std::string& name);

// A number below the bound. The simulator samples it, and the explorer tries each.
std::uint64_t choose(std::uint64_t bound);
// This process's own clock, in ticks. It stands still during a step.
std::uint64_t now();

// Violates handlers_return.
[[noreturn]] void fail(const std::string& why);
// Whether a finding will show what this step prints. A logger can save its work otherwise.
bool is_explaining();

template <class T>
Signed<T> sign(T body) {
  return {std::move(body), self()};
}

template <class T>
Claimed<T> claim(T body) {
  return {std::move(body), self(), self()};
}

// The library's callback that verifies, where a signature is the encoding of a Claimed.
template <class T>
bool verify(Id signer, const T& body, const Bytes& signature) {
  return signature == encode(Claimed<T>{body, signer, signer});
}

// The statement that more than two thirds of the n servers have signed, if there is one.
template <class T>
std::optional<T> certified(const std::vector<Signed<T>>& votes, std::uint64_t n) {
  std::map<Bytes, std::set<Id>> signers;
  for (const Signed<T>& vote : votes) {
    std::set<Id>& alike = signers[encode(vote.body)];
    if (vote.signer.value < n) alike.insert(vote.signer);
    if (3 * alike.size() > 2 * n) return vote.body;
  }
  return std::nullopt;
}

// Shows the adversary a digest of the library's own hash function, and returns it.
Digest computed(const Digest& digest);

// It is not cryptographic. The adversary sees it being computed, and can fit its messages to it.
template <class T>
Digest hash(const T& value) {
  return computed(detail::digest_of(detail::name_of<T>() + ' ' + detail::encoding_of(value)));
}

}  // namespace parley::kit

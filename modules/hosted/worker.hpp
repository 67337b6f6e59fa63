// Carries out one thread's calls. It remembers their outcomes, and repeats some in a second process as a check.
#pragma once

#include <unordered_map>

#include "modules/hosted/child.hpp"
#include "modules/hosted/outcomes.hpp"

namespace parley::hosted {

inline constexpr std::size_t kMostRememberedBytes = 64 << 20;
inline constexpr std::size_t kBytesPerByteOfReply = 16;

// So many first calls are checked, and then one in so many.
inline constexpr std::uint64_t kFirstRechecked = 500;
inline constexpr std::uint64_t kMissesPerRecheck = 32;
inline constexpr std::uint64_t kHitsPerRecheck = 1024;

struct Program {
  std::filesystem::path file;
  std::string identity;  // of the file
  std::string greeting;  // the schema's text, which every process must repeat
  std::unique_ptr<const Schema> schema;
};

enum class Rechecks : std::uint8_t { kNone, kSample, kAll };

// Throws Refusal if the process ends without one.
std::string greeting_of(Child& child);
std::unique_ptr<Child> greeted_child(const Program& program, unsigned hash_seed);

// Every function may throw Refusal.
class Worker {
 public:
  explicit Worker(const Program& program, std::unique_ptr<Child> greeted = nullptr)
      : program_(program), first_(std::move(greeted)) {}

  // Valid until the next call.
  const Outcome& carry_out(Call& call, Rechecks rechecks);
  // The lines with which the program explains a handler that was carried out.
  std::vector<std::string> explain(const Call& call);

 private:
  void forget();
  bool is_recheck_due(bool is_new);
  const Outcome* recall(Call& call, CallHashes& hashes);
  void recheck(const Call& call, const Outcome& outcome);
  // Values are shared only if it is given their hashes.
  Reply ask(std::unique_ptr<Child>& child, const Call& call, std::uint8_t flags, CallHashes* hashes = nullptr);

  const Program& program_;
  std::unique_ptr<Child> first_;
  std::unique_ptr<Child> second_;
  std::optional<Slots> slots_;  // of the first process
  Outcomes outcomes_;
  std::unordered_map<std::string, Outcome> fatal_;  // by request: a process that ends does not say what it has read
  std::vector<Item> drawn_;                         // the current call's questions, other than reads
  std::size_t bytes_ = 0;
  bool are_all_rechecked_ = true;
  std::uint64_t misses_ = 0;
  std::uint64_t hits_ = 0;
  std::uint64_t rechecked_bytes_ = 0;
};

}  // namespace parley::hosted

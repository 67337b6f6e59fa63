// Breadth-first search by several processes: each state belongs to one of them, by its fingerprint, which alone keeps
// it and expands it. A level is expanded in rounds; after each, successors go to their owners.
//
// States are numbers that the system's tables give out, so all ranks need the same tables. They only read them while
// they expand; the states whose expansion has to add to them go to everybody, and everybody expands these in the same
// order (what System::revision promises). They get rare once the tables are filled.
#include <algorithm>
#include <cstring>
#include <new>
#include <string_view>
#include <type_traits>
#include <utility>

#include "checker/explore/findings.hpp"
#include "checker/explore/fingerprint.hpp"
#include "checker/explore/keyed_system.hpp"
#include "checker/explore/peers.hpp"
#include "checker/explore/seen_set.hpp"

namespace parley::explore {

namespace {

constexpr std::size_t kRound = std::size_t{1} << 16;       // states that a rank expands in a round, at most
constexpr std::size_t kRoundBytes = std::size_t{1} << 26;  // of successors, about
constexpr std::size_t kAhead = 16;                         // records whose place in the seen-set is asked for early
constexpr std::uint32_t kNobody = 0xffffffff;              // the parent of an initial state

// Where a state was first reached from: the `index`-th state of `rank`, by the `ordinal`-th step.
struct Origin {
  std::uint32_t rank = kNobody;
  std::uint32_t index = 0;
  std::uint32_t ordinal = 0;
};

struct Found {
  std::uint32_t properties = 0;
  std::uint32_t rank = 0;
  std::uint32_t index = 0;
  std::uint32_t at_end = 0;  // else in the state itself, which is one step further
};

// Totals of one rank, and how it stands.
struct Standing {
  std::uint64_t states = 0;
  std::uint64_t transitions = 0;
  std::uint64_t ends = 0;
  std::uint64_t cuts = 0;
  std::uint64_t level = 0;    // its states of the level
  std::uint64_t waiting = 0;  // of these, not expanded yet
  std::uint64_t seen_bytes = 0;
  std::uint64_t bytes = 0;
  std::uint32_t over = 0;  // why the search must end: an Outcome plus one, or 0
  std::uint32_t found = 0;
  std::uint32_t put_off = 0;
  std::uint32_t padding = 0;
};

template <class T>
void put(const T& value, std::string& bytes) {
  static_assert(std::is_trivially_copyable_v<T>);
  bytes.append(reinterpret_cast<const char*>(&value), sizeof value);
}

template <class T>
T get(std::string_view& bytes) {
  T value;
  std::memcpy(&value, bytes.data(), sizeof value);
  bytes.remove_prefix(sizeof value);
  return value;
}

class SharedSearch {
 public:
  SharedSearch(System& system, const Limits& limits, PropertySet stop_at, const Rival& rival)
      : system_(system),
        limits_(limits),
        peers_(*limits.peers),
        judge_(system, stop_at),
        watch_(limits, rival),
        level_(system.width()),
        next_(system.width()),
        successors_(system.width()),
        to_(peers_.size()) {}

  SearchResult run() {
    guarded([this] {
      StateList initial(system_.width());
      system_.initial(initial);
      for (std::size_t at = 0; at < initial.size(); ++at)
        keep(initial[at], Origin{kNobody, 0, static_cast<std::uint32_t>(at)});
    });
    while (begin_level()) {
      while (any_waiting_) round();
    }
    return summary();
  }

 private:
  std::size_t record_bytes() const { return sizeof(Origin) + system_.width() * sizeof(std::uint32_t); }
  bool is_mine(std::uint64_t print) const { return print % peers_.size() == peers_.rank(); }

  // A round without states: everybody learns what was found in the last level, and whether there is another.
  bool begin_level() {
    first_ += level_.size();
    std::swap(level_, next_);
    next_.clear();
    at_ = 0;
    round();
    if (report() || result_.outcome != Outcome::kExhausted || total_.level == 0) return false;
    result_.depth = next_depth_++;
    any_waiting_ = true;
    if (limits_.max_depth == 0 || result_.depth < limits_.max_depth) return true;
    result_.outcome = Outcome::kMaxDepth;
    return false;
  }

  void round() {
    const bool expands = std::exchange(any_waiting_, false);
    if (expands) guarded([this] { expand_some(); });
    std::string common;
    own_.level = level_.size();
    own_.waiting = expands ? level_.size() - at_ : 0;
    own_.seen_bytes = seen_.bytes();
    own_.bytes = bytes();
    own_.over = why_over();
    own_.found = static_cast<std::uint32_t>(found_.size());
    own_.put_off = static_cast<std::uint32_t>(put_off_.size());
    put(own_, common);
    for (const Found& found : std::exchange(found_, {})) put(found, common);
    for (const std::uint32_t index : std::exchange(put_off_, {})) {
      put(Origin{peers_.rank(), static_cast<std::uint32_t>(first_ + index), 0}, common);
      put_state(level_[index], common);
    }
    for (std::string& bytes : to_) bytes.insert(0, common);
    const std::vector<std::string> from = peers_.exchange(to_);
    for (std::string& bytes : to_) bytes.clear();
    take(from);
  }

  // Memory that the system refuses, or time that is up, ends the search in the next round, in which all ranks still
  // take part.
  template <class Work>
  void guarded(const Work& work) {
    try {
      work();
    } catch (const std::bad_alloc&) {
      out_of_memory_ = true;
    } catch (const Interrupted&) {  // the next round finds the reason
    }
  }

  void put_state(const std::uint32_t* state, std::string& bytes) const {
    bytes.append(reinterpret_cast<const char*>(state), system_.width() * sizeof(std::uint32_t));
  }

  void expand_some() {
    std::size_t sent = 0;
    for (std::size_t done = 0; at_ < level_.size() && done < kRound && sent < kRoundBytes; ++at_, ++done) {
      successors_.clear();
      Ending ending = Ending::kNone;
      if (!system_.try_expand(level_[at_], successors_, ending)) {
        put_off_.push_back(static_cast<std::uint32_t>(at_));
        continue;
      }
      settle(level_[at_], at_, ending);
      for (std::size_t ordinal = 0; ordinal < successors_.size(); ++ordinal) {
        std::string& bytes = to_[fingerprint(successors_[ordinal], key_width_) % peers_.size()];
        put(Origin{peers_.rank(), static_cast<std::uint32_t>(first_ + at_), static_cast<std::uint32_t>(ordinal)},
            bytes);
        put_state(successors_[ordinal], bytes);
      }
      sent += successors_.size() * record_bytes();
    }
  }

  void settle(const std::uint32_t* state, std::size_t at, Ending ending) {
    own_.transitions += successors_.size();
    if (ending == Ending::kCut) ++own_.cuts;
    if (ending != Ending::kEnd) return;
    ++own_.ends;
    find(judge_.on_end(state), first_ + at, true);
  }

  void find(PropertySet properties, std::uint64_t index, bool at_end) {
    properties.bits &= ~reported_.bits;
    if (properties.empty()) return;
    reported_.bits |= properties.bits;
    found_.push_back({properties.bits, peers_.rank(), static_cast<std::uint32_t>(index), at_end ? 1U : 0U});
  }

  // What all ranks said: first what everybody must learn, in the same order everywhere, then what is for this one.
  void take(const std::vector<std::string>& from) {
    total_ = {};
    std::vector<std::string_view> left(from.begin(), from.end());
    std::vector<std::uint32_t> put_off;
    for (std::string_view& bytes : left) {
      const auto standing = get<Standing>(bytes);
      add(standing);
      put_off.push_back(standing.put_off);
      for (std::uint32_t count = standing.found; count > 0; --count) all_found_.push_back(get<Found>(bytes));
    }
    any_waiting_ = total_.waiting > 0;
    if (total_.over != 0) {
      result_.outcome = static_cast<Outcome>(total_.over - 1);
      any_waiting_ = false;
      return;
    }
    guarded([&] {
      for (std::size_t rank = 0; rank < left.size(); ++rank)
        for (; put_off[rank] > 0; --put_off[rank]) learn(left[rank]);
      for (const std::string_view bytes : left) take_states(bytes);
    });
  }

  void add(const Standing& standing) {
    total_.states += standing.states;
    total_.transitions += standing.transitions;
    total_.ends += standing.ends;
    total_.cuts += standing.cuts;
    total_.level += standing.level;
    total_.waiting += standing.waiting;
    total_.seen_bytes += standing.seen_bytes;
    total_.bytes += standing.bytes;
    if (total_.over == 0) total_.over = standing.over;
  }

  void learn(std::string_view& bytes) {
    Origin parent = get<Origin>(bytes);
    std::vector<std::uint32_t> state(system_.width());
    std::memcpy(state.data(), bytes.data(), state.size() * sizeof(std::uint32_t));
    bytes.remove_prefix(state.size() * sizeof(std::uint32_t));
    successors_.clear();
    const Ending ending = system_.expand(state.data(), successors_);
    if (parent.rank == peers_.rank()) settle(state.data(), parent.index - first_, ending);
    for (; parent.ordinal < successors_.size(); ++parent.ordinal) keep(successors_[parent.ordinal], parent);
  }

  void take_states(std::string_view bytes) {
    const std::size_t count = bytes.size() / record_bytes();
    seen_.reserve(own_.states, count);
    std::vector<std::uint32_t> state(system_.width());
    std::vector<std::uint64_t> prints(count);
    const auto look_at = [&](std::size_t at) {
      std::memcpy(state.data(), bytes.data() + at * record_bytes() + sizeof(Origin),
                  state.size() * sizeof(std::uint32_t));
    };
    for (std::size_t at = 0; at < count + kAhead; ++at) {
      if (at < count) {
        look_at(at);
        prints[at] = fingerprint(state.data(), key_width_);
        seen_.prefetch(prints[at]);
      }
      if (at < kAhead || !seen_.insert(prints[at - kAhead])) continue;
      look_at(at - kAhead);
      std::string_view record = bytes.substr((at - kAhead) * record_bytes());
      add_state(state.data(), get<Origin>(record));
    }
  }

  void keep(const std::uint32_t* state, const Origin& origin) {
    const std::uint64_t print = fingerprint(state, key_width_);
    if (!is_mine(print)) return;
    seen_.reserve(own_.states, 1);
    if (seen_.insert(print)) add_state(state, origin);
  }

  void add_state(const std::uint32_t* state, const Origin& origin) {
    next_.append(state);
    origins_.push_back(origin);
    find(judge_.on_new(state), own_.states++, false);
  }

  std::uint32_t why_over() {
    std::optional<Outcome> outcome =
        watch_.over({total_.states, total_.transitions, result_.depth, static_cast<std::size_t>(bytes()), 0});
    if (out_of_memory_ || own_.states >= kNobody - kRoundBytes) outcome = Outcome::kMemory;
    return outcome ? static_cast<std::uint32_t>(*outcome) + 1 : 0;
  }

  // What the last level showed of each property. Whether the search is over.
  bool report() {
    std::stable_sort(all_found_.begin(), all_found_.end(),
                     [](const Found& left, const Found& right) { return left.at_end > right.at_end; });
    bool over = false;
    for (const Found& found : std::exchange(all_found_, {})) {
      PropertySet fresh;
      for (std::size_t property = 0; property < result_.paths.size(); ++property)
        if (PropertySet{found.properties}.contains(property) && !result_.paths[property]) fresh.insert(property);
      if (fresh.empty()) continue;
      const Path path = way_to(found.rank, found.index);
      for (std::size_t property = 0; property < result_.paths.size(); ++property)
        if (fresh.contains(property)) result_.paths[property] = path;
      over = judge_.close(fresh) || over;
    }
    if (over) result_.outcome = Outcome::kViolation;
    return over;
  }

  // Collective: each step back is known to the owner of the state alone.
  Path way_to(std::uint32_t rank, std::uint32_t index) {
    Path path;
    while (rank != kNobody) {
      std::string own;
      if (rank == peers_.rank()) put(origins_[index], own);
      const std::vector<std::string> answers = peers_.exchange(std::vector<std::string>(peers_.size(), own));
      std::string_view answer = answers[rank];
      const auto origin = get<Origin>(answer);
      path.push_back(origin.ordinal);
      rank = origin.rank;
      index = origin.index;
    }
    std::reverse(path.begin(), path.end());
    return path;
  }

  std::uint64_t bytes() const {
    return seen_.bytes() + origins_.capacity() * sizeof(Origin) + level_.bytes() + next_.bytes() +
           system_.table_bytes();
  }

  SearchResult summary() {
    result_.states = total_.states;
    result_.transitions = total_.transitions;
    result_.ends = total_.ends;
    result_.cuts = total_.cuts;
    result_.seen_bytes = total_.seen_bytes;
    result_.peak_bytes = total_.bytes;
    result_.seconds = watch_.seconds();
    return std::move(result_);
  }

  System& system_;
  std::size_t key_width_ = key_width_of(system_);
  const Limits& limits_;
  Peers& peers_;
  Judge judge_;
  Watch watch_;
  SeenSet seen_;
  std::vector<Origin> origins_;  // of own states, in the order in which they were found
  StateList level_;
  StateList next_;
  std::uint64_t first_ = 0;  // the index of the level's first own state
  std::size_t at_ = 0;       // the first state of the level that was not looked at
  StateList successors_;
  std::vector<std::uint32_t> put_off_;  // positions in the level
  std::vector<std::string> to_;         // by rank
  std::vector<Found> found_;            // since the last round
  std::vector<Found> all_found_;        // by all ranks, since the last level
  PropertySet reported_;
  Standing own_;
  Standing total_;
  bool any_waiting_ = false;
  bool out_of_memory_ = false;
  std::uint32_t next_depth_ = 0;
  SearchResult result_;
};

}  // namespace

SearchResult shared_search(System& system, const Limits& limits, PropertySet stop_at, const Rival& rival) {
  return SharedSearch(system, limits, stop_at, rival).run();
}

}  // namespace parley::explore

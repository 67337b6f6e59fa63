// Threads that share a search as the ranks of MPI do.
#pragma once

#include <barrier>
#include <string>
#include <thread>
#include <vector>

#include "checker/explore/peers.hpp"

namespace parley::explore {

// What every rank has to say to every other one.
struct Mailboxes {
  explicit Mailboxes(unsigned size) : said(size), together(size) {}
  std::vector<std::vector<std::string>> said;  // by sender
  std::barrier<> together;
};

class ThreadPeers final : public Peers {
 public:
  ThreadPeers(Mailboxes& table, unsigned rank) : table_(table), rank_(rank) {}
  unsigned rank() const override { return rank_; }
  unsigned size() const override { return static_cast<unsigned>(table_.said.size()); }
  std::vector<std::string> exchange(const std::vector<std::string>& outgoing) override {
    table_.said[rank_] = outgoing;
    table_.together.arrive_and_wait();
    std::vector<std::string> incoming;
    incoming.reserve(table_.said.size());
    for (const std::vector<std::string>& from : table_.said) incoming.push_back(from[rank_]);
    table_.together.arrive_and_wait();
    return incoming;
  }

 private:
  Mailboxes& table_;
  unsigned rank_;
};

// `search(peers)` on `size` ranks; what each found.
template <class Search>
auto share(unsigned size, const Search& search) {
  Mailboxes table(size);
  std::vector<decltype(search(std::declval<Peers*>()))> found(size);
  {
    std::vector<std::jthread> ranks;
    ranks.reserve(size);
    for (unsigned rank = 0; rank < size; ++rank)
      ranks.emplace_back([&, rank] {
        ThreadPeers peers(table, rank);
        found[rank] = search(&peers);
      });
  }
  return found;
}

}  // namespace parley::explore

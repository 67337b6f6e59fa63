// A real node's share of an offered load (offer.hpp): it takes each request when that is due, and tells of its end.
#pragma once

#include <functional>

#include "deploy/node/node_run.hpp"
#include "deploy/node/offer.hpp"

namespace parley::deploy {

class RequestTaker {
 public:
  // `run` must outlive it.
  RequestTaker(NodeRun& run, std::filesystem::path cluster_file, const ErasedConfig& config, ProcessId self,
               const Offer& offer);

  // `submit` is called only while `has_room`, and may call observe().
  void start(std::function<bool()> has_room, std::function<void(Erased::Message)> submit);
  void observe(const Erased::Output& output);

 private:
  void take_due();

  NodeRun& run_;
  std::filesystem::path cluster_file_;
  const ProtocolTable& table_;
  ProcessId self_;
  std::uint32_t payload_bytes_;
  RequestArrivals arrivals_;
  OpenRequests open_;
  std::function<bool()> has_room_;
  std::function<void(Erased::Message)> submit_;
  tcp::Alarm alarm_;
  tcp::TimePoint born_ = tcp::Clock::now();
  std::optional<tcp::TimePoint> tick_zero_;
};

}  // namespace parley::deploy

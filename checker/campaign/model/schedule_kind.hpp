// The orders in which the moves of a run deliver messages.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace parley::faults {

enum class ScheduleKind : std::uint8_t {
  kUniform,            // any message in flight, all alike
  kPriorityLinks,      // probabilistic concurrency testing (Burckhardt et al., ASPLOS 2010) over links: the link of
  kPriorityReceivers,  // highest priority first, priorities drawn, and lowered at a few drawn steps;
  kPrioritySenders,    // the same over receivers and over senders
  kDelayBounded,       // in order of sending, but for a few messages that are sent to the back (Emmi et al., POPL 2011)
  kRounds,             // all of a round before the next, in drawn order
  kScenes,             // in order of sending; who hears whom changes when nothing is left to deliver
  kNarrowLinks,        // a link carries one message at a time, so who is sent much waits for it
};
inline constexpr std::size_t kScheduleKinds = 8;
inline constexpr std::size_t kAlwaysDrawn = 6;  // the others are conditions of their own (CampaignOptions)
inline constexpr std::array<std::string_view, kScheduleKinds> kScheduleNames{
    "uniform", "priority_links", "priority_receivers", "priority_senders", "delay_bounded",
    "rounds",  "scenes",         "narrow_links"};

}  // namespace parley::faults

#include "checker/campaign/model/odds.hpp"

namespace parley::faults::campaign {

std::span<const MoveKind> move_kinds() {
  static constexpr std::array kAll{
      MoveKind{"bad_rounds", [](Odds& odds) { odds.levels.bad_round = {}; }},
      MoveKind{"partitions", [](Odds& odds) { odds.levels.new_partition = {}; }},
      MoveKind{"isolate_most_advanced", [](Odds& odds) { odds.profile.isolate_most_advanced = 0; }},
      MoveKind{"bare_quorums", [](Odds& odds) { odds.profile.bare_quorums = 0; }},
      MoveKind{"chase", [](Odds& odds) { odds.profile.chase = 0; }},
      MoveKind{"calm", [](Odds& odds) { odds.profile.calm = 0; }},
      MoveKind{"pause", [](Odds& odds) { odds.stable.begin = 0; }},
      MoveKind{"wait", [](Odds& odds) { odds.time.wait = odds.time.untimed_wait = 0; }},
      MoveKind{"stragglers", [](Odds& odds) { odds.time.straggler = 0; }},
      MoveKind{"extreme_draws", [](Odds& odds) { odds.profile.extreme_draw = 0; }},
      MoveKind{"crash_loops", [](Odds& odds) { odds.crashes.crash_loop = 0; }},
      MoveKind{"crash_after_send", [](Odds& odds) { odds.profile.crash_after_send = 0; }},
      MoveKind{"late_writes", [](Odds& odds) { odds.crashes.late_write = 0; }},
      MoveKind{"outages", [](Odds& odds) { odds.crashes.outages = 0; }},
      MoveKind{"replace", [](Odds& odds) { odds.levels.replace = {}; }},
      MoveKind{"add", [](Odds& odds) { odds.levels.add = {}; }},
      MoveKind{"invent", [](Odds& odds) { odds.levels.invent.fill(odds.lies.invent_first = 0); }},
      MoveKind{"echo_votes", [](Odds& odds) { odds.lies.echo_votes = 0; }},
      MoveKind{"rush", [](Odds& odds) { odds.lies.rush = 0; }},
      MoveKind{"rewind", [](Odds& odds) { odds.levels.rewind = {}; }},
      MoveKind{"fit_digests", [](Odds& odds) { odds.lies.fit_digests = 0; }},
      MoveKind{"compare", [](Odds& odds) { odds.lies.compare = 0; }},
      MoveKind{"story", [](Odds& odds) { odds.lies.story = 0; }},
      MoveKind{"flood", [](Odds& odds) { odds.lies.flood = 0; }},
      MoveKind{"lag", [](Odds& odds) { odds.profile.lag = 0; }},
      MoveKind{"desert", [](Odds& odds) { odds.profile.desert = 0; }},
      MoveKind{"resize", [](Odds& odds) { odds.lies.resize = 0; }},
      MoveKind{"restart_all", [](Odds& odds) { odds.crashes.restart_all = 0; }},
      MoveKind{"heal_early", [](Odds& odds) { odds.run.heal_early = 0; }},
      MoveKind{"livelocks", [](Odds& odds) { odds.livelock.share = 0; }},
      MoveKind{"drills",
               [](Odds& odds) {
                 odds.drills.share = odds.drills.beside = odds.drills.laggard = odds.drills.close_call = 0;
               }},
      MoveKind{"continuations", [](Odds& odds) { odds.run.fresh_run = 1; }},
  };
  return kAll;
}

}  // namespace parley::faults::campaign

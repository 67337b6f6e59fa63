// The odds of release 0.3. The search reads checker/campaign/model/odds.hpp.
#pragma once

#include <array>
#include <cstdint>

namespace parley::faults::campaign::odds {

// A mood takes one value from each list (swarm testing; Groce et al., ISSTA 2012). They are chances per move.
using Levels = std::array<double, 4>;
inline constexpr Levels kBadRound{0, 0.1, 0.25, 0.5};
inline constexpr Levels kNewPartition{0, 0.05, 0.1, 0.25};
inline constexpr Levels kEarlyTimer{0, 0, 0.05, 0.25};   // although messages are in flight
inline constexpr Levels kUntimelyTimer{0, 0.3, 0.7, 1};  // any timer fires, not the next one
inline constexpr Levels kRelease{0, 0, 0.08, 0.3};
inline constexpr Levels kDuplicate{0, 0, 0.05, 0.3};  // per delivery
inline constexpr Levels kCrash{0, 0, 0.04, 0.2};
inline constexpr Levels kLie{0, 0.25, 1, 1};
inline constexpr Levels kRewind{0, 0.05, 0.15, 0.3};
inline constexpr Levels kReplace{0, 0, 0.6, 0.6};
inline constexpr Levels kAdd{0, 0, 0, 0.2};

// Of a mood.
inline constexpr double kNewMood = 0.05;     // per move
inline constexpr double kWholeRounds = 0.8;  // else messages are delivered a few at a time
inline constexpr double kRepeatedLie = 0.4;
inline constexpr double kGag = 0.2;            // nobody hears the server whose output has gone furthest
inline constexpr double kBareQuorums = 0.4;    // each broadcast reaches only a majority
inline constexpr double kAmbush = 0.35;        // it restarts whoever sends one kind of message
inline constexpr double kAmbushStrikes = 0.7;  // at each such message
inline constexpr double kAmbushEnds = 0.4;     // after a strike
inline constexpr double kCalm = 0.6;           // in an excursion, its faults end after a few moves
inline constexpr std::uint32_t kMostRoughMoves = 4;

// Of aimed lies.
inline constexpr double kSecond = 0.7;  // these four are per mood
inline constexpr double kSecondAuthor = 0.5;
inline constexpr double kWithholdVotes = 0.85;
inline constexpr double kOnlyAimedLies = 0.5;
inline constexpr double kSecondSome = 0.4;  // per round; else every receiver gets the votes
inline constexpr double kReplaceVote = 0.2;
inline constexpr std::uint32_t kReplacements = 12;  // that are rehearsed in one move
inline constexpr std::uint32_t kAdditions = 6;
inline constexpr double kEditAgain = 0.35;
inline constexpr double kTellAll = 0.6;
inline constexpr double kTellBoth = 0.25;  // the truth follows the lie
inline constexpr double kCarryThrough = 0.7;

// Of the network.
inline constexpr double kOpeningFault = 0.75;    // the first move of an excursion changes the partitions
inline constexpr double kMend = 0.1;             // a change of partitions removes them
inline constexpr double kSecondPartition = 0.2;  // it keeps one
inline constexpr double kAimed = 0.75;           // a fault hits a process that is sending
inline constexpr double kSharedFate = 0.9;       // in a bad round; else each message has its own
inline constexpr double kNewPriorities = 0.1;
inline constexpr double kOrphanRelease = 0.35;  // in a quiet move, of a message from before its sender's crash
inline constexpr std::uint32_t kMostHeld = 8;   // messages per process, where they may be lost

// Of lulls.
inline constexpr double kLull = 0.08;  // per move
inline constexpr double kPause = 0.4;  // one server takes no part
inline constexpr double kHealthyLull = 0.3;
inline constexpr double kLateInBacklog = 0.3;

// Of crashes.
inline constexpr double kHoldLastWords = 0.5;  // what the process has in flight
inline constexpr double kStayDown = 0.2;
inline constexpr double kComeBack = 0.25;   // per move
inline constexpr double kOutages = 0.4;     // per timed mood: every crashed process stays down
inline constexpr double kEndOutage = 0.02;  // per move
inline constexpr double kCrashAnother = 0.3;
inline constexpr double kDiskRestart = 0.1;  // per move, after a failed write

// Of a setup.
inline constexpr double kVersatilePlan = 0.5;  // its plan leaves every fault to the moves
inline constexpr double kTwins = 0.3;          // in such a plan, if the protocol has a second face
inline constexpr std::uint32_t kEdit = 500;    // thousandths; these four are parameters of its `craft`
inline constexpr std::uint32_t kExtra = 100;
inline constexpr std::uint32_t kInward = 100;
inline constexpr std::uint32_t kVariants = 4;
inline constexpr std::uint32_t kMostHeard = 32;  // messages that a rewind can read again
inline constexpr double kDrift = 0.25;
inline constexpr double kTimedDrift = 0.75;

// Of the other plans.
inline constexpr double kFewerFaulty = 0.25;
inline constexpr double kOwnAttackAlone = 0.25;
inline constexpr double kBackedLie = 0.2;
inline constexpr double kCraft = 1.0 / 3;  // per strategy, beside its even share
inline constexpr double kFaultyClients = 0.125;
inline constexpr double kServerLosesFolder = 1.0 / 3;
inline constexpr double kClientLosesFolder = 0.125;

// Of the configuration of a fresh run.
inline constexpr double kHostile = 0.125;
inline constexpr double kPerDrawn = 0.25;  // for each drawn configuration, up to kDrawn
inline constexpr double kDrawn = 0.75;

// Of a run.
inline constexpr double kFreshRun = 0.125;
inline constexpr double kLongRun = 0.125;     // of the fresh ones
inline constexpr double kEndWhenDone = 0.75;  // a fresh run heals once all is fulfilled
inline constexpr double kProbed = 0.25;
inline constexpr std::uint32_t kExcursions = 12;     // at most
inline constexpr std::uint32_t kPerHealthyStep = 2;  // steps of excursions, while a liveness property is open
inline constexpr double kSameWorld = 0.5;            // an excursion starts where the one before did
inline constexpr std::uint32_t kLeastMoves = 4;
inline constexpr std::uint32_t kMostMoves = 44;
inline constexpr double kLoseHeld = 0.75;  // when the network heals
inline constexpr double kSilentLiars = 0.5;
inline constexpr double kWithdraw = 0.75;  // what those have in flight
inline constexpr double kOnlyQuorumHeals = 0.25;
inline constexpr double kLinksStayCut = 0.5;
inline constexpr double kLinger = 0.03;  // timers go on after all is fulfilled

// Of a projection.
inline constexpr std::uint32_t kLeastFields = 2;
inline constexpr std::uint32_t kMostFields = 4;  // one more for pairs
inline constexpr double kOfPairs = 0.5;
inline constexpr double kOfDistinct = 0.6;  // if not of pairs
inline constexpr double kLabelWeight = 0.2;
inline constexpr double kSlowFields = 0.4;  // it prefers those that seldom change, as locks do
inline constexpr double kSlowShare = 0.1;   // of the busiest one's changes, below which a field gains little more
inline constexpr double kMonotoneWeight = 15;
inline constexpr std::uint32_t kManyFeatures = 64;
inline constexpr double kBusyFields = 0.75;  // among so many, it prefers those that change often
inline constexpr double kBusyShare = 0.25;   // of the busiest one's rises, from which on a field has its full weight
inline constexpr double kWithOutput = 0.3;
inline constexpr double kGivenSize = 0.5;     // else its number of servers is that of a drawn configuration
inline constexpr double kNestedWeight = 0.7;  // for each list or map around a feature
inline constexpr double kWithPeaks = 0.85;    // where processes restart
inline constexpr double kWithPeaksAnyway = 0.25;
inline constexpr double kWithOrphans = 0.45;
inline constexpr double kWithWitnesses = 0.25;  // the `sometimes` properties that have held
inline constexpr double kAnyPlan = 0.15;        // it also takes worlds whose plan is not versatile

// Of the archive.
inline constexpr std::uint32_t kProjections = 16;
inline constexpr std::uint32_t kMostCells = 4096;  // of a projection
inline constexpr std::uint32_t kLifetime = 1000;   // of a projection, in runs
inline constexpr double kByBranch = 0.05;
inline constexpr std::uint32_t kShelves = 4;       // that one choice compares
inline constexpr std::uint32_t kTournament = 24;   // cells that it draws from each
inline constexpr std::uint32_t kStartWeight = 2;   // in visits, of an excursion from a cell
inline constexpr std::uint32_t kCommon = 512;      // visits, after which no more are counted
inline constexpr std::uint32_t kRestartCost = 10;  // in steps
inline constexpr double kCostOffset = 30;
inline constexpr double kVisitOffset = 6;
inline constexpr double kYouth = 100;  // in runs; the visits of a projection of this age count twice
inline constexpr double kSizeOffset = 50;

}  // namespace parley::faults::campaign::odds

// What Parley and `parley-tracer --cluster` say to each other. Both are of one build, so nothing here is versioned.
// serve.hpp takes the orders for one run, and cluster.hpp carries them out in the namespaces of sandbox.hpp: in virtual
// time, with one traced program running at a time (virtual_cluster.cpp), or in real time on the kernel's own TCP
// (real_cluster.cpp).
#pragma once

#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

namespace parley::foreign {

// Hosts 0 to n - 1 run servers, and host n the clients. Times are nanoseconds since the cluster began.
enum class Order : std::uint8_t {
  kShow,         // text: a name in the temporary folder that hosts may see
  kSetVariable,  // text: name and value
  kWriteFile,    // host, text: name and contents
  kStart,        // host, value: the program's number, text: its words
  kFeed,         // value: a program, text: its input
  kRun,          // value: a time. It stops early at anything but a log line, and answers with reports up to kStopped
  kSetLatency,   // value
  kSetSyncTime,  // value
  kSever,        // host, value: another. Each of these four has an effect until it is undone as often
  kJoin,
  kPause,  // host
  kResume,
  kDeafen,      // host, value: 1, or -1 to undo it. Nothing arrives there
  kAddDelay,    // host, value
  kReset,       // host
  kKill,        // host
  kCutPower,    // host, value: a seed
  kStallDisk,   // host, value: until when no sync ends
  kSyncDisk,    // host
  kShiftClock,  // host, value
  kWatchSend,   // host, value: how many sends to other servers, or syncs, until kSeen; 0: none
  kWatchSync,
  kFinish,          // ends all programs, and answers with kStopped, whose text is a digest of all traffic
  kDropJournal,     // host
  kWatchWrite,      // host, value: how many writes until kSeen. The last one is held back. Only in virtual time
  kReadAssertions,  // of the programs that start from now on
  kTerminate,       // value: a program, which gets SIGTERM
  kFillDisk,        // host, value: 1, or -1 to undo it. This and the next two only in virtual time
  kFailSync,        // host, value: of which file, counted in the order of their next syncs; 0: none
  kDropCache,       // host. For this and the rest, its programs must have ended
  kSaveDisk,        // host
  kRestoreDisk,     // host. This and the rest must be followed by kSyncDisk
  kRewriteFile,     // as kWriteFile
  kFlipBit,         // host, value: a seed, text: a pattern for the file, then names to spare
  kAddLoss,         // host, value: parts in a billion. These three concern its links to servers
  kAddReordering,   // host, value: how late a datagram may be
  kAddDuplication,  // host, value: how late its copy may be
};

enum class Report : std::uint8_t {
  kOutput,      // subject: a program on the clients' host, text: a line of its standard output
  kLog,         // subject: a program, text: any other line
  kAssertion,   // subject: a program, text: a line of its SDK's output
  kDoubt,       // subject: a program that is about to be reported ended, text: a call that may be why
  kExit,        // subject: a program, text: how; empty for status 0
  kLimit,       // subject: a program, text: what the sandbox refuses it
  kDiskError,   // subject: a host, text: which call has failed
  kDamage,      // subject: a host, text: what was damaged
  kSeen,        // subject: a host
  kDisturbed,   // subject: a host, one of whose datagrams was reordered or duplicated
  kNote,        // text: a limit of this run
  kSent,        // after kFinish. subject: a host, text: what it sent at that time
  kFile,        // after kFinish. text: its host and path, value: its digest
  kWithFiles,   // after kFinish. text: a digest of all traffic and files
  kStopped,     // text: for each host, 8 bytes that count what it has sent to servers
  kUnmodelled,  // these two end the cluster
  kRefused
};

template <class Kind>
struct Frame {
  Kind kind = {};
  std::uint32_t subject = 0;
  std::int64_t value = 0;  // of a report: its time
  std::string text = {};   // several items each end with a zero byte

  void append_to(std::string& bytes) const {
    const Head head{static_cast<std::uint32_t>(kind), subject, value, text.size()};
    bytes.append(reinterpret_cast<const char*>(&head), sizeof head) += text;
  }

  // None until `bytes` has a whole one.
  static std::optional<Frame> take_from(std::string_view& bytes) {
    Head head;
    if (bytes.size() < sizeof head) return std::nullopt;
    std::memcpy(&head, bytes.data(), sizeof head);
    if (bytes.size() - sizeof head < head.size) return std::nullopt;
    Frame frame{static_cast<Kind>(head.kind), head.subject, head.value,
                std::string(bytes.substr(sizeof head, head.size))};
    bytes.remove_prefix(sizeof head + head.size);
    return frame;
  }

 private:
  struct Head {
    std::uint32_t kind = 0;
    std::uint32_t subject = 0;
    std::int64_t value = 0;
    std::uint64_t size = 0;
  };
};

// The model of hosts and links. A recorded run repeats only in its own edition. The first has no retransmission timers
// and no IPv6 sockets, keeps datagrams in order, and has one /run for all hosts.
enum class Edition : std::uint8_t { kFirst = 1, kSecond };
inline constexpr std::int64_t kFirstEditionDate = 1'700'001'000;  // the Unix time at which its runs began

// Paths and addresses inside a cluster are the same on every machine, since they affect a run.
inline constexpr std::string_view kDescriptionFolder = "/run/parley/here";
inline constexpr std::uint32_t kFirstHostAddress = 0x0a'4d'00'01;

inline std::string host_address(std::uint32_t host) {
  return "10.77.0." + std::to_string(host + 1);
}
inline std::string host_name(std::uint32_t host, std::uint32_t servers) {
  return host < servers ? 'n' + std::to_string(host) : "clients";
}
inline std::string host_folder(std::uint32_t host) {
  return "/run/parley/data" + std::to_string(host);
}

// FNV-1a. It tells runs and programs apart, and guards nothing.
struct RunDigest {
  std::uint64_t value = 0xcbf29ce484222325;

  void add(std::uint64_t number) { value = (value ^ number) * 0x100000001b3; }
  void add(std::string_view bytes) {
    for (const char byte : bytes) add(static_cast<unsigned char>(byte));
  }
};

}  // namespace parley::foreign

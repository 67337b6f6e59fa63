// A damaged checkpoint is refused. Behind a correct checksum, the readers of its parts allocate no more than the file
// holds. The first byte chooses the reader, and whether the checksum is added.
#include <array>
#include <sys/mman.h>
#include <unistd.h>

#include "checker/explore/disk_search.hpp"
#include "checker/explore/fingerprint.hpp"
#include "checker/explore/level.hpp"
#include "support/error.hpp"
#include "tests/cli/temp_folder.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {

using namespace parley;
using namespace parley::explore;

constexpr std::size_t kStateWords = 2;

// CheckpointWriter would do this too, but it waits for the disk.
std::string with_checksum(std::string body) {
  const std::array<std::uint64_t, 2> sums{0, fingerprint_bytes(std::as_bytes(std::span(body)))};
  const std::uint64_t sum = fingerprint_bytes(std::as_bytes(std::span(sums)));
  return body.append(reinterpret_cast<const char*>(&sum), sizeof sum);
}

void load_parts(const CheckpointPlan& plan, bool is_spill, std::size_t size) {
  if (is_spill) {
    const DiskFolder::Contents contents = DiskFolder(plan).load();
    return check(contents.runs.size() + contents.journal.size() + contents.paths.size() <= size, "lists fit the file");
  }
  CheckpointReader in(plan);
  SeenSet().load(in);
  BlockPool pool(kStateWords);
  const Segment segment = Segment::load(in, pool);
  check(segment.bytes() + segment.states.size() * kStateWords <= size, "a segment fits the file");
}

bool is_accepted(const std::string& bytes, bool is_spill) {
  const int file = memfd_create("checkpoint", 0);
  check(write(file, bytes.data(), bytes.size()) == std::ssize(bytes), "the input is written");
  bool accepted = true;
  try {
    load_parts({"/proc/self/fd/" + std::to_string(file)}, is_spill, bytes.size());
  } catch (const InputError&) {
    accepted = false;
  }
  close(file);
  return accepted;
}

}  // namespace

std::vector<fuzz::Input> fuzz::fuzz_seeds() {
  const cli::TempFolder folder;
  const CheckpointPlan plan{folder.path() / "seed"};
  std::vector<Input> seeds;
  const auto keep = [&](bool is_spill) {
    const std::string whole = cli::read_text(plan.file);
    const std::string body = whole.substr(0, whole.size() - sizeof(std::uint64_t));
    check(is_accepted(with_checksum(body), is_spill), "the seed reaches the readers");
    seeds.push_back(input_of((is_spill ? "1" : "0") + whole));
    seeds.push_back(input_of((is_spill ? "3" : "2") + body));
  };
  DiskFolder(plan).save({{}, {1, 2}, {3}, {{4, 5}, {}}});
  keep(true);
  BlockPool pool(kStateWords);
  Segment segment{StateBlocks(pool)};
  segment.states.append(std::array<std::uint32_t, kStateWords>{1, 2}.data());
  segment.parents = {kNoParent};
  segment.ordinals = {Segment::kFar};
  segment.far_ordinals = {{0, 70'000}};
  CheckpointWriter out(plan);
  out.list<std::uint64_t>(std::array<std::uint64_t, 8>{7});  // a small seen-set
  segment.save(out);
  check(out.commit().empty(), "the seed is written");
  keep(false);
  return seeds;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const bool is_spill = (data[0] & 1) != 0;
  std::string bytes(fuzz::text_of(data + 1, size - 1));
  if ((data[0] & 2) != 0) bytes = with_checksum(bytes);
  if (!is_accepted(bytes, is_spill)) return 0;
  bytes[fingerprint_bytes(fuzz::view(data, size)) % bytes.size()] ^= 1;
  check(!is_accepted(bytes, is_spill), "a flipped bit is noticed");
  return 0;
}

#include "coverage.hpp"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "places.hpp"
#include "threads.hpp"

namespace parley::kit::detail {

void on_block() asm("__sanitizer_cov_trace_pc");

namespace {

constexpr std::size_t kBytesPerCall = 4;  // at least

// Site 0 stands for all blocks without a line.
constinit const std::uint32_t* site_at = nullptr;
constinit char* has_run = nullptr;
constinit std::size_t site_count = 0;

// Whether an instruction that calls on_block ends at this address.
bool follows_call(std::uintptr_t address) {
  const auto distance = static_cast<std::intptr_t>(reinterpret_cast<std::uintptr_t>(&on_block) - address);
  const auto* end = reinterpret_cast<const unsigned char*>(address);  // NOLINT(performance-no-int-to-ptr)
  std::int32_t word = 0;
  std::memcpy(&word, end - sizeof word, sizeof word);
#if defined(__x86_64__)
  return end[-5] == 0xe8 && word == distance;
#else
  return false;
#endif
}

// It changes with each build.
std::string stamp() {
  return std::to_string(std::filesystem::file_size(own_file())) + " " + std::to_string(own_code.end - own_code.begin);
}

// Nodes are never destroyed, and generated code is nobody's to read.
bool is_of_steps(const Frame& frame) {
  constexpr std::array kOthers{"~", "_GLOBAL__", "__static_initialization"};
  return frame.function != "main" && frame.file.find(".pb.") == std::string::npos &&
         std::ranges::none_of(kOthers,
                              [&](const char* part) { return frame.function.find(part) != std::string::npos; });
}

using SitesOfLines = std::map<std::uint64_t, std::uint32_t>;
using Functions = std::map<std::pair<std::string, std::string>, SitesOfLines>;  // by file and name

std::string json_of_functions(const Functions& functions) {
  std::string folder = functions.begin()->first.first;
  for (const auto& [name, sites] : functions)
    while (!name.first.starts_with(folder + "/")) folder.resize(folder.rfind('/'));
  std::string all;
  for (const auto& [name, sites] : functions) {
    std::string pairs;
    for (const auto& [line, site] : sites)
      pairs += (pairs.empty() ? "[" : ",[") + std::to_string(site) + "," + std::to_string(line) + "]";
    all += (all.empty() ? R"({"file":)" : R"(,{"file":)") + json_of(name.first.substr(folder.size() + 1)) +
           R"(,"name":)" + json_of(plain_name(name.second)) + R"(,"lines":[)" + std::to_string(sites.begin()->first) +
           "," + std::to_string(sites.rbegin()->first) + R"(],"sites":[)" + pairs + "]}";
  }
  return R"(,"sources":)" + json_of(folder + "/") + R"(,"functions":[)" + all + "]";
}

}  // namespace

void on_block() {
  const auto address = reinterpret_cast<std::uintptr_t>(__builtin_return_address(0));
  if (site_at != nullptr && own_code.contains(address))
    has_run[site_at[(address - own_code.begin) / kBytesPerCall]] = 1;
  if (--blocks_left < kWatchedBlocks) watch_block(__builtin_frame_address(0));
}

// A row has a block's offset, line, file and function.
bool write_lines() {
  constexpr std::size_t kLongestCall = 5;
  std::ofstream out(own_file() + ".lines");
  out << stamp() << '\n';
  for (std::uintptr_t address = own_code.begin + kLongestCall; address < own_code.end; ++address) {
    if (!follows_call(address) || frames_at(address).empty()) continue;
    if (const Frame& frame = frames_at(address).front(); is_of_steps(frame))
      out << address - own_code.begin << ' ' << frame.line << ' ' << frame.file << '\t' << frame.function << '\n';
  }
  return out.flush().good();
}

std::string declare_coverage() {
  static std::vector<std::uint32_t> sites;
  static std::string flags;
  std::ifstream in(own_file() + ".lines");
  if (std::string first; !std::getline(in, first) || first != stamp()) return {};
  sites.resize((own_code.end - own_code.begin) / kBytesPerCall + 1);
  std::map<std::pair<std::string, std::uint64_t>, std::uint32_t> by_line;
  Functions functions;
  std::string file;
  std::string function;
  for (std::uint64_t offset = 0, line = 0;
       std::getline(std::getline(in >> offset >> line >> std::ws, file, '\t'), function);) {
    if (offset / kBytesPerCall >= sites.size() || !file.starts_with('/') || line == 0) return {};
    const auto [known, is_new] = by_line.try_emplace({file, line}, by_line.size() + 1);
    if (is_new) functions[{file, function}][line] = known->second;
    sites[offset / kBytesPerCall] = known->second;
  }
  if (functions.empty()) return {};
  flags.resize(site_count = by_line.size() + 1);
  has_run = flags.data();
  site_at = sites.data();
  return json_of_functions(functions);
}

void forget_coverage() {
  std::fill_n(has_run, site_count, 0);
}

void report_coverage() {
  if (site_count > 0) add_item(Item::kRan, 0, 0, {has_run, site_count});
}

}  // namespace parley::kit::detail

#include "places.hpp"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <link.h>
#include <poll.h>
#include <pthread.h>
#include <span>
#include <spawn.h>
#include <unistd.h>
#include <unwind.h>

namespace parley::kit::detail {
namespace {

struct Symbolizer {
  std::string file = std::filesystem::read_symlink("/proc/self/exe");
  std::array<int, 2> questions = {-1, -1};
  std::array<int, 2> answers = {-1, -1};
  std::FILE* in = nullptr;
  std::map<std::uintptr_t, std::vector<Frame>> known;
};

Symbolizer& symbolizer() {
  static Symbolizer kept;
  return kept;
}

// A real thread, which the filter on system calls does not bind. It starts addr2line at the first question.
void* start_on_demand(void* given) {
  Symbolizer& tool = *static_cast<Symbolizer*>(given);
  pollfd asked{tool.questions[0], POLLIN, 0};
  while (poll(&asked, 1, -1) < 0) continue;
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, tool.questions[0], STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&actions, tool.answers[1], STDOUT_FILENO);
  posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
  std::string name = "addr2line";
  std::string options = "-afiCe";
  const std::array words{name.data(), options.data(), tool.file.data(), static_cast<char*>(nullptr)};
  pid_t child = 0;
  replaced<decltype(posix_spawnp)>("posix_spawnp")(&child, name.c_str(), &actions, nullptr, words.data(), environ);
  close(tool.questions[0]);
  close(tool.answers[1]);
  return nullptr;
}

int note_own_code(dl_phdr_info* module, std::size_t /*size*/, void* /*unused*/) {
  for (const auto& segment : std::span(module->dlpi_phdr, module->dlpi_phnum))
    if (const std::uintptr_t begin = module->dlpi_addr + segment.p_vaddr;
        segment.p_type == PT_LOAD && (segment.p_flags & PF_X) != 0)
      own_code = {module->dlpi_addr, begin, begin + segment.p_memsz};
  return 1;  // the program comes first
}

// Empty once addr2line has ended.
std::string next_line() {
  std::string line;
  for (int letter = 0; (letter = std::fgetc(symbolizer().in)) != EOF && letter != '\n';)
    line += static_cast<char>(letter);
  return line;
}

bool is_of_user(const std::string& file) {
  static const std::string kit_folder =
      std::filesystem::path(__FILE__).parent_path().parent_path().lexically_normal() / "";
  constexpr std::array kOfOthers{"/usr/include/", "/usr/lib/", "/include/c++/", "/include/boost/", "/include/asio/"};
  return file.starts_with('/') && !file.starts_with(kit_folder) &&
         std::ranges::none_of(kOfOthers, [&](const char* part) { return file.find(part) != std::string::npos; });
}

// An answer is the address, and two lines for each frame. A second question marks its end.
std::vector<Frame> look_up(std::uintptr_t offset) {
  std::vector<Frame> frames;
  if (symbolizer().in == nullptr || dprintf(symbolizer().questions[1], "%zx\n0\n", offset) < 0) return frames;
  next_line();
  for (std::string function = next_line(); !function.empty() && !function.starts_with("0x"); function = next_line()) {
    const std::string place = next_line();
    const std::size_t colon = std::min(place.rfind(':'), place.size() - 1);
    Frame frame{function, std::filesystem::path(place.substr(0, colon)).lexically_normal(),
                std::strtoull(place.c_str() + colon + 1, nullptr, 10)};
    if (frame.line > 0 && is_of_user(frame.file)) frames.push_back(std::move(frame));
  }
  next_line();
  next_line();
  return frames;
}

}  // namespace

void prepare_places() {
  dl_iterate_phdr(&note_own_code, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
  Symbolizer& tool = symbolizer();
  pthread_t helper = 0;
  const auto create = replaced<int(pthread_t*, const pthread_attr_t*, void* (*)(void*), void*)>("pthread_create");
  if (pipe2(tool.questions.data(), O_CLOEXEC) == 0 && pipe2(tool.answers.data(), O_CLOEXEC) == 0 &&
      create(&helper, nullptr, &start_on_demand, &tool) == 0)
    tool.in = fdopen(tool.answers[0], "r");
}

std::string own_file() {
  return symbolizer().file;
}

Stack stack_here() {
  static constexpr std::size_t kMostFrames = 64;
  const Quiet quiet;
  Stack stack;
  const auto note = [](_Unwind_Context* context, void* so_far) {
    int is_interrupted = 0;  // by a signal; its address is then that of the instruction itself
    const std::uintptr_t address = _Unwind_GetIPInfo(context, &is_interrupted);
    static_cast<Stack*>(so_far)->push_back(address + (is_interrupted != 0 ? 1 : 0));
    return static_cast<Stack*>(so_far)->size() < kMostFrames ? _URC_NO_REASON : _URC_END_OF_STACK;
  };
  _Unwind_Backtrace(note, &stack);
  return stack;
}

const std::vector<Frame>& frames_at(std::uintptr_t return_address) {
  const Quiet quiet;
  if (own_code.end == 0) prepare_places();  // a refusal may come before serve
  const auto [known, is_new] = symbolizer().known.try_emplace(return_address);
  if (is_new && own_code.contains(return_address)) known->second = look_up(return_address - 1 - own_code.base);
  return known->second;
}

std::string places_in(const Stack& stack) {
  constexpr int kMostPlaces = 3;
  std::string text;
  int count = 0;
  for (const std::uintptr_t address : stack)
    for (const Frame& frame : frames_at(address)) {
      text += (count == 0 ? "" : ", called from ") + frame.file.substr(frame.file.rfind('/') + 1) + ":" +
              std::to_string(frame.line);
      if (++count == kMostPlaces) return text;
    }
  return text.empty() ? "an unknown place" : text;
}

}  // namespace parley::kit::detail

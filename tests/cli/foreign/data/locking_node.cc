// A node for unique-ids with a thread per request. With an argument, every other thread takes its locks in reverse.
#include <array>
#include <cstdio>
#include <iostream>
#include <mutex>
#include <random>
#include <string>
#include <thread>

namespace {

std::string member(const std::string& line, const std::string& name) {
  const std::size_t begin = line.find('"' + name + "\":") + name.size() + 3;
  return line.substr(begin, line.find_first_of(",}", begin) - begin);
}

void answer(const std::string& line, std::mutex& first, std::mutex& second) {
  {
    const std::lock_guard outer(first);
    const std::lock_guard inner(second);
  }
  std::random_device random;
  std::printf("{\"src\":%s,\"dest\":%s,\"body\":{\"in_reply_to\":%s,\"type\":\"%s_ok\",\"id\":[%u,%u]}}\n",
              member(line, "dest").c_str(), member(line, "src").c_str(), member(line, "msg_id").c_str(),
              member(line, "type") == "\"init\"" ? "init" : "generate", random(), random());
  std::fflush(stdout);
}

}  // namespace

int main(int argc, char** /*argv*/) {
  std::array<std::mutex, 2> locks;
  std::size_t first = 0;
  for (std::string line; std::getline(std::cin, line); first = argc > 1 ? 1 - first : 0)
    std::thread(answer, line, std::ref(locks[first]), std::ref(locks[1 - first])).detach();
}

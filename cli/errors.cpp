#include "cli/errors.hpp"

#include <algorithm>
#include <cstdlib>
#include <fmt/format.h>
#include <new>
#include <system_error>
#include <unistd.h>

#include "experiment/ranks.hpp"
#include "experiment/settings.hpp"
#include "modules/tool.hpp"
#include "support/contained_step.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"
#include "verbs/replay/read_traces.hpp"

namespace parley::cli {
namespace {

// As what() has it, but whole where a value in it holds a NUL.
std::string text_of(const InputError& error) {
  return error.file() + (error.place().empty() ? "" : ": " + error.place()) + ": " + error.expectation();
}

// Names the --set that put the offending value into the experiment, where the user would look for it in vain.
std::string origin_of(const InputError& error, const Command& command) {
  if (std::ranges::count(command.files, std::filesystem::path(error.file())) == 0) return "";
  const std::string place = error.place() + "/";
  for (const std::string& setting : command.settings) {
    const std::string path = experiment::path_of_setting(setting);
    if (place == "/" + path + "/" && path.find_first_of("/.") == std::string::npos &&
        error.expectation().find("unknown member") != std::string::npos)
      return fmt::format(" (from --set {0}); a protocol's own is parameters/{0}", path);
    if (place.starts_with("/" + path + "/") ||
        place.starts_with(fmt::format("{}/{}/", verbs::kExperimentInTrace, path)))
      return fmt::format(" (from --set {}{})", setting.starts_with('/') ? "/" : "", path);
  }
  return "";
}

}  // namespace

void refuse_exits_of_handlers() {
  std::atexit([] {
    if (is_in_contained_step()) _exit(refuse("a handler has called exit(), so there is no verdict; throw instead"));
  });
}

int refuse(const std::string& text) {
  if (experiment::is_first_rank()) support::complain(text);
  return experiment::kExitUnusable;
}

int guarded(const Command& command, const std::function<int()>& body, const std::string& advice) {
  try {
    return body();
  } catch (const InputError& error) {
    return refuse(text_of(error) + origin_of(error, command) + (advice.empty() ? "" : "; ") + advice);
  } catch (const EnvironmentError& error) {
    return refuse(error.what() + (advice.empty() ? "" : "; " + advice));
  } catch (const std::filesystem::filesystem_error& error) {
    support::complain(fmt::format("cannot use {}: {}", error.path1().string(), error.code().message()));
    return experiment::kExitUnusable;
  } catch (const std::system_error& error) {  // no thread, no file: from the library, where nobody asked first
    support::complain(error.what());
    return experiment::kExitUnusable;
  } catch (const modules::BuildInterrupted& error) {
    support::complain(error.what());
    return experiment::kExitUndecided;
  } catch (const std::bad_alloc&) {
    support::complain("out of memory; use a smaller instance or set a limit");
    return experiment::kExitUndecided;
  }
}

}  // namespace parley::cli

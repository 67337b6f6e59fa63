// What the page of `explore --serve` asks for: a walk through one experiment's states as answers to requests. Nothing
// is remembered between requests but what makes the next one quick: a run is named by its path, in the request.
//
//   GET  /, /walk.css, /walk.js     the page
//   GET  /view?path=0.2.1           the state after these steps, as JSON: processes, steps, properties, diagram
//   GET  /trace?path=0.2.1          the run as a trace that `parley replay` takes
//   GET  /find?path=0&property=NAME a shortest way from there to where the property is violated, or first satisfied
//   POST /follow                    of a trace in the body, the path that does the same
//
// Thread safety: none.
#pragma once

#include <atomic>
#include <memory>
#include <string_view>

#include "checker/explore/walk.hpp"
#include "experiment/experiment.hpp"
#include "net/http/http_server.hpp"

namespace parley::targets {

class WalkSite {
 public:
  static constexpr tcp::HttpLimits kLimits{.header_bytes = 64 << 10, .body_bytes = 32 << 20};

  // `stop` ends searches.
  WalkSite(Experiment experiment, std::unique_ptr<explore::Walk> walk, const std::atomic<bool>& stop);

  tcp::HttpAnswer respond(const tcp::HttpRequest& request);

  // What to write behind the site's address to begin after `trace`. Throws InputError when no step of it can be taken.
  std::string place_of(const world::Trace& trace);

 private:
  tcp::HttpAnswer view(const explore::Path& path);
  tcp::HttpAnswer trace(const explore::Path& path);
  tcp::HttpAnswer find(const explore::Path& path, std::string_view property);
  tcp::HttpAnswer follow(std::string_view text);

  Experiment experiment_;
  std::unique_ptr<explore::Walk> walk_;
  std::size_t beginnings_;  // initial states
  const std::atomic<bool>& stop_;
};

}  // namespace parley::targets

// A site over one experiment, asked as a browser would.
#pragma once

#include <atomic>
#include <gtest/gtest.h>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "targets/core/walk/walk_site.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/explore/plain/explore_plain.hpp"

namespace parley::cli {

inline constexpr std::string_view kPhilosophers =
    R"({"system": "philosophers", "parameters": {"count": 3, "manners": 0}})";
inline constexpr std::string_view kBracha = R"({
    "protocol": "bracha", "n": 4, "t": 1, "parameters": {"sender": 3, "value": 1},
    "faults": {"byzantine": [{"process": 3, "strategies": []}]}, "explore": {"values": [0, 1]}})";

inline targets::WalkSite make_site(std::string_view document, const std::atomic<bool>& stop) {
  Experiment experiment = experiment::parse_experiment_text(document, "test.json", {});
  VerbOptions options;
  options.stop = &stop;
  std::unique_ptr<explore::Walk> walk =
      experiment.is_plain ? verbs::walk_plain(experiment) : verbs::find_protocol(experiment).walk(experiment, options);
  return {std::move(experiment), std::move(walk), stop};
}

inline tcp::HttpRequest get(std::string_view path, std::string_view query = "",
                            std::string_view host = "127.0.0.1:80") {
  tcp::HttpRequest request;
  request.path = path;
  request.query = query;
  request.host = host;
  return request;
}
inline tcp::HttpRequest post(std::string_view path, std::string_view body) {
  tcp::HttpRequest request = get(path);
  request.body = body;
  request.is_post = true;
  return request;
}

class SiteFixture : public testing::Test {
 protected:
  tcp::HttpAnswer ask(std::string_view path, std::string_view query = "") { return site_->respond(get(path, query)); }
  nlohmann::json view(std::string_view path) {
    const tcp::HttpAnswer answer = ask("/view", "path=" + std::string(path));
    EXPECT_EQ(answer.status, 200U) << answer.body;
    return nlohmann::json::parse(answer.body);
  }
  void open(std::string_view document) { site_ = std::make_unique<targets::WalkSite>(make_site(document, stop_)); }

  std::atomic<bool> stop_{false};
  std::unique_ptr<targets::WalkSite> site_;
};

}  // namespace parley::cli

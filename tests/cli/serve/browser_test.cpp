// The page itself, in headless Chromium (Debian's package chromium; without it these tests are skipped).
#include "tests/cli/serve/browser.hpp"

#include <chrono>
#include <thread>

#include <boost/asio/io_context.hpp>

#include "tests/cli/serve/site_fixture.hpp"

namespace parley::cli {
namespace {

// Answers from a thread of its own, as the program does.
class PageFixture : public SiteFixture {
 protected:
  void SetUp() override {
    if (chromium().empty()) GTEST_SKIP() << "needs the package chromium";
  }
  void TearDown() override {
    browser_.reset();
    io_.stop();
    if (thread_.joinable()) thread_.join();
  }

  void show(std::string_view document) {
    open(document);
    server_ = std::make_unique<tcp::HttpServer>(
        io_, tcp::Address{"127.0.0.1", 0}, [this](const tcp::HttpRequest& request) { return site_->respond(request); },
        targets::WalkSite::kLimits);
    thread_ = std::thread([this] { io_.run(); });
    browser_ = std::make_unique<Browser>(chromium(), "http://127.0.0.1:" + std::to_string(server_->port()) + "/");
  }

  // Waits until the page shows the state after `path`.
  void wait_for(const std::string& path) {
    browser_->evaluate("new Promise(done => { const look = () => document.body && document.body.dataset.path === '" +
                       path +
                       "' && done(true); new MutationObserver(look).observe(document, "
                       "{attributes: true, childList: true, subtree: true}); look(); })");
  }
  std::string text(const std::string& selector) {
    return browser_->evaluate("document.querySelector('" + selector + "').innerText").get<std::string>();
  }
  int count(const std::string& selector) {
    return browser_->evaluate("document.querySelectorAll('" + selector + "').length").get<int>();
  }

  boost::asio::io_context io_;
  std::unique_ptr<tcp::HttpServer> server_;
  std::thread thread_;
  std::unique_ptr<Browser> browser_;
};

TEST_F(PageFixture, WalksByKeyboard) {
  show(kPhilosophers);
  wait_for("0");
  EXPECT_EQ(text("#name"), "philosophers");
  EXPECT_EQ(count(".step"), 3);
  browser_->press("ArrowDown");
  browser_->press("ArrowDown");
  browser_->press("Enter");
  wait_for("0.1");
  EXPECT_NE(text("#processes").find("1 has one fork"), std::string::npos);
  browser_->press("ArrowLeft");
  wait_for("0");
  browser_->press("ArrowRight");
  wait_for("0.1");
  browser_->press("Home");
  wait_for("0");
}

TEST_F(PageFixture, GoesAlongTheWayToAViolation) {
  show(kPhilosophers);
  wait_for("0");
  browser_->evaluate("findWay('all_eat')");  // a promise: done when the way is known
  browser_->press("End");
  wait_for("0.0.1.1");
  EXPECT_NE(text("#properties .bad").find("all_eat"), std::string::npos);
  EXPECT_EQ(count("svg circle"), 4);
  browser_->evaluate("document.querySelector('circle[data-step=\"1\"]').dispatchEvent(new Event('click'))");
  wait_for("0.0");
}

TEST_F(PageFixture, ShowsProcessesAndLies) {
  show(kBracha);
  wait_for("0");
  EXPECT_EQ(count(".process"), 4);
  EXPECT_EQ(count(".process.faulty"), 1);
  EXPECT_GT(count(".step.faulty"), 0);
  browser_->evaluate("document.querySelector('.step').click()");
  wait_for("0.0");
  EXPECT_GT(count(".changed"), 0);
  EXPECT_EQ(text("#status"), "");
}

}  // namespace
}  // namespace parley::cli

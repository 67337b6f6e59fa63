// The trace viewer in headless Chromium, on a trace of no known protocol.
#include "cli/report/trace/viewer.hpp"

#include <gtest/gtest.h>

#include "tests/cli/serve/browser.hpp"

namespace parley::cli {
namespace {

const std::string kMarkup = "</script><!--<img src=x onerror=\"document.title='ran'\"><i>";

// p0 and p1 pass a message back and forth; every fifth step is a timer of p2, which nobody hears of.
world::Trace ping_pong(std::size_t steps) {
  world::Trace trace;
  trace.protocol = kMarkup;
  trace.engine = "attack";
  trace.violation = kMarkup;
  std::uint32_t passes = 0;
  const auto message = [](std::uint32_t pass) {
    const std::string note = pass == 1 ? kMarkup : std::string(std::size_t{25} * (pass % 7), 'w');
    return nlohmann::json{{"type", pass % 2 == 0 ? "ping" : "pong"}, {"pass", pass}, {"note", note}}.dump();
  };
  for (std::size_t at = 0; at < steps; ++at) {
    world::TraceStep& step = trace.steps.emplace_back();
    if (at % 5 == 3) {
      step.kind = world::EventKind::kTimer;
      step.process = 2;
      step.text = "Tick";
      continue;
    }
    step.process = passes % 2;
    step.sends = {{passes / 2, std::vector{1 - step.process}, message(passes)}};
    step.state_text = "State{idle: false, passes: " + std::to_string(passes) + ", name: \"the same in every step\"}";
    if (passes++ == 0) continue;
    step.kind = world::EventKind::kDeliver;
    step.from = 1 - step.process;
    step.sequence = (passes - 2) / 2;
    step.text = message(passes - 2);
  }
  trace.steps.back().outputs = {kMarkup};
  return trace;
}

class Viewer : public testing::Test {
 protected:
  void SetUp() override {
    if (chromium().empty()) GTEST_SKIP() << "needs the package chromium";
    const TempFolder folder;
    const world::Trace trace = ping_pong(5000);
    const auto page =
        folder.write("page.html", viewer_html(trace, explain::explain_trace(trace, trace.violation), kMarkup, nullptr));
    browser_ = std::make_unique<Browser>(chromium(), "file://" + page.string());
    press({"Home"});
  }

  void press(const std::vector<std::string>& keys) {
    for (const std::string& key : keys) browser_->press(key);
  }
  std::string text(const std::string& selector) {
    return browser_->evaluate("document.querySelector('" + selector + "').innerText");
  }
  std::string selected() { return text(".row.selected .number"); }
  void click_chip(const std::string& name) {
    browser_->evaluate("[...document.querySelectorAll('[aria-pressed]')].find(b => b.innerText == '" + name +
                       "').click()");
  }

  std::unique_ptr<Browser> browser_;
};

TEST_F(Viewer, StepsByKeyAndShowsTheStateChange) {
  press({"ArrowDown", "ArrowDown", "ArrowDown", "ArrowDown"});
  EXPECT_EQ(selected(), "4");
  EXPECT_EQ(text("#inspector .difference"), "passes: 1 → 3");
  EXPECT_EQ(text("#inspector div.changed"), "passes: 3");
  press({"c"});
  EXPECT_EQ(selected(), "2");
  press({"ArrowRight"});
  EXPECT_EQ(selected(), "5");
  press({"v"});
  EXPECT_EQ(selected(), "4999");
  EXPECT_LT(browser_->evaluate("document.querySelectorAll('.row').length"), 200);
}

TEST_F(Viewer, ShowsAllStatesSideBySide) {
  const auto differing = [&] {
    return browser_->evaluate("[...document.querySelectorAll('#states .differs > *')].map(c => c.textContent).join()");
  };
  press({"ArrowDown", "ArrowDown"});
  EXPECT_EQ(differing(), "");
  press({"s"});
  EXPECT_EQ(differing(), "passes,2,1,");
  press({"ArrowDown", "ArrowDown"});
  EXPECT_EQ(differing(), "passes,2,3,");
}

TEST_F(Viewer, FiltersByProcessKindAndCausalPast) {
  EXPECT_EQ(browser_->evaluate("document.querySelector('.row:not(.past)').dataset.step"), "3");
  press({"p"});
  EXPECT_TRUE(text("#status").starts_with("4000 of 5000"));
  click_chip("pong");
  EXPECT_TRUE(text("#status").starts_with("1999 of 5000"));
  click_chip("p1");
  EXPECT_TRUE(text("#status").starts_with("0 of 5000"));
  press({"ArrowDown", "Escape"});
  click_chip("p2");
  press({"Home", "ArrowDown"});
  EXPECT_EQ(selected(), "8");
}

TEST_F(Viewer, ScrollingPassesEveryStep) {
  EXPECT_EQ(browser_->evaluate(R"((() => {
    const pane = document.querySelector('#scroller');
    const seen = new Set();
    for (let turn = 0; turn < 400 && !seen.has('300'); ++turn) {
      const frame = pane.getBoundingClientRect();
      for (const row of document.querySelectorAll('.row')) {
        const box = row.getBoundingClientRect();
        if (box.bottom > frame.top && box.top < frame.bottom) seen.add(row.dataset.step);
      }
      pane.scrollTop += pane.clientHeight;
      pane.dispatchEvent(new Event('scroll'));
    }
    return [...seen].filter(step => step <= 300).length;
  })())"),
            301);
}

TEST_F(Viewer, LabelsAreNeitherCutOffNorCrossed) {
  EXPECT_GT(browser_->evaluate("document.querySelectorAll('.arrow:not(.remote)').length"), 50);
  EXPECT_EQ(browser_->evaluate(R"((() => {
    const drawing = document.querySelector('#drawing').getBoundingClientRect();
    const pane = document.querySelector('#scroller').getBoundingClientRect();
    return [...document.querySelectorAll('.label')].filter(label => {
      const range = document.createRange();
      range.selectNodeContents(label);
      const box = range.getBoundingClientRect();
      const row = label.parentNode.getBoundingClientRect();
      return box.left < drawing.right || box.right > pane.right || box.bottom > row.bottom;
    }).length;
  })())"),
            0);
}

TEST_F(Viewer, TextStaysText) {
  press({"End"});
  for (const char* selector : {"h1", "#explanation", ".row.selected", "#inspector"})
    EXPECT_PRED_FORMAT2(testing::IsSubstring, kMarkup, text(selector));
  EXPECT_EQ(browser_->evaluate("document.querySelectorAll('img, i').length"), 0);
  EXPECT_EQ(browser_->evaluate("document.title"), "Parley: " + kMarkup + " violates " + kMarkup);
}

}  // namespace
}  // namespace parley::cli

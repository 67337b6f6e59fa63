// A responder that restarts, by single steps: it holds what it has reflected, and nothing else.
#include <gtest/gtest.h>

#include "net/world/step.hpp"
#include "protocols/link/reflecting_link/reflecting_link.hpp"
#include "tests/lone.hpp"

namespace parley::reflecting_link {
namespace {

using parley::testing::outputs;
using parley::testing::sent;
using problems::kInitiator;
using problems::kResponder;
using problems::TransferAborted;
using problems::TransferApplied;

struct Restarting {
  explicit Restarting(Config instance = {}) : config{instance} { start(); }

  const Effects<Protocol>& start() { return stepper.start(kResponder, local, choices); }
  const Effects<Protocol>& receive(ProcessId from, const Protocol::Message& message) {
    return stepper.deliver(kResponder, local, from, message, choices);
  }
  const Effects<Protocol>& fire(const Protocol::Timer& timer) {
    return stepper.fire(kResponder, local, timer, choices);
  }
  const Effects<Protocol>& restart() {
    stepper.crash(local);
    return start();
  }

  Config config;
  world::Stepper<Protocol> stepper{config};
  world::LocalState<Protocol> local;
  Choices choices;
};

constexpr std::uint64_t kOffered = 1;
constexpr std::uint64_t kChanged = 9;

TEST(ResponderRestarts, TheConfirmationAppliesWhatWasReflected) {
  Restarting responder;
  EXPECT_EQ(sent<Reflect>(responder.receive(kInitiator, Offer{0, 2, kOffered})).at(0).copy, kOffered);
  responder.restart();
  // The repeated offer, changed by the link, is a duplicate.
  EXPECT_EQ(sent<Reflect>(responder.receive(kInitiator, Offer{0, 2, kChanged})).at(0).copy, kOffered);
  const auto& applied = responder.receive(kInitiator, Confirm{0, 3});
  EXPECT_EQ(outputs<TransferApplied>(applied).at(0).value, kOffered);
  EXPECT_EQ(sent<Done>(applied).size(), 1U);
}

// A persist stands before what says it: the order is the promise.
TEST(ResponderRestarts, TheValueIsDurableBeforeItIsReflected) {
  Restarting responder;
  const auto& effects = responder.receive(kInitiator, Offer{0, 2, kOffered});
  ASSERT_GE(effects.size(), 2U);
  EXPECT_TRUE(std::holds_alternative<Persist<Protocol>>(effects[0]));
  EXPECT_TRUE(std::holds_alternative<Send<Protocol>>(effects[1]));
}

// It waits anew for a confirmation, and no longer than for the first one. What it gave up stays so.
TEST(ResponderRestarts, SilenceUndoesTheShadowForGood) {
  Restarting responder;
  responder.receive(kInitiator, Offer{0, 2, kOffered});
  const auto& started = responder.restart();
  ASSERT_EQ(started.size(), 1U);
  EXPECT_TRUE(std::holds_alternative<SetTimer<Protocol>>(started[0]));
  EXPECT_EQ(outputs<TransferAborted>(responder.fire(SilenceDue{})).size(), 1U);
  EXPECT_EQ(outputs<TransferAborted>(responder.restart()).size(), 1U);
  EXPECT_TRUE(responder.local.state.slots.empty());
  EXPECT_EQ(sent<Jam>(responder.receive(kInitiator, Confirm{0, 3})).size(), 1U);
}

TEST(ResponderRestarts, AJamAndAQuestionUndoItAsBefore) {
  Restarting jammed;
  jammed.receive(kInitiator, Offer{0, 2, kOffered});
  jammed.restart();
  EXPECT_EQ(outputs<TransferAborted>(jammed.receive(kInitiator, Jam{0, 3})).size(), 1U);
  Restarting asked({.n = 3, .triangle = true});
  asked.receive(kInitiator, Offer{0, 2, kOffered});
  asked.restart();
  const auto& report = asked.receive(kThird, Word{Topic::kAsk, kResponder, 1, 1, false});
  EXPECT_EQ(outputs<TransferAborted>(report).size(), 1U);
  EXPECT_FALSE(sent<Word>(report).at(0).applied);
  EXPECT_TRUE(outputs<TransferApplied>(asked.receive(kInitiator, Confirm{0, 3})).empty());
}

// The application was at it, and had not applied it: it waits for the confirmation once more, and goes through the same
// stages. What is on its way to the shadow was not reflected, and is forgotten.
TEST(ResponderRestarts, StagesBeginAnew) {
  Restarting responder({.stage_ticks = 2, .application_ticks = 5});
  responder.receive(kInitiator, Offer{0, 2, kOffered});
  responder.restart();
  EXPECT_TRUE(responder.local.state.slots.empty());
  responder.receive(kInitiator, Offer{0, 2, kOffered});
  responder.fire(StageDue{Stage::kInCard, 1});
  responder.receive(kInitiator, Confirm{0, 3});
  responder.fire(StageDue{Stage::kVisible, 1});
  responder.restart();
  ASSERT_EQ(responder.local.state.slots.size(), 1U);
  EXPECT_EQ(responder.local.state.slots[0].stage, Stage::kShadow);
  responder.receive(kInitiator, Confirm{0, 3});
  EXPECT_TRUE(outputs<TransferApplied>(responder.fire(StageDue{Stage::kVisible, 1})).empty());
  EXPECT_EQ(outputs<TransferApplied>(responder.fire(StageDue{Stage::kUsed, 1})).size(), 1U);
  const auto& again = outputs<TransferApplied>(responder.restart());
  ASSERT_EQ(again.size(), 1U);
  EXPECT_TRUE(again[0].again);
  EXPECT_TRUE(responder.local.state.slots.empty());
}

// Who compares no copy is held to none.
TEST(ResponderRestarts, OnlyACopyIsKept) {
  for (const Discipline discipline : {Discipline::kReflect, Discipline::kSignals, Discipline::kPlaced}) {
    Restarting responder({.discipline = discipline, .application_ticks = 5});
    responder.receive(kInitiator, Offer{0, 2, kOffered});
    responder.restart();
    EXPECT_EQ(responder.local.state.slots.size(), discipline == Discipline::kReflect ? 1U : 0U);
  }
}

// The application accepted the value before it was reflected: one that refuses everything by now is not asked again.
TEST(ResponderRestarts, TheApplicationIsNotAskedAgain) {
  Restarting responder;
  responder.receive(kInitiator, Offer{0, 2, kOffered});
  responder.config.refusal_odds = 1;
  responder.restart();
  EXPECT_EQ(sent<Reflect>(responder.receive(kInitiator, Offer{0, 2, kOffered})).size(), 1U);
  EXPECT_EQ(outputs<TransferApplied>(responder.receive(kInitiator, Confirm{0, 3})).size(), 1U);
}

}  // namespace
}  // namespace parley::reflecting_link

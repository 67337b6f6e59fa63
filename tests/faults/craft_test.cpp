// What the strategy `craft` can say, and that it cannot forge.
#include "faults/strategies/craft.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "protocols/core/signed.hpp"
#include "tests/faults/chatter.hpp"
#include "tests/sign_as.hpp"

namespace parley::faults::crafting {

struct Ballot {
  std::uint64_t view = 0;
  std::uint32_t value = 0;
};
struct Report {
  std::uint64_t view = 0;
  std::vector<Signed<Ballot>> certificate;
};
struct Unused {
  std::optional<Signed<Ballot>> ballot;
};
using Message = std::variant<Signed<Ballot>, Signed<Report>, Unused>;

constexpr ProcessId kSelf{3};
constexpr ProcessId kAccomplice{2};

template <class Statement>
Signed<Statement> sign_as(ProcessId signer, Statement statement) {
  return testing::sign_as<chatter::Chatter>(signer, std::move(statement));
}

Signed<Ballot> ballot_of(std::uint32_t signer, std::uint64_t view) {
  return sign_as(ProcessId{signer}, Ballot{view, 7});
}

// The faulty processes have heard a correct ballot, and a correct report that holds two others.
class Adversary {
 public:
  const std::vector<Message> heard{ballot_of(0, 1),
                                   sign_as(ProcessId{1}, Report{6, {ballot_of(0, 5), ballot_of(1, 5)}})};
  std::uint32_t variants = 0;

  Message say(std::uint64_t seed) const {
    Rng rng(seed);
    Choices choices(rng);
    const ProcessSet liars{kSelf, kAccomplice};
    ProtocolFacts facts;
    facts.message_kinds = facts_detail::Kinds<Message>::kNames;
    const Scene scene{kSelf, 4, choices, 4, {}, &facts, &liars};
    KnownMessages known;
    for (const Message& message : heard) known.all.push_back(reflect::const_ref(message));
    known.latest = known.all.back();
    Message said = sign_as(kSelf, Report{6, {ballot_of(0, 5), ballot_of(3, 5)}});
    ProcessSet receivers = ProcessSet::first(3);
    const Craft craft{.changes = 4, .variants = variants};
    seed % 2 == 0 ? edit_message(craft, scene, known, seed, reflect::ref(said), receivers)
                  : invent_message(craft, scene, known, seed, reflect::ref(said));
    return said;
  }
};

std::set<Bytes> statements_of_the_correct(const Message& message) {
  std::set<Bytes> statements;
  reflect::for_each_signed(reflect::const_ref(message), [&](const reflect::SignedView& value) {
    if (value.signer != kSelf && value.signer != kAccomplice) statements.insert(reflect::bytes_of(value.whole));
  });
  return statements;
}

RC_GTEST_PROP(Craft, never_forges_a_statement_of_a_correct_process, (std::uint32_t batch, bool is_deep)) {
  constexpr std::uint64_t kBatch = 200;
  const Adversary adversary{.variants = is_deep ? 1U : 0U};
  std::set<Bytes> genuine;
  for (const Message& message : adversary.heard) genuine.merge(statements_of_the_correct(message));
  for (std::uint64_t seed = batch * kBatch; seed < batch * kBatch + kBatch; ++seed)
    RC_ASSERT(std::ranges::includes(genuine, statements_of_the_correct(adversary.say(seed))));
}

TEST(Mirror, SignsTheOutermostStatementAndKeepsItsQuotes) {
  Choices choices;
  const Scene scene{kSelf, 4, choices, 4};
  const Report report{6, {ballot_of(0, 5), ballot_of(1, 5)}};
  Message message = sign_as(ProcessId{1}, report);
  adopt_message(scene, ProcessId{1}, reflect::ref(message));
  const auto& adopted = std::get<Signed<Report>>(message);
  EXPECT_EQ(adopted.signer(), kSelf);
  EXPECT_EQ(hash64(adopted.statement()), hash64(report));
}

TEST(Craft, ReachesEachKindOfLie) {
  const Adversary adversary;
  std::set<std::string> lies;
  for (std::uint64_t seed = 0; seed < 5'000; ++seed) {
    const Message said = adversary.say(seed);
    if (std::holds_alternative<Unused>(said)) lies.insert("a kind that nobody sent");
    const auto* report = std::get_if<Signed<Report>>(&said);
    if (report == nullptr || report->signer() != kSelf) continue;
    if (report->statement().view == ~std::uint64_t{0}) lies.insert("a boundary integer");
    const std::vector<Signed<Ballot>>& votes = report->statement().certificate;
    if (votes.size() > 2 && votes[0].signer() == votes[1].signer()) lies.insert("a repeated element");
    if (votes.size() == 2 && votes[0].signer() > votes[1].signer()) lies.insert("a reordered list");
    for (const Signed<Ballot>& vote : votes) {
      if (vote.signer() == kAccomplice) lies.insert("an accomplice's signature");
      if (vote.signer() == ProcessId{0} && vote.statement().view == 1) lies.insert("a statement heard earlier");
    }
  }
  EXPECT_EQ(lies.size(), 6U) << ::testing::PrintToString(lies);
}

TEST(Craft, AssemblesACertificateFromVotesAndMakesTheMessageFit) {
  const Adversary adversary{.variants = 1};
  std::map<std::string, int> lies;
  for (std::uint64_t seed = 0; seed < 2'000; ++seed) {
    const Message said = adversary.say(seed);
    const auto* report = std::get_if<Signed<Report>>(&said);
    if (report == nullptr) continue;
    const std::vector<Signed<Ballot>>& votes = report->statement().certificate;
    const auto fits = [&](const Signed<Ballot>& vote) { return vote.statement().view == report->statement().view; };
    if (votes.size() < 3 || !std::ranges::all_of(votes, fits)) continue;
    ProcessSet signers;
    for (const Signed<Ballot>& vote : votes) signers.insert(vote.signer());
    if (signers.size() < votes.size()) ++lies["padded with one signer"];
    if (signers == ProcessSet{ProcessId{0}, kAccomplice, kSelf} && report->statement().view == 1)
      ++lies["a quorum for a vote that came alone"];
  }
  EXPECT_GT(lies["padded with one signer"], 10);
  EXPECT_GT(lies["a quorum for a vote that came alone"], 2);
}

TEST(Craft, LiesMostAboutTheFirstMessagesOfAKind) {
  std::vector<std::uint32_t> counts;
  std::vector<std::uint32_t> chances;
  for (const std::size_t kind : {2U, 2U, 0U, 2U, 2U, 2U}) chances.push_back(count_chances(8, kind, counts));
  EXPECT_EQ(chances, (std::vector<std::uint32_t>{8, 4, 8, 2, 2, 1}));
}

template <int kPhase>
struct Phase {};

TEST(MessageKinds, TypesOfOneNameAreNumbered) {
  using Phases = std::variant<Phase<1>, Ballot, Phase<2>, Phase<3>>;
  EXPECT_EQ(kinds_of<Phases>(), (std::vector<std::string_view>{"Phase", "Ballot", "Phase.2", "Phase.3"}));
  EXPECT_TRUE(selects_kind({"Phase"}, "Phase.2")) << "the type's name selects all of them";
  EXPECT_FALSE(selects_kind({"Phase.2"}, "Phase"));
}

TEST(MessageKinds, SeveralSignedAlternativesAreToldApart) {
  EXPECT_EQ(kinds_of<Message>(), (std::vector<std::string_view>{"Signed_Ballot", "Signed_Report", "Unused"}));
  EXPECT_TRUE(selects_kind({"Signed"}, "Signed_Report")) << "the released name selects all of them";
}

}  // namespace parley::faults::crafting

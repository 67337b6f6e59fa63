// Every server signs its statements once, keeps them on disk, and shows them to the others after each start.
// With `hasty`, it announces a serial number before that is durable, so a crash inside the step repeats the number.
#pragma once

#include "protocols/core/certificate.hpp"
#include "protocols/core/process.hpp"

namespace parley::notary {

enum class Colour { kRed, kGreen = 7 };
enum class Note : std::uint8_t { kFirstSerial, kAccepted };

template <int kPhase>
struct Vote {
  std::uint64_t view = 0;
  struct Receipt {
    std::uint64_t view = 0;
  };
};
namespace buyer {
struct Offer {
  Colour colour = Colour::kRed;
};
}  // namespace buyer
namespace seller {
struct Offer {
  Colour colour = Colour::kRed;
};
}  // namespace seller
struct Seal {
  Signed<Vote<1>> vote;
};

struct Deed {
  Signed<Seal> seal;
  Certificate<Vote<2>> votes;
  Signed<Vote<1>::Receipt> receipt;
  Signed<buyer::Offer> bid;
  Signed<seller::Offer> ask;
};
struct Shelf {
  std::optional<Deed> deed;
};
inline void apply(Shelf& shelf, const Deed& deed) {
  shelf.deed = deed;
}

struct Register {
  static constexpr std::array kProperties{
      PropertyInfo{"unique", PropertyKind::kAlways, "no server announces a serial number twice"},
      PropertyInfo{"accepted", PropertyKind::kEventually, "every server accepts a deed"}};
  ProcessSet waiting, announced;
  bool is_repeated = false;

  void observe(ProcessId who, const Note& note) {
    if (note == Note::kAccepted) waiting.erase(who);
    if (note == Note::kFirstSerial) is_repeated |= !announced.insert(who);
  }
  PropertySet broken() const { return PropertySet::of_if(is_repeated, 0); }
  PropertySet witnessed() const { return {}; }
  PropertySet unfulfilled() const { return PropertySet::of_if(!waiting.empty(), 1); }
};

struct Protocol {
  struct Config {
    std::uint32_t n = 2, t = 0;
    bool hasty = false;
    Colour colour = Colour::kRed;
  };
  struct Timer {};
  using State = Shelf;
  using Durable = Shelf;
  using Record = Deed;
  using Message = Deed;
  using Output = Note;
  using Problem = Register;
  static constexpr std::string_view kName = "notary";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config&, ProcessId, const Durable& durable) { return durable; }
  static void on_start(const Config&, State&, Context<Protocol>& context) { context.set_timer(Timer{}, Ticks{5}); }
  static void on_timer(const Config& config, State& state, const Timer&, Context<Protocol>& context) {
    if (!state.deed) {
      state.deed = {context.sign(Seal{context.sign(Vote<1>{3})}), {{context.sign(Vote<2>{3})}},
                    context.sign(Vote<1>::Receipt{3}), context.sign(buyer::Offer{config.colour}),
                    context.sign(seller::Offer{config.colour})};
      if (config.hasty) context.emit(Note::kFirstSerial);
      context.persist(*state.deed);
      if (!config.hasty) context.emit(Note::kFirstSerial);
    }
    context.broadcast(*state.deed);
  }
  static void on_message(const Config&, State&, ProcessId, const Message&, Context<Protocol>& context) {
    context.emit(Note::kAccepted);
  }
  static std::optional<ConfigProblem> validate(const Config&) { return std::nullopt; }
  static Problem problem(const Config&, const ProcessSet& correct) { return {correct, {}}; }
};

}  // namespace parley::notary

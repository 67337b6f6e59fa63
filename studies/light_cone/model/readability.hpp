// The readability order (Light Cone Consistency, version 2 of the paper; RECON, as our formalisation has it): whose
// data a configuration can read honestly, that is, with all that its own closure and order ask of an event stored with
// it.
//
// An order that refines -> shows an event after its ancestors, so its configuration keeps these whatever its closure
// is. A reads what was written under B if and only if B keeps all that A needs. Data that migrate lose what one
// configuration on their way did not keep, and never get it back: the paper's ratchet.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/core/study.hpp"
#include "studies/light_cone/model/store.hpp"

namespace parley::light_cone {

// What is stored with an event: a set of these.
enum Metadata : std::uint32_t {
  kSession = 1,  // its writer, and which of its writes it is
  kReads = 2,    // what its writer had read
  kKeyPast = 4,  // its ancestors of the same key
  kPast = 8,     // all its ancestors; comes with the three above
  kClock = 16,   // its writer's clock
  kSerial = 32,  // its place in real time
};
using MetadataSet = std::uint32_t;

MetadataSet needs(Closure closure);
MetadataSet needs(Order order);
bool refines_causality(Order order);

// REQUIRES, here and below: no bound of staleness matters, for that is a matter of replicas and not of data.
MetadataSet kept_by(const Configuration& configuration);
bool can_read(const Configuration& reader, const Configuration& writer);
// Closure by closure and order by order: the reader's closure finds what it needs in what the writer's asked for, and
// so does its order.
bool can_read_by_axes(const Configuration& reader, const Configuration& writer);

// All 36 configurations: what each keeps, how many it reads and is read by. And all pairs, by which of the two orders
// refine ->: how many are readable, and how many of these are not so by axes.
std::vector<StudyTable> readability_tables();

}  // namespace parley::light_cone

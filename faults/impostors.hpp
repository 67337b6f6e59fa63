// Invalid signatures, for code that verifies them itself. A statement whose last field is `posing_as`, an optional id,
// claims that signer. Its real signer is then the owner of the wrong key with which it was made.
#pragma once

#include "faults/value_editor.hpp"

namespace parley::faults {

bool may_pose(const reflect::Type& signed_type);

// Adds copies of a list's last vote, by a liar, in the name of each server that is missing. Sorts it by those names.
// REQUIRES: the list is not empty, and its elements may pose.
void fill_with_impostors(ValueEditor& editor, reflect::Ref votes, std::uint32_t servers);

// Lets the liars' outermost statements claim to be by `name`. Returns whether there are any that can.
bool pose_as(ValueEditor& editor, reflect::Ref message, ProcessId name);

}  // namespace parley::faults

// The bounds checks of a user's handlers. Every build of them reads this header before any other, with -include, so
// that all verbs and the testing API see the same failures. No check changes the layout of a type.
#pragma once

#ifndef _GLIBCXX_ASSERTIONS
#define _GLIBCXX_ASSERTIONS 1  // NOLINT(*-reserved-identifier,cert-dcl*,readability-identifier-naming,*-macro-*)
#endif
#define PARLEY_CHECKS_BOUNDS

#include "checker/campaign/probe/checked_iterators.hpp"

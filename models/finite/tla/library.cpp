#include "models/finite/tla/library.hpp"

#include <fmt/format.h>

namespace parley::finite {
namespace {

// module_operator() gives the meaning of each operator whose body is BuiltIn, or refuses it.
constexpr std::pair<std::string_view, std::string_view> kLibrary[] = {
    {"Naturals", R"(
Nat == BuiltIn  a + b == BuiltIn  a - b == BuiltIn  a * b == BuiltIn  a ^ b == BuiltIn  a % b == BuiltIn
a < b == BuiltIn  a > b == BuiltIn  a <= b == BuiltIn  a >= b == BuiltIn  a \div b == BuiltIn  a .. b == BuiltIn)"},
    {"Integers", "EXTENDS Naturals\nInt == BuiltIn  -. a == BuiltIn"},
    {"Reals", "EXTENDS Integers\nReal == BuiltIn  a / b == BuiltIn  Infinity == BuiltIn"},
    {"FiniteSets", "\nIsFiniteSet(s) == BuiltIn  Cardinality(s) == BuiltIn"},
    {"Sequences", R"(
Seq(s) == BuiltIn  Len(s) == BuiltIn  s \o t == BuiltIn  Append(s, e) == BuiltIn  Head(s) == BuiltIn
Tail(s) == BuiltIn  SubSeq(s, a, z) == BuiltIn  SelectSeq(s, P(_)) == BuiltIn)"},
    {"TLC", R"(
Print(a, b) == BuiltIn  PrintT(a) == BuiltIn  Assert(a, b) == BuiltIn  JavaTime == BuiltIn  TLCGet(a) == BuiltIn
TLCSet(a, b) == BuiltIn  a :> b == BuiltIn  f @@ g == BuiltIn  Permutations(s) == BuiltIn  Any == BuiltIn
SortSeq(s, P(_, _)) == BuiltIn  RandomElement(s) == BuiltIn  ToString(a) == BuiltIn  TLCEval(a) == a)"},
    {"TLCExt", R"(
AssertEq(a, b) == BuiltIn  AssertError(a, b) == BuiltIn  TLCGetOrDefault(a, b) == BuiltIn  Trace == BuiltIn
TLCGetAndSet(a, F(_, _), b, c) == BuiltIn  CounterExample == BuiltIn  ToTrace(a) == BuiltIn  TLCFP(a) == BuiltIn
TLCModelValue(a) == BuiltIn  TLCDefer(a) == BuiltIn  TLCNoOp(a) == BuiltIn  PickSuccessor(a) == BuiltIn
TLCCache(a, b) == BuiltIn  TLCEvalDefinition(a) == BuiltIn)"},
    {"Randomization",
     "\nRandomSubset(k, s) == BuiltIn  RandomSetOfSubsets(k, n, s) == BuiltIn  RandomSubsetSet(k, p, s) == BuiltIn"},
    {"Json", R"(
ToJson(a) == BuiltIn  ToJsonArray(a) == BuiltIn  ToJsonObject(a) == BuiltIn  JsonSerialize(a, b) == BuiltIn
JsonDeserialize(a) == BuiltIn  ndJsonSerialize(a, b) == BuiltIn  ndJsonDeserialize(a) == BuiltIn)"},
    {"Bags", R"(EXTENDS TLC
LOCAL INSTANCE Naturals
LOCAL Fold(F(_, _), first, s) == BuiltIn
LOCAL Sum(b, s) == Fold(LAMBDA sum, e : sum + b[e], 0, s)
LOCAL Counted(s, Count(_)) == [e \in {x \in s : Count(x) > 0} |-> Count(e)]
EmptyBag == <<>>
BagToSet(b) == DOMAIN b
SetToBag(s) == [e \in s |-> 1]
BagIn(e, b) == e \in DOMAIN b
IsABag(b) == \A e \in DOMAIN b : b[e] \in Nat \ {0}
CopiesIn(e, b) == IF e \in DOMAIN b THEN b[e] ELSE 0
a (+) b == [e \in (DOMAIN a) \cup (DOMAIN b) |-> CopiesIn(e, a) + CopiesIn(e, b)]
a (-) b == Counted(DOMAIN a, LAMBDA e : a[e] - CopiesIn(e, b))
a \sqsubseteq b == \A e \in DOMAIN a : a[e] <= CopiesIn(e, b)
BagUnion(s) == Fold(LAMBDA a, b : a (+) b, <<>>, s)
BagCardinality(b) == Sum(b, DOMAIN b)
BagOfAll(F(_), b) == [y \in {F(e) : e \in DOMAIN b} |-> Sum(b, {e \in DOMAIN b : F(e) = y})]
SubBag(b) == Fold(LAMBDA s, e : s \cup {a @@ (e :> n) : a \in s, n \in 1..b[e]}, {<<>>}, DOMAIN b))"},
    {"Folds", R"(
MapThenFoldSet(F(_, _), first, M(_), Pick(_), all) ==
  LET RECURSIVE From(_)
      From(s) == IF s = {} THEN first ELSE F(M(Pick(s)), From(s \ {Pick(s)}))
  IN From(all))"},
    {"Functions", R"(EXTENDS Integers
LOCAL INSTANCE FiniteSets
Range(f) == {f[k] : k \in DOMAIN f}
Restrict(f, s) == [k \in s |-> f[k]]
RestrictDomain(f, P(_)) == Restrict(f, {k \in DOMAIN f : P(k)})
RestrictValues(f, P(_)) == RestrictDomain(f, LAMBDA k : P(f[k]))
IsInjective(f) == Cardinality(Range(f)) = Cardinality(DOMAIN f)
AntiFunction(f) == [y \in Range(f) |-> CHOOSE k \in DOMAIN f : f[k] = y]
Injection(s, t) == {f \in [s -> t] : IsInjective(f)}
Surjection(s, t) == {f \in [s -> t] : Range(f) = t}
Bijection(s, t) == {f \in Surjection(s, t) : IsInjective(f)}
FoldFunctionOnSet(F(_, _), first, f, keys) == BuiltIn
FoldFunction(F(_, _), first, f) == FoldFunctionOnSet(F, first, f, DOMAIN f)
SumFunctionOnSet(f, keys) == FoldFunctionOnSet(+, 0, f, keys)
SumFunction(f) == FoldFunction(+, 0, f))"},
    {"FiniteSetsExt", R"(EXTENDS Integers, FiniteSets, Functions
FoldSet(F(_, _), first, s) == BuiltIn
ReduceSet(F(_, _), s, first) == FoldSet(F, first, s)
MapThenSumSet(F(_), s) == FoldSet(LAMBDA e, sum : F(e) + sum, 0, s)
SumSet(s) == FoldSet(+, 0, s)
ProductSet(s) == FoldSet(LAMBDA a, b : a * b, 1, s)
FlattenSet(s) == UNION s
SymDiff(s, t) == (s \cup t) \ (s \cap t)
Quantify(s, P(_)) == Cardinality({e \in s : P(e)})
kSubset(k, s) == {t \in SUBSET s : k = Cardinality(t)}
Max(s) == CHOOSE e \in s : ~\E o \in s : e < o
Min(s) == CHOOSE e \in s : ~\E o \in s : o < e)"},
    {"SequencesExt", R"(EXTENDS Integers, FiniteSets, Functions, Sequences, FiniteSetsExt, Bags
SetToSeq(s) == BuiltIn  FoldLeft(F(_, _), first, s) == BuiltIn  FoldRight(F(_, _), s, first) == BuiltIn
FoldSeq(F(_, _), first, s) == FoldFunction(F, first, s)
ToSet(s) == Range(s)
SetToSeqs(s) == Bijection(1..Cardinality(s), s)
SetToSortSeq(s, P(_, _)) == SortSeq(SetToSeq(s), P)
TupleOf(s, n) == [1..n -> s]
SeqOf(s, n) == UNION {TupleOf(s, k) : k \in 0..n}
BoundedSeq(s, n) == SeqOf(s, n)
Contains(s, e) == e \in Range(s)
Cons(e, s) == <<e>> \o s
Last(s) == s[Len(s)]
Front(s) == [i \in 1..(Len(s) - 1) |-> s[i]]
Reverse(s) == [i \in DOMAIN s |-> s[Len(s) + 1 - i]]
Remove(s, e) == SelectSeq(s, LAMBDA o : o # e)
RemoveAt(s, at) == SubSeq(s, 1, at - 1) \o SubSeq(s, at + 1, Len(s))
InsertAt(s, at, e) == Append(SubSeq(s, 1, at - 1), e) \o SubSeq(s, at, Len(s))
ReplaceAt(s, at, e) == [s EXCEPT ![at] = e]
SelectLastInSeq(s, P(_)) == Max({0} \cup {i \in DOMAIN s : P(s[i])})
SelectInSeq(s, P(_)) == FoldSet(LAMBDA i, at : IF at = 0 /\ P(s[i]) THEN i ELSE at, 0, DOMAIN s)
SelectInSubSeq(s, a, z, P(_)) == BuiltIn  SelectLastInSubSeq(s, a, z, P(_)) == BuiltIn
RemoveFirstMatch(s, P(_)) == RemoveAt(s, SelectInSeq(s, P))
RemoveFirst(s, e) == RemoveFirstMatch(s, LAMBDA o : o = e)
ReplaceAll(s, a, b) == [i \in DOMAIN s |-> IF a = s[i] THEN b ELSE s[i]]
Suffixes(s) == {SubSeq(s, n + 1, Len(s)) : n \in 0..Len(s)}
IsPrefix(s, t) == Len(s) <= Len(t) /\ \A i \in DOMAIN s : s[i] = t[i]
IsSuffix(s, t) == Len(s) <= Len(t) /\ \A i \in DOMAIN s : s[i] = t[i + Len(t) - Len(s)]
IsStrictPrefix(s, t) == s # t /\ IsPrefix(s, t)
IsStrictSuffix(s, t) == s # t /\ IsSuffix(s, t)
Prefixes(s) == {SubSeq(s, 1, n) : n \in 0..Len(s)}
CommonPrefixes(all) == {p \in UNION {Prefixes(s) : s \in all} : \A s \in all : IsPrefix(p, s)}
LongestCommonPrefix(all) == CHOOSE p \in CommonPrefixes(all) : Len(p) + 1 = Cardinality(CommonPrefixes(all))
FlattenSeq(all) == IF all = <<>> THEN all ELSE FoldLeft(LAMBDA s, t : s \o t, Head(all), Tail(all))
Zip(s, t) == [i \in (DOMAIN s) \cap (DOMAIN t) |-> <<s[i], t[i]>>])"},
    {"BagsExt", R"(
LOCAL INSTANCE Bags
LOCAL INSTANCE Integers
BagAdd(b, e) == b (+) (e :> 1)
BagRemove(b, e) == b (-) (e :> 1)
BagRemoveAll(b, e) == b (-) (e :> CopiesIn(e, b))
FoldBag(F(_, _), first, b) == BuiltIn
ProductBag(b) == FoldBag(LAMBDA m, n : m * n, 1, b)
SumBag(b) == FoldBag(+, 0, b))"},
    {"Apalache", R"(
LOCAL INSTANCE Naturals
a__ := b__ == a__ = b__
Skolem(a__) == a__
Expand(a__) == a__
ConstCardinality(a__) == a__
Gen(a__) == BuiltIn
Guess(a__) == BuiltIn
SetAsFun(a__) == BuiltIn
ApaFoldSet(f__(_, _), a__, b__) == BuiltIn
ApaFoldSeqLeft(f__(_, _), a__, b__) == BuiltIn
Repeat(f__(_, _), n__, a__) == ApaFoldSet(f__, a__, 1..n__)
MkSeq(n__, f__(_)) == [i__ \in 1..n__ |-> f__(i__)]
FunAsSeq(f__, n__, m__) == [i__ \in 1..(IF n__ < m__ THEN n__ ELSE m__) |-> f__[i__]])"},
    {"Variants", R"(
UNIT == "U_OF_UNIT"
Variant(t__, a__) == BuiltIn
VariantTag(v__) == BuiltIn
VariantGetUnsafe(t__, v__) == BuiltIn
VariantGetOrElse(t__, v__, a__) == BuiltIn
VariantFilter(t__, s__) == BuiltIn)"},
    // Proofs are not read, so only what these extend matters.
    {"TLAPS", "\n"},
    {"NaturalsInduction", "EXTENDS Integers\n"},
    {"WellFoundedInduction", "EXTENDS Integers\n"},
    {"FunctionTheorems", "EXTENDS Functions\n"},
    {"FiniteSetTheorems", "EXTENDS FiniteSets, Functions, Sequences\n"},
    {"SequenceTheorems", "EXTENDS Functions, Sequences\n"}};

}  // namespace

std::string built_in_module(std::string_view name) {
  for (const auto& [own, text] : kLibrary)
    if (const std::size_t split = text.find('\n'); own == name)
      return fmt::format("---- MODULE {} ----\n{}\nLOCAL BuiltIn == {{}}{}\n====\n", name, text.substr(0, split),
                         text.substr(split));
  return "";
}

}  // namespace parley::finite

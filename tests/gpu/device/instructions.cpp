// A register holds 64 bits, and an instruction reads as many of them as its type has.
#include "tests/gpu/device/instructions.hpp"

#include <algorithm>
#include <bit>
#include <string>
#include <type_traits>
#include <utility>

namespace parley::gpu::device {
namespace {

using U64 = std::uint64_t;
using U32 = std::uint32_t;
__extension__ using U128 = unsigned __int128;
using Opcodes = std::map<std::pair<std::string, std::size_t>, Execute>;

template <class T>
constexpr unsigned kWidth = 8 * sizeof(T);

template <class T>
U64 widened(T value) {
  return static_cast<U64>(std::conditional_t<std::is_signed_v<T>, std::int64_t, U64>{value});
}

template <class T>
std::string type_name() {
  return (std::is_signed_v<T> ? ".s" : ".u") + std::to_string(kWidth<T>);
}

template <class Formula, class Result, class... Sources>
void define_as(Opcodes& all, const std::string& opcode, Result (Formula::*)(Sources...) const) {
  all[{opcode, 1 + sizeof...(Sources)}] = [](U64* registers, const Operands& operands, Thread&) {
    [&]<std::size_t... I>(std::index_sequence<I...>) {
      registers[operands[0]] = widened(Formula{}(static_cast<Sources>(registers[operands[1 + I]])...));
    }
    (std::index_sequence_for<Sources...>{});
  };
}

// The formula's parameters are the source operands.
template <class Formula>
void define(Opcodes& all, const std::string& opcode, Formula) {
  define_as(all, opcode, &Formula::operator());
}

template <class T>
U64 high_half(T a, T b) {
  return static_cast<U64>(static_cast<U128>(a) * static_cast<U128>(b) >> kWidth<T>);
}

template <class T>
T divisor(T value) {
  if (value == 0) throw Fault("division by zero");
  return value;
}

constexpr U64 low_ones(U32 count) {
  return count >= 64 ? ~U64{0} : (U64{1} << count) - 1;
}

template <class T>
void define_for_any_type(Opcodes& all, const std::string& type) {
  define(all, "mov" + type, [](T a) { return a; });
  define(all, "selp" + type, [](T a, T b, bool first) { return first ? a : b; });
  define(all, "setp.eq" + type, [](T a, T b) { return a == b; });
  define(all, "setp.ne" + type, [](T a, T b) { return a != b; });
  define(all, "shr" + type, [](T a, U32 by) { return by < kWidth<T> ? a >> by : a >> (kWidth<T> - 1) >> 1; });
}

template <class T>
void define_arithmetic(Opcodes& all) {
  const std::string type = type_name<T>();
  define_for_any_type<T>(all, type);
  define(all, "add" + type, [](U64 a, U64 b) { return a + b; });
  define(all, "sub" + type, [](U64 a, U64 b) { return a - b; });
  define(all, "mul.lo" + type, [](U64 a, U64 b) { return a * b; });
  define(all, "mad.lo" + type, [](U64 a, U64 b, U64 c) { return a * b + c; });
  define(all, "mul.hi" + type, [](T a, T b) { return high_half(a, b); });
  define(all, "min" + type, [](T a, T b) { return std::min(a, b); });
  define(all, "max" + type, [](T a, T b) { return std::max(a, b); });
  define(all, "div" + type, [](T a, T b) { return a / divisor(b); });
  define(all, "rem" + type, [](T a, T b) { return a % divisor(b); });
  define(all, "setp.lt" + type, [](T a, T b) { return a < b; });
  define(all, "setp.le" + type, [](T a, T b) { return a <= b; });
  define(all, "setp.gt" + type, [](T a, T b) { return a > b; });
  define(all, "setp.ge" + type, [](T a, T b) { return a >= b; });
  if constexpr (sizeof(T) < 8) define(all, "mul.wide" + type, [](T a, T b) { return widened(a) * widened(b); });
  if constexpr (std::is_signed_v<T>) {
    define(all, "neg" + type, [](U64 a) { return 0 - a; });
    define(all, "abs" + type, [](T a) { return a < 0 ? 0 - widened(a) : widened(a); });
  } else {
    define(all, "bfe" + type,
           [](T a, std::uint8_t at, std::uint8_t bits) { return at < 64 ? U64{a} >> at & low_ones(bits) : 0; });
  }
}

template <class T>
void define_logic(Opcodes& all, const std::string& type) {
  define(all, "and" + type, [](T a, T b) { return U64{a} & U64{b}; });
  define(all, "or" + type, [](T a, T b) { return U64{a} | U64{b}; });
  define(all, "xor" + type, [](T a, T b) { return U64{a} ^ U64 { b }; });
}

template <class T>
void define_bits(Opcodes& all) {
  const std::string type = ".b" + std::to_string(kWidth<T>);
  constexpr U32 kHalf = kWidth<T> / 2;
  define_for_any_type<T>(all, type);
  define_logic<T>(all, type);
  define(all, "not" + type, [](U64 a) { return ~a; });
  define(all, "shl" + type, [](U64 a, U32 by) { return by < kWidth<T> ? a << by : 0; });
  define(all, "bfi" + type, [](U64 field, U64 into, std::uint8_t at, std::uint8_t bits) {
    return at < 64 ? (into & ~(low_ones(bits) << at)) | (field & low_ones(bits)) << at : into;
  });
  define(all, "pack" + type, [](U64 low, U64 high) { return (low & low_ones(kHalf)) | high << kHalf; });
  all[{"unpack" + type, 3}] = [](U64* registers, const Operands& operands, Thread&) {
    const U64 whole = registers[operands[2]];
    registers[operands[0]] = whole;
    registers[operands[1]] = whole >> kHalf;
  };
}

U64 permute(U32 low, U32 high, U32 selector) {
  U64 result = 0;
  for (unsigned i = 0; i < 4; ++i, selector >>= 4) {
    const U64 byte = (U64{high} << 32 | low) >> (8 * (selector & 7)) & 0xff;
    result |= ((selector & 8) != 0 ? (byte >> 7) * 0xff : byte) << (8 * i);
  }
  return result;
}

enum class Chain { kAdd, kSubtract, kLowProduct, kHighProduct };

template <class T, Chain Kind, bool TakesCarry, bool GivesCarry>
void chained(U64* registers, const Operands& operands, Thread& thread) {
  auto a = static_cast<T>(registers[operands[1]]);
  auto b = static_cast<T>(registers[operands[2]]);
  if constexpr (Kind >= Chain::kLowProduct) {
    a = static_cast<T>(Kind == Chain::kLowProduct ? U64{a} * b : high_half(a, b));
    b = static_cast<T>(registers[operands[3]]);
  }
  const U128 other = U128{b} + (TakesCarry ? U64{thread.carry} : 0);
  const U128 result = Kind == Chain::kSubtract ? a - other : a + other;
  registers[operands[0]] = static_cast<T>(result);
  if constexpr (GivesCarry) thread.carry = (result >> kWidth<T> & 1) != 0;
}

template <class T, Chain Kind>
void define_chain(Opcodes& all, const std::string& verb, const std::string& half, const std::string& type) {
  const std::size_t operands = half.empty() ? 3 : 4;
  all[{verb + half + ".cc" + type, operands}] = chained<T, Kind, false, true>;
  all[{verb + "c" + half + ".cc" + type, operands}] = chained<T, Kind, true, true>;
  all[{verb + "c" + half + type, operands}] = chained<T, Kind, true, false>;
}

template <class T>
void define_chains(Opcodes& all) {
  for (const std::string& type : {type_name<T>(), type_name<std::make_signed_t<T>>()}) {
    define_chain<T, Chain::kAdd>(all, "add", "", type);
    define_chain<T, Chain::kSubtract>(all, "sub", "", type);
  }
  define_chain<T, Chain::kLowProduct>(all, "mad", ".lo", type_name<T>());
  define_chain<T, Chain::kHighProduct>(all, "mad", ".hi", type_name<T>());
}

enum class Space { kGlobal, kLocal, kParameters, kGeneric };

[[gnu::noinline]] std::byte* checked(Thread& thread, Space space, U64 address, std::size_t size) {
  if ((address & (size - 1)) != 0) throw Fault("an access is misaligned");
  if (space == Space::kParameters) return thread.parameters.at(address, size);
  if (space == Space::kLocal) return thread.local.at(address, size);
  std::byte* const local = space == Space::kGeneric ? thread.local.find(address, size) : nullptr;
  return local != nullptr ? local : thread.global.at(address, size);
}

template <class T, std::size_t N, Space In>
void load(U64* registers, const Operands& operands, Thread& thread) {
  std::array<T, N> values{};
  const U64 address = registers[operands[N]] + registers[operands[N + 1]];
  std::memcpy(values.data(), checked(thread, In, address, sizeof values), sizeof values);
  for (std::size_t i = 0; i < N; ++i) registers[operands[i]] = widened(values[i]);
}

template <class T, std::size_t N, Space In>
void store(U64* registers, const Operands& operands, Thread& thread) {
  std::array<T, N> values{};
  for (std::size_t i = 0; i < N; ++i) values[i] = static_cast<T>(registers[operands[2 + i]]);
  const U64 address = registers[operands[0]] + registers[operands[1]];
  std::memcpy(checked(thread, In, address, sizeof values), values.data(), sizeof values);
}

void define_access(Opcodes& all, const char* space, std::size_t count, const std::string& type, Execute loading,
                   Execute storing) {
  const std::string rest = space + (count == 1 ? "" : ".v" + std::to_string(count)) + type;
  all[{"ld" + rest, count + 2}] = loading;
  all[{"st" + rest, count + 2}] = storing;
}

template <class T, std::size_t N = 1>
void define_accesses(Opcodes& all, const std::string& type) {
  define_access(all, ".global", N, type, load<T, N, Space::kGlobal>, store<T, N, Space::kGlobal>);
  define_access(all, ".local", N, type, load<T, N, Space::kLocal>, store<T, N, Space::kLocal>);
  define_access(all, ".param", N, type, load<T, N, Space::kParameters>, store<T, N, Space::kParameters>);
  define_access(all, "", N, type, load<T, N, Space::kGeneric>, store<T, N, Space::kGeneric>);
  if constexpr (N < 4) define_accesses<T, 2 * N>(all, type);
}

template <class To, class From>
void define_conversion(Opcodes& all) {
  define(all, "cvt" + type_name<To>() + type_name<From>(), [](From a) { return static_cast<To>(widened(a)); });
}

template <class T, class... Others>
void define_type(Opcodes& all) {
  (define_conversion<T, Others>(all), ...);
  define_accesses<T>(all, type_name<T>());
  if constexpr (sizeof(T) > 1) define_arithmetic<T>(all);
  if constexpr (std::is_unsigned_v<T>) {
    define_accesses<T>(all, ".b" + std::to_string(kWidth<T>));
    if constexpr (sizeof(T) > 1) define_bits<T>(all);
    if constexpr (sizeof(T) > 2) define_chains<T>(all);
  }
}

template <class... Types>
Opcodes opcodes_for() {
  Opcodes all;
  (define_type<Types, Types...>(all), ...);
  define_logic<bool>(all, ".pred");
  define(all, "mov.pred", [](bool a) { return a; });
  define(all, "not.pred", [](bool a) { return !a; });
  define(all, "prmt.b32", [](U32 low, U32 high, U32 selector) { return permute(low, high, selector); });
  define(all, "shf.l.wrap.b32", [](U32 low, U64 high, U32 by) { return (high << 32 | low) << (by & 31) >> 32; });
  define(all, "shf.r.wrap.b32", [](U32 low, U64 high, U32 by) { return (high << 32 | low) >> (by & 31); });
  for (const char* opcode : {"cvta.global.u64", "cvta.local.u64", "cvta.to.global.u64", "cvta.to.local.u64"})
    define(all, opcode, [](U64 address) { return address; });
  return all;
}

}  // namespace

Execute find_instruction(std::string_view opcode, std::size_t operands) {
  static const Opcodes all =
      opcodes_for<std::uint8_t, std::uint16_t, U32, U64, std::int8_t, std::int16_t, std::int32_t, std::int64_t>();
  const auto found = all.find({std::string(opcode), operands});
  return found == all.end() ? nullptr : found->second;
}

}  // namespace parley::gpu::device

#include "protocols/core/reflect/numbers.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <mutex>
#include <unordered_map>

#include "protocols/core/hash.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::reflect {
namespace {

constexpr Type word_type(bool is_signed, std::string_view name) {
  Type type;
  type.kind = Kind::kInteger;
  type.is_signed = is_signed;
  type.size = type.alignment = sizeof(std::uint64_t);
  type.name = name;
  return type;
}

constexpr std::array kUnboundedTypes{word_type(false, "natural"), word_type(true, "integer")};
constexpr Type kFloatType = word_type(true, "float");

// The first byte of a word that may stand for a long number.
constexpr std::uint64_t kLongPositive = 0x7e;
constexpr std::uint64_t kLongNegative = 0x81;
constexpr std::uint64_t kLongNatural = 0xfe;
constexpr std::size_t kMostLongBytes = std::size_t{512} << 20;
constexpr std::size_t kBytesPerLongNumber = 96;

std::mutex long_numbers_mutex;
std::unordered_map<std::uint64_t, std::string> long_numbers;
std::size_t long_number_bytes = 0;

// Digits in the base `base`, the least significant first.
void multiply_and_add(std::vector<std::uint32_t>& digits, std::uint64_t base, std::uint64_t factor,
                      std::uint64_t carry) {
  for (std::uint32_t& digit : digits) {
    carry += digit * factor;
    digit = static_cast<std::uint32_t>(carry % base);
    carry /= base;
  }
  for (; carry > 0; carry /= base) digits.push_back(static_cast<std::uint32_t>(carry % base));
}

std::string decimal_of(std::string_view encoding, bool is_signed) {
  constexpr std::uint32_t kBillion = 1'000'000'000;
  std::vector<std::uint32_t> digits;
  for (std::size_t at = encoding.size(); at-- > 0;) {
    const unsigned group = static_cast<unsigned char>(encoding[at]) & 0x7fU;
    const bool has_sign = is_signed && at == 0;
    multiply_and_add(digits, kBillion, has_sign ? 64 : 128, has_sign ? (group + 1) / 2 : group);
  }
  std::string text = is_signed && (encoding[0] & 1) != 0 ? "-" : "";
  text += std::to_string(digits.back());
  for (std::size_t at = digits.size() - 1; at-- > 0;) text += std::to_string(kBillion + digits[at]).substr(1);
  return text;
}

std::optional<std::uint64_t> parse_long_number(std::string_view text, bool is_signed) {
  constexpr std::size_t kMostDigits = 100'000;
  if (text.size() > kMostDigits) return std::nullopt;
  const bool is_negative = text.starts_with('-');
  std::vector<std::uint32_t> groups;
  for (const char digit : text.substr(is_negative ? 1 : 0))
    multiply_and_add(groups, 128, 10, static_cast<std::uint64_t>(digit - '0') * (is_signed ? 2 : 1));
  for (std::size_t at = 0; is_negative && groups[at]-- == 0; ++at) groups[at] = 127;
  if (groups.back() == 0) groups.pop_back();
  std::string encoding;
  for (const std::uint32_t group : groups) encoding += static_cast<char>(group | 0x80);
  encoding.back() = static_cast<char>(groups.back());
  return word_of_long_number(encoding, is_signed);
}

std::uint64_t with_ordered_magnitude(std::uint64_t bits) {
  return bits >> 63 != 0 ? bits ^ (~std::uint64_t{0} >> 1) : bits;
}

// A NaN keeps its bits, so that a scenario repeats it exactly.
std::string float_text(std::uint64_t word) {
  std::array<char, 32> buffer{};
  const std::string text(buffer.begin(), std::to_chars(buffer.begin(), buffer.end(), float_of_word(word)).ptr);
  return text.ends_with("nan") ? "nan." + std::to_string(word) : text;
}

}  // namespace

const Type& unbounded_type(bool is_signed) {
  return kUnboundedTypes[is_signed ? 1 : 0];
}

const Type& float_type() {
  return kFloatType;
}

bool is_unbounded(const Type& type) {
  return &type == &unbounded_type(type.is_signed);
}

std::optional<std::uint64_t> word_of_long_number(std::string_view encoding, bool is_signed) {
  std::string own(encoding);
  const std::uint64_t mark = !is_signed ? kLongNatural : (own[0] & 1) != 0 ? kLongNegative : kLongPositive;
  const std::uint64_t word = mark << 56 | hash64(own) >> 8;
  const std::lock_guard lock(long_numbers_mutex);
  if (const auto known = long_numbers.find(word); known != long_numbers.end())
    return known->second == own ? std::optional(word) : std::nullopt;
  if (long_number_bytes > kMostLongBytes) return std::nullopt;
  long_number_bytes += kBytesPerLongNumber + own.size();
  long_numbers.emplace(word, std::move(own));
  return word;
}

std::string_view long_encoding_of(std::uint64_t word, bool is_signed) {
  const std::uint64_t mark = word >> 56;
  if (is_signed ? mark != kLongPositive && mark != kLongNegative : mark != kLongNatural) return {};
  const std::lock_guard lock(long_numbers_mutex);
  const auto known = long_numbers.find(word);
  return known == long_numbers.end() ? std::string_view() : known->second;
}

std::uint64_t word_of_float(double value) {
  return with_ordered_magnitude(std::bit_cast<std::uint64_t>(value));
}

double float_of_word(std::uint64_t word) {
  return std::bit_cast<double>(with_ordered_magnitude(word));
}

std::string number_text(std::uint64_t word, const Type& type) {
  if (&type == &kFloatType) return float_text(word);
  if (const std::string_view encoding = is_unbounded(type) ? long_encoding_of(word, type.is_signed) : "";
      !encoding.empty())
    return decimal_of(encoding, type.is_signed);
  return type.is_signed ? std::to_string(static_cast<std::int64_t>(word)) : std::to_string(word);
}

std::optional<std::uint64_t> parse_number(std::string_view text, const Type& type) {
  const auto parse = [&](auto& number) {
    const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
    return end == text.end() ? error : std::errc::invalid_argument;
  };
  if (&type == &kFloatType && text.starts_with("nan.")) return parse_number(text.substr(4), word_type(false, ""));
  if (double real = 0; &type == &kFloatType)
    return parse(real) == std::errc() ? std::optional(word_of_float(real)) : std::nullopt;
  std::int64_t integer = 0;
  std::uint64_t word = 0;
  const std::errc error = type.is_signed ? parse(integer) : parse(word);
  if (error == std::errc::result_out_of_range && is_unbounded(type)) return parse_long_number(text, type.is_signed);
  if (type.is_signed) word = static_cast<std::uint64_t>(integer);
  return error == std::errc() && (integer < 0 ? ~word : word) <= max_of(type) ? std::optional(word) : std::nullopt;
}

std::strong_ordering compare_numbers(std::uint64_t a, std::uint64_t b, const Type& type) {
  const auto encoding = [&](std::uint64_t word) {
    return is_unbounded(type) ? long_encoding_of(word, type.is_signed) : "";
  };
  std::string_view left = encoding(a);
  std::string_view right = encoding(b);
  if ((left.empty() && right.empty()) || (type.is_signed && (a ^ b) >> 63 != 0))
    return type.is_signed ? static_cast<std::int64_t>(a) <=> static_cast<std::int64_t>(b) : a <=> b;
  if (type.is_signed && a >> 63 != 0) std::swap(left, right);
  if (left.size() != right.size()) return left.size() <=> right.size();
  return std::lexicographical_compare_three_way(left.rbegin(), left.rend(), right.rbegin(), right.rend());
}

}  // namespace parley::reflect

#include <cmath>
#include <cstddef>
#include <limits>
#include <numeric>
#include <utility>

#include "protocols/aggregation/gradient_coding/code.hpp"

namespace parley::gradient_coding {
namespace {

using WideRow = std::vector<Wide>;
using WideTable = std::vector<WideRow>;

std::vector<std::size_t> members_of(Workers set, std::size_t workers) {
  std::vector<std::size_t> members;
  for (std::size_t worker = 0; worker < workers; ++worker)
    if (((set >> worker) & 1) != 0) members.push_back(worker);
  return members;
}

// The Gram matrix of the rows that answered, and beside it, for each block,
// what a row has of the target.
WideTable equations(const Code& code, const std::vector<std::size_t>& present) {
  WideTable table;
  for (const std::size_t one : present) {
    const std::vector<double>& row = code.rows[one];
    WideRow equation;
    for (const std::size_t other : present) {
      double product = 0;  // exact: small whole numbers
      for (std::size_t at = 0; at < row.size(); ++at) product += row[at] * code.rows[other][at];
      equation.push_back(std::llround(product));
    }
    equation.resize(present.size() + code.parts, 0);
    for (std::size_t at = 0; at < row.size(); ++at) equation[present.size() + at % code.parts] += std::llround(row[at]);
    table.push_back(std::move(equation));
  }
  return table;
}

// Every number of the elimination is a minor of the Gram matrix of rows and
// targets, and so at most the product of its diagonal. Products of two, and
// the difference of two of these, must fit.
bool is_small(const WideTable& table, std::size_t chunks) {
  double bits = std::log2(static_cast<double>(chunks));
  for (std::size_t at = 0; at < table.size(); ++at) bits += std::log2(static_cast<double>(table[at][at]));
  return 2 * bits + 1 < 126.5;
}

using rational::reduced;

}  // namespace

// Gauss and Jordan on diagonal pivots: all rows that had one end with the last
// pivot on their diagonal. The others depend on them, and their workers' answers
// are not needed.
std::optional<ExactDecoder> exact_decoder(const Code& code, Workers answered) {
  const std::vector<std::size_t> present = members_of(answered, code.rows.size());
  WideTable table = equations(code, present);
  if (!is_small(table, code.design.chunks())) return std::nullopt;
  std::vector<char> used(present.size(), 0);
  ExactDecoder decoder{WideTable(code.rows.size(), WideRow(code.parts, 0)), 1};
  for (std::size_t pivot = 0; pivot < present.size(); ++pivot) {
    const Wide next = table[pivot][pivot];
    if (next == 0) continue;
    used[pivot] = 1;
    for (std::size_t row = 0; row < present.size(); ++row) {
      const Wide factor = table[row][pivot];
      for (std::size_t column = 0; row != pivot && column < table[row].size(); ++column)
        table[row][column] = (next * table[row][column] - factor * table[pivot][column]) / decoder.denominator;
    }
    decoder.denominator = next;
  }
  for (std::size_t row = 0; row < present.size(); ++row)
    for (std::size_t part = 0; part < code.parts && used[row] != 0; ++part)
      decoder.weights[present[row]][part] = table[row][present.size() + part];
  return decoder;
}

// What the decoder takes in of the target is the target's projection.
std::optional<Fraction> exact_error(const Design& design, Workers answered) {
  const Code code = build_code(design, Encoding::kEqual, 1, 0, 0);
  const auto decoder = exact_decoder(code, answered);
  if (!decoder) return std::nullopt;
  Wide missing = decoder->denominator * design.chunks();
  for (std::size_t worker = 0; worker < code.rows.size(); ++worker)
    for (const double held : code.rows[worker]) missing -= decoder->weights[worker][0] * std::llround(held);
  return reduced(missing, decoder->denominator * design.chunks());
}

// 1 - k^2 f / (N (k - lambda + lambda f))
Fraction closed_form(const Symmetric& symmetric, std::uint32_t chunks, std::uint32_t answers) {
  const std::int64_t k = symmetric.degree;
  const std::int64_t whole = std::int64_t{chunks} * (k - symmetric.pairs + std::int64_t{symmetric.pairs} * answers);
  const std::int64_t missing = whole - k * k * answers;
  const std::int64_t common = std::gcd(missing, whole);
  return {missing / common, whole / common};
}

}  // namespace parley::gradient_coding

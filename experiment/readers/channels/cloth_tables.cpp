#include <charconv>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unordered_map>

#include "experiment/readers/channels/channel_file.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/table_text.hpp"
#include "support/text_file.hpp"

namespace parley::experiment {
namespace {

// The rows below the first one that has all `columns`, in any order.
class ClothTable {
 public:
  ClothTable(std::string_view text, const std::string& file, std::string_view kind,
             std::vector<std::string_view> columns)
      : reader_(text, file), file_(file), columns_(std::move(columns)) {
    while (reader_.next(row_))
      if (take_header()) return;
    throw InputError(file, "",
                     fmt::format("expected CLoTH's table of {}, with the columns {}", kind, fmt::join(columns_, ", ")));
  }

  bool next() {
    if (!reader_.next(row_)) return false;
    if (row_.fields.size() > width_) fail(fmt::format("expected {} fields, found {}", width_, row_.fields.size()));
    return true;
  }
  std::size_t line() const { return row_.line; }
  [[noreturn]] void fail(std::string_view expectation) const {
    throw InputError(file_, fmt::format("line {}", row_.line), expectation);
  }

  std::string_view text(std::size_t column) const {
    if (positions_[column] >= row_.fields.size()) fail(fmt::format("expected a value for {}", columns_[column]));
    return row_.fields[positions_[column]];
  }

  // Data frames write 5.0 and 5e+06. But 5.000 may be five thousand.
  std::uint64_t whole(std::size_t column, std::uint64_t most) const {
    const std::string_view field = text(column);
    if (field.find_first_of("eE") != std::string_view::npos)
      if (const auto exact = exact_whole(support::parse_number(field).value_or(-1), most)) return *exact;
    std::uint64_t value = 0;
    const auto [end, error] = std::from_chars(field.data(), field.data() + field.size(), value);
    const std::string_view rest(end, field.data() + field.size());
    if (error != std::errc() || (!rest.empty() && rest != ".0" && rest != ".00") || value > most)
      fail(fmt::format("expected {} in plain digits, from 0 to {}, found {}", columns_[column], most,
                       support::write_json(field)));
    return value;
  }

 private:
  bool take_header() {
    std::vector<std::string> labels;
    for (const std::string_view field : row_.fields) {
      std::string label = support::folded_label(field);
      label = std::string(support::trim(std::string_view(label).substr(0, label.find("(millisat)"))));
      std::ranges::replace(label, ' ', '_');
      labels.push_back(std::move(label));
    }
    width_ = labels.size();
    positions_.clear();
    for (const std::string_view column : columns_) {
      const auto found = std::ranges::find(labels, column);
      if (found == labels.end()) return false;
      if (std::ranges::count(labels, column) > 1) fail(fmt::format("expected one column {}", column));
      positions_.push_back(static_cast<std::size_t>(found - labels.begin()));
    }
    return true;
  }

  support::TableReader reader_;
  const std::string& file_;
  std::vector<std::string_view> columns_;
  std::vector<std::size_t> positions_;
  std::size_t width_ = 0;
  support::TableRow row_;
};

}  // namespace

ChannelFile parse_cloth_edges(std::string_view text, const std::string& file) {
  enum Column : std::uint8_t { kChannel, kFrom, kTo, kBalance, kFirstTerm, kColumns = kFirstTerm + 4 };
  ClothTable table(
      text, file, "edges",
      {"channel_id", "from_node_id", "to_node_id", "balance", "fee_base", "fee_proportional", "timelock", "min_htlc"});
  ChannelFile graph;
  std::unordered_map<std::uint64_t, std::size_t> ids;
  std::vector<std::size_t> lone_line;  // by channel; 0 once it has both edges
  while (table.next()) {
    const auto from = static_cast<std::uint32_t>(table.whole(kFrom, channels::kMostNodes - 1));
    const auto to = static_cast<std::uint32_t>(table.whole(kTo, channels::kMostNodes - 1));
    if (from == to) table.fail("expected an edge between two different nodes");
    while (graph.nodes.size() <= std::max(from, to)) graph.nodes.push_back({std::to_string(graph.nodes.size())});
    channels::ChannelEnd end{from, table.whole(kBalance, channels::kMostMsat / 2)};
    for (std::size_t column = kFirstTerm; column < kColumns; ++column) {
      const channels::TermField& field = channels::kTermFields[column - kFirstTerm];
      end.terms.*field.member = table.whole(column, field.most);
    }
    const auto [entry, is_new] = ids.try_emplace(table.whole(kChannel, UINT64_MAX), graph.channels.size());
    if (is_new) {
      graph.channels.push_back({end, {to}});
      lone_line.push_back(table.line());
      continue;
    }
    channels::ChannelEnds& ends = graph.channels[entry->second];
    if (lone_line[entry->second] == 0 || ends[0].node != to || ends[1].node != from)
      table.fail(fmt::format("expected one edge in each direction of channel {}", entry->first));
    lone_line[entry->second] = 0;
    ends[1] = end;
  }
  if (graph.channels.empty()) table.fail("expected at least one channel");
  for (const std::size_t line : lone_line)
    if (line != 0)
      throw InputError(file, fmt::format("line {}", line), "expected the opposite edge of this channel too");
  return graph;
}

std::vector<ListedPayment> parse_cloth_payments(std::string_view text, const std::string& file) {
  enum Column : std::uint8_t { kFrom, kTo, kAmount, kTime };
  ClothTable table(text, file, "payments", {"sender_id", "receiver_id", "amount", "start_time"});
  std::vector<ListedPayment> payments;
  while (table.next()) {
    const ListedPayment payment{std::string(table.text(kFrom)), std::string(table.text(kTo)),
                                table.whole(kAmount, channels::kMostMsat), table.whole(kTime, std::uint64_t{1} << 40),
                                table.line()};
    if (payment.from == payment.to || payment.amount == 0) table.fail("expected a positive amount for another node");
    payments.push_back(payment);
  }
  if (payments.empty()) table.fail("expected at least one payment");
  std::ranges::stable_sort(payments, {}, &ListedPayment::tick);
  return payments;
}

}  // namespace parley::experiment

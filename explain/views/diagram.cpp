#include "explain/views/diagram.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <utility>

#include "experiment/traces/value_table.hpp"
#include "explain/foreign_names.hpp"
#include "explain/views/html.hpp"
#include "support/check.hpp"
#include "support/json_text.hpp"

namespace parley::explain {

namespace {

using world::EventKind;
using world::Trace;
using world::TraceStep;

constexpr int kColumn = 66;
constexpr int kRow = 22;
constexpr int kTop = 40;
constexpr std::size_t kLabelColumns = 64;
constexpr int kLabelWidth = 6 * kLabelColumns + 16;  // in a monospace font of 10 pixels
constexpr int kLabelLine = 12;

struct SentAt {
  std::size_t row;
  std::string text;
};
using Sends = std::map<std::pair<std::uint32_t, std::uint32_t>, SentAt>;

std::size_t drawn_steps(const Trace& trace, const DiagramLimits& limits) {
  return std::min(trace.steps.size(), limits.steps);
}

Sends sends_of(const Trace& trace, std::size_t rows) {
  Sends sends;
  for (std::size_t row = 0; row < rows; ++row)
    for (const world::TraceSend& send : trace.steps[row].sends)
      sends.insert_or_assign({trace.steps[row].process, send.sequence}, SentAt{row, send.text});
  return sends;
}

int x_of(std::uint32_t process) {
  return kColumn / 2 + static_cast<int>(process) * kColumn;
}

bool is_faulty(const Trace& trace, std::uint32_t process) {
  return std::find(trace.faulty.begin(), trace.faulty.end(), process) != trace.faulty.end();
}

std::string lifelines(const Trace& trace, std::uint32_t processes, int height) {
  std::string svg;
  for (std::uint32_t id = 0; id < processes; ++id) {
    const bool faulty = is_faulty(trace, id);
    svg +=
        fmt::format(R"(<text x="{}" y="20" class="{}">{}{}</text><line x1="{}" y1="28" x2="{}" y2="{}" class="{}"/>)",
                    x_of(id), faulty ? "bad name" : "name", escape_html(explain::process_name(trace, id)),
                    faulty ? " faulty" : "", x_of(id), x_of(id), height, faulty ? "life badlife" : "life");
  }
  return svg;
}

// What a step shows beside its dot.
std::string label_of(const Trace& trace, const TraceStep& step) {
  std::string label;
  switch (step.kind) {
    case EventKind::kStart:
      label = step.text.empty() ? "start" : step.text;  // a step of a plain model says what it is
      break;
    case EventKind::kRestart:
      label = "restart";
      break;
    case EventKind::kCrash:
      label = "crash";
      break;
    case EventKind::kTimer:
      label = "timer " + traces::brief(step.text, 2 * kLabelColumns);
      break;
    case EventKind::kDeliver:
    case EventKind::kInject:
      label = traces::brief(traces::with_body_type(step.text), 2 * kLabelColumns);
      break;
  }
  for (const std::string& output : step.outputs) label += " ⇒ " + traces::brief(output, 2 * kLabelColumns);
  return fmt::format("{}: {}", explain::process_name(trace, step.process), label);
}

// Labels stand in a column of their own, where no arrow crosses them, and a row is as high as its label.
struct DiagramRow {
  int y;
  std::vector<std::string> lines;
};
using DiagramRows = std::vector<DiagramRow>;

// With one more row, for the end.
DiagramRows lay_out_rows(const Trace& trace, std::size_t count) {
  DiagramRows rows{{kTop + kRow / 2, {}}};
  for (std::size_t row = 0; row < count; ++row) {
    std::vector<std::string>& lines = rows.back().lines;
    for (std::string rest = label_of(trace, trace.steps[row]); !rest.empty();) {
      std::size_t end = rest.size() <= kLabelColumns ? rest.size() : rest.rfind(' ', kLabelColumns - 1) + 1;
      if (end == 0) end = kLabelColumns;
      while (end < rest.size() && (static_cast<unsigned char>(rest[end]) & 0xc0U) == 0x80) ++end;
      lines.push_back(rest.substr(0, end));
      rest.erase(0, end);
    }
    rows.push_back({rows.back().y + kRow + kLabelLine * std::max(static_cast<int>(lines.size()) - 1, 0), {}});
  }
  return rows;
}

std::string arrow(const TraceStep& step, std::size_t row, const Sends& sends, const DiagramRows& rows) {
  const bool injected = step.kind == EventKind::kInject;
  std::size_t from_row = row > 0 ? row - 1 : 0;
  if (!injected) {
    const auto sent = sends.find({step.from, step.sequence});
    if (sent == sends.end()) return {};
    from_row = sent->second.row;
  }
  return fmt::format(R"raw(<line x1="{}" y1="{}" x2="{}" y2="{}" class="{}" marker-end="url(#tip)"/>)raw",
                     x_of(step.from), rows[from_row].y, x_of(step.process), rows[row].y,
                     injected ? "message badmessage" : "message");
}

std::string dot(const TraceStep& step, std::size_t row, const DiagramRow& drawn, int label_x) {
  const std::string full = escape_html(step.text + "\n" + step.state_text);
  std::string svg = fmt::format(R"(<circle cx="{}" cy="{}" r="{}" class="{}" data-step="{}">)"
                                "<title>{}</title></circle>",
                                x_of(step.process), drawn.y, step.outputs.empty() ? 3 : 5,
                                step.outputs.empty() ? "dot" : "out", row, full);
  for (int y = drawn.y + 4 - kLabelLine; const std::string& line : drawn.lines)
    svg += fmt::format(R"(<text x="{}" y="{}" class="label" font-family="monospace">{}</text>)", label_x,
                       y += kLabelLine, escape_html(line));
  return svg;
}

// Beside the steps that repeat.
std::string loop_bracket(const DiagramRow& from, const DiagramRow& until) {
  const int top = from.y - kRow / 2;
  return fmt::format(R"(<path d="M20 {}H14V{}H20" class="life" fill="none"/>)"
                     R"(<text x="6" y="{}" class="label" writing-mode="tb">for ever</text>)",
                     top, until.y - kRow / 2, top);
}

std::string pad(std::string text, std::size_t width) {
  if (text.size() < width) text.append(width - text.size(), ' ');
  return text;
}

std::string cause_of(const Trace& trace, const TraceStep& step) {
  switch (step.kind) {
    case EventKind::kDeliver:
      return fmt::format("<- {} {}", explain::process_name(trace, step.from), traces::with_body_type(step.text));
    case EventKind::kInject:
      if (step.from == step.process && std::ranges::count(trace.faulty, step.from) == 0) return "request " + step.text;
      return fmt::format("<- p{} {} (made up by p{})", step.from, step.text, step.from);
    case EventKind::kTimer:
      return "timer " + step.text;
    case EventKind::kStart:
      return step.text.empty() ? "start" : step.text;
    case EventKind::kCrash:
      return "CRASH";
    case EventKind::kRestart:
      return "restart";
  }
  return "";
}

}  // namespace

std::string printable(const std::string& text) {
  constexpr std::string_view kReplaced = "\xEF\xBF\xBD";  // U+FFFD
  const bool is_utf8 = support::write_json(text).find(kReplaced) == std::string::npos;
  std::string shown;
  for (const char byte : text) {
    const auto code = static_cast<unsigned char>(byte);
    if (code < 0x20 || code == 0x7f || (code > 0x7f && !is_utf8)) {
      shown += fmt::format("\\x{:02x}", code);
    } else {
      shown += byte;
    }
  }
  return shown;
}

std::uint64_t processes_in(const Trace& trace) {
  std::uint64_t most = 0;
  const auto count = [&most](std::uint32_t id) { most = std::max(most, std::uint64_t{id} + 1); };
  for (const TraceStep& step : trace.steps) {
    count(step.process);
    count(step.from);
  }
  for (const std::uint32_t id : trace.faulty) count(id);
  return most;
}

std::string to_svg(const Trace& trace, const DiagramLimits& limits) {
  const std::size_t rows = drawn_steps(trace, limits);
  const std::uint64_t counted = processes_in(trace);
  check(counted <= kMostDrawn, "a diagram has a column for each process");
  const auto processes = static_cast<std::uint32_t>(counted);
  const Sends sends = sends_of(trace, rows);
  const DiagramRows drawn = lay_out_rows(trace, rows);
  const int label_x = static_cast<int>(processes) * kColumn;
  const int width = label_x + kLabelWidth;
  const int height = drawn.back().y + kRow;
  std::string svg = fmt::format(
      R"(<svg viewBox="0 0 {} {}" role="img" aria-label="space-time diagram" xmlns="http://www.w3.org/2000/svg">)"
      R"(<defs><marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="6" markerHeight="6" orient="auto">)"
      R"(<path d="M0 0L8 4L0 8z" class="tip"/></marker></defs>)",
      width, height);
  svg += lifelines(trace, processes, height - kRow);
  for (std::size_t row = 0; row < rows; ++row) {
    const TraceStep& step = trace.steps[row];
    if (step.kind == EventKind::kDeliver || step.kind == EventKind::kInject) svg += arrow(step, row, sends, drawn);
  }
  for (std::size_t row = 0; row < rows; ++row) svg += dot(trace.steps[row], row, drawn[row], label_x);
  if (trace.loop_from && *trace.loop_from < rows) svg += loop_bracket(drawn[*trace.loop_from], drawn.back());
  if (rows < trace.steps.size())
    svg += fmt::format(R"(<text x="10" y="{}" class="label">… and {} further steps</text>)", height - 4,
                       trace.steps.size() - rows);
  return svg + "</svg>";
}

std::string step_text(const Trace& trace, const TraceStep& step, std::size_t row) {
  std::string text = trace.loop_from == row ? "      then for ever:\n" : "";
  const std::string who =
      printable(explain::process_name(trace, step.process)) + (is_faulty(trace, step.process) ? "!" : "");
  text += fmt::format("{:>4}  t={:<5} {} {}", row, step.tick, pad(who, 6), printable(cause_of(trace, step)));
  for (const world::TraceSend& send : step.sends) {
    std::string to = "all";
    if (send.to) to = send.to->empty() ? "nobody" : fmt::format("p{}", fmt::join(*send.to, ",p"));
    text += fmt::format("\n{:>21}-> {} {}", "", printable(explain::with_names(trace, to)),
                        printable(traces::with_body_type(send.text)));
  }
  for (const std::string& output : step.outputs) text += fmt::format("\n{:>21}=> {}", "", printable(output));
  return text + '\n';
}

std::string list_steps(std::size_t steps, const DiagramLimits& limits,
                       const std::function<std::string(std::size_t row)>& text_of, const std::set<std::size_t>& kept) {
  std::string text;
  // Of a long run its beginning and its end, where the violation is.
  const std::size_t left_out = steps - std::min(steps, limits.steps);
  const std::size_t until = left_out == 0 ? steps : limits.steps / 2;
  std::size_t skipped = 0;
  for (std::size_t row = 0; row < steps; ++row) {
    if (row >= until && row < until + left_out && !kept.contains(row)) {
      ++skipped;
      continue;
    }
    if (skipped > 0) text += fmt::format("      ... {} further steps ...\n", std::exchange(skipped, 0));
    text += text_of(row);
  }
  return text;
}

}  // namespace parley::explain

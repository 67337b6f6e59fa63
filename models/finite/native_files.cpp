// The modules Json and CSV, and the part of IOUtils that runs no command. Paths start at the working directory, as in
// TLC.
#include <charconv>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fstream>
#include <unistd.h>

#include "models/finite/natives.hpp"
#include "models/finite/notation.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/text_file.hpp"

namespace parley::finite {
namespace {

// Values take some twenty times the space of their text, so a larger file would fill the memory of most machines.
constexpr std::size_t kMostInputMib = 1024;

std::string text_of_input(const NativeCall& call, const std::string& file) try {
  return support::read_text_file(file, kMostInputMib);
} catch (const InputError& error) {
  call.node.place.refuse(error.what());
}

// A specification may come from anywhere, and one that could write any file could also make the user run a command.
bool may_be_written(const std::filesystem::path& file, const std::filesystem::path& own_folder) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path whole = fs::weakly_canonical(fs::absolute(file), error);
  if (error || fs::is_symlink(whole, error)) return false;  // a link that is left leads to no file yet
  const auto is_hidden = [](const fs::path& part) { return part.native().starts_with('.'); };
  return std::ranges::any_of(std::array{fs::current_path(), own_folder, fs::temp_directory_path(error)},
                             [&](const fs::path& folder) {
                               const fs::path within = whole.lexically_relative(fs::weakly_canonical(folder, error));
                               return !within.empty() && std::none_of(within.begin(), within.end(), is_hidden);
                             });
}

Value write_output(const NativeCall& call, const std::filesystem::path& file, const std::string& text,
                   std::ios::openmode mode) {
  if (!may_be_written(file, call.spec.surroundings.folder))
    call.node.place.refuse(fmt::format(
        "cannot write {}; expected a file that is not hidden, in the working directory, beside the specification or in "
        "the temporary folder",
        file.string()));
  if (!call.has_effects) return call.yes();
  std::error_code ignored;
  std::filesystem::create_directories(file.parent_path(), ignored);
  if (!(std::ofstream(file, mode) << text << std::flush)) call.node.place.refuse("cannot write " + file.string());
  call.spec.surroundings.inputs.clear();
  return call.yes();
}

Value value_of_json(const NativeCall& call, const nlohmann::json& given, const std::string& where) {
  Values& values = call.spec.values;
  if (given.is_boolean()) return values.boolean(given.get<bool>());
  if (given.is_string()) return values.string(given.get_ref<const std::string&>());
  if (given.is_number_integer() && !(given.is_number_unsigned() && given.get<std::int64_t>() < 0))
    return values.integer(given.get<std::int64_t>());
  // TLC drops the fraction, and logs often have one in a time that no formula reads.
  if (given.is_number_float() && std::abs(given.get<double>()) < 0x1p63)
    return values.integer(static_cast<std::int64_t>(given.get<double>()));
  if (given.is_primitive())
    call.node.place.refuse(fmt::format("{} has {}, which is no value of TLA+ within 64 bits", where, given.dump()));
  std::vector<Value> items;
  std::vector<std::pair<std::string, Value>> fields;
  for (auto item = given.begin(); item != given.end(); ++item) {
    Value made = value_of_json(call, *item, where);
    if (given.is_array())
      items.push_back(made);
    else
      fields.emplace_back(item.key(), made);
  }
  return given.is_array() ? call.sequence(items) : call.record(fields);
}

Value read_json(const NativeCall& call) {
  const std::string& file = call.text(0);
  return value_of_json(call, support::parse_json(text_of_input(call, file), file), file);
}

Value read_json_lines(const NativeCall& call) {
  const std::string text = text_of_input(call, call.text(0));
  std::vector<Value> items;
  std::size_t number = 0;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string where = fmt::format("{}:{}", call.text(0), ++number);
    if (const std::string_view line = support::trim(support::take_line(rest)); !line.empty())
      items.push_back(value_of_json(call, support::parse_json(line, where), where));
  }
  return call.sequence(items);
}

std::string json_of_value(const Spec& spec, Value value) {
  if (value->kind == Kind::kBoolean) return value->number != 0 ? "true" : "false";
  if (value->kind == Kind::kInteger) return std::to_string(value->number);
  if (value->kind < Kind::kSet) return support::write_json(value->text);
  const bool is_list = value->kind == Kind::kSet || value->is_sequence();
  std::vector<std::string> parts;
  for (Value key : value->keys) {
    std::string& part = parts.emplace_back();
    if (!is_list) part = support::write_json(key->kind == Kind::kString ? key->text : to_text(spec, key)) + ":";
    part += json_of_value(spec, value->kind == Kind::kSet ? key : value->at(key));
  }
  return fmt::format("{}{}{}", is_list ? '[' : '{', fmt::join(parts, ","), is_list ? ']' : '}');
}

Value to_json_text(const NativeCall& call) {
  return call.spec.values.string(json_of_value(call.spec, call.args[0]));
}

// TLC numbers the items of a sequence from 0 here.
Value to_json_object(const NativeCall& call) {
  if (!call.expect(Kind::kFunction, call.args[0])->is_sequence()) return to_json_text(call);
  std::vector<std::string> parts;
  for (Value item : call.items(0))
    parts.push_back(fmt::format("\"{}\":{}", parts.size(), json_of_value(call.spec, item)));
  return call.spec.values.string(fmt::format("{{{}}}", fmt::join(parts, ",")));
}

Value write_json_file(const NativeCall& call) {
  return write_output(call, call.text(0), json_of_value(call.spec, call.expect(Kind::kFunction, call.args[1])),
                      std::ios::out);
}

std::string json_lines_of(const Spec& spec, const std::vector<Value>& items) {
  std::string text;
  for (Value item : items) text += json_of_value(spec, item) + "\n";
  return text;
}

Value write_json_lines(const NativeCall& call) {
  return write_output(call, call.text(0), json_lines_of(call.spec, call.items(1)), std::ios::out);
}

// Of Java's formats, %s, %2$s, %n and %%.
Value write_csv_line(const NativeCall& call) {
  const std::vector<Value>& given = call.items(1);
  std::string line;
  std::size_t next = 0;
  for (std::string_view rest = call.text(0); !rest.empty(); rest.remove_prefix(1)) {
    if (rest[0] != '%') {
      line += rest[0];
      continue;
    }
    rest.remove_prefix(1);
    if (rest.starts_with('%') || rest.starts_with('n')) {
      line += rest[0] == 'n' ? '\n' : '%';
      continue;
    }
    std::size_t position = 0;
    rest.remove_prefix(
        static_cast<std::size_t>(std::from_chars(rest.data(), rest.data() + rest.size(), position).ptr - rest.data()));
    if (!rest.starts_with(position == 0 ? "s" : "$s"))
      call.node.place.refuse("expected only %s, %1$s, %n and %% in a template");
    if (position == 0)
      position = ++next;
    else
      rest.remove_prefix(1);
    if (position > given.size()) throw NativeCall::NoResult{fmt::format("the template has no argument {}", position)};
    line += to_text(call.spec, given[position - 1]);
  }
  return write_output(call, call.text(2), line + "\n", std::ios::app);
}

Value write_csv_record(const NativeCall& call) {
  std::vector<std::string> names;
  std::vector<std::string> cells;
  for (Value key : call.expect(Kind::kFunction, call.args[0])->keys) {
    names.push_back(call.expect(Kind::kString, key)->text);
    cells.push_back(to_text(call.spec, call.args[0]->at(key)));
  }
  const auto line = [&](const std::vector<std::string>& parts) {
    return fmt::format("{}\n", fmt::join(parts, call.text(1)));
  };
  const bool has_header = call.expect(Kind::kBoolean, call.args[2]) == call.yes();
  return write_output(call, call.text(3), (has_header ? line(names) : "") + line(cells), std::ios::app);
}

// As in TLC, a missing file has none.
std::vector<std::string> lines_of_csv(const NativeCall& call, const std::string& file) {
  std::error_code ignored;
  const std::string text = std::filesystem::exists(file, ignored) ? text_of_input(call, file) : "";
  std::vector<std::string> lines;
  for (std::string_view rest = text; !rest.empty();) lines.emplace_back(support::take_line(rest));
  return lines;
}

Value read_csv(const NativeCall& call) {
  const std::string& separator = call.text(1);
  std::vector<Value> rows;
  for (const std::string& line : lines_of_csv(call, call.text(2))) {
    std::vector<std::pair<std::string, Value>> fields;
    std::size_t start = 0;
    for (Value column : call.items(0)) {
      if (start > line.size())
        call.node.place.refuse(fmt::format("{}:{} has too few columns", call.text(2), rows.size() + 1));
      const std::size_t end = std::min(line.find(separator, start), line.size());
      fields.emplace_back(call.expect(Kind::kString, column)->text,
                          call.spec.values.string(line.substr(start, end - start)));
      start = end + separator.size();
    }
    rows.push_back(call.record(fields));
  }
  return call.sequence(rows);
}

Value count_csv_lines(const NativeCall& call) {
  return call.spec.values.integer(std::ssize(lines_of_csv(call, call.text(0))));
}

// IOUtils reports on a text file as on a command.
Value report_on_file(const NativeCall& call, int status, std::string_view text, std::string_view error) {
  Values& values = call.spec.values;
  return call.record(
      {{"exitValue", values.integer(status)}, {"stdout", values.string(text)}, {"stderr", values.string(error)}});
}

// (value, file, options), where "openOptions" has those of Java.
Value write_in_format(const NativeCall& call) {
  const auto option = [&](std::string_view name) {
    Value found = call.expect(Kind::kFunction, call.args[2])->at(call.spec.values.string(name));
    if (found == nullptr) call.node.place.refuse(fmt::format("expected the option {}", name));
    return found;
  };
  const std::string& format = option("format")->text;
  if ((format != "TXT" && format != "NDJSON") || option("charset")->text != "UTF-8")
    call.node.place.refuse(R"(expected the format "TXT" or "NDJSON", and the charset "UTF-8")");
  std::ios::openmode mode = std::ios::out;
  for (Value one : option("openOptions")->items) {
    if (one->text == "APPEND")
      mode = std::ios::app;
    else if (one->text != "WRITE" && one->text != "CREATE" && one->text != "TRUNCATE_EXISTING")
      call.node.place.refuse("expected WRITE, CREATE, APPEND or TRUNCATE_EXISTING, found " + to_text(call.spec, one));
  }
  if (format == "NDJSON") return write_output(call, call.text(1), json_lines_of(call.spec, call.items(0)), mode);
  write_output(call, call.text(1), call.text(0), mode);
  return report_on_file(call, 0, "", "");
}

// As in TLC, a failure is a result.
Value read_plain_text(const NativeCall& call) {
  Values& values = call.spec.values;
  Value options = call.expect(Kind::kFunction, call.args[1]);
  if (options->at(values.string("format")) != values.string("TXT") ||
      options->at(values.string("charset")) != values.string("UTF-8"))
    call.node.place.refuse(R"(expected the format "TXT" and the charset "UTF-8")");
  try {
    return report_on_file(call, 0, support::read_text_file(call.text(0), kMostInputMib), "");
  } catch (const InputError& error) {
    return report_on_file(call, 1, "", error.what());
  }
}

Value read_environment(const NativeCall& call) {
  std::vector<std::pair<std::string, Value>> fields;
  for (char** entry = environ; *entry != nullptr; ++entry)
    if (const std::string_view text = *entry; text.find('=') != std::string_view::npos)
      fields.emplace_back(text.substr(0, text.find('=')), call.spec.values.string(text.substr(text.find('=') + 1)));
  return call.record(fields);
}

// The error of an ordinary record would show the other variables, which may be secret.
Value read_environment_variable(const NativeCall& call) {
  const char* found = secure_getenv(call.text(0).c_str());
  if (found == nullptr) throw NativeCall::NoResult{"the environment has no variable " + call.text(0)};
  return call.spec.values.string(found);
}

Value number_of_text(const NativeCall& call) {
  const std::string& text = call.text(0);
  const char* const end = text.data() + text.size();
  std::int64_t number = 0;
  const auto [rest, error] = std::from_chars(text.data() + (text.starts_with('+') ? 1 : 0), end, number);
  if (error != std::errc() || rest != end) throw NativeCall::NoResult{fmt::format("\"{:.100}\" is no number", text)};
  return call.spec.values.integer(number);
}

Value padded_with_zeros(const NativeCall& call) {
  constexpr std::int64_t kWidest = 1000;  // it is meant for the names of files
  if (call.number(1) > kWidest) throw NativeCall::NoResult{"the width exceeds 1,000"};
  return call.spec.values.string(fmt::format("{:0>{}}", call.number(0), std::max<std::int64_t>(call.number(1), 1)));
}

constexpr Native kFileNatives[] = {{"Json", "ToJson", 1, Effect::kNone, to_json_text},
                                   {"Json", "ToJsonArray", 1, Effect::kNone, to_json_text},
                                   {"Json", "ToJsonObject", 1, Effect::kNone, to_json_object},
                                   {"Json", "JsonDeserialize", 1, Effect::kReads, read_json},
                                   {"Json", "ndJsonDeserialize", 1, Effect::kReads, read_json_lines},
                                   {"Json", "JsonSerialize", 2, Effect::kWrites, write_json_file},
                                   {"Json", "ndJsonSerialize", 2, Effect::kWrites, write_json_lines},
                                   {"CSV", "CSVWrite", 3, Effect::kWrites, write_csv_line},
                                   {"CSV", "CSVWriteRecord", 4, Effect::kWrites, write_csv_record},
                                   {"CSV", "CSVRead", 3, Effect::kReads, read_csv},
                                   {"CSV", "CSVRecords", 1, Effect::kReads, count_csv_lines},
                                   {"IOUtils", "Serialize", 3, Effect::kWrites, write_in_format},
                                   {"IOUtils", "Deserialize", 2, Effect::kReads, read_plain_text},
                                   {"IOUtils", "IOEnv", 0, Effect::kNone, read_environment},
                                   {"", "Environment", 1, Effect::kReads, read_environment_variable},
                                   {"IOUtils", "atoi", 1, Effect::kNone, number_of_text},
                                   {"IOUtils", "zeroPadN", 2, Effect::kNone, padded_with_zeros}};

}  // namespace

std::span<const Native> file_natives() {
  return kFileNatives;
}

}  // namespace parley::finite

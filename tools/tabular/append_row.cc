#include "tabular/append_row.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "sql/types/io.h"
#include "sql/types/json/json.h"
#include "tabular/number.h"

namespace steno::tabular {
namespace {

void AppendEscaped(std::string_view text, std::string* out) {
  for (const char c : text) {
    switch (c) {
      case '\\':
        *out += "\\\\";
        break;
      case '\t':
        *out += "\\t";
        break;
      case '\n':
        *out += "\\n";
        break;
      case '\r':
        *out += "\\r";
        break;
      default:
        *out += c;
    }
  }
}

std::optional<std::string> NumberFor(const Column& column, char decimal, std::string_view text) {
  std::optional<Measure> measure;
  if (!column.unit.empty()) {
    measure = SplitUnit(text);
    if (!measure.has_value() || measure->unit != column.unit) return std::nullopt;
    text = measure->number;
  }
  std::optional<Number> number = ReadNumber(text, decimal);
  if (!number.has_value()) return std::nullopt;
  const bool integer = column.type.id == sql::TypeId::kInt2 ||
                       column.type.id == sql::TypeId::kInt4 || column.type.id == sql::TypeId::kInt8;
  const size_t point = number->text.find('.');
  if (integer && number->whole && point != std::string::npos) number->text.resize(point);
  return std::move(number->text);
}

std::optional<std::string> MomentFor(const Column& column, std::string_view text) {
  std::optional<Moment> moment = ReadMoment(text, column.dates);
  const bool only_date = column.type.id == sql::TypeId::kDate;
  if (!moment.has_value() || (only_date && moment->has_time)) return std::nullopt;
  return std::move(moment->text);
}

// The value as a query will show it.
std::string Shown(const Column& column, const sql::Datum& datum, const std::string& value) {
  if (column.type.id != sql::TypeId::kBool) {
    const auto text = sql::TextOut(column.type, datum);
    return text.has_value() ? *text : value;
  }
  return datum.as_bool() ? "true" : "false";
}

// In a JSON column, a JSON file's string stays a string, unless it holds an object or an array.
bool StaysJsonString(const Column& column, const Field& field) {
  const std::string_view text = TrimValue(field.text);
  return (column.type.id == sql::TypeId::kJson || column.type.id == sql::TypeId::kJsonb) &&
         field.kind == Field::Kind::kQuoted && !text.starts_with('{') && !text.starts_with('[');
}

// Sets *value to the field as SQL writes it. What is wrong with it, or empty.
std::string Convert(const Column& column, const Field& field, bool from_json, int64_t line,
                    Rewrites* rewrites, std::string* value) {
  const std::string_view text = TrimValue(field.text);
  std::optional<std::string> read;
  if (HoldsNumbers(column)) {
    read = NumberFor(column, field.kind == Field::Kind::kNumber ? '.' : column.decimal, text);
  } else if (HoldsMoments(column)) {
    read = MomentFor(column, text);
  } else if (from_json && StaysJsonString(column, field)) {
    sql::AppendJsonString(field.text, &read.emplace());
  } else {
    read = HoldsText(column) ? field.text : std::string(text);
  }
  if (!column.enum_labels.empty() && std::ranges::count(column.enum_labels, text) == 0) {
    return fmt::format("\"{}\" is not a label of its enum", field.text);
  }
  if (!read.has_value()) {
    return fmt::format("\"{}\" is no {}", field.text, sql::FormatType(column.type));
  }
  *value = std::move(*read);
  // The server would say the same, and end the whole load.
  const bool any_text = column.type.id == sql::TypeId::kText;
  if (any_text || sql::IsOwnType(column.type.id) || sql::FindType(column.type.id) == nullptr) {
    rewrites->Compare(column, field, *value, line);
    return {};
  }
  const auto parsed = sql::TextIn(column.type, *value);
  if (!parsed.has_value()) return parsed.error().message;
  if (rewrites->Wants(column))
    rewrites->Compare(column, field, Shown(column, *parsed, *value), line);
  return {};
}

// Whether the empty string is a value of the column's type, as for bytea, hstore and ltree.
bool HasEmptyValue(const Column& column) {
  return !HoldsNumbers(column) && !HoldsMoments(column) && !sql::IsOwnType(column.type.id) &&
         sql::FindType(column.type.id) != nullptr && sql::TextIn(column.type, "").has_value();
}

bool IsMissing(const Column& column, const Field& field, bool from_json) {
  if (from_json && StaysJsonString(column, field)) return false;
  if (field.kind == Field::Kind::kMissing) return true;
  if (HoldsText(column)) return false;  // "" is an empty text, as in PostgreSQL's CSV
  if (field.text.empty() && HasEmptyValue(column)) return false;
  const std::string_view text = TrimValue(field.text);
  return (text.empty() || MeansMissing(text)) && std::ranges::count(column.enum_labels, text) == 0;
}

}  // namespace

std::string AppendRow(const Row& row, const Proposal& proposal, size_t width, Rewrites* rewrites,
                      std::string* out) {
  if (width > 0 && row.fields.size() != width) {
    return fmt::format("it has {} instead of {} fields", row.fields.size(), width);
  }
  const bool from_json = width == 0;
  const size_t before = out->size();
  std::string value;
  for (const Column& column : proposal.columns) {
    if (&column != proposal.columns.data()) *out += '\t';
    // Objects may end before the last column.
    if (column.field >= row.fields.size() ||
        IsMissing(column, row.fields[column.field], from_json)) {
      if (column.field < row.fields.size()) {
        rewrites->Compare(column, row.fields[column.field], std::nullopt, row.line);
      }
      *out += "\\N";
      continue;
    }
    const std::string problem =
        Convert(column, row.fields[column.field], from_json, row.line, rewrites, &value);
    if (!problem.empty()) {
      out->resize(before);
      return fmt::format("column \"{}\": {}", column.called, problem);
    }
    AppendEscaped(value, out);
  }
  *out += '\n';
  return {};
}

}  // namespace steno::tabular

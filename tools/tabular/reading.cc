#include "tabular/reading.h"

#include <fmt/format.h>

#include "tabular/moment.h"
#include "tabular/number.h"

namespace steno::tabular {
namespace {

std::string Place(const Example& example, const std::string& column) {
  return fmt::format("line {}, column \"{}\"", example.line, column);
}

const Example& WhereTheyDiffer(const ColumnFacts& column, Way way) {
  const bool number = way == Way::kPointNumber || way == Way::kCommaNumber;
  return number ? column.decimal_matters() : column.order_matters();
}

std::string DateText(const std::string& text, DateOrder order) {
  const std::optional<Moment> moment = ReadMoment(text, order);
  return moment.has_value() ? moment->text : std::string();
}

std::string NumberText(const std::string& text, char decimal) {
  const std::optional<Number> number = ReadNumber(text, decimal);
  return number.has_value() ? number->text : std::string();
}

}  // namespace

WayChooser::WayChooser(Way first, Way second, std::optional<Way> told,
                       const std::vector<ColumnFacts>& columns, char separator)
    : first_(first), second_(second), known_(told) {
  bool agree = true;
  for (const ColumnFacts& column : columns) {
    if (!column.NearlyAll(first) && !column.NearlyAll(second)) continue;
    if (column.has_identifiers() || column.MayHoldLists(separator)) continue;
    const std::optional<Way> proven = ProvenBy(column);
    if (!proven.has_value()) continue;
    agree = agree && (!usual_.has_value() || *usual_ == *proven);
    usual_ = proven;
  }
  if (!agree) usual_.reset();
}

std::optional<Way> WayChooser::ProvenBy(const ColumnFacts& column) const {
  const int64_t first = column.readable(first_);
  const int64_t second = column.readable(second_);
  if (first == second) return std::nullopt;
  return first > second ? first_ : second_;
}

std::optional<Way> WayChooser::Choose(const ColumnFacts& column) const {
  if (known_.has_value()) return known_;
  if (const std::optional<Way> proven = ProvenBy(column)) return proven;
  if (WhereTheyDiffer(column, first_).line == 0) return first_;
  return usual_;
}

Question AskForDecimal(const Example& example, const std::string& column) {
  return {.example = example.text,
          .place = Place(example, column),
          .answers = {{"decimal", "point", NumberText(example.text, '.')},
                      {"decimal", "comma", NumberText(example.text, ',')}}};
}

Question AskForDates(const Example& example, const std::string& column) {
  return {.example = example.text,
          .place = Place(example, column),
          .answers = {{"dates", "day-first", DateText(example.text, DateOrder::kDayFirst)},
                      {"dates", "month-first", DateText(example.text, DateOrder::kMonthFirst)}}};
}

}  // namespace steno::tabular

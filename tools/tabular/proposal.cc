#include "tabular/proposal.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "sql/parser/parser.h"
#include "tabular/names.h"
#include "tabular/reading.h"

namespace steno::tabular {
namespace {

using sql::TypeId;

// Finds types and ways of the columns, one after the other, and gathers the questions: one a flag.
class Proposer {
 public:
  Proposer(const Survey& survey, const ProposalOptions& options)
      : skips_errors_(options.skips_errors),
        dates_told_(options.dates.has_value()),
        decimal_told_(options.decimal.has_value()),
        separator_(survey.separator),
        dates_(Way::kDayFirst, Way::kMonthFirst, DatesTold(options), survey.columns, separator_),
        decimal_(Way::kPointNumber, Way::kCommaNumber, DecimalTold(options), survey.columns,
                 separator_) {}

  void SetDates(const ColumnFacts& facts, Column* column) {
    const std::optional<Way> way = dates_.Choose(facts);
    if (!way.has_value()) Ask(AskForDates(facts.order_matters(), column->called));
    column->dates = way == Way::kMonthFirst ? DateOrder::kMonthFirst : DateOrder::kDayFirst;
  }
  void SetDecimal(const ColumnFacts& facts, Column* column) {
    const std::optional<Way> way = decimal_.Choose(facts);
    if (!way.has_value()) Ask(AskForDecimal(facts.decimal_matters(), column->called));
    column->decimal = way == Way::kCommaNumber ? ',' : '.';
    column->unit = facts.unit();
  }
  void SetType(const ColumnFacts& facts, Column* column);
  std::vector<Question> TakeQuestions() { return std::move(questions_); }
  std::vector<std::string> TakeRemarks() { return std::move(remarks_); }

 private:
  static std::optional<Way> DatesTold(const ProposalOptions& options) {
    if (!options.dates.has_value()) return std::nullopt;
    return *options.dates == DateOrder::kDayFirst ? Way::kDayFirst : Way::kMonthFirst;
  }
  static std::optional<Way> DecimalTold(const ProposalOptions& options) {
    if (!options.decimal.has_value()) return std::nullopt;
    return *options.decimal == '.' ? Way::kPointNumber : Way::kCommaNumber;
  }
  void Ask(Question question) {
    const auto same = [&](const Question& other) {
      return other.answers[0].flag == question.answers[0].flag;
    };
    if (std::none_of(questions_.begin(), questions_.end(), same)) {
      questions_.push_back(std::move(question));
    }
  }

  bool KeepsAsText(const ColumnFacts& facts, Way one, Way other, std::string_view noun,
                   const Column& column);

  const bool skips_errors_;
  const bool dates_told_;
  const bool decimal_told_;
  const char separator_;
  const WayChooser dates_;
  const WayChooser decimal_;
  std::vector<Question> questions_;
  std::vector<std::string> remarks_;
};

// Returns true, with a remark, if some value can be read in neither way and must not be lost.
bool Proposer::KeepsAsText(const ColumnFacts& facts, Way one, Way other, std::string_view noun,
                           const Column& column) {
  if (skips_errors_ || facts.All(one) || facts.All(other)) return false;
  const Way likelier = facts.readable(one) >= facts.readable(other) ? one : other;
  const Example& example = facts.against(likelier)[0];
  remarks_.push_back(
      fmt::format("line {}, column \"{}\": {} is not a {} like most values, so the column is text; "
                  "--skip-errors=FILE sets such rows aside instead",
                  example.line, column.called, Excerpt(example.text), noun));
  return true;
}

void Proposer::SetType(const ColumnFacts& facts, Column* column) {
  const auto nearly = [&](Way one, Way other) {
    return facts.NearlyAll(one) || facts.NearlyAll(other);
  };
  TypeId type = TypeId::kText;
  if (facts.All(Way::kJson)) {
    type = TypeId::kJsonb;
  } else if (facts.all_yes_or_no()) {
    type = TypeId::kBool;
  } else if (facts.All(Way::kUuid)) {
    type = TypeId::kUuid;
  } else if (facts.has_codes() || facts.has_identifiers() ||
             (facts.has_versions() && !dates_told_)) {
    type = TypeId::kText;
  } else if (nearly(Way::kDayFirst, Way::kMonthFirst)) {
    if (KeepsAsText(facts, Way::kDayFirst, Way::kMonthFirst, "date", *column)) return;
    // Some with a zone and some without are not points on one line.
    if (facts.has_zones() && !facts.all_have_zones()) return;
    type = facts.has_zones()   ? TypeId::kTimestampTz
           : facts.has_times() ? TypeId::kTimestamp
                               : TypeId::kDate;
    SetDates(facts, column);
  } else if (facts.NearlyAll(Way::kTime)) {
    if (KeepsAsText(facts, Way::kTime, Way::kTime, "time", *column)) return;
    type = TypeId::kTime;
  } else if (nearly(Way::kPointNumber, Way::kCommaNumber) && !facts.has_other_units()) {
    if (KeepsAsText(facts, Way::kPointNumber, Way::kCommaNumber, "number", *column)) return;
    if (facts.MayHoldLists(separator_) && !decimal_told_ &&
        decimal_.of_file() != Way::kCommaNumber) {
      remarks_.push_back(
          fmt::format("column \"{}\" mixes integers with values that have commas, so it is text; "
                      "--decimal reads them as numbers",
                      column->called));
      return;
    }
    SetDecimal(facts, column);
    const Way way = column->decimal == '.' ? Way::kPointNumber : Way::kCommaNumber;
    type = facts.all_whole(way) ? TypeId::kInt8 : TypeId::kNumeric;
  } else if (const UnitCount& units = facts.units();
             units.values * 2 > facts.values() && units.exception.line > 0) {
    remarks_.push_back(fmt::format(
        "line {}, column \"{}\": {} is not a number in {} like most values, so the column is text",
        units.exception.line, column->called, Excerpt(units.exception.text), Excerpt(units.unit)));
  }
  column->type = {type};
}

// By its name in the file or in the table.
const Column* FindColumn(const std::vector<Column>& columns, const std::string& name) {
  const auto found = std::find_if(columns.begin(), columns.end(), [&](const Column& column) {
    return name == column.name || name == column.called;
  });
  return found == columns.end() ? nullptr : &*found;
}

std::string NoColumn(std::string_view flag, std::string_view name,
                     const std::vector<Column>& columns) {
  std::string known;
  for (const Column& column : columns) known += (known.empty() ? "" : ", ") + column.name;
  return fmt::format("--{}={}: there is no such column; there are {}", flag, name, known);
}

// Whether the column has no name, and no value but for words such as NA.
bool MayBeFiller(const Survey& survey, size_t field) {
  return survey.names[field].empty() && survey.columns[field].values() == 0;
}

// Columns that have neither a name nor a value come from separators at the ends of lines.
std::vector<Column> ColumnsOf(const Survey& survey) {
  const std::vector<std::string> names = MakeNames(survey.names);
  std::vector<Column> columns;
  for (size_t i = 0; i < survey.columns.size(); ++i) {
    if (MayBeFiller(survey, i) && survey.columns[i].word_for_missing().line == 0) continue;
    Column column{.field = i, .name = names[i], .called = survey.names[i], .unit = {}};
    if (column.called.empty()) column.called = names[i];
    if (i < survey.units.size()) column.common_unit = survey.units[i];
    columns.push_back(std::move(column));
  }
  return columns;
}

bool HoldsWords(const ExistingColumn& column) {
  const sql::TypeInfo* const type = sql::FindType(column.type.id);
  return !column.enum_labels.empty() ||
         (type != nullptr && type->category == sql::TypeCategory::kString);
}

// Higher is closer; 0 is no match. `is_taken`: an earlier field is loaded into `name`.
int NameSimilarity(const Column& column, const std::string& name, bool is_taken) {
  if (name == column.called) return 4;
  if (!is_taken && absl::EqualsIgnoreCase(name, column.called)) return 3;
  if (name == column.name) return 2;
  return MakeName(name) == column.name ? 1 : 0;
}

std::vector<const ExistingColumn*> ClosestByName(const Column& column,
                                                 const std::vector<ExistingColumn>& existing,
                                                 const std::set<std::string>& taken) {
  std::vector<const ExistingColumn*> closest;
  int best = 1;
  for (const ExistingColumn& one : existing) {
    const int similarity = NameSimilarity(column, one.name, taken.contains(one.name));
    if (similarity < best) continue;
    if (std::exchange(best, similarity) < similarity) closest.clear();
    closest.push_back(&one);
  }
  return closest;
}

}  // namespace

bool HoldsNumbers(const Column& column) {
  const sql::TypeInfo* const type = sql::FindType(column.type.id);
  return type != nullptr && type->category == sql::TypeCategory::kNumeric;
}

bool HoldsMoments(const Column& column) {
  const sql::TypeInfo* const type = sql::FindType(column.type.id);
  return type != nullptr && type->category == sql::TypeCategory::kDateTime;
}

bool HoldsText(const Column& column) {
  const sql::TypeInfo* const type = sql::FindType(column.type.id);
  return type != nullptr && type->category == sql::TypeCategory::kString;
}

std::string ProposeTable(const Survey& survey, const ProposalOptions& options, Proposal* proposal) {
  proposal->columns = ColumnsOf(survey);
  if (proposal->columns.empty()) return "there is no table in it";
  std::set<const Column*> texts;
  for (const std::string& name : options.text) {
    texts.insert(FindColumn(proposal->columns, name));
    if (texts.contains(nullptr)) return NoColumn("text", name, proposal->columns);
  }
  Proposer proposer(survey, options);
  for (Column& column : proposal->columns) {
    if (!texts.contains(&column)) proposer.SetType(survey.columns[column.field], &column);
  }
  proposal->questions = proposer.TakeQuestions();
  proposal->remarks = proposer.TakeRemarks();
  proposal->key.clear();
  if (options.key.has_value()) {
    for (const std::string& name : *options.key) {
      const Column* const column = FindColumn(proposal->columns, name);
      if (column == nullptr) return NoColumn("key", name, proposal->columns);
      proposal->key.push_back(column->name);
    }
    return {};
  }
  const Column& first = proposal->columns[0];
  const bool numbers_rows = first.type.id == TypeId::kInt8 && survey.columns[first.field].ascends();
  if (numbers_rows) proposal->key = {first.name};
  return {};
}

std::string FitIntoTable(const Survey& survey, const ProposalOptions& options,
                         const std::vector<ExistingColumn>& existing, Proposal* proposal) {
  proposal->columns = ColumnsOf(survey);
  Proposer proposer(survey, options);
  const bool named = std::any_of(survey.names.begin(), survey.names.end(),
                                 [](const std::string& name) { return !name.empty(); });
  proposal->remarks.clear();
  std::erase_if(proposal->columns, [&](const Column& column) {
    return MayBeFiller(survey, column.field) &&
           (named || column.field >= existing.size() || !HoldsWords(existing[column.field]));
  });
  std::set<std::string> taken;
  for (Column& column : proposal->columns) {
    std::vector<const ExistingColumn*> matches;
    if (named) {
      matches = ClosestByName(column, existing, taken);
    } else if (column.field < existing.size()) {
      matches = {&existing[column.field]};
    }
    if (matches.size() != 1) {
      return fmt::format("table \"{}\" has {} for \"{}\"", proposal->table,
                         matches.empty() ? "no column" : "several columns", column.called);
    }
    const ExistingColumn* const found = matches[0];
    if (named && MakeName(found->name) != MakeName(column.called)) {
      proposal->remarks.push_back(
          fmt::format("column \"{}\" is loaded into \"{}\" because of its position", column.called,
                      found->name));
    }
    taken.insert(found->name);
    column.name = found->name;
    column.type = found->type;
    column.enum_labels = found->enum_labels;
    const ColumnFacts& facts = survey.columns[column.field];
    if (HoldsNumbers(column)) proposer.SetDecimal(facts, &column);
    if (HoldsMoments(column)) proposer.SetDates(facts, &column);
  }
  proposal->questions = proposer.TakeQuestions();
  for (std::string& remark : proposer.TakeRemarks()) proposal->remarks.push_back(std::move(remark));
  return {};
}

std::string CreateStatements(const Proposal& proposal) {
  const std::string table = sql::QuoteIdentifier(proposal.table);
  std::string out = "CREATE TABLE " + table + " (\n";
  std::string comments;
  for (size_t i = 0; i < proposal.columns.size(); ++i) {
    const Column& column = proposal.columns[i];
    const std::string name = sql::QuoteIdentifier(column.name);
    const bool last = i + 1 == proposal.columns.size() && proposal.key.empty();
    out += fmt::format("  {} {}{}\n", name, sql::FormatType(column.type), last ? "" : ",");
    std::string unit = column.unit.empty() ? column.common_unit : column.unit;
    if (unit.empty()) continue;
    for (size_t at = 0; (at = unit.find('\'', at)) != std::string::npos; at += 2)
      unit.insert(at, "'");
    comments += fmt::format("COMMENT ON COLUMN {}.{} IS 'in {}';\n", table, name, unit);
  }
  if (!proposal.key.empty()) {
    std::string key;
    for (const std::string& name : proposal.key) {
      key += (key.empty() ? "" : ", ") + sql::QuoteIdentifier(name);
    }
    out += "  PRIMARY KEY (" + key + ")\n";
  }
  return out + ");\n" + comments;
}

}  // namespace steno::tabular

#include "import/import.h"

#include <fmt/format.h>

#include <charconv>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "import/dialogue.h"
#include "import/input.h"
#include "import/refused_rows.h"
#include "shell/copy_data.h"
#include "sql/parser/parser.h"
#include "tabular/names.h"
#include "tabular/rows_as_copy.h"

namespace steno::import {
namespace {

constexpr int kFailed = 1;
constexpr int kUndecided = 2;
constexpr std::string_view kTableExists = "42P07";

// The line of COPY's data that an error names: Steno does in its detail, PostgreSQL in its context.
int64_t CopiedLineOf(const PGresult* result) {
  constexpr std::string_view kMark = ", line ";
  for (const int part : {PG_DIAG_MESSAGE_DETAIL, PG_DIAG_CONTEXT}) {
    const char* const field = PQresultErrorField(result, part);
    const std::string_view text = field == nullptr ? "" : field;
    const size_t at = text.rfind("COPY ");
    const size_t mark = at == std::string_view::npos ? at : text.find(kMark, at);
    if (mark == std::string_view::npos) continue;
    int64_t line = 0;
    std::from_chars(text.data() + mark + kMark.size(), text.data() + text.size(), line);
    return line;
  }
  return 0;
}

// How the file was read, in a line.
std::string Describe(const tabular::Source& source) {
  if (source.is_json()) return fmt::format("{}, JSON", source.encoding());
  const tabular::Layout& layout = source.layout();
  const char separator = layout.dialect.separator;
  return fmt::format(
      "{}, separated by {}, {}", source.encoding(),
      separator == '\t' ? "tabs" : fmt::format("'{}'", separator),
      layout.has_names ? fmt::format("names in line {}", layout.first_line) : "without names");
}

std::filesystem::path UncompressedName(const std::string& file) {
  const std::filesystem::path path(file);
  return path.extension() == ".gz" ? path.stem() : path;
}

sql::Type ParseType(const std::string& oid, const std::string& modifier) {
  return {static_cast<sql::TypeId>(std::stoll(oid)), std::stoi(modifier)};
}

// Adds up to positions, from which CopyProgress wants the differences.
class Progress {
 public:
  explicit Progress(size_t total) : shown_(static_cast<int64_t>(total)) {}
  void MoveTo(size_t position) {
    shown_.Add(static_cast<int64_t>(position - position_));
    position_ = position;
  }

 private:
  shell::CopyProgress shown_;
  size_t position_ = 0;
};

// One import, in steps. Each gives an exit code, and has said why it is not 0.
class Importer {
 public:
  explicit Importer(ImportOptions options)
      : options_(std::move(options)), name_(options_.file == "-" ? "input" : options_.file) {}
  int Run();

 private:
  int OpenSource();
  int LookAtSource();
  int Connect();
  bool TakeHeaderByColumns();
  int Propose();
  int TryRows();
  int Load();

  int Fail(std::string_view text) const {
    std::fputs(fmt::format("steno import: {}: {}\n", name_, text).c_str(), stderr);
    return kFailed;
  }
  void Remark(std::string_view text) const {
    std::fputs(fmt::format("{}: {}\n", name_, text).c_str(), stderr);
  }
  int Decide(const std::vector<tabular::Question>& questions);
  std::string FindTable();
  std::string ResolveType(tabular::ExistingColumn* column);
  std::string CopyStatement() const;
  // Sends the rows, unless one is refused that is not kept elsewhere. Whether all is well.
  bool SendRows();
  int Report(const PGresult* result) const;

  ImportOptions options_;
  const std::string name_;
  Input input_;
  tabular::Source source_;
  tabular::Survey survey_;
  tabular::Proposal proposal_;
  std::vector<tabular::ExistingColumn> existing_;
  shell::Connection connection_{shell::Connection::Use::kUser};
  RefusedRows refused_{name_};
  tabular::LineMap lines_;
  tabular::Rewrites rewrites_{options_.append};
  std::string source_error_;
};

int Importer::Decide(const std::vector<tabular::Question>& questions) {
  const bool can_ask = options_.file != "-" && IsWatched();
  for (const tabular::Question& question : questions) {
    if (!can_ask) {
      Fail(DescribeQuestion(question));
      continue;
    }
    const std::optional<tabular::Question::Answer> answer = Ask(question);
    if (!answer.has_value()) return kUndecided;
    SetAnswer(answer->flag, answer->value, &options_);
  }
  return can_ask ? 0 : kUndecided;
}

int Importer::OpenSource() {
  for (;;) {
    const std::string error = source_.Open(input_.bytes(), options_.source);
    if (!error.empty()) {
      Fail(error);
      return source_.needs_flag() ? kUndecided : kFailed;
    }
    if (TakeHeaderByColumns()) continue;
    if (!source_.question().has_value()) break;
    if (const int code = Decide({*source_.question()}); code != 0) return code;
  }
  const std::string extension = UncompressedName(options_.file).extension().string();
  const bool named_json = extension == ".json" || extension == ".jsonl" || extension == ".ndjson";
  if (named_json && !source_.is_json() && !options_.source.separator.has_value()) {
    return Fail("it does not begin with objects in JSON; --separator=, reads it as other text");
  }
  Remark(Describe(source_));
  for (const std::string& remark : source_.Remarks()) Remark(remark);
  return 0;
}

int Importer::LookAtSource() {
  for (;;) {
    Progress progress(source_.bytes());
    survey_ =
        LookAtRows(&source_, options_.margins, [&](size_t position) { progress.MoveTo(position); });
    if (!survey_.error.empty()) return Fail(survey_.error);
    if (!survey_.question.has_value()) break;
    if (const int code = Decide({*survey_.question}); code != 0) return code;
  }
  if (survey_.units_line != 0) {
    Remark(fmt::format("units in line {}: {} is not loaded; --no-units reads it as data",
                       survey_.units_line, tabular::Excerpt(survey_.units_text)));
  }
  if (survey_.total_line != 0) Remark(fmt::format("totals in line {}", survey_.total_line));
  return survey_.rows == 0 ? Fail("there are no rows in it") : 0;
}

int Importer::Connect() {
  options_.connection.program = "steno import";
  const std::string error = connection_.Open(options_.connection);
  if (!error.empty()) {
    std::fputs(("steno import: " + error).c_str(), stderr);
    return kFailed;
  }
  if (!options_.append) return 0;
  const std::string problem = FindTable();
  return problem.empty() ? 0 : Fail(problem);
}

std::string Importer::FindTable() {
  std::string oid;
  std::string error;
  if (!connection_.FindOid(sql::QuoteIdentifier(proposal_.table), "regclass", &oid, &error)) {
    return error;
  }
  shell::Table columns;
  const std::string query = fmt::format(
      "SELECT attname, atttypid, atttypmod FROM pg_catalog.pg_attribute "
      "WHERE attrelid = {} AND attnum > 0 AND NOT attisdropped ORDER BY attnum",
      oid);
  if (!connection_.Select(query, &columns, &error)) return error;
  for (const auto& row : columns.rows) {
    existing_.push_back({*row[0], ParseType(*row[1], *row[2])});
    error = ResolveType(&existing_.back());
    if (!error.empty()) return error;
  }
  return {};
}

// Replaces a domain by its base type, and reads the labels of an enum.
std::string Importer::ResolveType(tabular::ExistingColumn* column) {
  while (sql::IsOwnType(column->type.id)) {
    shell::Table found;
    std::string error;
    const std::string query = fmt::format(
        "SELECT typbasetype, typtypmod, enumlabel FROM pg_catalog.pg_type t "
        "LEFT JOIN pg_catalog.pg_enum ON enumtypid = t.oid WHERE t.oid = {}",
        static_cast<uint32_t>(column->type.id));
    if (!connection_.Select(query, &found, &error)) return error;
    for (const auto& row : found.rows) {
      if (row[2].has_value()) column->enum_labels.push_back(*row[2]);
    }
    if (found.rows.empty() || found.rows[0][0] == "0") break;
    column->type = ParseType(*found.rows[0][0], *found.rows[0][1]);
  }
  return {};
}

// A header such as 2023,2024 looks like data until it is compared with the table.
bool Importer::TakeHeaderByColumns() {
  if (!options_.append || source_.is_json() || source_.layout().has_names ||
      options_.source.has_names.has_value()) {
    return false;
  }
  tabular::Row first;
  if (!source_.NewReader()->Next(&first)) return false;
  std::set<std::string> names;
  for (const tabular::ExistingColumn& column : existing_) names.insert(column.name);
  for (const tabular::Field& field : first.fields) {
    if (names.erase(field.text) == 0 && names.erase(tabular::MakeName(field.text)) == 0) {
      return false;
    }
  }
  Remark(
      fmt::format("line {} names the table's columns; --header=off reads it as data", first.line));
  options_.source.header_line = first.line;
  // Several matching names also confirm the separator.
  if (first.fields.size() > 1) options_.source.separator = source_.layout().dialect.separator;
  return true;
}

int Importer::Propose() {
  for (;;) {
    const std::string error = options_.append
                                  ? FitIntoTable(survey_, options_.proposal, existing_, &proposal_)
                                  : ProposeTable(survey_, options_.proposal, &proposal_);
    if (!error.empty()) return Fail(error);
    if (proposal_.questions.empty()) break;
    if (const int code = Decide(proposal_.questions); code != 0) return code;
  }
  for (const std::string& remark : proposal_.remarks) Remark(remark);
  if (!options_.append) std::fputs(CreateStatements(proposal_).c_str(), stdout);
  std::fflush(stdout);
  return 0;
}

bool Importer::SendRows() {
  Progress progress(source_.bytes());
  bool sending = true;
  const auto stop = [&] { return refused_.count() > 0 && !refused_.are_kept(); };
  const tabular::RowEvents events = {
      .on_text =
          [&](std::string_view text) {
            // Without a connection the rows are tried alone. Those behind a refused one are, too.
            if (connection_.raw() == nullptr || options_.dry_run || stop()) return true;
            sending =
                !shell::CancelOnInterrupt::fired() &&
                PQputCopyData(connection_.raw(), text.data(), static_cast<int>(text.size())) == 1;
            return sending;
          },
      .on_refused = [&](const tabular::Row& row,
                        const std::string& problem) { refused_.Add(row, problem); },
      .on_position = [&](size_t position) { progress.MoveTo(position); }};
  source_error_ = CopyRows(source_, proposal_, events, &lines_, &rewrites_);
  return sending && source_error_.empty() && !stop();
}

int Importer::TryRows() {
  SendRows();
  refused_.Finish();
  for (const std::string& rewrite : rewrites_.Describe()) Remark(rewrite);
  std::fputs(fmt::format("{} rows can be loaded, {} cannot\n", survey_.rows - refused_.count(),
                         refused_.count())
                 .c_str(),
             stdout);
  return refused_.count() > 0 && options_.skip_errors.empty() ? kFailed : 0;
}

std::string Importer::CopyStatement() const {
  std::string columns;
  for (const tabular::Column& column : proposal_.columns) {
    columns += (columns.empty() ? "" : ", ") + sql::QuoteIdentifier(column.name);
  }
  return fmt::format("COPY {} ({}) FROM STDIN", sql::QuoteIdentifier(proposal_.table), columns);
}

int Importer::Report(const PGresult* result) const {
  std::string text = PQresultErrorMessage(result);
  while (text.ends_with('\n')) text.pop_back();
  const int64_t line = lines_.Find(CopiedLineOf(result));
  if (line > 0) text = fmt::format("line {}: {}", line, text);
  const char* const state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
  if (state != nullptr && state == kTableExists) {
    text += "\n--append adds the rows to it, --table=NAME makes another one";
  }
  return Fail(text);
}

// All of it is one message, and so one transaction.
int Importer::Load() {
  if (!options_.skip_errors.empty()) {
    std::error_code missing;
    if (options_.file != "-" &&
        std::filesystem::equivalent(options_.file, options_.skip_errors, missing)) {
      return Fail("--skip-errors would overwrite this file; name another one");
    }
    const std::string error = refused_.KeepIn(options_.skip_errors, source_);
    if (!error.empty()) return Fail(error);
  }
  int code = 0;
  std::string unwritten;
  std::string stored;  // the count of COPY, which is the last statement
  const std::string create = options_.append ? "" : CreateStatements(proposal_);
  connection_.Run(create + CopyStatement(), [&](const shell::Result& result) {
    const ExecStatusType status = PQresultStatus(result.get());
    if (status == PGRES_COPY_IN) {
      const bool sent = SendRows();
      // Before the commit, so that no row ends up in neither the table nor the file.
      unwritten = refused_.Finish();
      const bool complete = sent && unwritten.empty();
      PQputCopyEnd(connection_.raw(), complete ? nullptr : "the file was not read to its end");
    } else if (status == PGRES_COMMAND_OK) {
      stored = PQcmdTuples(result.get());
    } else if (code == 0) {
      code = kFailed;
      const bool own = refused_.count() > 0 && !refused_.are_kept();
      // What the server says then is what it was told.
      if (!own && source_error_.empty() && unwritten.empty()) Report(result.get());
    }
  });
  if (!source_error_.empty()) return Fail(source_error_);
  if (!unwritten.empty()) return Fail(unwritten + "; nothing was loaded");
  if (code == 0) {
    for (const std::string& rewrite : rewrites_.Describe()) Remark(rewrite);
    std::fputs(fmt::format("{}: {} rows loaded\n", proposal_.table, survey_.rows - refused_.count())
                   .c_str(),
               stdout);
    if (stored != std::to_string(survey_.rows - refused_.count())) {
      Remark(fmt::format("the table's triggers let only {} of them through", stored));
    }
  } else if (refused_.count() > 0 && !refused_.are_kept()) {
    Fail("nothing was loaded; --skip-errors=FILE puts such rows there, and loads the others");
  }
  return code;
}

int Importer::Run() {
  if (const std::string error = input_.Open(options_.file); !error.empty()) return Fail(error);
  proposal_.table = options_.table;
  if (proposal_.table.empty()) {
    proposal_.table = tabular::MakeName(UncompressedName(options_.file).stem().string());
  }
  if (proposal_.table.empty()) return Fail("--table=NAME has to name the table");
  // The columns of an existing table help to find the header.
  if (const int code = options_.append ? Connect() : 0; code != 0) return code;
  if (const int code = OpenSource(); code != 0) return code;
  if (const int code = LookAtSource(); code != 0) return code;
  if (!options_.dry_run && !options_.append) {
    if (const int code = Connect(); code != 0) return code;
  }
  if (const int code = Propose(); code != 0) return code;
  return options_.dry_run ? TryRows() : Load();
}

}  // namespace

bool SetAnswer(const std::string& flag, const std::string& value, ImportOptions* options) {
  tabular::ProposalOptions& proposal = options->proposal;
  if (flag == "separator") {
    options->source.separator = tabular::ParseSeparator(value);
    return options->source.separator.has_value();
  }
  if (flag == "header-line") return absl::SimpleAtoi(value, &options->source.header_line);
  if (flag == "quotes" && (value == "on" || value == "off")) {
    options->source.quotes = value == "on";
  } else if (flag == "units" && (value == "on" || value == "off")) {
    options->margins.has_units = value == "on";
  } else if (flag == "decimal" && (value == "point" || value == "comma")) {
    proposal.decimal = value == "point" ? '.' : ',';
  } else if (flag == "dates" && (value == "day-first" || value == "month-first")) {
    proposal.dates =
        value == "day-first" ? tabular::DateOrder::kDayFirst : tabular::DateOrder::kMonthFirst;
  } else if (flag == "header" && (value == "on" || value == "off")) {
    options->source.has_names = value == "on";
  } else if (flag == "total" && (value == "on" || value == "off")) {
    options->margins.has_total = value == "on";
  } else {
    return false;
  }
  return true;
}

int RunImport(ImportOptions options) {
  options.proposal.skips_errors = !options.skip_errors.empty();
  options.source.decimal_comma = options.proposal.decimal == ',';
  return Importer(std::move(options)).Run();
}

}  // namespace steno::import

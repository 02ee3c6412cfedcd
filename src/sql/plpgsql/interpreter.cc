#include "sql/plpgsql/interpreter.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "sql/plpgsql/domain_checks.h"
#include "sql/plpgsql/parser.h"
#include "sql/types/array_functions.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql::plpgsql {
namespace {

using Kind = Statement::Kind;

// Others that wait for the thread get it after so many.
constexpr int64_t kStepsAtOnce = 1000;

// As PostgreSQL's CONTEXT names the kinds, in the order of Statement::Kind.
std::string_view NameOf(const Statement& s) {
  constexpr std::string_view kNames[] = {"statement block",
                                         "assignment",
                                         "IF",
                                         "CASE",
                                         "LOOP",
                                         "WHILE",
                                         "FOR with integer loop variable",
                                         "FOR over SELECT rows",
                                         "FOR over cursor",
                                         "FOREACH over array",
                                         "EXIT",
                                         "CONTINUE",
                                         "RETURN",
                                         "RETURN NEXT",
                                         "RETURN QUERY",
                                         "RAISE",
                                         "ASSERT",
                                         "SQL statement",
                                         "CALL",
                                         "PERFORM",
                                         "EXECUTE",
                                         "GET DIAGNOSTICS",
                                         "OPEN",
                                         "FETCH",
                                         "MOVE",
                                         "CLOSE",
                                         "COMMIT",
                                         "ROLLBACK",
                                         "NULL"};
  if (s.kind == Kind::kForQuery && s.flag) return "FOR over EXECUTE statement";
  if (s.kind == Kind::kGetDiagnostics && s.flag) return "GET STACKED DIAGNOSTICS";
  return kNames[static_cast<size_t>(s.kind)];
}

bool IsStringLiteral(std::string_view text) {
  return text.starts_with('\'') && text.find('\'', 1) == text.size() - 1;
}

SqlStatus CheckIsRow(const Value& returned) {
  if (returned.value.is_null() || IsRowType(returned.type.id)) return {};
  return errors::DatatypeMismatch(
      "cannot return non-composite value from function returning composite type");
}

}  // namespace

std::string Interpreter::Where() const {
  std::string where = "PL/pgSQL function " + name_;
  if (at_ != nullptr) where += fmt::format(" line {}", at_->line);
  if (!phase_.empty()) return where + " " + phase_;
  return at_ == nullptr ? where : fmt::format("{} at {}", where, NameOf(*at_));
}

Task<SqlStatus> Interpreter::Run() {
  SqlStatus run = co_await RunBody();
  ReleaseCursors(run.has_value());
  if (run.has_value()) co_return run;
  SqlError error = std::move(run).error();
  AddContext(Where(), &error.context);
  co_return error;
}

Task<SqlStatus> Interpreter::RunBody() {
  SetFound(false);
  CO_ASSIGN_OR_RETURN(const Flow flow, co_await RunOne(&function_.body));
  if (flow == Flow::kReturn || !result_.returns_value || result_.returns_set) co_return SqlStatus();
  if (result_.is_void) co_return SqlStatus();
  at_ = nullptr;
  co_return errors::Make("2F005", result_.is_trigger
                                      ? "control reached end of trigger procedure without RETURN"
                                      : "control reached end of function without RETURN");
}

Task<Interpreter::Outcome> Interpreter::RunAll(const std::vector<Statement>* statements) {
  for (const Statement& s : *statements) {
    CO_ASSIGN_OR_RETURN(const Flow flow, co_await RunOne(&s));
    if (flow != Flow::kNext) co_return flow;
  }
  co_return Flow::kNext;
}

Task<Interpreter::Outcome> Interpreter::RunOne(const Statement* s) {
  at_ = s;
  CO_RETURN_IF_ERROR(host_.CheckGoOn());
  if (++steps_ % kStepsAtOnce == 0) co_await Yield();
  SqlStatus done;
  switch (s->kind) {
    case Kind::kBlock:
      co_return co_await RunBlock(s);
    case Kind::kIf:
    case Kind::kCase:
      co_return co_await RunBranches(s);
    case Kind::kLoop:
    case Kind::kWhile:
      co_return co_await RunLoop(s);
    case Kind::kForNumbers:
      co_return co_await RunForNumbers(s);
    case Kind::kForQuery:
      co_return co_await RunForRows(s);
    case Kind::kForCursor:
      co_return co_await RunForCursor(s);
    case Kind::kForEach:
      co_return co_await RunForEach(s);
    case Kind::kExit:
    case Kind::kContinue: {
      bool leaves = true;
      if (!s->sql.text.empty()) {
        CO_ASSIGN_OR_RETURN(leaves, co_await Condition(&s->sql));
      }
      if (!leaves) co_return Flow::kNext;
      leaving_ = s->name;
      co_return s->kind == Kind::kExit ? Flow::kExit : Flow::kContinue;
    }
    case Kind::kReturn:
      done = co_await RunReturn(s);
      CO_RETURN_IF_ERROR(done);
      co_return Flow::kReturn;
    default:
      done = co_await RunPlain(s);
      CO_RETURN_IF_ERROR(done);
      co_return Flow::kNext;
  }
}

// Statements behind which the next one comes.
Task<SqlStatus> Interpreter::RunPlain(const Statement* s) {
  switch (s->kind) {
    case Kind::kReturnNext:
      co_return co_await ReturnNext(s);
    case Kind::kReturnQuery:
      co_return co_await ReturnQuery(s);
    case Kind::kAssign: {
      CO_ASSIGN_OR_RETURN(Value value, co_await Evaluate(&s->sql));
      co_return co_await Store(&s->targets[0], std::move(value), IsStringLiteral(s->sql.text));
    }
    case Kind::kRaise:
      co_return co_await RunRaise(s);
    case Kind::kAssert:
      co_return co_await RunAssert(s);
    case Kind::kSql:
    case Kind::kPerform:
    case Kind::kExecute:
      co_return co_await RunSql(s);
    case Kind::kCall:
      co_return co_await RunCall(s);
    case Kind::kGetDiagnostics:
      co_return co_await RunDiagnostics(s);
    case Kind::kOpen:
      co_return co_await RunOpen(s);
    case Kind::kFetch:
    case Kind::kMove:
      co_return co_await RunFetch(s);
    case Kind::kClose:
      co_return co_await RunClose(s);
    case Kind::kCommit:
    case Kind::kRollback:
      co_return co_await host_.EndTransaction(s->kind == Kind::kCommit, /*chain=*/s->flag);
    default:
      co_return SqlStatus();
  }
}

// --- Loops ---

std::optional<Interpreter::Flow> Interpreter::LeavesLoop(const Statement& s, Flow flow) {
  if (flow == Flow::kNext) return std::nullopt;
  if (flow == Flow::kReturn) return flow;
  const bool own = leaving_.empty() || leaving_ == s.label;
  if (!own) return flow;
  if (flow == Flow::kContinue) return std::nullopt;
  return Flow::kNext;
}

Task<Interpreter::Outcome> Interpreter::RunLoop(const Statement* s) {
  for (;;) {
    at_ = s;
    CO_RETURN_IF_ERROR(host_.CheckGoOn());
    if (++steps_ % kStepsAtOnce == 0) co_await Yield();
    if (s->kind == Kind::kWhile) {
      CO_ASSIGN_OR_RETURN(const bool goes_on, co_await Condition(&s->sql));
      if (!goes_on) co_return Flow::kNext;
    }
    CO_ASSIGN_OR_RETURN(const Flow flow, co_await RunAll(&s->body));
    if (const auto left = LeavesLoop(*s, flow)) co_return *left;
  }
}

Task<Interpreter::Outcome> Interpreter::RunForNumbers(const Statement* s) {
  int64_t numbers[3] = {0, 0, 1};
  constexpr std::string_view kWhat[] = {"lower bound", "upper bound", "BY value"};
  for (size_t i = 0; i <= s->arguments.size(); ++i) {
    const Sql* const expression = i == 0 ? &s->sql : &s->arguments[i - 1];
    CO_ASSIGN_OR_RETURN(const Value value, co_await Evaluate(expression));
    CO_ASSIGN_OR_RETURN(const Datum number, Convert(value, Type{TypeId::kInt4}, host_.settings()));
    if (number.is_null()) {
      co_return errors::Make(sqlstate::kNullValueNotAllowed,
                             fmt::format("{} of FOR loop cannot be null", kWhat[i]));
    }
    numbers[i] = number.as_int();
  }
  if (numbers[2] <= 0) {
    co_return errors::InvalidParameterValue("BY value of FOR loop must be greater than zero");
  }
  Slot& variable = SlotOf(s->targets[0].variable);
  variable = Slot();
  variable.type = Type{TypeId::kInt4};
  bool found = false;
  const int64_t step = s->flag ? -numbers[2] : numbers[2];
  for (int64_t i = numbers[0]; s->flag ? i >= numbers[1] : i <= numbers[1]; i += step) {
    at_ = s;
    CO_RETURN_IF_ERROR(host_.CheckGoOn());
    if (++steps_ % kStepsAtOnce == 0) co_await Yield();
    found = true;
    variable.value = Datum::Int(i);
    CO_ASSIGN_OR_RETURN(const Flow flow, co_await RunAll(&s->body));
    if (const auto left = LeavesLoop(*s, flow)) {
      SetFound(true);
      co_return *left;
    }
  }
  SetFound(found);
  co_return Flow::kNext;
}

Task<Interpreter::Outcome> Interpreter::RunForRows(const Statement* s) {
  CO_ASSIGN_OR_RETURN(const Rows rows, co_await RowsOf(s, 0));
  if (rows.returns_rows && rows.rows.empty()) {
    CO_RETURN_IF_ERROR(co_await StoreRow(&s->targets, &rows, 0));  // sets them to NULL
  }
  std::optional<Flow> left;
  for (size_t i = 0; i < rows.rows.size() && !left.has_value(); ++i) {
    at_ = s;
    CO_RETURN_IF_ERROR(rows.CheckLoopGoesOn());
    SqlStatus stored = co_await StoreRow(&s->targets, &rows, i);
    CO_RETURN_IF_ERROR(stored);
    CO_ASSIGN_OR_RETURN(const Flow flow, co_await RunAll(&s->body));
    left = LeavesLoop(*s, flow);
  }
  SetFound(!rows.rows.empty());
  co_return left.value_or(Flow::kNext);
}

Task<Interpreter::Outcome> Interpreter::RunForEach(const Statement* s) {
  CO_ASSIGN_OR_RETURN(const Value array, co_await Evaluate(&s->sql));
  if (array.value.is_null()) {
    co_return errors::Make(sqlstate::kNullValueNotAllowed, "FOREACH expression must not be null");
  }
  const TypeId element = ElementOf(array.type.id);
  if (element == TypeId::kInvalid) {
    co_return errors::DatatypeMismatch(
        fmt::format("FOREACH expression must yield an array, not type {}", FormatType(array.type)));
  }
  const ArrayValue& all = array.value.as_array();
  const auto slice = static_cast<size_t>(s->number);
  if (slice > all.dimensions.size()) {
    co_return errors::Make(sqlstate::kArraySubscriptError,
                           fmt::format("slice dimension ({}) is out of the valid range 0..{}",
                                       slice, all.dimensions.size()));
  }
  // A slice has the last dimensions.
  size_t length = 1;
  std::vector<ArrayValue::Dimension> dimensions(
      all.dimensions.end() - static_cast<ptrdiff_t>(slice), all.dimensions.end());
  for (const ArrayValue::Dimension& d : dimensions) length *= static_cast<size_t>(d.length);
  std::optional<Flow> left;
  for (size_t i = 0; i < all.elements.size() && !left.has_value(); i += length) {
    at_ = s;
    Value value{Type{element, array.type.typmod}, all.elements[i]};
    if (slice > 0) {
      ArrayValue part;
      part.element = all.element;
      part.dimensions = dimensions;
      part.elements.assign(all.elements.begin() + static_cast<ptrdiff_t>(i),
                           all.elements.begin() + static_cast<ptrdiff_t>(i + length));
      value = {array.type, Datum::FromArray(std::move(part))};
    }
    CO_RETURN_IF_ERROR(co_await StoreElement(&s->targets, std::move(value)));
    CO_ASSIGN_OR_RETURN(const Flow flow, co_await RunAll(&s->body));
    left = LeavesLoop(*s, flow);
  }
  SetFound(!all.elements.empty());
  co_return left.value_or(Flow::kNext);
}

// --- Values ---

SqlResult<std::string> Interpreter::TextOf(const Value& value) const {
  return TextOut(value.type, value.value, host_.settings());
}

Task<SqlResult<std::string>> Interpreter::Text(const Sql* expression, bool* is_null) {
  CO_ASSIGN_OR_RETURN(const Value value, co_await Evaluate(expression));
  *is_null = value.value.is_null();
  if (*is_null) co_return std::string();
  co_return TextOf(value);
}

Task<SqlResult<bool>> Interpreter::Condition(const Sql* expression) {
  CO_ASSIGN_OR_RETURN(const Value value, co_await Evaluate(expression));
  CO_ASSIGN_OR_RETURN(const Datum holds, Convert(value, Type{TypeId::kBool}, host_.settings()));
  co_return !holds.is_null() && holds.as_bool();
}

Task<SqlResult<std::vector<Value>>> Interpreter::Arguments(const std::vector<Sql>* expressions) {
  std::vector<Value> values;
  for (const Sql& expression : *expressions) {
    CO_ASSIGN_OR_RETURN(values.emplace_back(), co_await Evaluate(&expression));
  }
  co_return values;
}

// --- Statements ---

Task<SqlResult<Rows>> Interpreter::RowsOf(const Statement* s, int64_t most) {
  const bool dynamic = s->flag || s->kind == Kind::kExecute;
  if (!dynamic) co_return co_await host_.Run(&s->sql, &frame_, most);
  bool is_null = false;
  CO_ASSIGN_OR_RETURN(std::string text, co_await Text(&s->sql, &is_null));
  if (is_null) {
    co_return errors::Make(sqlstate::kNullValueNotAllowed,
                           "query string argument of EXECUTE is null");
  }
  CO_ASSIGN_OR_RETURN(std::vector<Value> arguments, co_await Arguments(&s->arguments));
  // As in PostgreSQL, parameters have the default collation.
  for (Value& argument : arguments) argument.type = Uncollated(argument.type);
  co_return co_await host_.RunText(std::move(text), std::move(arguments), most);
}

Task<SqlStatus> Interpreter::RunSql(const Statement* s) {
  const bool into = !s->targets.empty();
  const bool dynamic = s->kind == Kind::kExecute;
  // EXECUTE runs its query to the end, so every row's writes and locks take effect.
  const int64_t most = !into || dynamic ? 0 : s->strict ? 2 : 1;
  CO_ASSIGN_OR_RETURN(const Rows rows, co_await RowsOf(s, most));
  row_count_ = into ? static_cast<int64_t>(rows.rows.size()) : rows.affected;
  // EXECUTE and utility statements leave FOUND alone.
  if (!dynamic && (rows.changes || rows.returns_rows)) SetFound(row_count_ > 0);
  if (!into) {
    if (!rows.returns_rows || s->kind != Kind::kSql) co_return SqlStatus();
    SqlError error = errors::SyntaxError("query has no destination for result data", 0);
    error.hint = "If you want to discard the results of a SELECT, use PERFORM instead.";
    co_return error;
  }
  if (!rows.returns_rows) {
    co_return errors::SyntaxError("INTO used with a command that cannot return data", 0);
  }
  if (s->strict && rows.rows.empty()) co_return errors::Make("P0002", "query returned no rows");
  const bool strict = s->strict || (rows.changes && s->kind == Kind::kSql);
  if (strict && rows.rows.size() > 1) {
    co_return errors::Make("P0003", "query returned more than one row")
        .WithHint("Make sure the query returns a single row, or use LIMIT 1.");
  }
  co_return co_await StoreRow(&s->targets, &rows, 0);
}

// What the procedure gives goes where its arguments came from.
Task<SqlStatus> Interpreter::RunCall(const Statement* s) {
  CO_ASSIGN_OR_RETURN(const Rows rows, co_await host_.Run(&s->sql, &frame_, 0));
  if (rows.rows.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const Row values, rows.rows.Get(0));
  for (size_t i = 0; i < rows.outputs.size(); ++i) {
    const Rows::Output& output = rows.outputs[i];
    const Target* target = nullptr;
    for (size_t at = 0; at < s->targets.size(); ++at) {
      const bool same = s->items[at].empty() ? at == output.place : s->items[at] == output.name;
      if (same) target = &s->targets[at];
    }
    if (target == nullptr || target->variable < 0) {
      co_return errors::SyntaxError(
          fmt::format("procedure parameter \"{}\" is an output parameter but corresponding "
                      "argument is not writable",
                      output.name),
          0);
    }
    SqlStatus stored = co_await Store(target, {rows.shape->types[i], values[i]});
    CO_RETURN_IF_ERROR(stored);
  }
  co_return SqlStatus();
}

Task<SqlStatus> Interpreter::RunReturn(const Statement* s) {
  if (s->variable >= 0) {
    value_ = SlotOf(s->variable).Whole();
  } else if (!s->sql.text.empty()) {
    CO_ASSIGN_OR_RETURN(value_, co_await Evaluate(&s->sql));
  }
  if (!result_.returns_value || result_.returns_set || result_.is_trigger || result_.is_void) {
    co_return SqlStatus();
  }
  if (result_.row == nullptr && result_.type.id != TypeId::kRecord) {
    phase_ = "while casting return value to function's return type";
    if (MayHaveUserCast(value_.type.id, result_.type.id)) {
      CO_ASSIGN_OR_RETURN(value_, co_await host_.ApplyUserCast(value_, result_.type.id));
    }
    CO_ASSIGN_OR_RETURN(value_.value, Convert(value_, result_.type, host_.settings()));
    if (HasDomain(DeclaredType{result_.type}, host_.settings())) {
      CO_RETURN_IF_ERROR(
          co_await CheckConverted({value_.type}, {result_.type}, value_.value, &host_));
    }
    phase_.clear();
    value_.type = result_.type;
    co_return SqlStatus();
  }
  co_return CheckIsRow(value_);
}

Task<SqlStatus> Interpreter::AddValue(Value value) {
  if (result_.row == nullptr && result_.type.id != TypeId::kRecord) {
    if (MayHaveUserCast(value.type.id, result_.type.id)) {
      CO_ASSIGN_OR_RETURN(value, co_await host_.ApplyUserCast(value, result_.type.id));
    }
    CO_ASSIGN_OR_RETURN(Datum converted, Convert(value, result_.type, host_.settings()));
    if (HasDomain(DeclaredType{result_.type}, host_.settings()))
      CO_RETURN_IF_ERROR(co_await CheckConverted({value.type}, {result_.type}, converted, &host_));
    co_return rows_.Add(Row{std::move(converted)});
  }
  if (result_.row == nullptr) {
    CO_RETURN_IF_ERROR(CheckIsRow(value));
    co_return rows_.Add(Row{std::move(value.value)});
  }
  Slot row;
  row.is_row = row.declared = true;
  row.shape = result_.row;
  CO_RETURN_IF_ERROR(co_await AssignChecked(&row, std::move(value), &host_));
  row.values.resize(result_.row->types.size());
  co_return rows_.Add(std::move(row.values));
}

Task<SqlStatus> Interpreter::ReturnNext(const Statement* s) {
  if (!result_.returns_value) {
    Row row;
    for (const int variable : result_.out) row.push_back(SlotOf(variable).Whole().value);
    co_return rows_.Add(std::move(row));
  }
  if (s->variable >= 0) co_return co_await AddValue(SlotOf(s->variable).Whole());
  CO_ASSIGN_OR_RETURN(Value value, co_await Evaluate(&s->sql));
  co_return co_await AddValue(std::move(value));
}

Task<SqlStatus> Interpreter::ReturnQuery(const Statement* s) {
  CO_ASSIGN_OR_RETURN(Rows rows, co_await RowsOf(s, 0));
  if (!rows.returns_rows) {
    co_return errors::SyntaxError("cannot open a query that does not return rows", 0);
  }
  const std::vector<Type>& types = rows.shape->types;
  const std::vector<Type> wanted =
      result_.row != nullptr ? result_.row->types : std::vector<Type>{result_.type};
  const bool any = result_.row == nullptr && result_.type.id == TypeId::kRecord;
  SqlError mismatch =
      errors::DatatypeMismatch("structure of query does not match function result type");
  for (size_t i = 0; !any && i < std::min(types.size(), wanted.size()); ++i) {
    if (Uncollated(types[i].id) == Uncollated(wanted[i].id)) continue;
    // A parameter for a table's rows has the type record.
    if (IsComposite(types[i].id) && wanted[i].id == TypeId::kRecord) continue;
    mismatch.detail = fmt::format("Returned type {} does not match expected type {} in column {}.",
                                  FormatType(types[i].id), FormatType(wanted[i].id), i + 1);
    co_return mismatch;
  }
  if (!any && types.size() != wanted.size()) {
    mismatch.detail = fmt::format(
        "Number of returned columns ({}) does not match expected column "
        "count ({}).",
        types.size(), wanted.size());
    co_return mismatch;
  }
  row_count_ = static_cast<int64_t>(rows.rows.size());
  SetFound(!rows.rows.empty());
  // Callers rely on the row type's lengths and precisions: an INSERT does not apply them again.
  std::vector<size_t> unfitted;
  for (size_t i = 0; result_.row != nullptr && i < wanted.size(); ++i) {
    if (wanted[i].typmod >= 0 && wanted[i].typmod != types[i].typmod) unfitted.push_back(i);
  }
  const auto lacks_domain = [](const DeclaredType& given, const DeclaredType& field) {
    return field.domain != 0 && given.domain != field.domain;
  };
  const bool checks =
      result_.row != nullptr && result_.out.empty() &&
      !std::ranges::equal(rows.shape->declared, result_.row->declared, std::not_fn(lacks_domain));
  if (!any && !checks && rows_.empty() && unfitted.empty()) {
    rows_ = std::move(rows.rows);
    co_return SqlStatus();
  }
  for (size_t i = 0; i < rows.rows.size(); ++i) {
    CO_ASSIGN_OR_RETURN(Row row, rows.rows.Take(i));
    for (const size_t column : unfitted) {
      const Value value{types[column], std::move(row[column])};
      CO_ASSIGN_OR_RETURN(row[column], Convert(value, wanted[column], host_.settings()));
    }
    if (checks)
      CO_RETURN_IF_ERROR(
          co_await CheckConvertedRow(rows.shape->declared, result_.row, &row, &host_));
    if (any) {
      Slot whole;
      whole.is_row = true;
      whole.shape = rows.shape;
      whole.SetFields(std::move(row));
      row = Row{whole.Whole().value};
    }
    CO_RETURN_IF_ERROR(rows_.Add(std::move(row)));
  }
  co_return SqlStatus();
}

Task<SqlStatus> Interpreter::RunDiagnostics(const Statement* s) {
  if (s->flag && handled_.empty()) {
    co_return errors::Make("0Z002",
                           "GET STACKED DIAGNOSTICS cannot be used outside an exception handler");
  }
  for (size_t i = 0; i < s->items.size(); ++i) {
    const std::string& item = s->items[i];
    Value value{Type{TypeId::kText}, Datum::Null()};
    if (item == "row_count") {
      value = {Type{TypeId::kInt8}, Datum::Int(row_count_)};
    } else if (item == "pg_context") {
      std::string context = Where();
      const std::string outer = host_.OuterContext();
      if (!outer.empty()) AddContext(outer, &context);
      value.value = Datum::String(context);
    } else {
      const SqlError& e = handled_.back();
      const std::pair<std::string_view, const std::string*> fields[] = {
          {"returned_sqlstate", &e.sqlstate},
          {"message_text", &e.message},
          {"pg_exception_detail", &e.detail},
          {"pg_exception_hint", &e.hint},
          {"pg_exception_context", &e.context},
          {"column_name", &e.column},
          {"constraint_name", &e.constraint},
          {"pg_datatype_name", &e.datatype},
          {"table_name", &e.table},
          {"schema_name", &e.schema}};
      for (const auto& [name, text] : fields) {
        if (name == item) value.value = Datum::String(*text);
      }
    }
    SqlStatus stored = co_await Store(&s->targets[i], std::move(value));
    CO_RETURN_IF_ERROR(stored);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql::plpgsql

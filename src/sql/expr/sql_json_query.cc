// JSON_EXISTS, JSON_VALUE, JSON_QUERY and JSON_TABLE.
#include <algorithm>
#include <set>
#include <utility>

#include "sql/expr/eval.h"
#include "sql/expr/given_rows.h"
#include "sql/expr/kernel_call.h"
#include "sql/expr/routine_calls.h"
#include "sql/expr/sql_json.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/io.h"
#include "sql/types/json/json.h"
#include "sql/types/json/json_build.h"
#include "sql/types/json/json_path.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using JsonStep = JsonOptions::Step;
using OnJsonEvent = ast::JsonBehavior::Type;

// Whether ON ERROR handles it. The input of some types fails with a syntax error or an undefined
// name. Other classes, such as a canceled statement, are no errors of the data.
bool IsErrorOfData(const SqlError& error, bool in_conversion) {
  if (error.sqlstate.starts_with("22")) return true;
  if (!in_conversion || error.sqlstate == sqlstate::kInsufficientPrivilege) return false;
  return error.sqlstate.starts_with("42") || error.sqlstate == sqlstate::kInvalidSchemaName;
}

// Evaluates the steps of one call. A step is named by the index of its first argument.
class JsonSteps {
 public:
  explicit JsonSteps(const CallFrame& f) : f_(f), settings_(*f.context.settings) {}

  // Returns the document as jsonb. REQUIRES: it is not NULL.
  SqlResult<Datum> Begin() {
    RETURN_IF_ERROR(ReadVariables());
    if (f_.arg_type(0).id == TypeId::kJsonb) return f_.arg(0);
    ASSIGN_OR_RETURN(const std::string_view text, JsonTextOf(f_.arg_type(0), f_.arg(0)));
    return TextIn(Type{TypeId::kJsonb}, text);
  }

  SqlResult<Datum> Value(size_t step, const Datum& document) const {
    ASSIGN_OR_RETURN(const JsonPathResult found, Find(step, document));
    const JsonOptions options = OptionsOf(step);
    if (options.step != JsonStep::kExists && found.status.has_value() && found.items.empty()) {
      if (options.on_empty != OnJsonEvent::kError) return Substitute(step, kStepOnEmpty);
      return errors::Make("22035", "no SQL/JSON item found for specified path" +
                                       (NameOf(step).empty() ? "" : " of " + ColumnOf(step)));
    }
    SqlResult<Datum> value = options.step == JsonStep::kExists  ? Exists(step, found)
                             : !found.status.has_value()        ? found.status.error()
                             : options.step == JsonStep::kValue ? Scalar(step, found.items)
                                                                : Query(step, found.items);
    const bool handled = !value.has_value() && options.on_error != OnJsonEvent::kError &&
                         IsErrorOfData(value.error(), /*in_conversion=*/found.status.has_value());
    return handled ? Substitute(step, kStepOnError) : value;
  }

  // Appends the rows of the kPath at `step`. `row` has the columns of the paths around it, and
  // NULLs from `column` on.
  SqlStatus AddRows(size_t step, const Datum& document, const Row& row, size_t column,
                    std::vector<Row>* rows) const {
    ASSIGN_OR_RETURN(const JsonPathResult found, Find(step, document));
    if (!found.status.has_value()) {
      return OptionsOf(kFirstJsonStep).on_error == OnJsonEvent::kError ? found.status : SqlStatus();
    }
    int64_t ordinal = 0;
    for (const JsonPathItem& item : found.items) {
      PollCancel();
      ++ordinal;
      Row own = row;
      size_t at = step + kJsonStepArgs;
      size_t next = column;
      for (; IsColumn(at); at += kJsonStepArgs) {
        const bool counts = OptionsOf(at).step == JsonStep::kOrdinality;
        ASSIGN_OR_RETURN(own[next++], counts ? Datum::Int(ordinal) : Value(at, item.json));
      }
      const size_t before = rows->size();
      for (; OptionsOf(at).step == JsonStep::kPath; next += SkipPath(&at)) {
        RETURN_IF_ERROR(AddRows(at, item.json, own, next, rows));
      }
      if (rows->size() == before) rows->push_back(std::move(own));
    }
    return {};
  }

  // Moves *step from a kPath past its kEnd. Returns the number of columns between them.
  size_t SkipPath(size_t* step) const {
    size_t columns = 0;
    int depth = 0;
    do {
      if (IsColumn(*step)) {
        ++columns;
      } else {
        depth += OptionsOf(*step).step == JsonStep::kPath ? 1 : -1;
      }
      *step += kJsonStepArgs;
    } while (depth > 0);
    return columns;
  }

 private:
  JsonOptions OptionsOf(size_t step) const { return JsonOptions::From(f_.arg(step)); }
  bool IsColumn(size_t step) const { return OptionsOf(step).step < JsonStep::kPath; }
  Type TypeOf(size_t step) const { return f_.arg_type(step + kStepType); }
  std::string NameOf(size_t step) const {
    return std::string(f_.arg(step + kStepName).as_string());
  }
  std::string ColumnOf(size_t step) const { return "column \"" + NameOf(step) + "\""; }
  std::string PathOf(size_t step, const std::string& function) const {
    return "JSON path expression " +
           (NameOf(step).empty() ? "in " + function : "for " + ColumnOf(step));
  }

  // If two variables have one name, the first counts.
  SqlStatus ReadVariables() {
    std::string object;
    std::set<std::string_view> seen;
    const size_t count = f_.arg(1).is_null() ? 0 : f_.arg(1).as_record().values.size();
    for (size_t i = 0; i < count; ++i) {
      const RecordValue& record = f_.arg(1).as_record();
      const std::string_view name = record.names.as_array().elements[i].as_string();
      if (!seen.insert(name).second) continue;
      if (!object.empty()) object += ',';
      AppendJsonString(name, &object);
      object += ':';
      RETURN_IF_ERROR(AppendAsJson(record.types[i], record.values[i], settings_, &object));
      const TypeId type = record.types[i].id;
      if (IsDatetime(type) && type != TypeId::kInterval && !record.values[i].is_null()) {
        datetimes_.emplace_back(name);
      }
    }
    ASSIGN_OR_RETURN(variables_, TextIn(Type{TypeId::kJsonb}, "{" + object + "}"));
    return {};
  }

  SqlResult<JsonPathResult> Find(size_t step, const Datum& document) const {
    return JsonPathFind(document, f_.arg(step + kStepPath), variables_, datetimes_, settings_);
  }

  SqlResult<Datum> Truth(size_t step, bool value) const {
    if (TypeOf(step).id == TypeId::kInt4) return Datum::Int(value ? 1 : 0);
    return TextIn(TypeOf(step), value ? "true" : "false", settings_);
  }

  SqlResult<Datum> Exists(size_t step, const JsonPathResult& found) const {
    // A lax search ends with the first item.
    if (found.strict || found.items.empty()) RETURN_IF_ERROR(found.status);
    return Truth(step, !found.items.empty());
  }

  SqlResult<Datum> Scalar(size_t step, const std::vector<JsonPathItem>& items) const {
    const std::string_view json = items[0].json.as_string();
    if (items.size() > 1 || json.front() == '[' || json.front() == '{') {
      return errors::Make(items.size() > 1 ? "22034" : "2203F",
                          PathOf(step, "JSON_VALUE") + " must return single scalar item");
    }
    if (json == "null") return Datum::Null();
    const Type type = TypeOf(step);
    if (type.id == TypeId::kJson || type.id == TypeId::kJsonb) return items[0].json;
    ASSIGN_OR_RETURN(std::string text, Unquoted(json));
    if (json == "true" || json == "false") text.resize(1);
    if (items[0].datetime != TypeId::kInvalid) {
      ASSIGN_OR_RETURN(const Datum moment, TextIn(Type{items[0].datetime}, text, settings_));
      ASSIGN_OR_RETURN(text, TextOut(Type{items[0].datetime}, moment, settings_));
    }
    return TextIn(type, text, settings_);
  }

  SqlResult<Datum> Query(size_t step, const std::vector<JsonPathItem>& items) const {
    using Wrapper = ast::JsonClauses::Wrapper;
    const Wrapper wrapper = OptionsOf(step).wrapper;
    if (items.size() == 1 && wrapper != Wrapper::kUnconditional) {
      return Convert(step, items[0].json.as_string());
    }
    if (wrapper == Wrapper::kNone) {
      return errors::Make("22034", PathOf(step, "JSON_QUERY") +
                                       " must return single item when no wrapper is requested")
          .WithHint("Use the WITH WRAPPER clause to wrap SQL/JSON items into an array.");
    }
    std::string array;
    for (const JsonPathItem& item : items) {
      array.append(array.empty() ? "[" : ", ").append(item.json.as_string());
    }
    return Convert(step, array + "]");
  }

  static SqlResult<std::string> Unquoted(std::string_view json) {
    if (json.front() != '"') return std::string(json);
    ASSIGN_OR_RETURN(JsonValue value, ParseJson(json));
    return std::move(value.string);
  }

  SqlResult<Datum> Convert(size_t step, std::string_view json) const {
    const Type type = TypeOf(step);
    if (OptionsOf(step).omit_quotes) {
      ASSIGN_OR_RETURN(const std::string text, Unquoted(json));
      return TextIn(type, text, settings_);
    }
    if (!IsTrueArray(type.id) && !IsComposite(type.id)) return TextIn(type, json, settings_);
    if (IsTrueArray(type.id) && json.front() != '[') {
      return errors::Make(sqlstate::kInvalidTextRepresentation, "expected JSON array");
    }
    if (IsComposite(type.id) && json.front() != '{') {
      return errors::InvalidParameterValue(std::string("cannot call populate_composite on ") +
                                           (json.front() == '[' ? "an array" : "a scalar"));
    }
    ASSIGN_OR_RETURN(const JsonValue value, ParseJson(json));
    return FromJson(type, value, settings_);
  }

  // The argument was evaluated once for the call. In JSON_TABLE, each further row that takes a
  // volatile default gets its own value.
  SqlResult<Datum> DefaultAt(size_t argument) const {
    const Expr& expr = *f_.call->args[argument];
    const auto is_volatile = [](const Expr& e) {
      if (IsRoutineCall(e)) return IsVolatileRoutineCall(e);
      return e.kind == ExprKind::kFunction && e.function->volatility == Volatility::kVolatile;
    };
    if (!AnyNode(expr, is_volatile) || used_defaults_.insert(argument).second)
      return f_.arg(argument);
    return EvaluateConstant(expr, f_.context);
  }

  // Returns what ON EMPTY or ON ERROR asks for.
  SqlResult<Datum> Substitute(size_t step, JsonStepArg event) const {
    const JsonOptions options = OptionsOf(step);
    const OnJsonEvent behavior = event == kStepOnEmpty ? options.on_empty : options.on_error;
    if (behavior == OnJsonEvent::kDefault) return DefaultAt(step + event);
    if (behavior == OnJsonEvent::kNull || behavior == OnJsonEvent::kUnknown) return Datum::Null();
    SqlResult<Datum> value =
        options.step == JsonStep::kExists
            ? Truth(step, behavior == OnJsonEvent::kTrue)
            : Convert(step, behavior == OnJsonEvent::kEmptyArray ? "[]" : "{}");
    if (value.has_value() || options.on_error == OnJsonEvent::kError) return value;
    return errors::DatatypeMismatch(std::string("could not coerce ON ") +
                                    (event == kStepOnEmpty ? "EMPTY" : "ERROR") + " expression (" +
                                    std::string(ast::WordsOf(behavior)) + ") to the RETURNING type")
        .WithDetail(value.error().message);
  }

  const CallFrame& f_;
  const FormatSettings& settings_;
  Datum variables_;
  std::vector<std::string> datetimes_;
  mutable std::set<size_t> used_defaults_;
};

SqlResult<Datum> EvaluateJsonQuery(const CallFrame& f) {
  if (f.arg(0).is_null()) return Datum::Null();
  JsonSteps steps(f);
  ASSIGN_OR_RETURN(const Datum document, steps.Begin());
  if (f.arg(kFirstJsonStep + kStepPath).is_null()) return Datum::Null();
  return steps.Value(kFirstJsonStep, document);
}

SqlStatus EvaluateJsonTable(const CallFrame& f, std::vector<Row>* rows) {
  if (f.arg(0).is_null()) return {};
  JsonSteps steps(f);
  ASSIGN_OR_RETURN(const Datum document, steps.Begin());
  size_t end = kFirstJsonStep;
  return steps.AddRows(kFirstJsonStep, document, Row(steps.SkipPath(&end)), 0, rows);
}

}  // namespace

Datum JsonQueryKernel(CallFrame& f) {
  return Give(f, EvaluateJsonQuery(f));
}

std::unique_ptr<SetGenerator> JsonTableKernel(CallFrame& f) {
  auto rows = std::make_shared<std::vector<Row>>();
  SqlStatus status = EvaluateJsonTable(f, rows.get());
  if (status.has_value()) return GenerateRows(std::move(rows));
  f.Fail(std::move(status).error());
  return nullptr;
}

}  // namespace steno::sql

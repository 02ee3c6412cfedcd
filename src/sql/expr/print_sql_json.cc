// SQL/JSON as PostgreSQL prints it: see sql_json.h for the arguments.
#include "sql/expr/expr_printer.h"
#include "sql/expr/sql_json.h"
#include "sql/parser/parser.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

constexpr int kJsonIndent = 4;

JsonOptions JsonOptionsAt(const Expr& e, size_t arg) {
  return JsonOptions::From(e.args[arg]->value);
}

std::string JsonStepName(const Expr& e, size_t step) {
  return QuoteIdentifier(e.args[step + kStepName]->value.as_string());
}

}  // namespace

bool ExprPrinter::SqlJson(const Expr& e) {
  const std::optional<JsonConstruct> construct = JsonConstructOf(e);
  if (!construct.has_value()) return false;
  const size_t last = e.args.size() - 1;
  switch (*construct) {
    case JsonConstruct::kFormat:
      Print(*e.args[0], false);
      Add(" FORMAT JSON", e.args[0]->type.id == TypeId::kBytea ? " ENCODING UTF8" : "");
      return true;
    case JsonConstruct::kTest: {
      using Test = ast::IsTest::Test;
      const JsonOptions options = JsonOptionsAt(e, last);
      Open();
      PrintIn(e, *e.args[0], true);
      Add(" IS JSON", options.test == Test::kJsonArray    ? " ARRAY"
                      : options.test == Test::kJsonObject ? " OBJECT"
                      : options.test == Test::kJsonScalar ? " SCALAR"
                                                          : "");
      Add(options.unique_keys ? " WITH UNIQUE KEYS" : "");
      Close();
      return true;
    }
    case JsonConstruct::kParse:
    case JsonConstruct::kScalar:
    case JsonConstruct::kSerialize:
      Add(e.function->name, "(");
      PrintArguments(e.args, last, /*pairs=*/false);
      Add(JsonOptionsAt(e, last).unique_keys ? " WITH UNIQUE KEYS" : "");
      if (construct == JsonConstruct::kSerialize) Add(" RETURNING ", Named(FormatType(e.type)));
      break;
    case JsonConstruct::kObject:
    case JsonConstruct::kArray:
      Add(e.function->name, "(");
      PrintArguments(e.args, last, construct == JsonConstruct::kObject);
      JsonConstructorClauses(e.args, construct == JsonConstruct::kObject, e.type);
      break;
    case JsonConstruct::kQuery: {
      static constexpr std::string_view kNames[] = {"JSON_EXISTS(", "JSON_VALUE(", "JSON_QUERY("};
      const JsonOptions::Step step = JsonOptionsAt(e, kFirstJsonStep).step;
      Add(kNames[static_cast<size_t>(step)]);
      JsonInput(e, kFirstJsonStep);
      if (step != JsonOptions::Step::kExists) Add(" RETURNING ", Named(FormatType(e.type)));
      JsonStepClauses(e, kFirstJsonStep);
      break;
    }
    case JsonConstruct::kTable:
      out_ += "JSON_TABLE(";
      Break("", kJsonIndent, 0, 0);
      JsonInput(e, kFirstJsonStep);
      JsonColumns(e, kFirstJsonStep);
      JsonStepClauses(e, kFirstJsonStep);
      Break("", -kJsonIndent, 0, 0);
      break;
  }
  out_ += ')';
  return true;
}

void ExprPrinter::PrintArguments(const ExprList& args, size_t count, bool pairs) {
  for (size_t i = 0; i < count; ++i) {
    if (i > 0) out_ += pairs && i % 2 == 1 ? " : " : ", ";
    Print(*args[i], true);
  }
}

void ExprPrinter::JsonConstructorClauses(const ExprList& args, bool pairs, Type result) {
  const JsonOptions options = JsonOptions::From(args.back()->value);
  if (options.absent_on_null == pairs) Add(pairs ? " ABSENT ON NULL" : " NULL ON NULL");
  Add(options.unique_keys ? " WITH UNIQUE KEYS" : "", " RETURNING ", Named(FormatType(result)));
}

// The document, the path and PASSING.
void ExprPrinter::JsonInput(const Expr& e, size_t step) {
  const bool table = JsonOptionsAt(e, step).step == JsonOptions::Step::kPath;
  Print(*e.args[0], true);
  out_ += ", ";
  JsonPathArgument(*e.args[step + kStepPath]);
  if (table) Add(" AS ", JsonStepName(e, step));
  const Expr& variables = *e.args[1];
  if (IsNullConstant(variables)) return;
  out_ += ' ';
  table ? Break("PASSING ", 0, kJsonIndent, 0) : Add("PASSING ");
  // The planner may have folded the row.
  if (variables.kind != ExprKind::kRow) Print(variables, true);
  for (size_t i = 0; i < variables.args.size() && variables.kind == ExprKind::kRow; ++i) {
    if (i > 0) out_ += ", ";
    if (table) Break("", 0, 0, 0);
    Print(*variables.args[i], true);
    Add(" AS ", QuoteIdentifier(variables.value.as_array().elements[i].as_string()));
  }
  if (table && style_.on_lines) level_ -= kJsonIndent;
}

void ExprPrinter::JsonPathArgument(const Expr& path) {
  IsConstant(path) ? Constant(path, /*typed=*/false) : Print(path, false);
}

void ExprPrinter::JsonStepClauses(const Expr& e, size_t step) {
  using Behavior = ast::JsonBehavior::Type;
  using Wrapper = ast::JsonClauses::Wrapper;
  const JsonOptions options = JsonOptionsAt(e, step);
  if (options.step == JsonOptions::Step::kQuery) {
    Add(options.wrapper == Wrapper::kNone          ? " WITHOUT"
        : options.wrapper == Wrapper::kConditional ? " WITH CONDITIONAL"
                                                   : " WITH UNCONDITIONAL",
        " WRAPPER", options.omit_quotes ? " OMIT QUOTES" : " KEEP QUOTES");
  }
  const auto print = [&](Behavior behavior, Behavior usual, JsonStepArg event) {
    if (behavior == usual) return;
    Add(" ", ast::WordsOf(behavior));
    if (behavior == Behavior::kDefault) {
      out_ += ' ';
      Print(*e.args[step + event], false);
    }
    Add(event == kStepOnEmpty ? " ON EMPTY" : " ON ERROR");
  };
  const bool exists = options.step == JsonOptions::Step::kExists;
  print(options.on_empty, Behavior::kNull, kStepOnEmpty);
  print(options.on_error, exists ? Behavior::kFalse : Behavior::kNull, kStepOnError);
}

void ExprPrinter::JsonColumn(const Expr& e, size_t step) {
  const JsonOptions::Step kind = JsonOptionsAt(e, step).step;
  Break(JsonStepName(e, step), 0, 0, 0);
  if (kind == JsonOptions::Step::kOrdinality) return Add(" FOR ORDINALITY");
  const Type type = e.args[step + kStepType]->type;
  Add(" ", Named(FormatType(type)), kind == JsonOptions::Step::kExists ? " EXISTS" : "",
      kind == JsonOptions::Step::kQuery && IsStringType(type.id) ? " FORMAT JSON" : "", " PATH ");
  JsonPathArgument(*e.args[step + kStepPath]);
  JsonStepClauses(e, step);
}

size_t ExprPrinter::JsonColumns(const Expr& e, size_t step) {
  out_ += ' ';
  Break("COLUMNS (", 0, kJsonIndent, 0);
  size_t at = step + kJsonStepArgs;
  while (JsonOptionsAt(e, at).step != JsonOptions::Step::kEnd) {
    if (at > step + kJsonStepArgs) out_ += ", ";
    if (JsonOptionsAt(e, at).step != JsonOptions::Step::kPath) {
      JsonColumn(e, at);
      at += kJsonStepArgs;
      continue;
    }
    Break("NESTED PATH ", 0, 0, 0);
    JsonPathArgument(*e.args[at + kStepPath]);
    Add(" AS ", JsonStepName(e, at));
    at = JsonColumns(e, at);
  }
  Break(")", -kJsonIndent, 0, 0);
  return at + kJsonStepArgs;
}

}  // namespace steno::sql

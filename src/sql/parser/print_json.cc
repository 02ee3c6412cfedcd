// The arguments and clauses of SQL/JSON functions.
#include "sql/parser/sql_printer.h"

namespace steno::sql {

void SqlPrinter::JsonArguments(const ast::FunctionCall& n) {
  const bool pairs = n.name.back().starts_with("json_object");
  for (size_t i = 0; i < n.args.size(); ++i) {
    AddIf(i > 0, pairs && i % 2 == 1 ? " : " : ", ");
    Expr(*n.args[i].value);
    JsonFormat(n.args[i].format);
  }
}

// `function` is empty for a column of JSON_TABLE.
void SqlPrinter::JsonClauses(const ast::JsonClauses& n, std::string_view function) {
  static constexpr std::string_view kNulls[] = {"", " NULL ON NULL", " ABSENT ON NULL"};
  static constexpr std::string_view kWrappers[] = {
      "", " WITHOUT WRAPPER", " WITH CONDITIONAL WRAPPER", " WITH UNCONDITIONAL WRAPPER"};
  static constexpr std::string_view kQuotes[] = {"", " KEEP QUOTES", " OMIT QUOTES"};
  if (!function.empty() && !n.name.empty()) {
    out_ += " AS ";
    Identifier(n.name);
  }
  AddIf(!n.passing.empty(), " PASSING ");
  Join(n.passing, [this](const ast::JsonClauses::Variable& variable) {
    Expr(*variable.value);
    JsonFormat(variable.format);
    out_ += " AS ";
    Identifier(variable.name);
  });
  JsonColumns(n.columns);
  out_ += kNulls[static_cast<int>(n.nulls)];
  AddIf(n.unique_keys, " WITH UNIQUE KEYS");
  // Without any clause it would be read as a cast.
  AddIf(!n.unique_keys && function == "json", " WITHOUT UNIQUE KEYS");
  if (!function.empty() && !n.type.names.empty()) {
    out_ += " RETURNING ";
    Type(n.type);
    JsonFormat(n.format);
  }
  Add(kWrappers[static_cast<int>(n.wrapper)], kQuotes[static_cast<int>(n.quotes)]);
  JsonBehavior(n.on_empty, "EMPTY");
  JsonBehavior(n.on_error, "ERROR");
}

void SqlPrinter::JsonColumns(const std::vector<ast::JsonClauses>& columns) {
  using Column = ast::JsonClauses::Column;
  if (columns.empty()) return;
  out_ += " COLUMNS (";
  Join(columns, [this](const ast::JsonClauses& column) {
    if (column.column == Column::kNested) {
      OptionalExpr("NESTED PATH ", column.path);
      return JsonClauses(column, "json_table");
    }
    Identifier(column.name);
    if (column.column == Column::kOrdinality) return Add(" FOR ORDINALITY");
    out_ += ' ';
    Type(column.type);
    JsonFormat(column.format);
    AddIf(column.column == Column::kExists, " EXISTS");
    OptionalExpr(" PATH ", column.path);
    JsonClauses(column, "");
  });
  out_ += ')';
}

void SqlPrinter::JsonFormat(ast::JsonFormat format) {
  AddIf(format != ast::JsonFormat::kNone, " FORMAT JSON");
  AddIf(format == ast::JsonFormat::kJsonUtf8, " ENCODING UTF8");
}

void SqlPrinter::JsonBehavior(const ast::JsonBehavior& behavior, std::string_view event) {
  if (behavior.type == ast::JsonBehavior::Type::kNone) return;
  Add(" ", ast::WordsOf(behavior.type));
  OptionalExpr(" ", behavior.value);
  Add(" ON ", event);
}

}  // namespace steno::sql

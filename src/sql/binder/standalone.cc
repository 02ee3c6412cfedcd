#include "sql/binder/standalone.h"

#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/expr_printer.h"
#include "sql/expr/function.h"
#include "sql/expr/stored_relations.h"
#include "sql/expr/system/identity_value.h"
#include "sql/parser/parser.h"
#include "sql/types/text/collation.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Binds an expression outside of queries, over the columns of `scope` (null: none).
SqlResult<ExprPtr> BindAlone(BindContext* context, const ast::Expr& expr, const Scope* scope,
                             std::string_view construct) {
  context->parameters.allowed = false;
  Pending pending;
  ExprBinder binder(context, scope, nullptr, &pending, {.construct = construct});
  return binder.Bind(expr);
}

SqlResult<ExprPtr> BindDefaultWith(BindContext* context, const ast::Expr& expr,
                                   const ColumnDescriptor& column) {
  ASSIGN_OR_RETURN(ExprPtr bound, BindAlone(context, expr, nullptr, "DEFAULT expression"));
  const Type from = bound->type;
  ASSIGN_OR_RETURN(
      bound, TryCoerce(*context, std::move(bound), column.type, CastContext::kAssignment, true));
  if (bound == nullptr) {
    return errors::DatatypeMismatch("column \"" + column.name + "\" is of type " +
                                    FormatType(column.type) +
                                    " but default expression is of type " + FormatType(from))
        .WithHint("You will need to rewrite or cast the expression.");
  }
  return bound;
}

// Binds an expression over full rows of the table: column ids are ordinals.
SqlResult<ExprPtr> BindOnRow(BindContext* context, const ast::Expr& expr,
                             const TableDescriptor& table, std::string_view construct) {
  const std::vector<ColumnId> ordinals = AddRowColumns(context, table, table.name);
  Scope scope;
  AddRowToScope(table, table.name, ordinals, &scope);
  return BindAlone(context, expr, &scope, construct);
}

SqlResult<ExprPtr> BindCheckWith(BindContext* context, const ast::Expr& expr,
                                 const TableDescriptor& table) {
  ASSIGN_OR_RETURN(ExprPtr bound, BindOnRow(context, expr, table, kCheckConstruct));
  return CoerceToBool(*context, std::move(bound), "CHECK");
}

SqlResult<ExprPtr> ReadCheck(BindContext* context, const StoredSql& stored,
                             const TableDescriptor& table) {
  ASSIGN_OR_RETURN(const ast::ExprPtr parsed, ParseStoredExpression(stored));
  return BindCheckWith(context, *parsed, table);
}

// What the catalog is about to store must mean the same when it is read: else every later statement
// on the table would fail, or test another column. `read`: what reading it has come to.
SqlError CannotStore(const StoredSql& text, const SqlResult<ExprPtr>& read) {
  if (!read.has_value() && IsNeedsLoading(read.error())) return read.error();
  return errors::FeatureNotSupported("an expression that is stored as " + SqlForMessage(text) +
                                     " is not supported");
}

// Returns a composite constant as ROW(..)::type, and an array of them as ARRAY[..]. Stored text is
// read without the fields of composite types, which their literals would need.
ExprPtr WithRowConstructors(const ExprPtr& e) {
  if (!IsConstant(*e) || e->value.is_null()) return e;
  auto made = std::make_shared<Expr>();
  made->type = e->type;
  if (IsTrueArray(e->type.id) && IsComposite(ElementOf(e->type.id))) {
    const ArrayValue& array = e->value.as_array();
    if (array.dimensions.size() != 1 || array.dimensions[0].lower_bound != 1) return e;
    made->kind = ExprKind::kArray;
    for (const Datum& element : array.elements)
      made->args.push_back(WithRowConstructors(MakeConstant(Type{ElementOf(e->type.id)}, element)));
    return made;
  }
  if (!IsComposite(e->type.id)) return e;
  const RecordValue& record = e->value.as_record();
  auto row = std::make_shared<Expr>();
  row->kind = ExprKind::kRow;
  row->type = Type{TypeId::kRecord};
  for (size_t i = 0; i < record.values.size(); ++i) {
    row->args.push_back(
        WithRowConstructors(MakeConstant(Uncollated(record.types[i]), record.values[i])));
  }
  made->kind = ExprKind::kCast;
  made->args.push_back(std::move(row));
  return made;
}

// `tableoid` is stored by name, because partitions and restored tables have other OIDs.
ExprPtr WithTableOidAsColumn(const ExprPtr& e) {
  if (!IsTableOid(*e)) return nullptr;
  return MakeColumn(0, e->type, e->name);
}

}  // namespace

SqlResult<ExprPtr> BindDefault(const ast::Expr& expr, const ColumnDescriptor& column,
                               const FormatSettings& settings, CatalogView* view, StoredSql* text) {
  BindContext context(view);
  context.settings = &settings;
  context.mode.purpose = TextMode::Purpose::kDefine;
  ASSIGN_OR_RETURN(ExprPtr bound, BindDefaultWith(&context, expr, column));
  *text = StoredText(bound);
  ColumnDescriptor stored = column;
  stored.default_expr = *text;
  const SqlResult<ExprPtr> read = DefaultOf(stored, view);
  if (!read.has_value()) return CannotStore(*text, read);
  return bound;
}

SqlResult<ExprPtr> DefaultOf(const ColumnDescriptor& column, CatalogView* view) {
  // A computed column gets its value when the row is complete.
  if (column.computed) return MakeNull(column.type);
  if (column.hidden) {
    return MakeFunction(FindFunctions("unique_rowid")[0], Type{TypeId::kInt8}, {});
  }
  const StoredSql text =
      column.identity != 0 ? NextValueOf(column.identity_sequence) : column.default_expr;
  if (text.empty()) return MakeNull(column.type);
  ASSIGN_OR_RETURN(const ast::ExprPtr parsed, ParseStoredExpression(text));
  BindContext context = ContextOfStored(view);
  ASSIGN_OR_RETURN(ExprPtr value, BindDefaultWith(&context, *parsed, column));
  if (column.identity == 0) return value;
  return Rewrite(value, [](const ExprPtr& node) -> ExprPtr {
    if (node->kind != ExprKind::kFunction || !node->function->calls_host) return nullptr;
    return MakeFunction(IdentityValueFunction(), node->type, node->args);
  });
}

SqlResult<ExprPtr> BindCheck(const ast::Expr& expr, const TableDescriptor& table,
                             const FormatSettings& settings, StoredSql* text,
                             std::vector<uint32_t>* column_ids, CatalogView* view) {
  BindContext context(view);
  context.settings = &settings;
  context.mode.purpose = TextMode::Purpose::kDefine;
  ASSIGN_OR_RETURN(ExprPtr bound, BindCheckWith(&context, expr, table));
  *text = StoredText(bound);
  std::set<int> used;
  CollectColumns(*bound, &used);
  ConstraintDescriptor stored;
  stored.check_expr = *text;
  // Without looking into functions, which may leave some of their arguments alone.
  BindContext reading = ContextOfStored(view, TextMode::Purpose::kInspect);
  const SqlResult<ExprPtr> read = ReadCheck(&reading, stored.check_expr, table);
  std::set<int> used_when_read;
  if (read.has_value()) CollectColumns(**read, &used_when_read);
  if (!read.has_value() || used_when_read != used) return CannotStore(*text, read);
  column_ids->clear();
  for (int ordinal : used) {
    column_ids->push_back(table.columns[static_cast<size_t>(ordinal)].id);
  }
  return bound;
}

SqlResult<ExprPtr> CheckOf(const ConstraintDescriptor& constraint, const TableDescriptor& table,
                           CatalogView* view) {
  BindContext context = ContextOfStored(view);
  return ReadCheck(&context, constraint.check_expr, table);
}

SqlResult<ExprPtr> CheckWithCallsOf(const ConstraintDescriptor& constraint,
                                    const TableDescriptor& table, CatalogView* view) {
  BindContext context = ContextOfStored(view);
  context.may_inline = false;
  return ReadCheck(&context, constraint.check_expr, table);
}

StoredSql StoredText(const ExprPtr& e) {
  ExprPrinter printer({});
  printer.Print(*Rewrite(Rewrite(e, WithRowConstructors), WithTableOidAsColumn),
                /*implicit=*/false);
  return StoredSql::Expression(printer.Take());
}

SqlResult<ExprPtr> BindConversion(const ast::Expr* expr, const TableDescriptor& table, int ordinal,
                                  Type type, const FormatSettings& settings, CatalogView* view) {
  const ColumnDescriptor& column = table.columns[static_cast<size_t>(ordinal)];
  BindContext context(view);
  context.settings = &settings;
  ExprPtr bound = MakeColumn(ordinal, column.type, QuoteIdentifier(column.name));
  if (expr != nullptr) {
    ASSIGN_OR_RETURN(bound, BindOnRow(&context, *expr, table, "transform expression"));
  }
  ASSIGN_OR_RETURN(bound,
                   TryCoerce(context, std::move(bound), type, CastContext::kAssignment, true));
  if (bound != nullptr) return bound;
  const std::string name = FormatType(type.id);
  if (expr != nullptr) {
    return errors::DatatypeMismatch("result of USING clause for column \"" + column.name +
                                    "\" cannot be cast automatically to type " + name)
        .WithHint("You might need to add an explicit cast.");
  }
  return errors::DatatypeMismatch("column \"" + column.name +
                                  "\" cannot be cast automatically to type " + name)
      .WithHint("You might need to specify \"USING " + QuoteIdentifier(column.name) +
                "::" + FormatType(type) + "\".");
}

SqlResult<ExprPtr> BindSystemTime(const ast::Expr& expr, const FormatSettings& settings) {
  BindContext context(nullptr);
  context.settings = &settings;
  const Scope nothing;
  SqlResult<ExprPtr> bound = BindAlone(&context, expr, &nothing, "AS OF SYSTEM TIME");
  if (!bound.has_value()) {
    if (bound.error().sqlstate != sqlstate::kUndefinedParameter) return bound;
    return errors::FeatureNotSupported("parameters in AS OF SYSTEM TIME are not supported")
        .WithHint("The time decides what the names mean, so it must be part of the text.");
  }
  return TryCoerce(context, *std::move(bound), Type{TypeId::kText}, CastContext::kAssignment, true);
}

SqlResult<ExprPtr> BindConstantExpr(const ast::Expr& expr, Type type,
                                    const FormatSettings& settings, CatalogView* view) {
  BindContext context(view);
  context.settings = &settings;
  const Scope nothing;
  ASSIGN_OR_RETURN(ExprPtr bound, BindAlone(&context, expr, &nothing, "EXECUTE parameters"));
  if (type.id == TypeId::kInvalid) return ResolveUnknown(context, std::move(bound));
  const Type from = bound->type;
  ASSIGN_OR_RETURN(bound,
                   TryCoerce(context, std::move(bound), type, CastContext::kAssignment, true));
  if (bound == nullptr) {
    return errors::DatatypeMismatch("expression of type " + FormatType(from) +
                                    " cannot be coerced to the expected type " + FormatType(type))
        .WithHint("You will need to rewrite or cast the expression.");
  }
  return bound;
}

SqlResult<ExprPtr> BindUserAssignment(TypeId from, TypeId to, const FormatSettings& settings,
                                      CatalogView* view) {
  BindContext context(view);
  context.settings = &settings;
  context.parameters.types = {Type{from}};
  return ApplyUserCast(context, MakeParameter(0, Type{from}), Type{to}, CastContext::kAssignment);
}

}  // namespace steno::sql

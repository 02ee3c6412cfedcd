#include "sql/binder/stored/computed.h"

#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/define_expression.h"
#include "sql/binder/stored/open.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

struct Words {
  std::string_view construct;
  std::string_view not_immutable;
};

Words WordsFor(Computation what) {
  switch (what) {
    case Computation::kColumn:
      return {kGenerationConstruct, "generation expression is not immutable"};
    case Computation::kIndexExpression:
      return {"index expressions", "functions in index expression must be marked IMMUTABLE"};
    case Computation::kIndexPredicate:
      return {"index predicates", "functions in index predicate must be marked IMMUTABLE"};
  }
  return {};
}

SqlResult<ExprPtr> BindOn(BindContext* context, const ast::Expr& expr, std::string_view construct,
                          const TableDescriptor& table) {
  ASSIGN_OR_RETURN(
      ExprPtr value,
      PlacedExpressionBinder(DefinitionPlace::In(table), context).Bind(expr, construct));
  return ResolveUnknown(*context, std::move(value));
}

ExprPtr RowOfArguments(const Expr& call) {
  auto arguments = std::make_shared<Expr>();
  arguments->kind = ExprKind::kRow;
  arguments->type = Type{TypeId::kRecord};
  arguments->args = call.args;
  return arguments;
}

bool IsCastOfRow(const Expr& e) {
  return e.kind == ExprKind::kCast && IsComposite(e.type.id) && e.args[0]->kind == ExprKind::kRow;
}

// ROW(..)::type converts its fields when it runs. Makes the conversions that depend on the session
// explicit: literals are read now, and IsImmutable sees the others.
SqlResult<ExprPtr> WithFieldCasts(BindContext& context, const ExprPtr& e) {
  if (e->args.empty()) return e;
  auto out = std::make_shared<Expr>(*e);
  if (IsCastOfRow(*e)) {
    ASSIGN_OR_RETURN(const TypePtr type,
                     context.view->FindType(static_cast<DescriptorId>(EnumOf(e->type.id))));
    auto row = std::make_shared<Expr>(*e->args[0]);
    // A stored row is shorter if the type has gained attributes since.
    const size_t size = row->args.size();
    if (type == nullptr || size > type->fields.size())
      return errors::CannotCast(row->type, e->type).At(e->position);
    for (size_t i = 0; i < size; ++i) {
      ExprPtr& field = row->args[i];
      const TypeId target = type->fields[i].type.id;
      const std::optional<Cast> cast = FindCast(field->type.id, target);
      if (cast.has_value() && !cast->stable) continue;
      if (IsConstant(*field) && field->type.id == TypeId::kText)
        field = MakeConstant(Type{TypeId::kUnknown}, field->value);
      ASSIGN_OR_RETURN(field, ExplicitCast(context, field, Type{target}, e->position));
    }
    out->args[0] = std::move(row);
  }
  for (ExprPtr& arg : out->args) {
    ASSIGN_OR_RETURN(arg, WithFieldCasts(context, arg));
  }
  return ExprPtr(std::move(out));
}

// Casts of rows count as stable only because the planner may not know the type's fields.
ExprPtr AsImmutableRowCast(const ExprPtr& e) {
  const bool to_record = e->kind == ExprKind::kCast && e->type.id == TypeId::kRecord &&
                         IsComposite(e->args[0]->type.id);
  if (!to_record && !IsCastOfRow(*e)) return nullptr;
  auto cast = std::make_shared<Expr>(*e);
  cast->cast.stable = false;
  return cast;
}

// Whether it gives the same for the same row. Functions that users made say so themselves.
// REQUIRES: `value` comes from WithFieldCasts.
SqlResult<bool> IsImmutable(const ExprPtr& value, CatalogView* view) {
  SqlStatus known;
  bool immutable = true;
  const ExprPtr with_casts = Rewrite(value, AsImmutableRowCast);
  const ExprPtr rest = Rewrite(with_casts, [&](const ExprPtr& node) -> ExprPtr {
    if (node->function != nullptr && node->function->reads_settings) return RowOfArguments(*node);
    if (!IsRoutineCall(*node)) return nullptr;
    const SqlResult<RoutinePtr> all = view->FindRoutines(node->routine.descriptor);
    if (!all.has_value()) {
      known = all.error();
    } else {
      const Routine* const routine = *all == nullptr ? nullptr : (*all)->Find(node->routine.oid);
      immutable = immutable && routine != nullptr && routine->volatility == 'i';
    }
    return RowOfArguments(*node);
  });
  RETURN_IF_ERROR(known);
  return immutable && VolatilityOf(*rest) == Volatility::kImmutable;
}

// `*opened` must outlive the use of the context.
SqlResult<ExprPtr> ReadOn(BindContext* context, const ColumnDescriptor& column,
                          const TableDescriptor& table, ast::ExprPtr* opened) {
  ASSIGN_OR_RETURN(*opened, OpenExpression(column.default_expr));
  return PlacedExpressionBinder(DefinitionPlace::In(table), context)
      .Bind(**opened, kStoredConstruct);
}

SqlResult<ExprPtr> CastTo(BindContext& context, ExprPtr value, const ColumnDescriptor& column) {
  const Type from = value->type;
  ASSIGN_OR_RETURN(
      value, TryCoerce(context, std::move(value), column.type, CastContext::kAssignment, true));
  if (value == nullptr) {
    return errors::DatatypeMismatch("column \"" + column.name + "\" is of type " +
                                    FormatType(column.type) +
                                    " but generation expression is of type " + FormatType(from))
        .WithHint("You will need to rewrite or cast the expression.");
  }
  return value;
}

int PositionOf(const Expr& value, int column) {
  int position = 0;
  AnyNode(value, [&](const Expr& node) {
    const bool found = node.kind == ExprKind::kColumn && node.index == column;
    if (found) position = node.position;
    return found;
  });
  return position;
}

// 42P17 where the expression rests on what is computed itself.
SqlStatus CheckSources(const Expr& value, const TableDescriptor& table) {
  std::set<int> used;
  CollectColumns(value, &used);
  for (const int ordinal : used) {
    const ColumnDescriptor& column = table.columns[static_cast<size_t>(ordinal)];
    if (!column.computed) continue;
    return errors::Make(sqlstate::kInvalidObjectDefinition,
                        "cannot use generated column \"" + column.name +
                            "\" in column generation expression")
        .WithDetail("A generated column cannot reference another generated column.")
        .At(PositionOf(value, ordinal));
  }
  return {};
}

}  // namespace

SqlResult<ExprPtr> BindComputation(const ast::Expr& expr, Computation what,
                                   const TableDescriptor& table, const FormatSettings& settings,
                                   ColumnDescriptor* column, CatalogView* view) {
  const Words words = WordsFor(what);
  // Who makes it must be allowed to call what it calls.
  ExpressionDefiner definer(DefinitionPlace::In(table), settings, view);
  BindContext& context = definer.context();
  ASSIGN_OR_RETURN(ExprPtr value, definer.Bind(expr, words.construct));
  // A literal takes the type of a generated column.
  if (what != Computation::kColumn) {
    ASSIGN_OR_RETURN(value, ResolveUnknown(context, std::move(value)));
  }
  if (column->type.id == TypeId::kInvalid) column->type = value->type;
  ASSIGN_OR_RETURN(value, CastTo(context, std::move(value), *column));
  if (what == Computation::kColumn) RETURN_IF_ERROR(CheckSources(*value, table));
  ASSIGN_OR_RETURN(value, WithFieldCasts(context, value));
  ASSIGN_OR_RETURN(bool immutable, IsImmutable(value, view));
  if (!immutable) {
    // A function in SQL may do less than it says: what it is replaced by counts.
    BindContext inlined(view);
    inlined.settings = &settings;
    ASSIGN_OR_RETURN(ExprPtr replaced, BindOn(&inlined, expr, words.construct, table));
    ASSIGN_OR_RETURN(replaced, WithFieldCasts(inlined, replaced));
    ASSIGN_OR_RETURN(immutable, IsImmutable(replaced, view));
  }
  if (!immutable) {
    return errors::Make(sqlstate::kInvalidObjectDefinition, std::string(words.not_immutable));
  }
  ASSIGN_OR_RETURN(const StoredSql tree, definer.TreeOf(expr, value));
  ASSIGN_OR_RETURN(column->default_expr, definer.ForCluster(tree));
  column->computed = true;
  return value;
}

SqlResult<ExprPtr> ComputationOf(const ColumnDescriptor& column, const TableDescriptor& table,
                                 CatalogView* view, DescriptorId sponsor) {
  BindContext context = ContextOfStored(view);
  ast::ExprPtr opened;
  SqlResult<ExprPtr> read = ReadOn(&context, column, table, &opened);
  const bool denied =
      !read.has_value() && read.error().sqlstate == sqlstate::kInsufficientPrivilege;
  if (denied && column.only_in_indexes()) {
    // Who reads the table needs what its indexes are made by, and may know nothing of it. That is
    // no right to what these functions call in turn, so that none of them is inlined.
    return ComputationWithCallsOf(column, table, view, sponsor);
  }
  ASSIGN_OR_RETURN(ExprPtr value, std::move(read));
  return CastTo(context, std::move(value), column);
}

SqlResult<ExprPtr> ComputationWithCallsOf(const ColumnDescriptor& column,
                                          const TableDescriptor& table, CatalogView* view,
                                          DescriptorId sponsor) {
  BindContext context = ContextOfStored(view);
  context.invoker = sponsor;
  context.may_inline = false;
  ast::ExprPtr opened;
  ASSIGN_OR_RETURN(ExprPtr value, ReadOn(&context, column, table, &opened));
  return CastTo(context, std::move(value), column);
}

SqlResult<ExprPtr> ComparableComputationOf(const ColumnDescriptor& column,
                                           const TableDescriptor& table, CatalogView* view) {
  ASSIGN_OR_RETURN(const ast::ExprPtr printed, Reprinted(column.default_expr, table, view));
  BindContext context = ContextOfStored(view);
  context.invoker = kRootRoleId;  // it is only compared
  ASSIGN_OR_RETURN(ExprPtr value, BindOn(&context, *printed, kStoredConstruct, table));
  return CastTo(context, std::move(value), column);
}

SqlResult<std::set<uint32_t>> ColumnsComputedFrom(const ColumnDescriptor& column,
                                                  const TableDescriptor& table, CatalogView* view) {
  // Functions are called: inside they may leave arguments alone that the text names all the same.
  BindContext context = ContextOfStored(view, TextMode::Purpose::kInspect);
  context.invoker = kRootRoleId;
  ast::ExprPtr opened;
  ASSIGN_OR_RETURN(const ExprPtr value, ReadOn(&context, column, table, &opened));
  std::set<int> used;
  CollectColumns(*value, &used);
  std::set<uint32_t> ids;
  for (const int ordinal : used) ids.insert(table.columns[static_cast<size_t>(ordinal)].id);
  return ids;
}

}  // namespace steno::sql

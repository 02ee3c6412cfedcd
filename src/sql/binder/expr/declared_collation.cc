#include "sql/binder/expr/declared_collation.h"

#include "sql/expr/collate.h"
#include "sql/expr/function.h"

namespace steno::sql {
namespace {

// Returns 0 if no column that the text is made from declares one.
DescriptorId DeclaredCollationIn(const BindContext& context, const Expr& e) {
  if (!IsCollatable(e.type.id)) return 0;
  // What CASE compares is no part of its value.
  for (size_t i = e.kind == ExprKind::kCase && e.flag ? 1 : 0; i < e.args.size(); ++i) {
    if (const DescriptorId found = DeclaredCollationIn(context, *e.args[i])) return found;
  }
  if (e.kind != ExprKind::kColumn) return 0;
  const ColumnInfo& column = context.columns.Get(e.index);
  if (column.table_id == 0) return 0;
  const SqlResult<Relation> relation = context.view->FindRelation(column.table_id);
  const TablePtr table = relation.has_value() ? AsTable(*relation) : nullptr;
  const int ordinal =
      table == nullptr ? -1 : table->OrdinalOf(static_cast<uint32_t>(column.column_number));
  return ordinal < 0 ? 0 : table->columns[static_cast<size_t>(ordinal)].collation;
}

}  // namespace

ExprPtr WithDeclaredCollation(const BindContext& context, ExprPtr call) {
  if (context.view == nullptr || context.mode.prints() ||
      call->function != FindFunctions("pg_collation_for")[0])
    return call;
  const ExprPtr& value = call->args[0];
  const DescriptorId declared = DeclaredCollationIn(context, *value);
  if (declared == 0 || FindCollate(*value) != nullptr) return call;
  auto changed = std::make_shared<Expr>(*call);
  changed->args[0] = MakeCollate(value, declared, CollationOf(value->type.id), value->position);
  return changed;
}

}  // namespace steno::sql

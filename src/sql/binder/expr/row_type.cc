#include "sql/binder/expr/row_type.h"

#include <algorithm>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/stored/lookups.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/temporary.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

std::vector<TypeField> ColumnsOf(const Relation& relation) {
  std::vector<TypeField> out;
  if (const TablePtr table = AsTable(relation)) {
    for (const ColumnDescriptor& column : table->columns) {
      if (column.hidden || column.state != ElementState::kPublic) continue;
      out.push_back({column.name, column.type});
    }
  } else if (const ViewPtr view = AsView(relation)) {
    for (const ViewDescriptor::Column& column : view->columns) {
      out.push_back({column.name, column.type});
    }
  }
  return out;
}

}  // namespace

SqlResult<bool> RowConvertsTo(const BindContext& context, DescriptorId relation, TypeId target) {
  // In the text of earlier releases, it converts to any composite type.
  if (context.mode.in_stored_text || context.view == nullptr) return true;
  const auto wanted = static_cast<DescriptorId>(EnumOf(target));
  while (relation != 0 && RowTypeId(relation) != wanted) {
    ASSIGN_OR_RETURN(const Relation found, context.view->FindRelation(relation));
    const TablePtr table = AsTable(found);
    if (table == nullptr) return false;
    if (table->of_type == wanted) return true;
    relation = table->partition_of;
  }
  return relation != 0;
}

SqlResult<ExprPtr> CastToRelation(BindContext& context, const ast::TypeName& name,
                                  const ExprPtr& operand, int position) {
  const bool is_row = operand->kind == ExprKind::kRow;
  if (context.view == nullptr || !name.array_bounds.empty() ||
      (!is_row && !IsNullConstant(*operand)))
    return ExprPtr();
  const std::string schema = name.names.size() > 1 ? name.names[name.names.size() - 2] : "";
  const ast::QualifiedName named{
      .schema = schema, .name = name.names.back(), .resolved = name.resolved};
  const SqlResult<Relation> relation = [&] {
    const Unnoted unnoted(&context);
    return LookUpRelation(context, named);
  }();
  if (!relation.has_value()) {
    if (IsNeedsLoading(relation.error())) return relation.error();
    return ExprPtr();
  }
  const std::vector<TypeField> fields = ColumnsOf(*relation);
  // A definition could outlive a temporary table.
  if (fields.empty() || (context.resolutions != nullptr && IsTemporary(IdOf(*relation))))
    return ExprPtr();
  NoteResolved(context, name.resolved, {Reference::Kind::kRelation, IdOf(*relation)});
  if (is_row && operand->args.size() != fields.size()) {
    return errors::Make(sqlstate::kCannotCoerce, "cannot cast type record to " + name.names.back())
        .At(position);
  }
  auto row = std::make_shared<Expr>();
  row->kind = ExprKind::kRow;
  row->type = Type{TypeId::kRecord};
  row->position = position;
  std::vector<Datum> names;
  for (size_t i = 0; i < fields.size(); ++i) {
    names.push_back(Datum::String(fields[i].name));
    ExprPtr value = MakeNull(fields[i].type);
    if (is_row) {
      ASSIGN_OR_RETURN(value, ExplicitCast(context, operand->args[i], fields[i].type, position));
    }
    row->args.push_back(std::move(value));
  }
  row->value = Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(names)));
  return ExprPtr(std::move(row));
}

}  // namespace steno::sql

// System columns: tableoid, ctid, xmin, xmax, cmin and cmax. Only xmin is stored (ADR 39).
#include <algorithm>
#include <utility>

#include "sql/binder/binder.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/expr_binder.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/catalog/rows/row_version.h"
#include "sql/catalog/table_codec.h"

namespace steno::sql {
namespace {

ExprPtr Node(ExprKind kind, Type type, ExprList args) {
  auto node = std::make_shared<Expr>();
  node->kind = kind;
  node->type = type;
  node->args = std::move(args);
  return node;
}

// Returns the stored xmin, or `hash` for a row without one.
SqlResult<ExprPtr> StoredVersionOr(ExprPtr hash, const ScopeTable& table, BindContext* context) {
  const TableDescriptor& stored = *table.stored;
  const bool only_printed = context->log != nullptr || context->mode.prints();
  if (only_printed || context->view == nullptr || !HasRowVersions(stored)) return hash;
  if (const int ordinal = stored.OrdinalOf(kRowVersionId); ordinal >= 0) {
    return Node(ExprKind::kCoalesce, Type{TypeId::kXid},
                {context->columns.Ref(table.first + ordinal), std::move(hash)});
  }
  CatalogView* const view = context->view->ViewOf(stored);
  view->AddVersionedTable(stored.id);
  if (view->has_needs()) return NeedsLoading();
  return Unsupported("xmin in this place is", hash->position);
}

}  // namespace

// The row's values, or those of its primary key.
ExprList ExprBinder::FieldsOfRow(const ScopeTable& table, bool key) {
  ExprList fields;
  const auto add = [&](size_t ordinal) {
    const ColumnId id = table.first + static_cast<ColumnId>(ordinal);
    context_.reads.columns.push_back(id);
    fields.push_back(context_.columns.Ref(id));
  };
  const TableDescriptor& stored = *table.stored;
  if (key && !stored.is_virtual) {
    for (const int ordinal : RowKeyOrdinals(stored)) add(static_cast<size_t>(ordinal));
    return fields;
  }
  for (size_t i = 0; i < stored.columns.size(); ++i) {
    const ColumnDescriptor& column = stored.columns[i];
    if (!column.hidden && column.state == ElementState::kPublic) add(i);
  }
  return fields;
}

SqlResult<ExprPtr> ExprBinder::SystemColumn(const ScopeTable& table, std::string_view name,
                                            int position) {
  if (table.stored != nullptr) context_.reads.system_rows.push_back(table.first);
  ExprPtr value;
  if (name == "tableoid" && table.stored != nullptr && table.stored->tree != nullptr) {
    const auto ordinal = static_cast<ColumnId>(table.stored->tree->tableoid());
    value = context_.columns.Ref(table.first + ordinal);
  } else if (table.grouped_constants.contains(name)) {
    value = context_.columns.Ref(table.grouped_constants.at(name));
  } else if (name == "tableoid") {
    value = MakeConstant(Type{TypeId::kOid}, Datum::Int(table.oid));
  } else if (name == "cmin" || name == "cmax") {
    value = MakeConstant(Type{TypeId::kCid}, Datum::Int(0));
  } else if (name == "xmax") {
    // Who has changed a row has made another; only ON CONFLICT tells of the one before.
    const Type type{TypeId::kXid};
    value = MakeConstant(type, Datum::Int(0));
    if (table.updated >= 0) {
      value = Node(ExprKind::kCase, type,
                   {context_.columns.Ref(table.updated), MakeConstant(type, Datum::Int(1)), value});
    }
  } else if (table.stored == nullptr) {
    return Unsupported("the system column " + std::string(name) + " of this relation is", position);
  } else if (name == kHiddenKeyName) {
    // A partitioned table has the keys of all its partitions.
    const std::vector<int> ordinals = RowKeyOrdinals(*table.stored);
    const auto row_id = std::ranges::find_if(ordinals, [&](int ordinal) {
      const ColumnDescriptor& column = table.stored->columns[static_cast<size_t>(ordinal)];
      return column.hidden && !column.computed;
    });
    const auto place = row_id == ordinals.end() ? 0 : row_id - ordinals.begin();
    value = FieldsOfRow(table, /*key=*/true)[static_cast<size_t>(place)];
  } else {
    const bool key = name == "ctid";
    ExprList fields = FieldsOfRow(table, key);
    const bool number = key && fields.size() == 1 && IsInteger(fields[0]->type.id);
    ExprList args = {number ? fields[0]
                            : Node(ExprKind::kRow, Type{TypeId::kRecord}, std::move(fields))};
    ASSIGN_OR_RETURN(value, MakeCall(key ? "steno_ctid" : "steno_xmin", std::move(args), position));
    if (!key) {
      ASSIGN_OR_RETURN(value, StoredVersionOr(value, table, &context_));
    }
  }
  // What an outer join has no row of has none of them either.
  if (table.nullable && table.present >= 0) {
    const Type type = value->type;
    ExprPtr absent = MakeIsNull(context_.columns.Ref(table.present), false);
    value = Node(ExprKind::kCase, type, {std::move(absent), MakeNull(type), std::move(value)});
  }
  auto placed = std::make_shared<Expr>(*value);
  placed->position = position;
  return ExprPtr(std::move(placed));
}

// The kernel of pg_typeof() sees only the base type.
ExprPtr ExprBinder::WithDeclaredType(ExprPtr type_of) const {
  if (context_.log != nullptr || context_.mode.prints()) return type_of;
  const ExprPtr& arg = type_of->args[0];
  const TypeId declared = arg->domain != 0 ? TypeId{arg->domain} : DeclaredTypeIdOf(*arg);
  if (arg->domain == 0 && (arg->type.id != TypeId::kRecord || !IsComposite(declared)))
    return type_of;
  ExprPtr oid = MakeConstant(type_of->type, Datum::Int(static_cast<int64_t>(declared)));
  if (arg->args.empty() || arg->domain == 0) return oid;
  // The argument is evaluated for its errors and effects.
  return Node(ExprKind::kCase, type_of->type, {MakeIsNull(arg), oid, oid});
}

}  // namespace steno::sql

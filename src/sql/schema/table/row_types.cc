#include "sql/schema/table/row_types.h"

#include <fmt/format.h>

#include <algorithm>

#include "sql/catalog/dependencies.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/statements.h"
#include "sql/schema/table/column_users.h"
#include "sql/schema/table/stored_fields.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

bool Contains(const TypeDescriptor& outer, DescriptorId inner, const CatalogView& view) {
  return std::ranges::any_of(outer.fields, [&](const TypeField& field) {
    if (!IsOwnType(field.type.id)) return false;
    const auto id = static_cast<DescriptorId>(EnumOf(field.type.id));
    const TypePtr type = view.KnownType(id);
    return id == inner || (type != nullptr && Contains(*type, inner, view));
  });
}

// Whether every stored value keeps its meaning: it has NULL for the fields that it lacks.
bool KeepsValues(const TypeDescriptor& before, const TypeDescriptor& now,
                 const Relation& relation) {
  const size_t kept = before.fields.size();
  if (now.fields.size() < kept) return false;
  for (size_t i = 0; i < kept; ++i) {
    const TypeField& field = before.fields[i];
    const auto same_name = std::ranges::find(now.fields, field.name, &TypeField::name);
    const bool moved = same_name != now.fields.end() && &*same_name != &now.fields[i];
    if (moved || field.type != now.fields[i].type) return false;
  }
  const TablePtr table = AsTable(relation);
  return table == nullptr ||
         std::ranges::all_of(std::span(now.fields).subspan(kept), [&](const TypeField& field) {
           return table->FindColumn(field.name)->default_expr.empty();
         });
}

// Whether the fields that stay have their types. A stored tree follows all other changes.
bool KeepsFieldTypes(const TypeDescriptor& before, const TypeDescriptor& now) {
  for (size_t i = 0; i < before.fields.size(); ++i) {
    for (size_t j = 0; j < now.fields.size(); ++j) {
      if (FieldIdAt(before, i) == FieldIdAt(now, j) && before.fields[i].type != now.fields[j].type)
        return false;
    }
  }
  return true;
}

Task<SqlStatus> CheckUsersOf(TypePtr before, TypePtr now, Relation relation,
                             SchemaContext* context) {
  const bool keeps_values = KeepsValues(*before, *now, relation);
  const bool keeps_names =
      now->fields.size() >= before->fields.size() &&
      std::ranges::equal(before->fields, std::span(now->fields).first(before->fields.size()));
  if (keeps_values && keeps_names) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto users, co_await DependentsOf(context->txn, now->id));
  for (const DependencyEntry& user : users) {
    const bool is_view = user.kind == DependencyKind::kView;
    if (user.kind == DependencyKind::kSignature || (is_view ? keeps_names : keeps_values)) continue;
    CO_ASSIGN_OR_RETURN(const Relation other, co_await LockRelation(user.dependent, context));
    if (is_view && KeepsFieldTypes(*before, *now) &&
        (AsView(other) != nullptr ? AsView(other)->query : AsTable(other)->query).text.is_tree())
      continue;
    if (!is_view && user.kind != DependencyKind::kPolicy && !StoresComputedValues(user) &&
        !HasValuesOfType(other, user))
      continue;
    const std::string who =
        user.kind == DependencyKind::kColumnType
            ? fmt::format("column \"{}.{}\"", NameOf(other), ColumnName(other, user.dependent_part))
            : fmt::format("{} \"{}\"", KindOf(other), NameOf(other));
    co_return errors::FeatureNotSupported(fmt::format(
        "cannot alter {} \"{}\" because {} uses its row type", KindOf(relation), now->name, who));
  }
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> CheckRowTypes(SchemaContext* context) {
  for (const auto& [id, before] : std::exchange(context->row_types, {})) {
    const auto found = context->relations.find(id);
    if (found == context->relations.end()) continue;
    const Relation relation = found->second;
    const TypePtr now = RowTypeOf(relation);
    if (now->fields == before->fields) continue;
    if (Contains(*now, now->id, *context->view)) {
      co_return errors::Make(
          sqlstate::kInvalidTableDefinition,
          fmt::format("composite type {} cannot be made a member of itself", now->name));
    }
    CO_RETURN_IF_ERROR(co_await CheckUsersOf(before, now, relation, context));
    if (now->fields.size() > before->fields.size() && !IsTemporary(id)) {
      CO_RETURN_IF_ERROR(co_await CheckNoLostMembers(before, context));
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> EraseColumn(std::string name, TableDescriptor* table, SchemaContext* context) {
  TypePtr before = RowTypeOf(std::make_shared<const TableDescriptor>(*table));
  CO_ASSIGN_OR_RETURN(const bool stored,
                      co_await DropStoredField(std::move(before), name, context));
  table->columns.erase(table->columns.begin() + table->OrdinalOf(std::string_view(name)));
  if (stored) {
    context->row_types[table->id] = RowTypeOf(std::make_shared<const TableDescriptor>(*table));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql

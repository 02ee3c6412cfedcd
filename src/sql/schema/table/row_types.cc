#include "sql/schema/table/row_types.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sql/binder/stored/rename_field.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/schema/statements.h"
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
    const std::string who =
        user.kind == DependencyKind::kColumnType
            ? fmt::format("column \"{}.{}\"", NameOf(other), ColumnName(other, user.dependent_part))
            : fmt::format("{} \"{}\"", KindOf(other), NameOf(other));
    co_return errors::FeatureNotSupported(fmt::format(
        "cannot alter {} \"{}\" because {} uses its row type", KindOf(relation), now->name, who));
  }
  co_return SqlStatus();
}

// Returns whether the table or domain takes the field. Stores the change only if `writes`.
Task<SqlResult<bool>> RenameFieldInRelation(const FieldRename* rename, Relation relation,
                                            bool writes, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RelationAccess stored,
                      co_await ReadRelationAccess(context->txn, IdOf(relation)));
  RelationAccess access;
  Relation renamed = relation;
  bool changed = false;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    access = stored;
    if (const TablePtr table = AsTable(relation)) {
      const auto copy = std::make_shared<TableDescriptor>(*table);
      ASSIGN_OR_RETURN(changed, RenameFieldIn(*rename, copy.get(), &access, context->view));
      renamed = TablePtr(copy);
    } else if (const TypePtr type = AsType(relation)) {
      const auto copy = std::make_shared<TypeDescriptor>(*type);
      ASSIGN_OR_RETURN(changed, RenameFieldIn(*rename, copy.get(), context->view));
      renamed = TypePtr(copy);
    }
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind), context));
  if (!writes) co_return changed;
  if (access.policies != stored.policies) PutRelationAccess(context->txn, IdOf(relation), access);
  PutChanged(std::move(renamed), context);
  co_return changed;
}

// Returns the objects that can see values of the type, also inside other types or from functions.
Task<SqlResult<std::vector<Relation>>> IndirectUsersOf(DescriptorId type, kv::Txn* txn) {
  std::vector<Relation> users;
  std::set<DescriptorId> seen = {type, RelationOfRowType(type)};
  std::vector<DescriptorId> used = {type};
  for (size_t i = 0; i < used.size(); ++i) {
    CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(txn, used[i]));
    for (const DependencyEntry& entry : entries) {
      const DescriptorId id = entry.dependent;
      if (!seen.insert(id).second) continue;
      CO_ASSIGN_OR_RETURN(const auto stored,
                          co_await Catalog::ReadDescriptor(txn, id, /*lock=*/false));
      const std::optional<Relation> user = stored.has_value() ? RelationOf(*stored) : std::nullopt;
      if (!user.has_value()) continue;
      users.push_back(*user);
      used.push_back(RowTypeOf(*user) != nullptr ? RowTypeId(id) : id);
    }
  }
  co_return users;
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
  }
  co_return SqlStatus();
}

bool UsesNewTypes(const Descriptor& descriptor) {
  const std::optional<Relation> relation = RelationOf(descriptor);
  if (!relation.has_value()) return false;
  if (const TypePtr type = AsType(*relation); type != nullptr && IsOwnType(type->base.id)) {
    return true;
  }
  return std::ranges::any_of(DependenciesOf(*relation), [](const DependencyEntry& entry) {
    return RelationOfRowType(entry.object) != 0;
  });
}

Task<SqlStatus> RenameFieldInExpressions(DescriptorId type, const ast::RenameStatement* statement,
                                         SchemaContext* context) {
  const FieldRename rename{type, statement->sub_name, statement->new_name};
  CO_ASSIGN_OR_RETURN(const auto users, co_await IndirectUsersOf(type, context->txn));
  // A trial first, so that only what changes is locked. It also loads the domains that the
  // expressions cast to while their checks still have the old name.
  std::vector<DescriptorId> changing;
  for (const Relation& user : users) {
    CO_ASSIGN_OR_RETURN(const bool changes,
                        co_await RenameFieldInRelation(&rename, user, /*writes=*/false, context));
    if (changes) changing.push_back(IdOf(user));
  }
  for (const DescriptorId id : changing) {
    CO_ASSIGN_OR_RETURN(const Relation user, co_await LockRelation(id, context));
    CO_RETURN_IF_ERROR(co_await RenameFieldInRelation(&rename, user, /*writes=*/true, context));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql

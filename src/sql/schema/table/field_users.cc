#include "sql/schema/table/field_users.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "sql/binder/stored/rename_field.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/table/view_queries.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Returns the objects that can see values of the type or relation, also inside other types, in the
// columns of other relations, or from functions.
Task<SqlResult<std::vector<Relation>>> IndirectUsersOf(Relation owner, SchemaContext* context) {
  kv::Txn* const txn = context->txn;
  std::vector<Relation> found = {std::move(owner)};
  std::set<DescriptorId> seen = {IdOf(found[0])};
  for (size_t i = 0; i < found.size(); ++i) {
    const DescriptorId id = IdOf(found[i]);
    CO_ASSIGN_OR_RETURN(auto entries, co_await DependentsOf(txn, id));
    if (RowTypeOf(found[i]) != nullptr) {
      CO_ASSIGN_OR_RETURN(const auto of_type, co_await DependentsOf(txn, RowTypeId(id)));
      entries.insert(entries.end(), of_type.begin(), of_type.end());
    }
    for (const DependencyEntry& entry : entries) {
      if (entry.kind == DependencyKind::kForeignKey || !seen.insert(entry.dependent).second)
        continue;
      CO_ASSIGN_OR_RETURN(const auto stored,
                          co_await Catalog::ReadDescriptor(txn, entry.dependent, /*lock=*/false));
      const std::optional<Relation> user = stored.has_value() ? RelationOf(*stored) : std::nullopt;
      if (user.has_value()) found.push_back(*user);
    }
  }
  found.erase(found.begin());
  co_return found;
}

struct RenamedUser {
  Relation relation;
  RelationAccess access;
  std::vector<Policy> policies;  // to replace those of `access`
  bool changed = false;
};

Task<SqlResult<RenamedUser>> RenameInUser(const FieldRename* rename, Relation user,
                                          SchemaContext* context) {
  RenamedUser out;
  if (AsTable(user) != nullptr) {
    CO_ASSIGN_OR_RETURN(out.access, co_await ReadRelationAccess(context->txn, IdOf(user)));
  }
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    out.relation = user;
    out.policies = out.access.policies;
    ASSIGN_OR_RETURN(out.changed, RenameFieldIn(*rename, &out.relation, &out.policies,
                                                *context->eval->settings, context->view));
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind), context));
  co_return out;
}

void PutRenamedPolicies(RenamedUser* user, SchemaContext* context) {
  if (user->policies == user->access.policies) return;
  const DescriptorId id = IdOf(user->relation);
  PutPolicyDependencies(context->txn, id, user->access.policies, user->policies);
  user->access.policies = user->policies;
  PutRelationAccess(context->txn, id, user->access);
}

Task<SqlResult<std::vector<Relation>>> AffectedBy(const FieldRename* rename, Relation owner,
                                                  SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto users, co_await IndirectUsersOf(std::move(owner), context));
  std::vector<Relation> affected;
  for (const Relation& user : users) {
    CO_ASSIGN_OR_RETURN(const RenamedUser trial, co_await RenameInUser(rename, user, context));
    if (trial.changed) affected.push_back(user);
  }
  co_return affected;
}

}  // namespace

Task<SqlResult<Relation>> RenameInFieldUsers(Relation owner, const ast::RenameStatement* statement,
                                             SchemaContext* context) {
  FieldRename rename{IdOf(owner), statement->sub_name, statement->new_name};
  if (AsType(owner) == nullptr) {
    rename.type = RowTypeId(IdOf(owner));
    rename.relation = owner;
    rename.column = ColumnNumberOf(owner, rename.from);
  }
  // A trial first, so that only what changes is locked. It also loads all that the definitions use
  // while that still has the old name.
  CO_ASSIGN_OR_RETURN(const auto affected, co_await AffectedBy(&rename, owner, context));
  CO_ASSIGN_OR_RETURN(RenamedUser own, co_await RenameInUser(&rename, owner, context));
  for (const Relation& one : affected) {
    CO_ASSIGN_OR_RETURN(const Relation locked, co_await LockRelation(IdOf(one), context));
    CO_ASSIGN_OR_RETURN(RenamedUser user, co_await RenameInUser(&rename, locked, context));
    PutRenamedPolicies(&user, context);
    PutChanged(std::move(user.relation), context);
  }
  PutRenamedPolicies(&own, context);
  co_return std::move(own.relation);
}

Task<SqlStatus> CheckFieldIsUnused(const TypeDescriptor* type, std::string field, bool drops,
                                   SchemaContext* context) {
  FieldRename search{.type = type->id, .from = field, .to = field + "_", .only_finds = true};
  const auto found = std::ranges::find(type->fields, field, &TypeField::name);
  if (drops && found != type->fields.end()) search.dropped_position = found - type->fields.begin();
  Relation owner = std::make_shared<const TypeDescriptor>(*type);
  CO_ASSIGN_OR_RETURN(const auto users, co_await AffectedBy(&search, std::move(owner), context));
  if (users.empty()) co_return SqlStatus();
  co_return errors::FeatureNotSupported(
      fmt::format("cannot change attribute \"{}\" because {} {} uses it", field, KindOf(users[0]),
                  ShownName(users[0])))
      .WithHint("Drop what uses it, and create that again afterwards.");
}

Task<SqlStatus> CheckColumnIsNoUsedField(TablePtr table, std::string column, std::string verb,
                                         const char* code, SchemaContext* context) {
  const Relation owner = table;
  FieldRename search{RowTypeId(table->id), column, column + "_", owner,
                     ColumnNumberOf(owner, column)};
  if (search.column == 0) co_return SqlStatus();
  search.only_finds = true;
  CO_ASSIGN_OR_RETURN(const auto users, co_await AffectedBy(&search, owner, context));
  if (users.empty()) co_return SqlStatus();
  co_return errors::Make(code, fmt::format("cannot {} column \"{}\" because {} {} uses it", verb,
                                           column, KindOf(users[0]), ShownName(users[0])))
      .WithHint("Drop what uses it, and create that again afterwards.");
}

Task<SqlResult<std::vector<DependencyEntry>>> UsersOfShiftedAliases(Relation owner,
                                                                    std::string field,
                                                                    SchemaContext* context) {
  const DroppedField dropped{AsType(owner) != nullptr ? IdOf(owner) : RowTypeId(IdOf(owner)),
                             std::move(field)};
  CO_ASSIGN_OR_RETURN(auto users, co_await IndirectUsersOf(owner, context));
  users.push_back(owner);
  std::vector<DependencyEntry> entries;
  for (const Relation& user : users) {
    CO_ASSIGN_OR_RETURN(const auto parts,
                        co_await PartsWithShiftedAliases(user, &dropped, context));
    entries.insert(entries.end(), parts.begin(), parts.end());
  }
  co_return entries;
}

Task<SqlStatus> CheckColumnIsNotInBody(const TableDescriptor* table, std::string column,
                                       SchemaContext* context) {
  const auto used_by = [&column](const std::string& user) {
    return errors::FeatureNotSupported(
               "cannot alter type of a column used by a function or procedure")
        .WithDetail(fmt::format("{} depends on column \"{}\"", user, column));
  };
  const Relation owner = std::make_shared<const TableDescriptor>(*table);
  const uint32_t number = ColumnNumberOf(owner, column);
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, table->id));
  for (const DependencyEntry& entry : entries) {
    if (entry.kind != DependencyKind::kSignature || entry.object_part != number) continue;
    CO_ASSIGN_OR_RETURN(const std::string user, co_await NameOfUser(entry, context));
    co_return used_by(user);
  }
  // The columns of USING and the fields of a row have no entries, but a trial rename finds them.
  const FieldRename rename{RowTypeId(table->id), column, column + "_", owner, number};
  CO_ASSIGN_OR_RETURN(const auto users, co_await IndirectUsersOf(owner, context));
  for (const Relation& user : users) {
    if (AsRoutine(user) == nullptr) continue;
    CO_ASSIGN_OR_RETURN(const RenamedUser trial, co_await RenameInUser(&rename, user, context));
    if (trial.changed) co_return used_by(fmt::format("{} {}", KindOf(user), ShownName(user)));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql

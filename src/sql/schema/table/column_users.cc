#include "sql/schema/table/column_users.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/catalog/references.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/schema/routine/routines.h"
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

struct UsedDefinition {
  Relation user;
  std::vector<ReferenceOwner::Part> parts;
  StoredSql sql;
};

class DefinitionCollector final : public ReferenceVisitor {
 public:
  DefinitionCollector(Relation user, std::vector<UsedDefinition>* out)
      : user_(std::move(user)), out_(*out) {}
  void VisitSql(const ReferenceOwner& owner, StoredSql* sql) override {
    if (!sql->empty()) out_.push_back({user_, owner.parts, *sql});
  }
  void VisitQuery(const ReferenceOwner& owner, StoredQuery* query) override {
    VisitSql(owner, &query->text);
  }

 private:
  const Relation user_;
  std::vector<UsedDefinition>& out_;
};

// Includes the definitions of the owner itself.
Task<SqlResult<std::vector<UsedDefinition>>> DefinitionsAround(Relation owner,
                                                               SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(auto users, co_await IndirectUsersOf(owner, context));
  users.insert(users.begin(), owner);
  std::vector<UsedDefinition> found;
  for (const Relation& user : users) {
    DefinitionCollector collector(user, &found);
    VisitReferences(user, &collector);
    if (AsTable(user) == nullptr) continue;
    CO_ASSIGN_OR_RETURN(RelationAccess access,
                        co_await ReadRelationAccess(context->txn, IdOf(user)));
    for (Policy& policy : access.policies) VisitReferences(&policy, &collector);
  }
  co_return found;
}

// Returns 0 if there is no such column or field.
uint32_t IdOfMember(const Relation& owner, const std::string& name) {
  const TypePtr type = AsType(owner);
  if (type == nullptr) return ColumnNumberOf(owner, name);
  const auto found = std::ranges::find(type->fields, name, &TypeField::name);
  if (found == type->fields.end()) return 0;
  return FieldIdAt(*type, static_cast<size_t>(found - type->fields.begin()));
}

// Returns an object other than `owner` that names its column or field.
Task<SqlResult<std::optional<Relation>>> FindOtherUser(Relation owner, std::string name, bool drops,
                                                       SchemaContext* context) {
  const uint32_t id = IdOfMember(owner, name);
  if (id == 0) co_return std::optional<Relation>();
  // The fields of a row type are the columns of its relation.
  const DescriptorId row_of = RelationOfRowType(IdOf(owner));
  const DescriptorId named = row_of != 0 ? row_of : IdOf(owner);
  CO_ASSIGN_OR_RETURN(const auto definitions, co_await DefinitionsAround(owner, context));
  for (const UsedDefinition& one : definitions) {
    const bool is_own = IdOf(one.user) == named;
    if (!is_own && one.sql.is_tree() && NamesColumnOrField(one.sql, named, id))
      co_return std::optional(one.user);
    if (!one.sql.is_old_text() || (is_own && !one.sql.is_query())) continue;
    if (OldTextMayName(one.sql, name) || (drops && OldTextMayCountColumns(one.sql)))
      co_return OldTextIsInTheWay(one.user, *context);
  }
  co_return std::optional<Relation>();
}

}  // namespace

SqlError OldTextIsInTheWay(const Relation& user, const SchemaContext& context) {
  const bool is_finalized = context.format >= ClusterFormat::kNinth;
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      fmt::format("a definition in {} {} is stored in an older format, and would "
                                  "not follow this change",
                                  KindOf(user), ShownName(user)))
      .WithHint(is_finalized ? "Drop that definition, and create it again."
                             : "Finalize the upgrade first, which converts it.");
}

Task<SqlStatus> CheckMayRename(Relation owner, std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto definitions, co_await DefinitionsAround(owner, context));
  for (const UsedDefinition& one : definitions) {
    if (one.sql.is_old_text() && OldTextMayName(one.sql, name))
      co_return OldTextIsInTheWay(one.user, *context);
  }
  co_return SqlStatus();
}

Task<SqlStatus> CheckFieldIsUnused(const TypeDescriptor* type, std::string field, bool drops,
                                   SchemaContext* context) {
  Relation owner = std::make_shared<const TypeDescriptor>(*type);
  CO_ASSIGN_OR_RETURN(const auto user,
                      co_await FindOtherUser(std::move(owner), field, drops, context));
  if (!user.has_value()) co_return SqlStatus();
  co_return errors::FeatureNotSupported(
      fmt::format("cannot change attribute \"{}\" because {} {} uses it", field, KindOf(*user),
                  ShownName(*user)))
      .WithHint("Drop what uses it, and create that again afterwards.");
}

Task<SqlStatus> CheckColumnIsNoUsedField(TablePtr table, std::string column, std::string verb,
                                         const char* code, SchemaContext* context) {
  const Relation owner = table;
  const bool drops = verb == "drop";
  CO_ASSIGN_OR_RETURN(const auto user, co_await FindOtherUser(owner, column, drops, context));
  if (!user.has_value()) co_return SqlStatus();
  co_return errors::Make(code, fmt::format("cannot {} column \"{}\" because {} {} uses it", verb,
                                           column, KindOf(*user), ShownName(*user)))
      .WithHint("Drop what uses it, and create that again afterwards.");
}

Task<SqlResult<std::vector<DependencyEntry>>> QueriesOverField(TypePtr type, std::string field,
                                                               SchemaContext* context) {
  const Relation owner = type;
  const uint32_t id = IdOfMember(owner, field);
  CO_ASSIGN_OR_RETURN(const auto definitions, co_await DefinitionsAround(owner, context));
  std::vector<DependencyEntry> entries;
  for (const UsedDefinition& one : definitions) {
    if (one.parts.empty() || !NamesColumnOrField(one.sql, type->id, id)) continue;
    const auto [kind, part] = one.parts[0];
    if (kind != DependencyKind::kView && kind != DependencyKind::kPolicy &&
        kind != DependencyKind::kSignature)
      continue;
    // A policy has two conditions.
    if (!entries.empty() && entries.back().dependent == IdOf(one.user) &&
        entries.back().dependent_part == part)
      continue;
    entries.push_back({.kind = kind, .dependent = IdOf(one.user), .dependent_part = part});
  }
  co_return entries;
}

Task<SqlStatus> CheckColumnIsNotInBody(const TableDescriptor* table, std::string column,
                                       SchemaContext* context) {
  const Relation owner = std::make_shared<const TableDescriptor>(*table);
  const uint32_t number = ColumnNumberOf(owner, column);
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, table->id));
  for (const DependencyEntry& entry : entries) {
    if (entry.kind != DependencyKind::kSignature || entry.object_part != number) continue;
    CO_ASSIGN_OR_RETURN(const std::string user, co_await NameOfUser(entry, context));
    co_return errors::FeatureNotSupported(
        "cannot alter type of a column used by a function or procedure")
        .WithDetail(fmt::format("{} depends on column \"{}\"", user, column));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql

// SET CONSTRAINTS: when foreign keys are checked, and constraint triggers fire.
#include <algorithm>
#include <map>

#include "sql/session/utility/handlers.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// The constraints of that name in the database.
SqlResult<std::vector<DescriptorId>> FindDeferrable(const CatalogSnapshot& snapshot,
                                                    DescriptorId schema, const std::string& name) {
  std::vector<DescriptorId> found;
  bool deferrable = true;
  for (const TablePtr& table : snapshot.tables) {
    if (table->schema_id != schema) continue;
    for (const ConstraintDescriptor& constraint : table->constraints) {
      if (constraint.name != name) continue;
      deferrable = deferrable && constraint.deferrable;
      found.push_back(constraint.oid);
    }
    for (const TriggerDescriptor& trigger : table->triggers) {
      if (!trigger.constraint || trigger.name != name) continue;
      deferrable = deferrable && trigger.deferrable;
      found.push_back(trigger.oid);
    }
  }
  if (!deferrable) {
    return errors::Make(sqlstate::kWrongObjectType,
                        "constraint \"" + name + "\" is not deferrable");
  }
  // The copies in partitions may have other names and schemas.
  std::multimap<DescriptorId, DescriptorId> copies;
  for (const TablePtr& table : snapshot.tables) {
    if (found.empty() || table->partition_of == 0) continue;
    for (const auto& copy : table->constraints) copies.emplace(copy.inherited_from, copy.oid);
    for (const auto& copy : table->triggers) copies.emplace(copy.inherited_from, copy.oid);
  }
  for (size_t i = 0; i < found.size(); ++i) {
    while (const auto copy = copies.extract(found[i])) found.push_back(copy.mapped());
  }
  return found;
}

// Returns the constraints of that name in the first schema that has any.
SqlResult<std::vector<DescriptorId>> FindDeferrable(const LoadedCatalog& catalog,
                                                    const CatalogScope& scope,
                                                    const ast::QualifiedName& name) {
  const CatalogSnapshot& snapshot = *catalog.snapshot;
  const std::vector<std::string> schemas =
      name.schema.empty() ? catalog.functions->CurrentSchemas(/*with_implicit=*/true)
                          : std::vector{name.schema};
  for (const std::string& schema : schemas) {
    const auto it = std::ranges::find_if(snapshot.schemas, [&](const SchemaDescriptor& one) {
      return one.database_id == scope.database_id && one.name == schema;
    });
    if (it == snapshot.schemas.end()) {
      if (!name.schema.empty()) return errors::UndefinedSchema(schema);
      continue;
    }
    ASSIGN_OR_RETURN(std::vector<DescriptorId> found, FindDeferrable(snapshot, it->id, name.name));
    if (!found.empty()) return found;
  }
  return errors::Make(sqlstate::kUndefinedObject,
                      "constraint \"" + name.name + "\" does not exist");
}

}  // namespace

Task<SqlStatus> RunSetConstraints(const ast::SetConstraintsStatement* set,
                                  const StatementCall* call, SessionState* state,
                                  SessionCatalog* catalog, Committer* committer) {
  WarnOutsideBlock("SET CONSTRAINTS", *call, state);
  if (set->names.empty()) {
    state->txn().deferred().SetAll(set->deferred);
  } else {
    CO_ASSIGN_OR_RETURN(const LoadedCatalogPtr loaded, co_await catalog->Load());
    for (const ast::QualifiedName& name : set->names) {
      CO_ASSIGN_OR_RETURN(const std::vector<DescriptorId> found,
                          FindDeferrable(*loaded, state->Scope(), name));
      for (const DescriptorId constraint : found)
        state->txn().deferred().Set(constraint, set->deferred);
    }
  }
  if (!set->deferred) {
    SqlStatus fired = co_await state->routines().FireDeferred(/*at_commit=*/false);
    CO_RETURN_IF_ERROR(fired);
    SqlStatus checked = co_await committer->CheckDeferred(/*at_commit=*/false);
    CO_RETURN_IF_ERROR(checked);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql

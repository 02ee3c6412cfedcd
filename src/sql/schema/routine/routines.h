// Functions and triggers: what their statements share. Internal to this directory.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/catalog/dependencies.h"
#include "sql/schema/statements.h"

namespace steno::sql {

Task<SqlResult<std::string>> CreateRoutine(const ast::CreateRoutineStatement* create,
                                           SchemaContext* context);
// GRANT, REVOKE, and ALTER of options.
Task<SqlResult<std::string>> RunRoutine(const ast::RoutineStatement* statement,
                                        SchemaContext* context);
Task<SqlResult<std::string>> RunTrigger(const ast::TriggerStatement* statement,
                                        SchemaContext* context);

// One of the functions of a name.
struct FoundRoutine {
  RoutinePtr all;
  DescriptorId oid = 0;
  const Routine& routine() const { return *all->Find(oid); }
};
// The function that a statement names, locked. nullopt: there is none. 42725 where several have the
// name and neither the arguments nor the statement's `keyword` tell which.
Task<SqlResult<std::optional<FoundRoutine>>> FindRoutine(
    const ast::RoutineRef* ref, SchemaContext* context,
    ast::RoutineKind keyword = ast::RoutineKind::kFunction);
// "f(integer)", as errors name it.
std::string SignatureOf(const RoutineDescriptor& all, const Routine& routine);
// How errors name a relation, or the first of the functions of a name.
std::string ShownName(const Relation& relation);
// What stands before names of the schema in errors: nothing where the search path leads to it.
Task<SqlResult<std::string>> PrefixOf(DescriptorId schema, SchemaContext* context);

// Drops what calls a function that is about to go, `what` in words: see dependents.cc.
Task<SqlStatus> DropUsersOf(DescriptorId all, DescriptorId oid, std::string what, bool alone,
                            ast::DropBehavior behavior, SchemaContext* context);
// The same for the columns and materialized views that have the type of an extension.
Task<SqlStatus> DropUsersOfExtension(std::string extension, std::vector<DependencyEntry> users,
                                     ast::DropBehavior behavior, SchemaContext* context);

// --- routine_users.cc ---
// Locks the relation. Returns nullopt if the statement has dropped it.
Task<SqlResult<std::optional<Relation>>> LockIfThere(DescriptorId id, SchemaContext* context);
Task<SqlStatus> RemovePolicy(TableDescriptor table, DescriptorId oid, SchemaContext* context);
// What depends by kTrigger, kSignature, kPolicy or kDomain, in words; "" where it is gone already.
Task<SqlResult<std::string>> NameOfUser(DependencyEntry entry, SchemaContext* context);
// Drops it.
Task<SqlStatus> RemoveUser(DependencyEntry entry, SchemaContext* context);
// GRANT .. ON ALL FUNCTIONS IN SCHEMA, for those of one name.
Task<SqlStatus> GrantOnRoutines(const ast::GrantStatement* grant, RoutinePtr all,
                                SchemaContext* context);
// GRANT and REVOKE of EXECUTE on one.
Task<SqlStatus> GrantOn(const ast::RoutineStatement* grant, FoundRoutine found,
                        SchemaContext* context);

// 42501 if the options include LEAKPROOF and the role is no superuser.
Task<SqlStatus> CheckMaySetOptions(const std::vector<ast::Option>* options, SchemaContext* context);
// One option of CREATE or ALTER FUNCTION.
SqlStatus SetRoutineOption(const ast::Option& option, Routine* routine,
                           const SchemaContext& context);

// The triggers of a table or a view; null: of neither.
const std::vector<TriggerDescriptor>* TriggersOf(const Relation& relation);
// Writes the relation with these triggers.
void PutTriggers(const Relation& relation, std::vector<TriggerDescriptor> triggers,
                 SchemaContext* context);

}  // namespace steno::sql

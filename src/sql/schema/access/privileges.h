// Who may define what, and who owns it: what the statements of this directory ask before they
// change something. root may do everything, without a look at the catalog. Internal to the module.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sql/schema/statements.h"

namespace steno::sql {

// The name without the prefix that its kind may have in the catalog.
inline std::string PlainNameOf(const Relation& relation) {
  return std::string(NameInKey(NameOf(relation)));
}

// Who is who, as the transaction reads it.
Task<SqlResult<RolesPtr>> RolesOf(SchemaContext* context);
// To be called once roles, places or default privileges were written.
Task<SqlStatus> ChangeRoles(RolesChange change, SchemaContext* context);
// ChangeRoles for a change that invalidates the plans of these roles, or in these databases.
Task<SqlStatus> ChangePrivilegesOf(std::set<DescriptorId> subjects, RolesChange change,
                                   SchemaContext* context);
// ChangePrivilegesOf for a schema of `database`, or else for a database or a language.
Task<SqlStatus> RestrictPlace(DescriptorId place, DescriptorId database, SchemaContext* context);
// Returns the roles as they are when the transaction has begun to depend on the place's privileges.
Task<SqlResult<RolesPtr>> RolesToChangePlace(DescriptorId place, SchemaContext* context);
// A role as statements name it: CURRENT_USER and its kin, too. 42704.
SqlResult<DescriptorId> FindRole(const Roles& roles, const std::string& name,
                                 const SchemaContext& context);
SqlResult<std::vector<DescriptorId>> FindRoles(const Roles& roles, const ast::Names& names,
                                               const SchemaContext& context);

// Runs `work` as the table's owner: it binds and evaluates code that the owner has chosen.
Task<SqlStatus> RunAsOwner(DescriptorId owner, std::function<Task<SqlStatus>()> work,
                           SchemaContext* context);

// Whether the user has the privileges of pg_maintain.
Task<SqlResult<bool>> MaintainsAll(SchemaContext* context);
// As `enough`: that will do in place of ownership. No grant has this bit.
inline constexpr Privileges kToMaintain = Privileges{1} << privilege::kCount;
// 42501 unless the user owns the relation or, where `enough` is not zero, has that privilege on it.
Task<SqlStatus> CheckMayChange(Relation relation, Privileges enough, SchemaContext* context);
// The same for what goes with a relation; `what`: "index i".
Task<SqlStatus> CheckOwns(Relation relation, std::string what, SchemaContext* context);
// The same for anything that `owner` owns.
Task<SqlStatus> CheckActsAs(DescriptorId owner, std::string what, SchemaContext* context);
// CheckMayChange for all partitions below the table.
Task<SqlStatus> CheckMayChangePartitions(const TableDescriptor* table, Privileges enough,
                                         SchemaContext* context);
// The same for a schema or a database, `what`: "schema s". `needed` is 0 for ownership.
Task<SqlStatus> CheckPlace(DescriptorId place, std::string what, Privileges needed,
                           SchemaContext* context);
Task<SqlResult<bool>> MayUsePlace(DescriptorId place, Privileges needed, SchemaContext* context);
Task<SqlStatus> CheckMayCreateInDatabase(SchemaContext* context);
// 42501 unless `role` has CREATE on the schema, or on the current database if `place` is its id.
Task<SqlStatus> CheckMayCreateIn(DescriptorId place, DescriptorId role, SchemaContext* context);
// Passes for an extension that exists already, so that IF NOT EXISTS needs no privilege.
Task<SqlStatus> CheckMayCreateExtension(std::string name, SchemaContext* context);
// 42501 "permission denied to `action`" unless the user is a superuser or has the attribute.
Task<SqlStatus> CheckAttribute(bool RoleDescriptor::* attribute, std::string action,
                               SchemaContext* context);
// 42501 with that message unless the user is one.
Task<SqlStatus> CheckIsSuperuser(std::string denial, SchemaContext* context);
// 42501 unless the user may SET ROLE to `role`.
SqlStatus CheckIsMember(const Roles& roles, const CatalogScope& scope, DescriptorId role);

// 55000 for something that is stored only from cluster format 9 on.
SqlError NeedsFinalizing(const std::string& what);

// The types that something of a descriptor has, by their ids.
using AskedTypes = std::set<DescriptorId>;
void AddAskedType(const Type& type, DescriptorId domain, AskedTypes* types);
AskedTypes AskedTypesOf(const Relation& relation);
AskedTypes AskedTypesOf(const Routine& routine);
// 42501 where the user may not define anything that has one of them. Who only computes with values
// needs no right.
Task<SqlStatus> CheckMayUse(AskedTypes types, SchemaContext* context);
// Notes the types that the stored SQL of `after` names more often than that of `before`.
void NoteNamedTypes(const Relation* before, const Relation& after, SchemaContext* context);
void NoteNamedTypes(std::vector<Policy> before, std::vector<Policy> after, SchemaContext* context);
// CheckMayUse for the noted types. It runs before each commit of a DDL statement.
Task<SqlStatus> CheckMayUseNamedTypes(SchemaContext* context);
// As CheckMayUse, for functions in a language.
Task<SqlStatus> CheckMayUseLanguage(DescriptorId language, SchemaContext* context);

// Writes what others may do with a new relation, as its owner's default privileges have it. 42501
// for who may not use the types of its columns.
Task<SqlStatus> PutNewAccess(Relation relation, SchemaContext* context);
// ALTER TABLE .. OWNER TO; the caller writes the descriptor.
Task<SqlStatus> ChangeOwner(std::string to, TableDescriptor* table, SchemaContext* context);
// The same of all else that has a descriptor.
Task<SqlStatus> ChangeOwner(std::string to, Relation relation, SchemaContext* context);

Task<SqlResult<std::string>> RunOwned(const ast::OwnedStatement* owned, SchemaContext* context);
Task<SqlResult<std::string>> CreateRole(const ast::CreateRoleStatement* create,
                                        SchemaContext* context);
Task<SqlResult<std::string>> AlterRole(const ast::AlterRoleStatement* alter,
                                       SchemaContext* context);
Task<SqlResult<std::string>> GrantRoles(const ast::GrantStatement* grant, SchemaContext* context);
// GRANT and REVOKE on objects.
Task<SqlResult<std::string>> Grant(const ast::GrantStatement* grant, SchemaContext* context);
Task<SqlResult<std::string>> ChangeDefaults(const ast::DefaultPrivilegesStatement* change,
                                            SchemaContext* context);
// Forgets them where their schema, or their database, is dropped.
Task<SqlStatus> DropDefaultsOf(DescriptorId place, SchemaContext* context);
Task<SqlResult<std::string>> RunPolicy(const ast::PolicyStatement* statement,
                                       SchemaContext* context);
// 0A000 where a policy reads the column, whose type is to change.
Task<SqlStatus> CheckNotInPolicy(const TableDescriptor* table, uint32_t column,
                                 SchemaContext* context);
// Before the column goes: these policies, too, or 2BP01.
Task<SqlStatus> DropPoliciesOver(const TableDescriptor* table, uint32_t column,
                                 ast::DropBehavior behavior, SchemaContext* context);
// ALTER TABLE .. ROW LEVEL SECURITY.
Task<SqlStatus> SetRowSecurity(std::string action, DescriptorId table, SchemaContext* context);

}  // namespace steno::sql

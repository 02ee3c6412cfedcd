// CREATE, ALTER and DROP PUBLICATION, REPLICA IDENTITY, and what other DDL owes to publications,
// slots and subscriptions.
#pragma once

#include <string>
#include <vector>

#include "sql/catalog/dependencies.h"
#include "sql/catalog/replication/publications.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

struct Subscription;  // catalog/replication_records.h

// Returns the value of a Boolean option; no value means true. 42601.
SqlResult<bool> BooleanOption(const ast::Option& option);

Task<SqlResult<Publications>> ReadPublications(DescriptorId database, bool lock, kv::Txn* txn);
Task<SqlResult<std::string>> RunPublication(const ast::PublicationStatement* statement,
                                            SchemaContext* context);
SqlStatus SetReplicaIdentity(const ast::AlterTableAction& action, TableDescriptor* table);

// Before a column is dropped: removes the table from the publications that name the column if
// `behavior` is CASCADE, and else fails with 2BP01.
Task<SqlStatus> UnpublishColumn(const TableDescriptor* table, uint32_t column,
                                ast::DropBehavior behavior, SchemaContext* context);
// 0A000 if a row filter reads the column, whose type is to change.
Task<SqlStatus> CheckNotInRowFilter(const TableDescriptor* table, uint32_t column,
                                    SchemaContext* context);
// Writes the subscription, and fences the workers that run its previous definition.
Task<SqlStatus> PutChangedSubscription(kv::Txn* txn, const Subscription* subscription);
// 2BP01 if the role owns a publication or a subscription.
Task<SqlStatus> CheckOwnsNoReplication(const CatalogSnapshot* catalog, const RoleDescriptor* role,
                                       SchemaContext* context);
// Drops the publications and slots of a database. 55006 if a slot is in use, or it has a
// subscription.
Task<SqlStatus> DropReplicationOf(DescriptorId database, std::string name, SchemaContext* context);

// For an entry of kind kPublication. The name is empty if the table has been dropped.
Task<SqlResult<std::string>> NameOfPublishedTable(DependencyEntry entry, SchemaContext* context);
Task<SqlStatus> RemovePublishedTable(DependencyEntry entry, SchemaContext* context);

}  // namespace steno::sql

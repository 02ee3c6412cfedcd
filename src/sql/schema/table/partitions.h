// Partitioned tables: keys and bounds (partition_definition.cc), attaching and detaching
// (partitions.cc), and what partitions take over from their parent (partition_inherit.cc).
// Internal.
//
// The parent lists its partitions with their bounds. Each partition has a copy of the parent's
// checks, keys, indexes, foreign keys and row triggers, marked by `inherited_from`.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sql/schema/alter_table.h"

namespace steno::sql {

// --- partition_definition.cc ---
// Binds PARTITION BY, if the statement has it.
SqlStatus SetPartitionKey(const ast::CreateTableStatement& create, TableDescriptor* table,
                          const SchemaContext& context);
// Applies NOT NULL and DEFAULT of PARTITION OF parent (column options).
SqlStatus SetColumnOptions(const ast::CreateTableStatement& create, TableDescriptor* table,
                           const SchemaContext& context);
// 0A000 if the table is partitioned and has a constraint that partitions cannot keep by themselves.
SqlStatus CheckPartitionedKeys(const TableDescriptor& table);
// The bound of a new partition of `parent`, without its id. 42P16, 42P17, 42804.
SqlResult<Partition> BindBound(const ast::PartitionBound& bound, const TableDescriptor& parent,
                               const std::string& name, const SchemaContext& context);

// --- partitions.cc ---
Task<SqlStatus> AttachNewPartition(const ast::CreateTableStatement* create, DescriptorId table,
                                   SchemaContext* context);
// ALTER TABLE .. ATTACH PARTITION and DETACH PARTITION; they write all descriptors.
Task<SqlStatus> AttachPartition(const AlterAction* action, TableDescriptor parent,
                                SchemaContext* context);
Task<SqlStatus> DetachPartition(const AlterAction* action, TableDescriptor parent,
                                SchemaContext* context);
// Takes a partition that is being dropped out of its parent. 2BP01 if foreign keys refer to that.
Task<SqlStatus> LeaveParent(TablePtr table, SchemaContext* context);
// The ids of the tables whose foreign keys refer to the table or to one above it.
Task<SqlResult<std::vector<DescriptorId>>> TablesReferringTo(TableDescriptor table,
                                                             SchemaContext* context);
// 42P16 if the statement has cascaded to a column of a partition and not of its parent, or the
// reverse. Their generation expressions and collations can depend on different objects.
Task<SqlStatus> CheckPartitionColumns(SchemaContext* context);
// WithPartitions (binder/partitions.h), as the transaction has written the tables so far.
Task<SqlResult<TablePtr>> LoadPartitions(TablePtr table, SchemaContext* context);

// --- partition_inherit.cc ---
// Calls `change` for each table below `parent`, with its own parent, and writes it. Inside
// WithRowWork it opens the table first.
using PartitionChange = std::function<Task<SqlStatus>(const TableDescriptor*, TableDescriptor*)>;
Task<SqlStatus> ChangePartitions(const TableDescriptor* parent, const PartitionChange* change,
                                 SchemaContext* context);
// Adds, renames and drops the copies in all tables below the written table `parent`, until they
// agree with it. `attached`: only in this new partition and below it; 0: in all. `behavior`: of
// the drops.
Task<SqlStatus> SyncPartitions(DescriptorId parent, SchemaContext* context,
                               DescriptorId attached = 0,
                               ast::DropBehavior behavior = ast::DropBehavior::kDefault);
// Refuses an action that would make a table differ from its parent or its partitions.
Task<SqlStatus> CheckPartitionAction(const AlterAction* action, bool only,
                                     const TableDescriptor* table, SchemaContext* context);
// 42P16 if the action's column is in the partition key of the table, or of one below it.
Task<SqlStatus> CheckNotInPartitionKey(const AlterAction* action, const TableDescriptor* table,
                                       SchemaContext* context);
// ALTER INDEX .. ATTACH PARTITION.
Task<SqlStatus> AttachIndex(const AlterAction* action, FoundEntry parent, SchemaContext* context);

}  // namespace steno::sql

// TRUNCATE: every index of the table goes on under a new id; the old key space is cleared once
// nobody reads it any more.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sql/catalog/dependencies.h"
#include "sql/changes/upgrade/catalog_commit.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/streaming.h"
#include "sql/schema/table/partitions.h"
#include "sql/schema/table/sequence.h"
#include "sql/schema/table/split_points.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// RESTART IDENTITY: all sequences that belong to columns of the table begin anew.
Task<SqlStatus> RestartOwned(DescriptorId table, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, table));
  for (const DependencyEntry& entry : entries) {
    const bool owned = entry.kind == DependencyKind::kOwnedSequence ||
                       entry.kind == DependencyKind::kIdentitySequence;
    if (!owned) continue;
    CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(entry.dependent, context));
    SqlStatus allowed = co_await CheckMayChange(relation, 0, context);
    CO_RETURN_IF_ERROR(allowed);
    SequenceDescriptor sequence = *AsSequence(relation);
    sequence.first = sequence.start;
    SqlStatus restarted = co_await RestartSequence(&sequence, context);
    CO_RETURN_IF_ERROR(restarted);
    PutSequence(std::move(sequence), context);
  }
  co_return SqlStatus();
}

}  // namespace

namespace {

Task<SqlStatus> AddWithPartitions(TableDescriptor table, std::set<DescriptorId>* known,
                                  std::vector<TableDescriptor>* tables, SchemaContext* context) {
  if (!known->insert(table.id).second) co_return SqlStatus();
  tables->push_back(table);
  for (const Partition& partition : table.partitioning.partitions) {
    CO_ASSIGN_OR_RETURN(TableDescriptor below, co_await LockTable(partition.id, context));
    SqlStatus added = co_await AddWithPartitions(std::move(below), known, tables, context);
    CO_RETURN_IF_ERROR(added);
  }
  co_return SqlStatus();
}

Task<SqlStatus> FireTruncateTriggers(const std::vector<TableDescriptor>* tables, char timing,
                                     SchemaContext* context) {
  if (context->subscription == SubscriptionWork::kCopy) co_return SqlStatus();
  for (const TableDescriptor& table : *tables) {
    if (std::ranges::none_of(table.triggers, &TriggerDescriptor::truncates)) continue;
    const ChangedRows change = {std::make_shared<const TableDescriptor>(table), 't', nullptr};
    std::function<Task<SqlStatus>()> fire = [&] {
      return context->routines->FireStatement(change, timing, nullptr, nullptr);
    };
    // A subscription truncates the tables of several owners in one statement.
    const bool as_owner = context->subscription == SubscriptionWork::kApply;
    SqlStatus fired = co_await (as_owner ? RunAsOwner(table.owner, fire, context) : fire());
    CO_RETURN_IF_ERROR(fired);
  }
  co_return SqlStatus();
}

// The tables that are named, and with CASCADE those that refer to them. 0A000 where a table that
// is left out refers to one of them.
Task<SqlResult<std::vector<TableDescriptor>>> TablesToTruncate(
    const ast::TruncateStatement* truncate, SchemaContext* context) {
  std::vector<TableDescriptor> tables;
  std::set<DescriptorId> known;
  for (const ast::TruncateStatement::Table& target : truncate->tables) {
    CO_ASSIGN_OR_RETURN(std::optional<TableDescriptor> table,
                        co_await LockTable(target.name, context, privilege::kTruncate));
    if (!table.has_value()) co_return errors::UndefinedTable(Dotted(target.name));
    if (target.only && table->is_partitioned()) {
      co_return errors::Make(sqlstate::kWrongObjectType,
                             "cannot truncate only a partitioned table");
    }
    if (table->is_materialized_view()) {
      co_return errors::Make(sqlstate::kWrongObjectType,
                             fmt::format("\"{}\" is not a table", table->name));
    }
    SqlStatus added = co_await AddWithPartitions(*std::move(table), &known, &tables, context);
    CO_RETURN_IF_ERROR(added);
  }
  for (size_t i = 0; i < tables.size() && context->subscription == SubscriptionWork::kNone; ++i) {
    CO_ASSIGN_OR_RETURN(const auto children, co_await TablesReferringTo(tables[i], context));
    for (const DescriptorId id : children) {
      if (known.contains(id)) continue;
      CO_ASSIGN_OR_RETURN(TableDescriptor child, co_await LockTable(id, context));
      if (truncate->behavior != ast::DropBehavior::kCascade) {
        co_return errors::FeatureNotSupported(
            "cannot truncate a table referenced in a foreign key constraint")
            .WithDetail(fmt::format("Table \"{}\" references \"{}\".", child.name, tables[i].name))
            .WithHint(fmt::format("Truncate table \"{}\" at the same time, or use TRUNCATE ... "
                                  "CASCADE.",
                                  child.name));
      }
      SqlStatus allowed = co_await CheckMayChange(std::make_shared<const TableDescriptor>(child),
                                                  privilege::kTruncate, context);
      CO_RETURN_IF_ERROR(allowed);
      context->notice(
          "NOTICE",
          errors::Make("00000", fmt::format("truncate cascades to table \"{}\"", child.name)));
      SqlStatus added = co_await AddWithPartitions(std::move(child), &known, &tables, context);
      CO_RETURN_IF_ERROR(added);
    }
  }
  co_return tables;
}

}  // namespace

Task<SqlStatus> ClearRows(TableDescriptor* table, SchemaContext* context) {
  const TableDescriptor before = *table;
  const auto count = static_cast<uint32_t>(table->indexes.size());
  CO_ASSIGN_OR_RETURN(DescriptorId next, co_await AllocateDescriptorIds(context->db, count));
  for (IndexDescriptor& index : table->indexes) {
    for (ConstraintDescriptor& constraint : table->constraints) {
      if (constraint.index_id == index.id) constraint.index_id = next;
    }
    context->changes->DropIndex(table->key_id(), index.id);
    index.id = next++;
    context->changes->AddIndex(table->key_id(), index.id);
  }
  co_return co_await KeepSplitPoints(&before, table, context);
}

Task<SqlResult<std::string>> Truncate(const ast::TruncateStatement* truncate,
                                      SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(std::vector<TableDescriptor> tables,
                      co_await TablesToTruncate(truncate, context));
  SqlStatus fired = co_await FireTruncateTriggers(&tables, 'b', context);
  CO_RETURN_IF_ERROR(fired);
  const bool prepares_load = context->subscription == SubscriptionWork::kCopy;
  if (!prepares_load) LogTruncate(*truncate, tables, context);
  for (const TableDescriptor& listed : tables) {
    // A trigger may have altered it.
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(listed.id, context));
    CO_RETURN_IF_ERROR(CheckNotInUse(table, "TRUNCATE", *context));
    SqlStatus cleared = co_await ClearRows(&table, context);
    CO_RETURN_IF_ERROR(cleared);
    table.truncations += prepares_load ? kTruncationsOfLoad : 1;
    if (truncate->restart_identity) {
      SqlStatus restarted = co_await RestartOwned(table.id, context);
      CO_RETURN_IF_ERROR(restarted);
    }
    PutTable(std::move(table), context);
  }
  fired = co_await FireTruncateTriggers(&tables, 'a', context);
  CO_RETURN_IF_ERROR(fired);
  co_return std::string("TRUNCATE TABLE");
}

}  // namespace steno::sql

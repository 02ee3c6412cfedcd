#include "sql/session/plans/table_owners.h"

#include <algorithm>
#include <utility>

#include "sql/session/state/identity.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

bool KeepsColumnTypes(const TableDescriptor& before, const TableDescriptor& now) {
  return std::ranges::all_of(before.columns, [&](const ColumnDescriptor& column) {
    const ColumnDescriptor* const current = now.FindColumn(column.name);
    return column.hidden || current == nullptr || current->type == column.type;
  });
}

SqlStatus AddPartitionOwners(const TableDescriptor& table, CatalogView* view,
                             std::set<DescriptorId>* owners) {
  // It continues after a failure, so that the view loads all missing partitions at once.
  SqlStatus status;
  for (const Partition& partition : table.partitioning.partitions) {
    const SqlResult<TablePtr> below = view->FindPrunable(partition.id);
    if (below.has_value()) owners->insert((*below)->owner);
    SqlStatus added =
        below.has_value() ? AddPartitionOwners(**below, view, owners) : SqlStatus(below.error());
    if (status.has_value()) status = std::move(added);
  }
  return status;
}

}  // namespace

SqlResult<TableOwners> TableOwners::Of(TablePtr table, CatalogView* view) {
  TableOwners found;
  found.table_ = table;
  found.owners_ = {table->owner};
  RETURN_IF_ERROR(AddPartitionOwners(*table, view, &found.partition_owners_));
  found.partition_owners_.erase(table->owner);
  while (table->partition_of != 0) {
    ASSIGN_OR_RETURN(table, view->FindTable(table->partition_of));
    found.owners_.push_back(table->owner);
  }
  return found;
}

Task<SqlResult<std::optional<Settings::Actor>>> TableOwners::FindActor(Identity* identity) const {
  for (const DescriptorId owner : owners_) {
    CO_ASSIGN_OR_RETURN(Settings::Actor actor, co_await identity->FindActor(owner));
    if (!actor.role.superuser) co_return std::optional(std::move(actor));
  }
  co_return std::optional<Settings::Actor>();
}

Task<SqlStatus> TableOwners::CheckPartitions(Identity* identity) const {
  if (partition_owners_.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto actor, co_await FindActor(identity));
  for (const DescriptorId id : partition_owners_) {
    CO_ASSIGN_OR_RETURN(const Settings::Actor owner, co_await identity->FindActor(id));
    if (owner.role.superuser || (actor.has_value() && actor->role.id == id)) continue;
    co_return errors::InsufficientPrivilege("a partition of table \"" + table_->name +
                                            "\" belongs to another role, \"" + owner.name +
                                            "\"; give the table and its partitions the same owner");
  }
  co_return SqlStatus();
}

SqlStatus TableOwners::CheckUnchanged(CatalogView* view) const {
  ASSIGN_OR_RETURN(TablePtr table, view->FindTable(table_->id));
  ASSIGN_OR_RETURN(const TableOwners now, Of(std::move(table), view));
  const bool keeps_owners =
      now.owners_ == owners_ && std::ranges::includes(partition_owners_, now.partition_owners_);
  if (keeps_owners && KeepsColumnTypes(*table_, *now.table_)) return {};
  return errors::Make(sqlstate::kSerializationFailure,
                      "the owner or a column type of table \"" + table_->name + "\" has changed");
}

}  // namespace steno::sql

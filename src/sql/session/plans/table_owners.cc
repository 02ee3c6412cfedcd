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

}  // namespace

SqlResult<TableOwners> TableOwners::Of(TablePtr table, CatalogView* view) {
  TableOwners found;
  found.table_ = table;
  found.owners_ = {table->owner};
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

SqlStatus TableOwners::CheckUnchanged(CatalogView* view) const {
  ASSIGN_OR_RETURN(TablePtr table, view->FindTable(table_->id));
  ASSIGN_OR_RETURN(const TableOwners now, Of(std::move(table), view));
  if (now.owners_ == owners_ && KeepsColumnTypes(*table_, *now.table_)) return {};
  return errors::Make(sqlstate::kSerializationFailure,
                      "the owner or a column type of table \"" + table_->name + "\" has changed");
}

}  // namespace steno::sql

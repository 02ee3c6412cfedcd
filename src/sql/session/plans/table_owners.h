// TableOwners: chooses the role that binds, checks and runs a statement which a superuser's tool or
// subscription addresses to one table. The table's owners have written its defaults, checks and
// triggers, so that code must not get the superuser's privileges.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "runtime/task.h"
#include "sql/catalog/catalog_view.h"
#include "sql/settings/settings.h"

namespace steno::sql {

class Identity;

class TableOwners {
 public:
  // `view` finds the table's partitions, and its ancestors, whose expressions it has too.
  static SqlResult<TableOwners> Of(TablePtr table, CatalogView* view);

  DescriptorId table_id() const { return table_->id; }
  // Returns the nearest owner that is not a superuser, or nullopt if all are superusers.
  Task<SqlResult<std::optional<Settings::Actor>>> FindActor(Identity* identity) const;
  // 42501 if a partition has an owner who is neither that role nor a superuser. One role runs the
  // whole statement, so the partition's triggers and checks would get its privileges.
  Task<SqlStatus> CheckPartitions(Identity* identity) const;
  // Records the role that the session acts as after FindActor.
  void set_chosen_role(DescriptorId role) { chosen_role_ = role; }
  // Returns the table that `role` may use without privileges and policies, or 0.
  DescriptorId TableGrantedTo(DescriptorId role) const {
    return chosen_role_ == role ? table_->id : 0;
  }
  // Every binding of the statement must call this, because the role and the types of the values
  // were chosen earlier. 40001 if `view` has other owners or column types, 42P01 without the table.
  SqlStatus CheckUnchanged(CatalogView* view) const;

 private:
  TablePtr table_;
  std::vector<DescriptorId> owners_;         // of the table, and then of its ancestors
  std::set<DescriptorId> partition_owners_;  // at all levels, without the table's owner
  std::optional<DescriptorId> chosen_role_;
};

}  // namespace steno::sql

#include "sql/binder/check_access.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "sql/binder/standalone.h"
#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/expr.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

SqlError Denied(const Relation& relation) {
  return errors::InsufficientPrivilege("permission denied for " + std::string(KindOf(relation)) +
                                       " " + NameOf(relation));
}

// Whether the role has the privilege on the relation, or on all of these columns; on any where none
// is named.
class Holder {
 public:
  Holder(const Roles& roles, const RelationUse& use, const RelationAccess& access)
      : roles_(roles),
        use_(use),
        access_(access),
        whole_(HeldOnRelation(roles, use.user, use.relation, access).granted) {}

  bool Has(Privileges privilege) const { return (whole_ & privilege) != 0; }
  bool Has(Privileges privilege, const std::set<uint32_t>& columns) const {
    if (Has(privilege)) return true;
    const auto on_column = [&](uint32_t column) {
      return (HeldOnColumn(roles_, use_.user, use_.relation, access_, column).granted &
              privilege) != 0;
    };
    if (!columns.empty()) return std::ranges::all_of(columns, on_column);
    if (const TablePtr table = AsTable(use_.relation); table != nullptr && table->is_virtual) {
      return std::ranges::any_of(table->columns, on_column, &ColumnDescriptor::id);
    }
    return std::ranges::any_of(access_.columns, [&](const auto& one) {
      return !LacksColumn(use_.relation, static_cast<int>(one.first)) && on_column(one.first);
    });
  }

 private:
  const Roles& roles_;
  const RelationUse& use_;
  const RelationAccess& access_;
  const Privileges whole_;
};

bool IsAllowed(const Roles& roles, const RelationUse& use, const RelationAccess& access) {
  const Holder holder(roles, use, access);
  // A MERGE whose actions all do nothing still joins the table's rows.
  const bool writes = use.deletes || use.inserts || use.updates;
  const bool reads = use.queried || !use.read.empty() || !writes;
  return (!reads || holder.Has(privilege::kSelect, use.read)) &&
         (!use.deletes || holder.Has(privilege::kDelete)) &&
         (!use.inserts || holder.Has(privilege::kInsert, use.inserted)) &&
         (!use.updates || holder.Has(privilege::kUpdate, use.updated));
}

bool WasAllowed(const PastAccess& past, RelationUse use) {
  use.relation = past.relation;
  return past.roles->IsSuperuser(use.user) || IsAllowed(*past.roles, use, past.access);
}

// The old query of a view is bound with the privileges of today's owner. If it ran as another role
// at the time, it may name data which that role could not read, and which today's query hides.
bool HasGainedPrivileges(const Relation& relation, const RelationAccess& access) {
  if (AsView(relation) == nullptr || access.past == nullptr || access.as_invoker) return false;
  const DescriptorId owner = OwnerOf(access.past->relation);
  return access.past->access.as_invoker ||
         (owner != OwnerOf(relation) && !access.past->roles->IsSuperuser(owner));
}

}  // namespace

SqlStatus CheckUse(CatalogView* view, const RelationUse& use) {
  // It is the reader who counts here, also inside another role's view.
  const DescriptorId reader = view->scope().user;
  if (reader != kRootRoleId &&
      HasGainedPrivileges(use.relation, view->AccessOf(IdOf(use.relation)))) {
    const Roles* const roles = view->FindRoles(reader);
    if (roles == nullptr) return NeedsLoading();
    if (!roles->IsSuperuser(reader)) return Denied(use.relation);
  }
  if (use.user == kRootRoleId) return {};
  const Roles* const roles = view->FindRoles(use.user);
  if (roles == nullptr) return NeedsLoading();
  if (roles->IsSuperuser(use.user)) return {};
  const RelationAccess& access = view->AccessOf(IdOf(use.relation));
  const bool allowed =
      IsAllowed(*roles, use, access) && (access.past == nullptr || WasAllowed(*access.past, use));
  return allowed ? SqlStatus() : Denied(use.relation);
}

SqlStatus CheckMayExpand(const ViewDescriptor& view, const BindContext& context) {
  if (!context.will_run || !context.view->scope().restricts_views) return {};
  if (view.id < kFirstUserId) return {};
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      "access to non-system view \"" + view.name + "\" is restricted");
}

SqlStatus CheckAccess(const BindContext& context) {
  for (const std::vector<RelationUse>* const uses :
       {&context.access.uses, &context.access.policy_uses}) {
    bool previous_is_read = false;
    for (const RelationUse& noted : *uses) {
      RelationUse use = noted;
      for (const ColumnId id : context.reads.columns) {
        if (const auto column = use.columns.find(id); column != use.columns.end()) {
          use.read.insert(column->second);
        }
      }
      if (use.read_by_view.has_value() && previous_is_read) {
        use.queried = true;
        use.read.insert(use.read_by_view->begin(), use.read_by_view->end());
      }
      previous_is_read = use.queried || !use.read.empty();
      if (IdOf(use.relation) == context.granted_table) continue;
      RETURN_IF_ERROR(CheckUse(context.view, use));
    }
  }
  return {};
}

namespace {

// The policies of one time, with the roles of that time.
struct PolicySet {
  const RelationAccess* access = nullptr;
  const Roles* roles = nullptr;
};

// The policies of the table that apply to the user: none, today's, or for a historical read also
// those of its time.
SqlResult<std::vector<PolicySet>> PoliciesFor(const BindContext& context, DescriptorId user,
                                              const TableDescriptor& table) {
  std::vector<PolicySet> sets;
  if (user == kRootRoleId || table.is_virtual || context.view == nullptr) return sets;
  if (table.id == context.granted_table) return sets;
  const RelationAccess& access = context.view->AccessOf(table.id);
  const PastAccess* const past = access.past.get();
  if (!access.row_security && (past == nullptr || !past->access.row_security)) return sets;
  const Roles* const roles = context.view->FindRoles(user);
  if (roles == nullptr) return NeedsLoading();
  if (PoliciesHold(*roles, user, table, access)) sets.push_back({&access, roles});
  if (past != nullptr && !roles->IsSuperuser(user) &&
      PoliciesHold(*past->roles, user, *AsTable(past->relation), past->access)) {
    sets.push_back({&past->access, past->roles.get()});
  }
  if (sets.empty() || context.view->scope().row_security) return sets;
  return errors::InsufficientPrivilege(
      "query would be affected by row-level security policy for table \"" + table.name + "\"");
}

bool HoldsFor(const Policy& policy, const Roles& roles, DescriptorId user, char command,
              DescriptorId database) {
  const auto includes_user = [&](DescriptorId role) {
    return InheritsInDatabase(roles, database, user, role);
  };
  const bool named = policy.roles.empty() || std::ranges::any_of(policy.roles, includes_user);
  return named && (policy.command == '*' || policy.command == command);
}

ExprPtr Never() {
  return MakeConstant(Type{TypeId::kBool}, Datum::Bool(false));
}

// What rows have to be like for the command, each with the name of a restrictive policy. `written`:
// new rows, which WITH CHECK is for.
SqlResult<std::vector<std::pair<std::string, ExprPtr>>> ConditionsFor(
    BindContext* context, const PolicySet& set, DescriptorId user, char command, bool written,
    const TableDescriptor& table) {
  ExprList any;
  std::vector<std::pair<std::string, ExprPtr>> all;
  for (const Policy& policy : set.access->policies) {
    if (!HoldsFor(policy, *set.roles, user, command, table.database_id)) continue;
    const bool check = written && !policy.allowed.empty();
    const StoredSql& stored = check ? policy.allowed : policy.visible;
    // Without a condition for these rows, a policy neither admits nor restricts any.
    if (stored.empty()) continue;
    ASSIGN_OR_RETURN(ExprPtr condition, set.access->past == nullptr
                                            ? ConditionOf(context, user, stored, table)
                                            : PresentConditionOf(context, user, stored, table));
    if (policy.permissive) {
      any.push_back(std::move(condition));
    } else {
      all.emplace_back(policy.name, std::move(condition));
    }
  }
  ExprPtr permitted = any.empty() ? Never() : any.size() == 1 ? any[0] : MakeOr(std::move(any));
  all.emplace(all.begin(), "", std::move(permitted));
  return all;
}

}  // namespace

SqlStatus SecureRows(BindContext* context, DescriptorId user, char command, LogicalScan* scan) {
  ASSIGN_OR_RETURN(const std::vector<PolicySet> sets, PoliciesFor(*context, user, *scan->table));
  for (const PolicySet& set : sets) {
    ASSIGN_OR_RETURN(const auto conditions,
                     ConditionsFor(context, set, user, command, /*written=*/false, *scan->table));
    for (const auto& [name, condition] : conditions) {
      // The scan has all columns of the table, in their order.
      ExprPtr filter = RemapColumns(
          condition, [&](int ordinal) { return scan->columns[static_cast<size_t>(ordinal)]; });
      // Most policies are for reading and for changing, and are asked once.
      const bool known = std::ranges::any_of(
          scan->filters, [&](const ExprPtr& other) { return Equal(*other, *filter); });
      if (!known) scan->filters.push_back(std::move(filter));
    }
    scan->secured = true;
  }
  return {};
}

LogicalPtr WithBarrier(LogicalPtr rows) {
  auto barrier = std::make_unique<LogicalLimit>();
  barrier->columns = rows->columns;
  barrier->offset = MakeConstant(Type{TypeId::kInt8}, Datum::Int(0));
  barrier->barrier = true;
  barrier->inputs.push_back(std::move(rows));
  return barrier;
}

SqlStatus AddPolicyChecks(BindContext* context, DescriptorId user, char rows, bool reads,
                          const TableDescriptor& table, std::vector<CheckConstraint>* checks) {
  ASSIGN_OR_RETURN(const std::vector<PolicySet> sets, PoliciesFor(*context, user, table));
  if (sets.empty()) return {};
  // Rows are written only in the present, which has one set.
  const auto add = [&](char command, bool written) -> SqlStatus {
    ASSIGN_OR_RETURN(const auto conditions,
                     ConditionsFor(context, sets[0], user, command, written, table));
    for (const auto& [name, condition] : conditions) {
      checks->push_back({.name = name, .predicate = condition, .policy = rows});
    }
    return {};
  };
  RETURN_IF_ERROR(add(rows == 'u' ? 'w' : rows, /*written=*/rows == 'a' || rows == 'w'));
  return reads ? add('r', /*written=*/false) : SqlStatus();
}

SqlStatus RefusePolicies(const BindContext& context, DescriptorId user,
                         const TableDescriptor& table, std::string_view what) {
  ASSIGN_OR_RETURN(const std::vector<PolicySet> sets, PoliciesFor(context, user, table));
  if (sets.empty()) return {};
  return errors::FeatureNotSupported(std::string(what) + " not supported with row-level security")
      .WithHint("Use INSERT statements instead.");
}

}  // namespace steno::sql

#include "sql/binder/check_access.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "sql/binder/limit_errors.h"
#include "sql/binder/standalone.h"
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
    return std::ranges::any_of(access_.columns,
                               [&](const auto& one) { return on_column(one.first); });
  }

 private:
  const Roles& roles_;
  const RelationUse& use_;
  const RelationAccess& access_;
  const Privileges whole_;
};

}  // namespace

SqlStatus CheckUse(CatalogView* view, const RelationUse& use) {
  if (use.user == kRootRoleId) return {};
  const Roles* const roles = view->FindRoles();
  if (roles == nullptr) return NeedsLoading();
  if (roles->IsSuperuser(use.user)) return {};
  const Holder holder(*roles, use, view->AccessOf(IdOf(use.relation)));
  const bool reads = use.queried || !use.read.empty();
  const bool allowed = (!reads || holder.Has(privilege::kSelect, use.read)) &&
                       (!use.deletes || holder.Has(privilege::kDelete)) &&
                       (!use.inserts || holder.Has(privilege::kInsert, use.inserted)) &&
                       (!use.updates || holder.Has(privilege::kUpdate, use.updated));
  return allowed ? SqlStatus() : Denied(use.relation);
}

SqlStatus CheckAccess(const BindContext& context) {
  for (const std::vector<RelationUse>* const uses : {&context.uses, &context.policy_uses}) {
    bool previous_is_read = false;
    for (const RelationUse& noted : *uses) {
      RelationUse use = noted;
      for (const ColumnId id : context.named) {
        if (const auto column = use.columns.find(id); column != use.columns.end()) {
          use.read.insert(column->second);
        }
      }
      if (use.read_by_view.has_value() && previous_is_read) {
        use.queried = true;
        use.read.insert(use.read_by_view->begin(), use.read_by_view->end());
      }
      previous_is_read = use.queried || !use.read.empty();
      RETURN_IF_ERROR(CheckUse(context.view, use));
    }
  }
  return {};
}

namespace {

// The policies of the table that hold for the user; null: he sees everything.
SqlResult<const RelationAccess*> PoliciesFor(const BindContext& context, DescriptorId user,
                                             const TableDescriptor& table) {
  if (user == kRootRoleId || table.is_virtual || context.view == nullptr) return nullptr;
  const RelationAccess& access = context.view->AccessOf(table.id);
  if (!access.row_security) return nullptr;
  const Roles* const roles = context.view->FindRoles();
  if (roles == nullptr) return NeedsLoading();
  if (!PoliciesHold(*roles, user, table, access)) return nullptr;
  if (context.view->scope().row_security) return &access;
  return errors::InsufficientPrivilege(
      "query would be affected by row-level security policy for table \"" + table.name + "\"");
}

bool HoldsFor(const Policy& policy, const Roles& roles, DescriptorId user, char command) {
  const bool named = policy.roles.empty() || std::ranges::any_of(policy.roles, [&](DescriptorId r) {
                       return roles.Inherits(user, r);
                     });
  return named && (policy.command == '*' || policy.command == command);
}

ExprPtr Never() {
  return MakeConstant(Type{TypeId::kBool}, Datum::Bool(false));
}

// What rows have to be like for the command, each with the name of a restrictive policy. `written`:
// new rows, which WITH CHECK is for.
SqlResult<std::vector<std::pair<std::string, ExprPtr>>> ConditionsFor(
    BindContext* context, const RelationAccess& access, DescriptorId user, char command,
    bool written, const TableDescriptor& table) {
  ExprList any;
  std::vector<std::pair<std::string, ExprPtr>> all;
  for (const Policy& policy : access.policies) {
    if (!HoldsFor(policy, *context->view->FindRoles(), user, command)) continue;
    const bool check = written && !policy.allowed.empty();
    const std::string& stored = check ? policy.allowed : policy.visible;
    // Without a condition for these rows, a policy neither admits nor restricts any.
    if (stored.empty()) continue;
    ASSIGN_OR_RETURN(ExprPtr condition, ConditionOf(context, user, stored, table));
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
  ASSIGN_OR_RETURN(const RelationAccess* const access, PoliciesFor(*context, user, *scan->table));
  if (access == nullptr) return {};
  ASSIGN_OR_RETURN(const auto conditions,
                   ConditionsFor(context, *access, user, command, /*written=*/false, *scan->table));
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
  return {};
}

SqlStatus AddPolicyChecks(BindContext* context, DescriptorId user, char rows, bool reads,
                          const TableDescriptor& table, std::vector<CheckConstraint>* checks) {
  ASSIGN_OR_RETURN(const RelationAccess* const access, PoliciesFor(*context, user, table));
  if (access == nullptr) return {};
  const auto add = [&](char command, bool written) -> SqlStatus {
    ASSIGN_OR_RETURN(const auto conditions,
                     ConditionsFor(context, *access, user, command, written, table));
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
  ASSIGN_OR_RETURN(const RelationAccess* const access, PoliciesFor(context, user, table));
  if (access == nullptr) return {};
  return errors::FeatureNotSupported(std::string(what) + " not supported with row-level security")
      .WithHint("Use INSERT statements instead.");
}

}  // namespace steno::sql

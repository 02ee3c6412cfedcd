#include "sql/audit/relations.h"

#include <algorithm>

#include "sql/plan/read_ordinals.h"

namespace steno::sql {
namespace {

class RelationCollector {
 public:
  void Visit(const PhysicalNode* node) {
    if (node == nullptr) return;
    Note(*node);
    for (const PhysicalPtr& input : node->inputs) Visit(input.get());
  }
  std::vector<AuditedRelation> Take() { return std::move(uses_); }

 private:
  void Note(const PhysicalNode& node) {
    switch (node.kind) {
      case PhysicalKind::kScan:
        return Read(As<ScanNode>(node).table, OrdinalsRead(As<ScanNode>(node)));
      case PhysicalKind::kVirtualScan:
        return Read(As<VirtualScanNode>(node).table, As<VirtualScanNode>(node).ordinals);
      case PhysicalKind::kLookupJoin:
        return Read(As<LookupJoinNode>(node).table, As<LookupJoinNode>(node).ordinals);
      case PhysicalKind::kInsert: {
        const auto& insert = As<InsertNode>(node);
        const bool updates = insert.on_conflict.action == InsertNode::OnConflict::Action::kUpdate;
        Write(insert.table, "INSERT", privilege::kInsert | (updates ? privilege::kUpdate : 0));
        return;
      }
      case PhysicalKind::kUpdate: {
        const auto& update = As<UpdateNode>(node);
        AuditedRelation& use = Write(update.table, "UPDATE", privilege::kUpdate);
        for (const Assignment& assignment : update.assignments) {
          use.written.insert(update.table->columns[static_cast<size_t>(assignment.ordinal)].id);
        }
        return;
      }
      case PhysicalKind::kDelete:
        Write(As<DeleteNode>(node).table, "DELETE", privilege::kDelete);
        return;
      case PhysicalKind::kMerge:
        Write(As<MergeNode>(node).table, "MERGE",
              privilege::kInsert | privilege::kUpdate | privilege::kDelete);
        return;
      default:
        return;
    }
  }

  AuditedRelation& UseOf(const TablePtr& table) {
    const auto known = std::ranges::find_if(
        uses_, [&](const AuditedRelation& use) { return IdOf(use.relation) == table->id; });
    if (known != uses_.end()) return *known;
    return uses_.emplace_back(AuditedRelation{.relation = table});
  }

  void Read(const TablePtr& table, const std::vector<int>& ordinals) {
    AuditedRelation& use = UseOf(table);
    use.privileges |= privilege::kSelect;
    for (const int ordinal : ordinals) {
      const auto index = static_cast<size_t>(ordinal);
      if (ordinal >= 0 && index < table->columns.size()) use.read.insert(table->columns[index].id);
    }
  }

  AuditedRelation& Write(const TablePtr& table, std::string_view command, Privileges privileges) {
    AuditedRelation& use = UseOf(table);
    if (!use.is_written()) use.command = command;
    use.privileges |= privileges;
    return use;
  }

  std::vector<AuditedRelation> uses_;
};

}  // namespace

std::vector<AuditedRelation> RelationsOfPlan(const PlannedStatement& plan) {
  RelationCollector collector;
  collector.Visit(plan.root.get());
  for (const CtePlan& cte : plan.ctes) collector.Visit(cte.plan.get());
  for (const InitPlan& init : plan.init_plans) collector.Visit(init.plan.get());
  return collector.Take();
}

bool IsAuditedBy(const Roles& roles, DescriptorId role, const AuditedRelation& use,
                 const RelationAccess& access) {
  const auto grants = [&](const Acl& acl, Privileges wanted) {
    return std::ranges::any_of(acl, [&](const AclItem& item) {
      return (item.granted & wanted) != 0 && item.grantee != kPublicRole &&
             roles.Inherits(role, item.grantee);
    });
  };
  if (access.acl.has_value() && grants(*access.acl, use.privileges)) return true;
  return std::ranges::any_of(access.columns, [&](const auto& column) {
    Privileges wanted = use.privileges;
    if (!use.read.empty() && !use.read.contains(column.first)) wanted &= ~privilege::kSelect;
    if (!use.written.empty() && !use.written.contains(column.first)) wanted &= ~privilege::kUpdate;
    return grants(column.second, wanted);
  });
}

}  // namespace steno::sql

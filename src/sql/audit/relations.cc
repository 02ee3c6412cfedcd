#include "sql/audit/relations.h"

#include <algorithm>

#include "sql/catalog/rows/partition_tree.h"
#include "sql/plan/partition_lookups.h"
#include "sql/plan/read_ordinals.h"

namespace steno::sql {
namespace {

void ReadAllColumns(const TableDescriptor& table, AuditedRelation* use) {
  use->privileges |= privilege::kSelect;
  for (const ColumnDescriptor& column : table.columns) use->read.insert(column.id);
}

// A change names a partitioned table, but scans name its partitions.
void AddReadsOfPartitions(std::vector<AuditedRelation>* uses) {
  std::set<DescriptorId> scanned;
  for (const AuditedRelation& use : *uses) {
    if ((use.privileges & privilege::kSelect) != 0) scanned.insert(IdOf(use.relation));
  }
  const auto is_scanned = [&](const PartitionTree::Leaf& leaf) {
    return scanned.contains(leaf.table->id);
  };
  for (AuditedRelation& use : *uses) {
    const TableDescriptor& table = *AsTable(use.relation);
    if (table.tree != nullptr && std::ranges::any_of(table.tree->leaves(), is_scanned)) {
      ReadAllColumns(table, &use);
    }
  }
}

// A scan does not decode the columns that an index serves, and the optimizer may remove it.
void AddNamedReads(const NamedReads& reads, std::vector<AuditedRelation>* uses) {
  const auto find = [uses](DescriptorId id) {
    return std::ranges::find(*uses, id,
                             [](const AuditedRelation& use) { return IdOf(use.relation); });
  };
  for (const Relation& relation : reads.relations) {
    // Partitioned tables are found among the plan's dependencies, and count as read in all columns.
    const TablePtr table = AsTable(relation);
    if ((table != nullptr && table->is_partitioned()) || find(IdOf(relation)) != uses->end())
      continue;
    uses->push_back({.relation = relation, .privileges = privilege::kSelect});
  }
  for (const auto& [table, column] : reads.columns) {
    const auto use = find(table);
    if (use == uses->end()) continue;
    use->privileges |= privilege::kSelect;
    use->read.insert(column);
  }
}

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
        return NoteLookups(As<LookupJoinNode>(node));
      case PhysicalKind::kInsert:
        return NoteInsert(As<InsertNode>(node));
      case PhysicalKind::kUpdate:
        return Update(As<UpdateNode>(node).table, "UPDATE", As<UpdateNode>(node).assignments);
      case PhysicalKind::kDelete:
        Write(As<DeleteNode>(node).table, "DELETE", privilege::kDelete);
        return;
      case PhysicalKind::kMerge:
        return NoteMerge(As<MergeNode>(node));
      default:
        return;
    }
  }

  void NoteLookups(const LookupJoinNode& join) {
    if (join.partitions == nullptr) return Read(join.table, join.ordinals);
    for (const PartitionLookups::Leaf& leaf : join.partitions->leaves) {
      Read(leaf.table, leaf.ordinals);
    }
  }

  void NoteInsert(const InsertNode& insert) {
    AuditedRelation& use = Write(insert.table, "INSERT", privilege::kInsert);
    if (insert.on_conflict.action != InsertNode::OnConflict::Action::kUpdate) return;
    // The node reads the existing row by itself, without a scan.
    ReadAllColumns(*insert.table, &use);
    Update(insert.table, "INSERT", insert.on_conflict.assignments);
  }

  void NoteMerge(const MergeNode& merge) {
    Write(merge.table, "MERGE", privilege::kInsert | privilege::kUpdate | privilege::kDelete);
    for (const MergeNode::When& when : merge.whens) {
      if (when.action == MergeNode::Action::kUpdate) Update(merge.table, "MERGE", when.values);
    }
  }

  void Update(const TablePtr& table, std::string_view command,
              const std::vector<Assignment>& assignments) {
    AuditedRelation& use = Write(table, command, privilege::kUpdate);
    for (const Assignment& assignment : assignments) {
      use.written.insert(table->columns[static_cast<size_t>(assignment.ordinal)].id);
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
  std::vector<AuditedRelation> uses = collector.Take();
  AddReadsOfPartitions(&uses);
  AddNamedReads(plan.reads, &uses);
  return uses;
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

#include "sql/binder/change/partitions.h"

#include <memory>
#include <utility>

#include "base/status_macros.h"
#include "sql/binder/stored/computed.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/catalog/rows/row_version.h"

namespace steno::sql {
namespace {

// For a key whose stored rows may be in other partitions than it says. No query has the result, so
// none skips a partition because of it.
ExprPtr Unprunable(const ExprPtr& key) {
  auto same = std::make_shared<Expr>();
  same->kind = ExprKind::kCoalesce;
  same->type = key->type;
  same->args = {key};
  return same;
}

// The partition key of `parent`, over the rows of `table`, which has columns of the same names.
SqlResult<ExprList> PartitionKeyOver(const TableDescriptor& parent, const TableDescriptor& table,
                                     CatalogView* view) {
  ExprList key;
  for (const uint32_t id : parent.partitioning.column_ids) {
    const ColumnDescriptor& column = parent.columns[static_cast<size_t>(parent.OrdinalOf(id))];
    if (column.hidden) {
      ASSIGN_OR_RETURN(key.emplace_back(), ComputationOf(column, table, view));
      if (column.has_old_patterns) key.back() = Unprunable(key.back());
    } else {
      key.push_back(MakeColumn(table.OrdinalOf(std::string_view(column.name)), column.type));
    }
  }
  return key;
}

class PartitionTreeMaker {
 public:
  PartitionTreeMaker(const TableDescriptor& table, CatalogView* view, bool prunable)
      : root_(std::make_shared<TableDescriptor>(table)), view_(view), prunable_(prunable) {}

  SqlResult<TablePtr> Make(TablePtr table) {
    std::map<uint32_t, uint32_t> indexes;
    for (const IndexDescriptor& index : table->indexes) indexes.emplace(index.id, index.id);
    if (root_->HasHiddenKey()) row_id_ = root_->OrdinalOf(root_->primary().columns[0].column_id);
    RETURN_IF_ERROR(Add(std::move(table), indexes));
    // All that is missing was asked for, to be loaded at once.
    if (missing_) return NeedsLoading();
    const auto tableoid = static_cast<size_t>(AddHidden("tableoid", TypeId::kOid));
    // It has no default: who writes a row fills it in.
    root_->columns.back().computed = true;
    root_->tree = std::make_shared<PartitionTree>(std::move(nodes_), std::move(leaves_), tableoid);
    return TablePtr(std::move(root_));
  }

 private:
  int AddHidden(std::string name, TypeId type) {
    ColumnDescriptor& column = root_->columns.emplace_back();
    column.id = root_->next_column_id++;
    column.name = std::move(name);
    column.type = Type{type};
    column.hidden = true;
    return static_cast<int>(root_->columns.size()) - 1;
  }

  // `indexes`: as PartitionTree::Leaf::indexes.
  SqlStatus Add(TablePtr table, const std::map<uint32_t, uint32_t>& indexes) {
    const size_t place = nodes_.size();
    nodes_.push_back({.table = table, .key = {}, .children = {}, .leaf = leaves_.size()});
    if (!table->is_partitioned()) {
      AddLeaf(std::move(table), indexes);
      return {};
    }
    ASSIGN_OR_RETURN(nodes_[place].key, PartitionKeyOver(*table, *root_, view_));
    for (const Partition& partition : table->partitioning.partitions) {
      SqlResult<TablePtr> child =
          prunable_ ? view_->FindPrunable(partition.id) : view_->FindTable(partition.id);
      if (!child.has_value() && IsNeedsLoading(child.error())) {
        missing_ = true;
        continue;
      }
      RETURN_IF_ERROR(child);
      std::map<uint32_t, uint32_t> attached;
      for (const auto& [of_root, id] : indexes) {
        for (const IndexDescriptor& index : (*child)->indexes) {
          if (index.inherited_from == table->FindIndex(id)->oid)
            attached.emplace(of_root, index.id);
        }
      }
      nodes_[place].children.push_back(nodes_.size());
      RETURN_IF_ERROR(Add(*std::move(child), attached));
    }
    return {};
  }

  void AddLeaf(TablePtr table, std::map<uint32_t, uint32_t> indexes) {
    std::vector<int> ordinals;
    for (const ColumnDescriptor& column : table->columns) {
      const bool is_row_id = column.hidden && !column.computed;
      if (is_row_id && row_id_ < 0) row_id_ = AddHidden("rowid", TypeId::kInt8);
      ordinals.push_back(is_row_id       ? row_id_
                         : column.hidden ? -1
                                         : root_->OrdinalOf(std::string_view(column.name)));
    }
    if (const int version = root_->OrdinalOf(kRowVersionId); version >= 0) {
      table = WithRowVersion(*table);
      ordinals.push_back(version);
    }
    leaves_.push_back({std::move(table), leaves_.size(), std::move(ordinals), std::move(indexes)});
  }

  std::shared_ptr<TableDescriptor> root_;
  CatalogView* const view_;
  const bool prunable_;
  std::vector<PartitionTree::Node> nodes_;
  std::vector<PartitionTree::Leaf> leaves_;
  int row_id_ = -1;
  bool missing_ = false;
};

}  // namespace

TablePtr WithVersionIfRead(TablePtr table, const CatalogView& view) {
  if (!view.versioned_tables().contains(table->id)) return table;
  return WithRowVersion(*table);
}

SqlResult<TablePtr> WithPartitions(TablePtr table, CatalogView* view, Partitions which) {
  if (!table->is_partitioned()) return table;
  if (which == Partitions::kNone) {
    auto alone = std::make_shared<TableDescriptor>(*table);
    alone->partitioning.partitions.clear();
    table = std::move(alone);
  }
  return PartitionTreeMaker(*table, view, which == Partitions::kPrunable).Make(table);
}

SqlResult<std::vector<TablePtr>> AncestorsOf(const TableDescriptor& table, CatalogView* view) {
  std::vector<TablePtr> ancestors;
  for (DescriptorId id = table.partition_of; id != 0; id = ancestors.back()->partition_of) {
    ASSIGN_OR_RETURN(ancestors.emplace_back(), view->FindTable(id));
  }
  return ancestors;
}

SqlResult<std::vector<PartitionCheck>> PartitionChecksOf(const TableDescriptor& table,
                                                         CatalogView* view) {
  ASSIGN_OR_RETURN(const std::vector<TablePtr> ancestors, AncestorsOf(table, view));
  std::vector<PartitionCheck> checks;
  DescriptorId below = table.id;
  for (const TablePtr& parent : ancestors) {
    ASSIGN_OR_RETURN(ExprList key, PartitionKeyOver(*parent, table, view));
    checks.push_back({parent, std::exchange(below, parent->id), std::move(key)});
  }
  return checks;
}

}  // namespace steno::sql

#include "sql/exec/write/partition_writer.h"

#include <algorithm>
#include <utility>

#include "sql/catalog/rows/partition_bounds.h"
#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/operators.h"
#include "sql/exec/row_writer.h"
#include "sql/exec/write/row_log.h"
#include "sql/plan/told_columns.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Returns the leaf and the partitions above it, without the root, that foreign keys reference.
std::vector<DescriptorId> ReferencedPartitionsOf(const PartitionTree::Leaf& leaf,
                                                 const PartitionTree& tree) {
  const auto id_of = [](const PartitionTree::Node& node) { return node.table->id; };
  std::vector<DescriptorId> ids;
  for (const TableDescriptor* table = leaf.table.get(); table->id != id_of(tree.nodes()[0]);) {
    if (!table->referencing_tables.empty()) ids.push_back(table->id);
    table = std::ranges::find(tree.nodes(), table->partition_of, id_of)->table.get();
  }
  return ids;
}

// Returns the referenced partitions that a moving row leaves. `to` is null if it fits no partition.
std::vector<DescriptorId> ExitedPartitions(const PartitionTree::Leaf& from,
                                           const PartitionTree::Leaf* to,
                                           const PartitionTree& tree) {
  std::vector<DescriptorId> exited = ReferencedPartitionsOf(from, tree);
  if (exited.empty() || to == nullptr) return exited;
  for (const DescriptorId id : ReferencedPartitionsOf(*to, tree)) std::erase(exited, id);
  return exited;
}

}  // namespace

SqlResult<bool> IsInBounds(std::span<const PartitionCheck> bounds, std::span<const Datum> row,
                           EvalContext& eval) {
  for (const PartitionCheck& check : bounds) {
    ASSIGN_OR_RETURN(const Row key, EvaluateKey(check.key, row, eval));
    const std::optional<size_t> place = FindPartition(*check.parent, key);
    if (!place.has_value()) return false;
    if (check.parent->partitioning.partitions[*place].id != check.partition) return false;
  }
  return true;
}

PartitionWriter::PartitionWriter(const PartitionTree* tree, const RowRules* rules,
                                 ReferenceKeeper* references, ExecContext* context)
    : tree_(*tree), rules_(*rules), references_(references), context_(*context) {}

PartitionWriter::~PartitionWriter() = default;

RowWriter& PartitionWriter::WriterOf(size_t leaf) {
  std::unique_ptr<RowWriter>& writer = writers_[leaf];
  if (writer != nullptr) return *writer;
  writer = std::make_unique<RowWriter>(tree_.leaves()[leaf].table, &rules_.leaves[leaf], nullptr,
                                       &context_, /*reads_first=*/true, references_);
  writer->LeaveInsertsUnlogged();
  if (upserts_) writer->ReadOwnRows();
  return *writer;
}

void PartitionWriter::OpenAllLeaves() {
  for (const PartitionTree::Leaf& leaf : tree_.leaves()) WriterOf(leaf.number);
}

void PartitionWriter::ReadOwnRows() {
  upserts_ = true;
  for (const auto& [leaf, writer] : writers_) writer->ReadOwnRows();
}

SqlStatus PartitionWriter::Compute(Row* row, const std::vector<int>* assigned) {
  const PartitionTree::Leaf* const from = assigned == nullptr ? nullptr : tree_.LeafNamedBy(*row);
  const SqlResult<const PartitionTree::Leaf*> leaf = tree_.Route(*row, *context_.eval);
  (*row)[tree_.tableoid()] = leaf.has_value() ? Datum::Int((*leaf)->table->id) : Datum::Null();
  if (!leaf.has_value() || rules_.leaves[(*leaf)->number].computed.empty()) return {};
  Row own = (*leaf)->FromRoot(*row);
  const bool stays = assigned != nullptr && from == *leaf;
  std::vector<int> own_assigned;
  if (stays) {
    for (const int ordinal : *assigned) own_assigned.push_back(from->OrdinalOf(ordinal));
  }
  RETURN_IF_ERROR(WriterOf((*leaf)->number).Compute(&own, stays ? &own_assigned : nullptr));
  (*leaf)->ToRoot(own, row);
  return {};
}

SqlStatus PartitionWriter::CheckHasPartition(const Row& row) const {
  if (tree_.LeafNamedBy(row) != nullptr) return {};
  const SqlResult<const PartitionTree::Leaf*> leaf = tree_.Route(row, *context_.eval);
  CHECK(!leaf.has_value()) << "the row was not computed";
  std::set<int> shown;
  for (const PartitionTree::Node& node : tree_.nodes()) {
    for (const ExprPtr& part : node.key) CollectColumns(*part, &shown);
  }
  SqlError error = leaf.error();
  if (!MayTellKey(rules_, {shown.begin(), shown.end()})) error.detail.clear();
  return error;
}

Task<SqlStatus> PartitionWriter::Complete(size_t leaf, std::vector<Row>* rows) {
  const TableDescriptor& table = *tree_.leaves()[leaf].table;
  // A row that comes from a partition with a primary key has no hidden one.
  const auto key = static_cast<size_t>(RowKeyOrdinals(table)[0]);
  for (Row& row : *rows) {
    if (!table.HasHiddenKey() || !row[key].is_null()) continue;
    SqlStatus reserved = co_await context_.host->ReserveRowIds(1);
    CO_RETURN_IF_ERROR(reserved);
    row[key] = Datum::Int(context_.eval->session->NextRowId());
  }
  if (rules_.leaves[leaf].indexed.empty()) co_return SqlStatus();
  // Compute has filled in the generated columns.
  const std::vector<int> unassigned;
  co_return co_await WriterOf(leaf).ComputeWithCalls(rows, &unassigned);
}

Task<SqlResult<PartitionWriter::Shares>> PartitionWriter::SharesOf(std::span<const Row> rows) {
  Shares shares;
  for (size_t i = 0; i < rows.size(); ++i) {
    CO_RETURN_IF_ERROR(CheckHasPartition(rows[i]));
    const PartitionTree::Leaf& leaf = *tree_.LeafNamedBy(rows[i]);
    shares[leaf.number].places.push_back(i);
    shares[leaf.number].rows.push_back(leaf.FromRoot(rows[i]));
  }
  for (auto& [leaf, share] : shares) {
    SqlStatus completed = co_await Complete(leaf, &share.rows);
    CO_RETURN_IF_ERROR(completed);
  }
  co_return shares;
}

std::vector<uint32_t> PartitionWriter::IndexesOf(size_t leaf,
                                                 std::span<const uint32_t> root_ids) const {
  std::vector<uint32_t> ids;
  for (const auto& [of_root, id] : tree_.leaves()[leaf].indexes) {
    if (std::ranges::count(root_ids, of_root) > 0) ids.push_back(id);
  }
  return ids;
}

void PartitionWriter::LogInserts(const Shares& shares, const std::vector<bool>* inserted) const {
  std::map<size_t, std::pair<const TableDescriptor*, const Row*>> by_place;
  for (const auto& [leaf, share] : shares) {
    const TableDescriptor* const table = tree_.leaves()[leaf].table.get();
    for (size_t i = 0; table->streamed && i < share.places.size(); ++i) {
      if (inserted != nullptr && !(*inserted)[share.places[i]]) continue;
      by_place[share.places[i]] = {table, &share.rows[i]};
    }
  }
  RowLog log(&context_);
  for (const auto& [place, row] : by_place) log.Add(*row.first, nullptr, row.second);
  log.Flush();
}

Task<SqlStatus> PartitionWriter::Insert(std::span<const Row> rows, bool may_assume_unique) {
  CO_ASSIGN_OR_RETURN(Shares shares, co_await SharesOf(rows));
  // With several partitions, an error of a later one could come before 23505 of the first.
  if (may_assume_unique && shares.size() == 1 && !tree_.leaves_have_triggers()) {
    WriterOf(shares.begin()->first).AssumeUnique();
  }
  for (auto& [leaf, share] : shares) {
    std::vector<Row> own =
        WriterOf(leaf).table().streamed ? share.rows : std::exchange(share.rows, {});
    SqlStatus written = co_await WriterOf(leaf).Insert(std::move(own));
    CO_RETURN_IF_ERROR(written);
  }
  LogInserts(shares, nullptr);
  co_return SqlStatus();
}

Task<SqlStatus> PartitionWriter::TakeUnlessConflict(std::span<const Row> rows,
                                                    std::span<const uint32_t> arbiters, bool writes,
                                                    std::vector<bool>* free) {
  CO_ASSIGN_OR_RETURN(const Shares shares, co_await SharesOf(rows));
  free->assign(rows.size(), false);
  for (const auto& [leaf, share] : shares) {
    RowWriter& writer = WriterOf(leaf);
    const std::vector<uint32_t> ids = IndexesOf(leaf, arbiters);
    std::vector<bool> taken;
    SqlStatus done = co_await (writes ? writer.InsertUnlessConflict(share.rows, ids, &taken)
                                      : writer.FindUnlessConflict(share.rows, ids, &taken));
    CO_RETURN_IF_ERROR(done);
    for (size_t i = 0; i < taken.size(); ++i) (*free)[share.places[i]] = taken[i];
  }
  if (writes) LogInserts(shares, free);
  co_return SqlStatus();
}

Task<SqlStatus> PartitionWriter::Announce(std::span<const Row> rows, bool taken) {
  CO_ASSIGN_OR_RETURN(const Shares shares, co_await SharesOf(rows));
  for (const auto& [leaf, share] : shares) {
    CO_RETURN_IF_ERROR(co_await WriterOf(leaf).Announce(share.rows, taken));
  }
  co_return SqlStatus();
}

Task<SqlResult<std::optional<Row>>> PartitionWriter::FindExisting(
    const Row& row, std::span<const uint32_t> index_ids) {
  CO_ASSIGN_OR_RETURN(const Shares shares, co_await SharesOf(std::span(&row, 1)));
  const size_t leaf = shares.begin()->first;
  const std::vector<Row>& own = shares.begin()->second.rows;
  SqlStatus checked = co_await WriterOf(leaf).CheckRows(own, 'a');
  CO_RETURN_IF_ERROR(checked);
  const std::vector<uint32_t> ids = IndexesOf(leaf, index_ids);
  CO_ASSIGN_OR_RETURN(std::optional<Row> found, co_await WriterOf(leaf).FindExisting(own[0], ids));
  if (!found.has_value()) co_return found;
  Row existing(row.size());
  existing[tree_.tableoid()] = row[tree_.tableoid()];
  tree_.leaves()[leaf].ToRoot(*found, &existing);
  co_return std::optional(std::move(existing));
}

Task<SqlResult<bool>> PartitionWriter::NeedsTakenKey(std::span<const Row> old_rows,
                                                     std::span<const Row> new_rows) {
  CO_ASSIGN_OR_RETURN(const Shares shares, co_await SharesOf(new_rows));
  for (const auto& [leaf, share] : shares) {
    const PartitionTree::Leaf& own = tree_.leaves()[leaf];
    std::vector<Row> before;
    std::vector<Row> staying;
    std::vector<Row> arriving;
    for (size_t i = 0; i < share.places.size(); ++i) {
      const bool stays = !old_rows.empty() && tree_.LeafNamedBy(old_rows[share.places[i]]) == &own;
      if (stays) before.push_back(own.FromRoot(old_rows[share.places[i]]));
      (stays ? staying : arriving).push_back(share.rows[i]);
    }
    SqlResult<bool> needs = co_await WriterOf(leaf).NeedsTakenKey(before, staying);
    if (needs.has_value() && !*needs) needs = co_await WriterOf(leaf).NeedsTakenKey({}, arriving);
    if (!needs.has_value() || *needs) co_return needs;
  }
  co_return false;
}

Task<SqlStatus> PartitionWriter::Update(std::span<const Row> old_rows,
                                        std::span<const Row> new_rows) {
  struct Changed {
    std::vector<Row> before;
    std::vector<Row> after;
  };
  std::map<size_t, Changed> staying;
  // By the leaf and the exited partitions.
  std::map<std::pair<size_t, std::vector<DescriptorId>>, Changed> leaving;
  std::map<std::pair<size_t, size_t>, Changed*> known_moves;  // by the two leaves
  const auto group_of_move = [&](const PartitionTree::Leaf& from,
                                 const PartitionTree::Leaf* to) -> Changed& {
    Changed*& group = known_moves[{from.number, to == nullptr ? SIZE_MAX : to->number}];
    if (group == nullptr) group = &leaving[{from.number, ExitedPartitions(from, to, tree_)}];
    return *group;
  };
  std::vector<Row> arriving;
  for (size_t i = 0; i < old_rows.size(); ++i) {
    const PartitionTree::Leaf& leaf = *tree_.LeafNamedBy(old_rows[i]);
    const PartitionTree::Leaf* const to = tree_.LeafNamedBy(new_rows[i]);
    const bool moves = to != &leaf;
    if (moves && upserts_) {
      co_return errors::FeatureNotSupported("invalid ON UPDATE specification")
          .WithDetail(
              "The result tuple would appear in a different partition than the original tuple.");
    }
    Changed& changed = moves ? group_of_move(leaf, to) : staying[leaf.number];
    changed.before.push_back(leaf.FromRoot(old_rows[i]));
    changed.after.push_back(leaf.FromRoot(new_rows[i]));
    if (moves) arriving.push_back(new_rows[i]);
  }
  // Rows leave first and arrive last, so that rows can exchange keys.
  for (const auto& [from, changed] : leaving) {
    const auto& [leaf, exited] = from;
    SqlStatus removed = co_await WriterOf(leaf).MoveOut(changed.before, changed.after, exited);
    CO_RETURN_IF_ERROR(removed);
  }
  for (auto& [leaf, changed] : staying) {
    SqlStatus done = co_await Complete(leaf, &changed.after);
    CO_RETURN_IF_ERROR(done);
    done = co_await WriterOf(leaf).Update(changed.before, std::move(changed.after));
    CO_RETURN_IF_ERROR(done);
  }
  if (!arriving_.has_value() || moves_at_once_) co_return co_await Insert(arriving);
  for (Row& row : arriving) CO_RETURN_IF_ERROR(arriving_->Add(std::move(row)));
  co_return SqlStatus();
}

void PartitionWriter::MoveAtOnce(bool wanted) {
  // A row may need a range that a later one gives up.
  const auto excludes = [](const PartitionTree::Leaf& leaf) {
    return std::ranges::count(leaf.table->constraints, ConstraintDescriptor::Kind::kExclusion,
                              &ConstraintDescriptor::kind) > 0;
  };
  moves_at_once_ = wanted && std::ranges::none_of(tree_.leaves(), excludes);
  if (!moves_at_once_) return;
  // Later rows look for the keys of those that have arrived, which a bulk write would hide.
  for (const auto& [leaf, writer] : writers_) writer->ReadOwnRows();
}

void PartitionWriter::BeginChunks() {
  OpenAllLeaves();
  for (const auto& [leaf, writer] : writers_) writer->BeginChunks();
  arriving_.emplace(RowStorageOf(context_));
}

Task<SqlStatus> PartitionWriter::EndChunks() {
  for (const auto& [leaf, writer] : writers_) CO_RETURN_IF_ERROR(co_await writer->EndChunks());
  for (size_t next = 0; next < arriving_->size();) {
    CO_RETURN_IF_ERROR(CheckCancel(context_));
    CO_ASSIGN_OR_RETURN(const std::vector<Row> rows, arriving_->TakeChunk(&next));
    CO_RETURN_IF_ERROR(co_await Insert(rows));
  }
  arriving_.reset();
  co_return SqlStatus();
}

Task<SqlStatus> PartitionWriter::Delete(std::span<const Row> rows) {
  std::map<size_t, std::vector<Row>> by_leaf;
  for (const Row& row : rows) {
    const PartitionTree::Leaf& leaf = *tree_.LeafNamedBy(row);
    by_leaf[leaf.number].push_back(leaf.FromRoot(row));
  }
  for (const auto& [leaf, own] : by_leaf) {
    SqlStatus removed = co_await WriterOf(leaf).Delete(own);
    CO_RETURN_IF_ERROR(removed);
  }
  co_return SqlStatus();
}

Task<SqlStatus> PartitionWriter::Finish() {
  for (const auto& [leaf, writer] : writers_) {
    SqlStatus finished = co_await writer->Finish();
    CO_RETURN_IF_ERROR(finished);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql

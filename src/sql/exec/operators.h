// What the operator files share: their makers, and small helpers. Internal to this directory.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "sql/exec/exec.h"

namespace steno::sql {

CursorPtr MakeValues(const ValuesNode& node, ExecContext* context);
// Leaves out the rows whose primary keys are in `except`, which outlives the cursor.
CursorPtr MakeScan(const ScanNode& node, ExecContext* context,
                   const std::set<kv::Key>* except = nullptr);
CursorPtr MakeVirtualScan(const VirtualScanNode& node, ExecContext* context);
CursorPtr MakeLargeObjectScan(const VirtualScanNode& node, ExecContext* context);
CursorPtr MakeFunctionScan(const FunctionScanNode& node, ExecContext* context);
CursorPtr MakeCteScan(const CteScanNode& node, ExecContext* context);
CursorPtr MakeFilter(const FilterNode& node, ExecContext* context);
CursorPtr MakeProject(const ProjectNode& node, ExecContext* context);
// Whether the scan gives one row by its whole primary key, whatever that holds.
bool ReadsOneRow(const ScanNode& scan);
// Whether the scan just reads its ranges from end to end, and locks nothing.
inline bool ReadsRangesOnly(const ScanNode& scan) {
  return !scan.points && !scan.search.has_value() && scan.nearest == nullptr &&
         scan.first_of == 0 && scan.lock.strength == kv::LockStrength::kNone;
}
// For what is but one row of a table by its primary key, which needs few of the steps of others;
// null where it is not.
CursorPtr MakePointRead(const ProjectNode& node, ExecContext* context);
CursorPtr MakeProjectSet(const ProjectSetNode& node, ExecContext* context);
CursorPtr MakeHashJoin(const HashJoinNode& node, ExecContext* context);
CursorPtr MakeMergeJoin(const MergeJoinNode& node, ExecContext* context);
CursorPtr MakeNestedLoopJoin(const NestedLoopJoinNode& node, ExecContext* context);
CursorPtr MakeLookupJoin(const LookupJoinNode& node, ExecContext* context);
CursorPtr MakeApply(const ApplyNode& node, ExecContext* context);
CursorPtr MakeAggregate(const AggregateNode& node, ExecContext* context);
// The same with another cursor in place of the node's input.
CursorPtr MakeAggregateOver(const AggregateNode& node, CursorPtr input, ExecContext* context);
// Returns null if the aggregate cannot be pushed down, or would not gain by it.
CursorPtr MakePushedAggregate(const AggregateNode& node, ExecContext* context);
CursorPtr MakeDistinct(const DistinctNode& node, ExecContext* context);
CursorPtr MakeSort(const SortNode& node, ExecContext* context);
CursorPtr MakeTopN(const TopNNode& node, ExecContext* context);
CursorPtr MakeLimit(const LimitNode& node, ExecContext* context);
CursorPtr MakeSetOp(const SetOpNode& node, ExecContext* context);
CursorPtr MakeAppend(const AppendNode& node, ExecContext* context);
CursorPtr MakeWindow(const WindowNode& node, ExecContext* context);
CursorPtr MakeRecursiveUnion(const RecursiveUnionNode& node, ExecContext* context);
CursorPtr MakeWorkTableScan(const WorkTableScanNode& node, ExecContext* context);
CursorPtr MakeLockRows(const LockRowsNode& node, ExecContext* context);
CursorPtr MakeInsert(const InsertNode& node, ExecContext* context);
// Whether the uniqueness of these new rows may be left to the commit.
bool CanRerunAtCommit(const InsertNode& node, const std::vector<Row>& rows,
                      const ExecContext& context);
CursorPtr MakeUpdate(const UpdateNode& node, ExecContext* context);
struct ForwardedRow {
  const ScanNode* scan = nullptr;  // of the table or partition that stores it
  kv::Key key;
};
// Returns the update's row if the transaction may ask another node to change it.
std::optional<ForwardedRow> RowToForward(const UpdateNode& node, const ExecContext& context);
CursorPtr MakeDelete(const DeleteNode& node, ExecContext* context);
CursorPtr MakeMerge(const MergeNode& node, ExecContext* context);

// Whether nothing depends on the projection being computed for every row of its input.
bool MaySkipRows(const ProjectNode& project);
// Rewrites an expression over the projection's output to one over its input.
ExprPtr OverInputOf(const ProjectNode& project, const ExprPtr& e);

// Makes the buffers that CteScan reads; runs nothing yet.
void OpenCtes(const PlannedStatement& plan, ExecContext* context);
// Empties those whose rows depend on the parameter. REQUIRES: no CteScan of them is open.
void RenewCtes(int exec_param, ExecContext* context);
// Returns the value of a CTE with one row and one column, which runs at the first call.
Task<SqlResult<Datum>> ReadCteValue(size_t cte, ExecContext* context);
// The same if that value is in memory already.
std::optional<Datum> KnownCteValue(size_t cte, const ExecContext& context);

// About what the values of a batch may take up.
inline constexpr int64_t kComputedBytesPerBatch = 4 << 20;

// Turns rows into batches: an operator that makes rows one by one pushes them, and its Next hands
// out what has gathered.
class RowQueue {
 public:
  explicit RowQueue(const std::vector<Type>* types) : types_(types) {}
  void Push(Row row);
  size_t size() const { return rows_.size() - taken_; }
  bool empty() const { return size() == 0; }
  bool full() const {
    return size() >= static_cast<size_t>(kBatchRows) || bytes_ >= kComputedBytesPerBatch;
  }
  // Moves a batch of rows into `out`; false if there is none.
  bool Pop(Batch* out);

 private:
  const std::vector<Type>* types_;
  std::vector<Row> rows_;
  size_t taken_ = 0;
  int64_t bytes_ = 0;  // on the heap, of the rows that were not taken
};

// How many rows of a subquery decide the value that it stands for, or that there is none; 0: all of
// them.
int64_t RowsThatDecide(ApplyNode::Mode mode);

// The rows of `in` that `selection` lists.
Batch Select(const Batch& in, const std::vector<uint32_t>& selection);
Batch Slice(const Batch& in, size_t begin, size_t end);
// For set operations, whose inputs' columns may differ in their modifiers.
void SetTypes(const std::vector<Type>& types, Batch* batch);
Row Concat(const Row& left, const Row& right);
Row NullRow(size_t width);
// 57014 where the statement was cancelled.
SqlStatus CheckCancel(const ExecContext& context);
// A limit or offset: none if the expression is null or NULL.
SqlResult<std::optional<int64_t>> EvaluateCount(const ExprPtr& expr, ExecContext* context,
                                                bool is_limit);

// Hash and equality of the values of some slots; NULLs are equal to each other (grouping).
struct SlotsKey {
  std::vector<int> slots;
  std::vector<TypeId> types;
  static SlotsKey Of(const std::vector<int>& slots, const std::vector<Type>& types);
  size_t Hash(std::span<const Datum> row) const;
  bool Equal(std::span<const Datum> a, std::span<const Datum> b) const;
};

}  // namespace steno::sql

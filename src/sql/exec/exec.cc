#include "sql/exec/exec.h"

#include "absl/cleanup/cleanup.h"
#include "base/check.h"
#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/calls/planned_writers.h"
#include "sql/exec/early_work.h"
#include "sql/exec/measured.h"
#include "sql/exec/operators.h"
#include "sql/exec/paced.h"
#include "sql/exec/search/nearest_scan.h"
#include "sql/exec/subquery_array.h"
#include "sql/exec/subquery_search.h"
#include "sql/exec/write/change_queue.h"
#include "sql/exec/write/quick_write.h"
#include "sql/expr/array_lookups.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Keeps `elements` and the cursor's remaining rows on disk, for the tests of IN, ANY and ALL.
Task<SqlStatus> SpillInitPlan(const InitPlan* init, std::vector<Datum> elements, Cursor* cursor,
                              ExecContext* context) {
  RowBuffer rows(RowStorageOf(*context));
  for (Datum& element : std::exchange(elements, {})) {
    Row row;
    row.push_back(std::move(element));
    CO_RETURN_IF_ERROR(rows.Add(std::move(row)));
  }
  for (Batch batch;;) {
    CO_RETURN_IF_ERROR(CheckCancel(*context));
    CO_ASSIGN_OR_RETURN(const bool more, co_await cursor->Next(&batch));
    if (!more) break;
    CO_RETURN_IF_ERROR(rows.Add(batch));
  }
  context->shared.spilled_subqueries.push_back(
      MakeSubquerySearch(std::move(rows), *init->plan, context));
  EvalContext& eval = *context->eval;
  eval.spilled_subqueries.resize(eval.exec_params.size());
  eval.spilled_subqueries[static_cast<size_t>(init->exec_param)] =
      context->shared.spilled_subqueries.back().get();
  co_return SqlStatus();
}

// The one value that a subquery stands for.
Task<SqlResult<Datum>> RunInitPlan(const InitPlan& init, ExecContext* context) {
  const CursorPtr cursor = OpenNode(*init.plan, context);
  cursor->Want(RowsThatDecide(init.mode));
  Batch batch;
  Datum scalar;
  std::vector<Datum> elements;
  int64_t rows = 0;
  int64_t charged_bytes = 0;
  for (;;) {
    CO_RETURN_IF_ERROR(CheckCancel(*context));
    SqlResult<bool> more = co_await cursor->Next(&batch);
    CO_RETURN_IF_ERROR(more);
    if (!*more) break;
    rows += static_cast<int64_t>(batch.rows());
    if (init.mode == ApplyNode::Mode::kExists) {
      cursor->Close();
      break;
    }
    if (init.mode == ApplyNode::Mode::kArray) {
      // The array stays for as long as the statement runs.
      const int64_t bytes = BytesOf(batch) + static_cast<int64_t>(batch.rows()) * kArrayLookupBytes;
      charged_bytes += bytes;
      const SqlStatus charged = context->memory.Charge(bytes);
      for (size_t i = 0; i < batch.rows(); ++i) elements.push_back(batch.Get(0, i));
      if (charged.has_value()) continue;
      if (!init.is_searched || context->spill == nullptr || IsTrueArray(init.plan->types[0].id)) {
        co_return charged.error();
      }
      context->memory.Release(charged_bytes);
      CO_RETURN_IF_ERROR(
          co_await SpillInitPlan(&init, std::exchange(elements, {}), cursor.get(), context));
      // Whatever needs the array itself, such as the keys of an index scan, still fails.
      context->eval->exec_param_errors.emplace(init.exec_param, charged.error());
      co_return Datum();
    }
    if (rows > 1) co_return errors::CardinalityViolation();
    scalar = batch.Get(0, 0);
  }
  switch (init.mode) {
    case ApplyNode::Mode::kExists:
      co_return Datum::Bool(rows > 0);
    case ApplyNode::Mode::kArray:
      co_return SubqueryArray(init.plan->types[0], std::move(elements), *context->eval);
    case ApplyNode::Mode::kScalar:
      co_return scalar;
    case ApplyNode::Mode::kInner:
    case ApplyNode::Mode::kLeft:
      break;
  }
  CHECK(false) << "an init plan that is a join";
  co_return Datum();
}

// Whether OpenNode puts another cursor around each operator's.
bool IsWrapped(const ExecContext& context) {
  return context.low_priority || context.actuals != nullptr;
}

}  // namespace

SqlStatus CheckBoundFor(DescriptorId role, const ExecContext& context) {
  // Without a session there are no roles, and no functions of users.
  if (context.session == nullptr || context.session->user_id() == role) return {};
  return errors::Internal("the statement was bound for another role than the one that runs it");
}

Task<SqlResult<CursorPtr>> OpenPlan(const PlannedStatement* plan, ExecContext* context) {
  CO_RETURN_IF_ERROR(CheckBoundFor(plan->bound_for, *context));
  context->eval->exec_params.assign(static_cast<size_t>(plan->exec_params), std::nullopt);
  context->eval->exec_param_errors.clear();
  context->eval->spilled_subqueries.clear();
  context->shared.spilled_subqueries.clear();
  OpenCtes(*plan, context);
  std::unique_ptr<ChangeQueue> changes = MakeChangeQueue(*plan, *context);
  context->changes = changes.get();
  const absl::Cleanup forget_unless_moved = [&] {
    if (changes != nullptr) context->changes = nullptr;
  };
  PlannedWriters planned;
  const bool calls_first = plan->calls_routines && !plan->init_plans.empty();
  if (calls_first) planned.Register(*plan->root, context->writers);
  for (const InitPlan& init : plan->init_plans) {
    const EarlyWork work(context->routines);
    SqlResult<Datum> value = co_await RunInitPlan(init, context);
    if (value.has_value()) {
      context->eval->exec_params[static_cast<size_t>(init.exec_param)] = *std::move(value);
    } else if (work.MayPostpone(value.error())) {
      context->eval->exec_param_errors.emplace(init.exec_param, std::move(value).error());
    } else {
      co_return std::move(value).error();
    }
  }
  if (changes != nullptr) co_return MakeWithChanges(*plan, std::move(changes), context);
  const bool may_be_quick = !plan->read_only && !calls_first && !IsWrapped(*context);
  CursorPtr quick = may_be_quick ? MakeQuickWrite(*plan->root, context) : nullptr;
  co_return quick != nullptr ? std::move(quick) : OpenNode(*plan->root, context);
}

namespace {

CursorPtr MakeCursor(const PhysicalNode& node, ExecContext* context) {
  switch (node.kind) {
    case PhysicalKind::kValues:
      return MakeValues(As<ValuesNode>(node), context);
    case PhysicalKind::kScan:
      if (As<ScanNode>(node).nearest != nullptr)
        return MakeNearestScan(As<ScanNode>(node), context);
      return MakeScan(As<ScanNode>(node), context);
    case PhysicalKind::kVirtualScan:
      return MakeVirtualScan(As<VirtualScanNode>(node), context);
    case PhysicalKind::kFunctionScan:
      return MakeFunctionScan(As<FunctionScanNode>(node), context);
    case PhysicalKind::kCteScan:
      return MakeCteScan(As<CteScanNode>(node), context);
    case PhysicalKind::kFilter:
      return MakeFilter(As<FilterNode>(node), context);
    case PhysicalKind::kProject:
      if (CursorPtr point = MakePointRead(As<ProjectNode>(node), context)) return point;
      return MakeProject(As<ProjectNode>(node), context);
    case PhysicalKind::kProjectSet:
      return MakeProjectSet(As<ProjectSetNode>(node), context);
    case PhysicalKind::kHashJoin:
      return MakeHashJoin(As<HashJoinNode>(node), context);
    case PhysicalKind::kMergeJoin:
      return MakeMergeJoin(As<MergeJoinNode>(node), context);
    case PhysicalKind::kNestedLoopJoin:
      return MakeNestedLoopJoin(As<NestedLoopJoinNode>(node), context);
    case PhysicalKind::kLookupJoin:
      return MakeLookupJoin(As<LookupJoinNode>(node), context);
    case PhysicalKind::kApply:
      return MakeApply(As<ApplyNode>(node), context);
    case PhysicalKind::kAggregate:
      return MakeAggregate(As<AggregateNode>(node), context);
    case PhysicalKind::kDistinct:
      return MakeDistinct(As<DistinctNode>(node), context);
    case PhysicalKind::kSort:
      return MakeSort(As<SortNode>(node), context);
    case PhysicalKind::kTopN:
      return MakeTopN(As<TopNNode>(node), context);
    case PhysicalKind::kLimit:
      return MakeLimit(As<LimitNode>(node), context);
    case PhysicalKind::kSetOp:
      return MakeSetOp(As<SetOpNode>(node), context);
    case PhysicalKind::kAppend:
      return MakeAppend(As<AppendNode>(node), context);
    case PhysicalKind::kWindow:
      return MakeWindow(As<WindowNode>(node), context);
    case PhysicalKind::kRecursiveUnion:
      return MakeRecursiveUnion(As<RecursiveUnionNode>(node), context);
    case PhysicalKind::kWorkTableScan:
      return MakeWorkTableScan(As<WorkTableScanNode>(node), context);
    case PhysicalKind::kLockRows:
      return MakeLockRows(As<LockRowsNode>(node), context);
    case PhysicalKind::kInsert:
      return MakeInsert(As<InsertNode>(node), context);
    case PhysicalKind::kUpdate:
      return MakeUpdate(As<UpdateNode>(node), context);
    case PhysicalKind::kDelete:
      return MakeDelete(As<DeleteNode>(node), context);
    case PhysicalKind::kMerge:
      return MakeMerge(As<MergeNode>(node), context);
  }
  CHECK(false) << "a node of an unknown kind";
  return nullptr;
}

}  // namespace

CursorPtr OpenNode(const PhysicalNode& node, ExecContext* context) {
  CursorPtr cursor = MakeCursor(node, context);
  if (!IsWrapped(*context)) return cursor;
  if (context->low_priority) {
    cursor = std::make_unique<PacedCursor>(std::move(cursor), context->host);
  }
  if (context->actuals == nullptr) return cursor;
  return std::make_unique<MeasuredCursor>(std::move(cursor), node, context->actuals);
}

}  // namespace steno::sql

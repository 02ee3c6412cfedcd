#include "sql/exec/write/quick_write.h"

#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "sql/exec/operators.h"
#include "sql/exec/pushdown/update_program.h"
#include "sql/exec/returning_rows.h"
#include "sql/exec/row_source.h"
#include "sql/exec/row_writer.h"
#include "sql/exec/write/assigned_rows.h"
#include "sql/exec/write/key_locks.h"
#include "sql/exec/write/rule_calls.h"
#include "sql/expr/routine_calls.h"
#include "sql/plan/scan_spans.h"

namespace steno::sql {
namespace {

// The checks below name every field, so that a new one does not compile until it is listed. Test
// it there, unless RowWriter or RowSource deals with it, or execution ignores it.

bool TakesQuickWrites(const TableDescriptor& table) {
  const auto& [id, schema_id, database_id, name, owner, version, columns, indexes, constraints,
               next_column_id, next_index_id, options, referencing_tables, query, populated,
               triggers, partitioning, partition_of, of_type, replica_identity, identity_index,
               truncations, streamed, logs_in_tablespace, enforces_foreign_keys, tablespace,
               text_rules, tree, is_view, is_virtual, as_of, stored_order] = table;
  return triggers.empty() && tree == nullptr && !is_view && !is_virtual && as_of.empty();
}

bool LocksOneRowByKey(const ScanFields& scan) {
  const auto& [table, index_id, alias, ordinals, points, ranges, array_column, reverse, filter,
               first_of, lock, limit_hint, index_condition, search, search_entries_max, nearest,
               reader] = scan;
  const auto& [strength, wait] = lock;
  const bool is_exclusive =
      strength == kv::LockStrength::kExclusive || strength == kv::LockStrength::kKeyExclusive;
  return is_exclusive && wait == kv::WaitPolicy::kBlock && points && ranges.size() == 1 &&
         array_column < 0 && first_of == 0 && !search.has_value() && nearest == nullptr &&
         reader != nullptr && index_id == table->primary().id && TakesQuickWrites(*table);
}

bool IsQuickUpdate(const UpdateFields& update) {
  const auto& [table, assignments, rules, foreign_keys, rows_locked, returning, has_returning] =
      update;
  if (!rows_locked || !TakesQuickWrites(*table) || RulesCallRoutines(rules)) return false;
  if (CallsRoutines(returning)) return false;
  ExprList values;
  values.reserve(assignments.size());
  for (const auto& [ordinal, value] : assignments) values.push_back(value);
  return Awaited::By(values).nothing();
}

bool IsQuickInsert(const InsertFields& insert) {
  const auto& [table, rules, foreign_keys, on_conflict, returning, has_returning] = insert;
  return on_conflict.action == InsertNode::OnConflict::Action::kNone && TakesQuickWrites(*table) &&
         !RulesCallRoutines(rules);
}

static_assert(sizeof(ProjectNode) == sizeof(PhysicalNode) + sizeof(ExprList) &&
                  sizeof(ValuesNode) == sizeof(PhysicalNode) + sizeof(std::vector<ExprList>),
              "RowProjections must handle the new field, or refuse it");

// Lists of expressions, each over the row that the one before it has computed.
class RowProjections {
 public:
  // Takes the projections from `node` downwards, and returns the first node that it has not taken.
  const PhysicalNode& Take(const PhysicalNode* node) {
    while (node->kind == PhysicalKind::kProject && Prepend(As<ProjectNode>(*node).exprs)) {
      node = node->inputs[0].get();
    }
    return *node;
  }

  // Returns false if the expressions call user functions, which may use the table meanwhile.
  bool Prepend(const ExprList& exprs) {
    const Awaited awaited = Awaited::By(exprs);
    if (awaited.routines) return false;
    steps_.insert(steps_.begin(), Step{&exprs, awaited});
    return true;
  }

  Task<SqlResult<Row>> Compute(Row row, ExecContext* context) const {
    for (const Step& step : steps_) {
      Row computed;
      const auto compute = [&] { return EvaluateAll(*step.exprs, row, context, &computed); };
      if (step.awaited.nothing()) {
        CO_RETURN_IF_ERROR(compute());
      } else {
        std::function<SqlStatus()> repeatable = compute;
        CO_RETURN_IF_ERROR(
            co_await ComputeAwaited(context, step.awaited, 1, std::move(repeatable)));
      }
      row = std::move(computed);
    }
    co_return row;
  }

 private:
  struct Step {
    const ExprList* exprs;
    Awaited awaited;
  };

  static SqlStatus EvaluateAll(const ExprList& exprs, const Row& row, ExecContext* context,
                               Row* out) {
    out->resize(exprs.size());
    for (size_t i = 0; i < exprs.size(); ++i) {
      ASSIGN_OR_RETURN((*out)[i], EvaluateOn(*exprs[i], row, *context->eval));
    }
    return {};
  }

  absl::InlinedVector<Step, 4> steps_;
};

// Returns the scan's row, locked, or no row. REQUIRES: LocksOneRowByKey(*scan).
Task<SqlResult<std::vector<Row>>> LockScannedRow(const ScanNode* scan, ExecContext* context) {
  CO_RETURN_IF_ERROR(CheckCancel(*context));
  CO_ASSIGN_OR_RETURN(std::vector<kv::Span> spans, SpansOf(*scan, *context->eval));
  if (spans.empty()) co_return std::vector<Row>();  // a part of the key is NULL
  std::vector<kv::Key> keys;
  keys.push_back(std::move(spans.front().start));
  RowSource source(scan->table, scan->index_id, scan->ordinals, context, scan->reader);
  CO_ASSIGN_OR_RETURN(RowSource::Found found, co_await source.Get(std::move(keys), scan->lock));
  std::vector<Row> rows = std::move(found.rows.rows);
  if (!rows.empty() && scan->filter != nullptr) {
    CO_ASSIGN_OR_RETURN(const Datum passes, EvaluateOn(*scan->filter, rows[0], *context->eval));
    if (passes.is_null() || !passes.as_bool()) rows.clear();
  }
  co_return rows;
}

class QuickLockCursor final : public Cursor {
 public:
  QuickLockCursor(const PhysicalNode& root, const ScanNode& scan, RowProjections projections,
                  ExecContext* context)
      : root_(root), scan_(scan), projections_(std::move(projections)), context_(context) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (std::exchange(done_, true)) co_return false;
    context_->host->NoteQuickWrite();
    CO_ASSIGN_OR_RETURN(std::vector<Row> rows, co_await LockScannedRow(&scan_, context_));
    if (rows.empty()) co_return false;
    CO_ASSIGN_OR_RETURN(Row row, co_await projections_.Compute(std::move(rows[0]), context_));
    *out = Batch(root_.types);
    out->AppendRow(std::move(row));
    co_return true;
  }

 private:
  const PhysicalNode& root_;
  const ScanNode& scan_;
  const RowProjections projections_;
  ExecContext* const context_;
  bool done_ = false;
};

class QuickUpdateCursor final : public Cursor {
 public:
  QuickUpdateCursor(const UpdateNode& node, const ScanNode& scan, ExecContext* context)
      : node_(node), scan_(scan), context_(context), returning_(node, context) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    const bool is_first = !std::exchange(begun_, true);
    // The session allows forwarding only after it has opened the plan.
    if (is_first && RowToForward(node_, *context_).has_value()) {
      forwarding_ = MakeUpdate(node_, context_);
    }
    if (forwarding_ != nullptr) return forwarding_->Next(out);
    return is_first ? Update(out) : returning_.Next(out);
  }
  int64_t affected_rows() const override {
    return forwarding_ != nullptr ? forwarding_->affected_rows() : affected_;
  }

 private:
  Task<SqlResult<bool>> Update(Batch* out) {
    context_->host->NoteQuickWrite();
    RowWriter writer(node_.table, &node_.rules, node_.foreign_keys, context_);
    CO_ASSIGN_OR_RETURN(const std::vector<Row> old_rows, co_await LockScannedRow(&scan_, context_));
    if (!old_rows.empty()) {
      AssignedRows assigned(old_rows);
      CO_RETURN_IF_ERROR(assigned.Compute(node_.assignments, writer, *context_->eval));
      std::vector<Row>& new_rows = assigned.rows();
      affected_ = 1;
      if (returning_.wanted()) {
        CO_RETURN_IF_ERROR(returning_.Add(new_rows[0]));
        CO_RETURN_IF_ERROR(co_await returning_.ComputeIfReadsSession());
      }
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      CO_RETURN_IF_ERROR(
          co_await LockRowsLosingKeys(&writer.table(), old_rows, new_rows, context_));
      CO_RETURN_IF_ERROR(co_await writer.Update(old_rows, std::move(new_rows)));
    }
    CO_RETURN_IF_ERROR(co_await writer.Finish());
    if (returning_.empty()) co_return false;
    co_return co_await returning_.Next(out);
  }

  const UpdateNode& node_;
  const ScanNode& scan_;
  ExecContext* const context_;
  ReturningRows returning_;
  CursorPtr forwarding_;  // if set, it runs the statement instead
  int64_t affected_ = 0;
  bool begun_ = false;
};

class QuickInsertCursor final : public Cursor {
 public:
  QuickInsertCursor(const InsertNode& node, RowProjections values, ExecContext* context)
      : node_(node),
        values_(std::move(values)),
        context_(context),
        writer_(node, context),
        returning_(node, context) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!std::exchange(begun_, true)) {
      context_->host->NoteQuickWrite();
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      std::vector<Row> rows(1);
      CO_ASSIGN_OR_RETURN(rows[0], co_await values_.Compute(Row(), context_));
      CO_RETURN_IF_ERROR(writer_.Compute(&rows));
      if (returning_.wanted()) CO_RETURN_IF_ERROR(returning_.Add(rows[0]));
      if (CanRerunAtCommit(node_, rows, *context_)) writer_.AssumeUnique();
      CO_RETURN_IF_ERROR(co_await writer_.Insert(std::move(rows)));
      // As in PostgreSQL, an error in RETURNING comes before that of a foreign key.
      if (returning_.wanted()) co_return co_await returning_.Next(out);
    }
    CO_RETURN_IF_ERROR(CheckCancel(*context_));
    CO_RETURN_IF_ERROR(co_await writer_.Finish());
    co_return false;
  }
  int64_t affected_rows() const override { return writer_.inserted(); }

 private:
  const InsertNode& node_;
  const RowProjections values_;
  ExecContext* const context_;
  RowWriter writer_;
  ReturningRows returning_;
  bool begun_ = false;
};

CursorPtr MakeQuickLock(const PhysicalNode& root, ExecContext* context) {
  RowProjections projections;
  const PhysicalNode& source = projections.Take(&root);
  if (source.kind != PhysicalKind::kScan) return nullptr;
  const auto& scan = As<ScanNode>(source);
  if (!LocksOneRowByKey(scan)) return nullptr;
  return std::make_unique<QuickLockCursor>(root, scan, std::move(projections), context);
}

CursorPtr MakeQuickUpdate(const UpdateNode& update, ExecContext* context) {
  const ScanNode* const scan = PointScanOf(update);
  if (scan == nullptr || !LocksOneRowByKey(*scan) || !IsQuickUpdate(update)) return nullptr;
  return std::make_unique<QuickUpdateCursor>(update, *scan, context);
}

CursorPtr MakeQuickInsert(const InsertNode& insert, ExecContext* context) {
  if (!IsQuickInsert(insert)) return nullptr;
  RowProjections values;
  const PhysicalNode& source = values.Take(insert.inputs[0].get());
  if (source.kind != PhysicalKind::kValues) return nullptr;
  const std::vector<ExprList>& rows = As<ValuesNode>(source).rows;
  if (rows.size() != 1 || !values.Prepend(rows[0])) return nullptr;
  return std::make_unique<QuickInsertCursor>(insert, std::move(values), context);
}

}  // namespace

CursorPtr MakeQuickWrite(const PhysicalNode& root, ExecContext* context) {
  const bool has_session = context->host != nullptr && context->session != nullptr;
  if (!has_session || context->session->setting("steno.quick_writes") != "on") return nullptr;
  switch (root.kind) {
    case PhysicalKind::kProject:
    case PhysicalKind::kScan:
      return MakeQuickLock(root, context);
    case PhysicalKind::kUpdate:
      return MakeQuickUpdate(As<UpdateNode>(root), context);
    case PhysicalKind::kInsert:
      return MakeQuickInsert(As<InsertNode>(root), context);
    default:
      return nullptr;
  }
}

}  // namespace steno::sql

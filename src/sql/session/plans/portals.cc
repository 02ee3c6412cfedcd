#include "sql/session/plans/portals.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sql/exec/write/change_queue.h"
#include "sql/session/plans/call_effects.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

bool CanReadAhead(const Portal& portal) {
  return portal.execution != nullptr && !portal.active() && portal.execution->can_run_ahead();
}

bool HasCallsOfOtherRole(const Portal& portal, DescriptorId role) {
  if (!CanReadAhead(portal) || portal.context.role == role) return false;
  const PlannedStatement& plan = portal.execution->plan();
  // Locking rows is a side effect too, but runs no code.
  return plan.read_only ? plan.has_side_effects : plan.needs_snapshot;
}

// As in PostgreSQL, other statements, EXECUTE among them, take their snapshot when they run.
bool IsUnopenedQuery(const Portal& portal) {
  if (portal.execution != nullptr || portal.ended || portal.spent) return false;
  const ast::Statement* const tree = portal.statement->statement();
  const PlanPtr& plan = portal.statement->plan;
  return tree != nullptr && tree->kind == ast::StatementKind::kSelect &&
         (plan == nullptr || !HasChangesInWith(*plan));
}

bool LacksView(const Portal& portal) {
  return portal.view == nullptr && IsUnopenedQuery(portal);
}

// Whether a row that is locked at or below the node may wait in the buffer of an operator.
// `is_buffered`: one above it may read ahead.
bool BuffersLockedRows(const PhysicalNode& node, bool is_buffered) {
  const bool locks = node.kind == PhysicalKind::kLockRows || node.kind == PhysicalKind::kCteScan ||
                     (node.kind == PhysicalKind::kScan &&
                      As<ScanNode>(node).lock.strength != kv::LockStrength::kNone);
  if (locks && is_buffered) return true;
  const bool streams = node.kind == PhysicalKind::kProject || node.kind == PhysicalKind::kLimit;
  return std::ranges::any_of(node.inputs, [&](const PhysicalPtr& input) {
    return BuffersLockedRows(*input, is_buffered || !streams);
  });
}

bool MayHaveLockedAhead(const Portal& portal) {
  if (portal.ended || portal.execution == nullptr || !portal.execution->can_run_ahead())
    return false;
  const PlannedStatement& plan = portal.execution->plan();
  // The input of a volatile function is read to its end first.
  return !plan.read_only &&
         BuffersLockedRows(*plan.root, plan.calls_routines || !plan.ctes.empty());
}

// With the cause's own code, the client would take it for an error of its running statement.
SqlError FailedAhead(const Portal& portal, const SqlError& cause) {
  SqlError error = errors::Make(
      "55000", fmt::format("cursor \"{}\" failed after its functions made changes", portal.name));
  error.detail = fmt::format("{} (SQLSTATE {})", cause.message, cause.sqlstate);
  error.hint = "A change first runs open cursors to their end. Close the cursor before it.";
  error.context = cause.context;
  return error;
}

}  // namespace

Batch Portal::WithoutKeys(Batch batch) const {
  if (batch.columns() == columns().size()) return batch;
  const size_t count = batch.rows();
  Batch shown;
  for (size_t c = 0; c < columns().size(); ++c) shown.AddColumn(std::move(batch.mutable_column(c)));
  shown.SetRows(count);
  return shown;
}

void Portal::MoveToLastRow(const Batch& batch) {
  std::vector<Type> types;
  types.reserve(batch.columns());
  for (size_t c = 0; c < batch.columns(); ++c) types.push_back(batch.column(c).type());
  current = Batch(types);
  Row row;
  for (size_t c = 0; c < batch.columns(); ++c) row.push_back(batch.Get(c, batch.rows() - 1));
  current.AppendRow(std::move(row));
}

void Portal::TakeContextOf(const SessionState& state) {
  const size_t savepoints = context.savepoints;
  context = CurrentContext(state);
  context.savepoints = savepoints;
}

SqlStatus Portal::CheckRunnable() const {
  const bool failed = execution != nullptr && execution->failed();
  if (!spent && !failed) return {};
  return errors::Make("55000", "portal \"" + name + "\" cannot be run");
}

bool Portal::has_rows_ahead() const {
  if (execution == nullptr) return false;
  return execution->has_rows_left() ||
         (scroll.has_value() && std::cmp_less(scroll->at, scroll->rows.size()));
}

WorkAhead::WorkAhead(SessionState* state, Portal* portal)
    : state_(*state),
      portal_(*portal),
      reads_(portal->execution == nullptr || portal->execution->can_run_ahead()) {
  if (!reads_) return;
  written_bytes_ = state_.txn().BeginKvIfNeeded()->written_bytes();
  inner_statements_ = state_.txn().inner_statements();
  session_locks_ = state_.locks().Mark();
  advisory_locks_ = state_.locks().SaveCounts();
}

WorkAhead::~WorkAhead() {
  Transaction& txn = state_.txn();
  if (!reads_) return;
  if (portal_.has_rows_ahead()) {
    const bool has_written = txn.BeginKvIfNeeded()->written_bytes() != written_bytes_;
    if (has_written) portal_.execution->NoteWritesAhead(txn.savepoints().depth());
    // A retry of the calling statement would undo the work as well.
    if (state_.routines().is_running() &&
        (has_written || state_.locks().Mark() != session_locks_)) {
      txn.effects().NoteSessionChange(/*lasts=*/false);
    }
  } else if (!MayHaveLockedAhead(portal_)) {
    return;
  }
  if (txn.savepoints().depth() <= portal_.context.savepoints) return;
  const bool may_lock_rows =
      !portal_.execution->plan().read_only || txn.inner_statements() != inner_statements_;
  txn.savepoints().KeepLocks(portal_.context.savepoints, advisory_locks_, may_lock_rows,
                             txn.BeginKvIfNeeded());
}

Task<SqlStatus> PortalRun::Begin(ContextScope::Trigger trigger) {
  if (!portal_.execution->can_run_ahead()) co_return SqlStatus();  // no code is left to run
  // Its STABLE functions read in its view, and not in that of the FETCH.
  outer_view_ = state_.txn().view();
  if (outer_view_ != nullptr) state_.txn().EndInner(portal_.execution->view());
  const RunContext& context = portal_.context;
  // The rows that are read ahead later continue those that the client fetches now.
  if (trigger == ContextScope::Trigger::kRequest && !state_.routines().is_running() &&
      context.role == state_.settings().user().id) {
    portal_.TakeContextOf(state_);
  }
  co_return co_await scope_.Enter(&context, trigger);
}

Portal* Portals::Find(const std::string& name) {
  const auto it = portals_.find(name);
  return it == portals_.end() ? nullptr : &it->second;
}

SqlResult<Portal*> Portals::Get(const std::string& name) {
  if (Portal* const portal = Find(name)) return portal;
  RETURN_IF_ERROR(ValidateUtf8(name));
  return errors::Make(sqlstate::kInvalidCursorName,
                      fmt::format("portal \"{}\" does not exist", name));
}

void Portals::Add(Portal portal) {
  portal.context.savepoints = txn_.savepoints().depth();
  portal.serial = ++last_serial_;
  std::string name = portal.name;
  portals_.insert_or_assign(std::move(name), std::move(portal));
}

bool Portals::HasAddedSince(uint64_t serial) const {
  const auto is_new = [serial](const auto& entry) { return entry.second.serial > serial; };
  return last_serial_ != serial && std::ranges::any_of(portals_, is_new);
}

bool Portals::HasCursorsOfTransaction() const {
  return std::ranges::any_of(
      portals_, [](const auto& entry) { return entry.second.is_cursor && !entry.second.held; });
}

void Portals::CloseCursors() {
  std::erase_if(portals_,
                [](const auto& entry) { return entry.second.is_cursor && !entry.second.active(); });
}

std::vector<FunctionHost::CursorInfo> Portals::List(int64_t now) const {
  std::vector<FunctionHost::CursorInfo> out;
  for (const auto& [name, portal] : portals_) {
    FunctionHost::CursorInfo& info = out.emplace_back();
    info.name = name;
    info.statement = *portal.statement->source;
    info.holdable = portal.hold;
    info.creation_time = portal.is_cursor ? portal.statement->made_micros : now;
  }
  return out;
}

// A portal that fails here has its failure told to whom fetches from it. What also ends the running
// statement is returned at once: an interrupt, a failure of the transaction, or half-done work.
Task<SqlStatus> Portals::ReadAhead(Portal* portal) {
  const auto active = portal->Activate();
  PortalRun run(&state_, portal);
  CO_RETURN_IF_ERROR(co_await run.Begin(ContextScope::Trigger::kAhead));
  const SessionSequences::Current current = state_.sequences().current();
  const CallEffects effects(&state_, this);
  SqlStatus finished = co_await portal->execution->FinishAhead();
  state_.sequences().set_current(current);
  if (finished.has_value()) co_return finished;
  CO_RETURN_IF_ERROR(state_.interrupt().Check());
  const bool has_kv_error = txn_.BeginKvIfNeeded()->error().has_value();
  if (!effects.Exist()) co_return has_kv_error ? finished : SqlStatus();
  SqlError error = std::move(finished).error();
  // Errors after which a retry may succeed keep their code.
  if (!has_kv_error && !error.sqlstate.starts_with("40")) error = FailedAhead(*portal, error);
  error.may_be_caught = false;
  co_return error;
}

std::vector<std::string> Portals::ListUnopened(const Portal* running) const {
  std::vector<std::string> names;
  for (const auto& [name, portal] : portals_) {
    if (&portal == running || !IsUnopenedQuery(portal)) continue;
    // Drivers bind the unnamed portal also just to describe it, and never execute it.
    const PlanPtr& plan = portal.statement->plan;
    if (!name.empty() || (plan != nullptr && !plan->has_side_effects)) names.push_back(name);
  }
  return names;
}

bool Portals::LackView() const {
  return std::ranges::any_of(portals_, [](const auto& entry) { return LacksView(entry.second); });
}

Task<SqlStatus> Portals::TakeView() {
  if (txn_.is_historical() || state_.settings().max_staleness_ms() > 0) co_return SqlStatus();
  co_await txn_.AlignIsolation();
  SessionTxn* const kv = txn_.BeginKvIfNeeded();
  txn_.BeginStatement();
  // Above READ COMMITTED the first read has decided it.
  if (txn_.looks_again() || !kv->has_read()) {
    const kv::KvResult<kv::Timestamp> fixed = co_await kv->FixReadTime();
    if (!fixed.has_value()) co_return FromKvError(fixed.error());
  }
  for (auto& [name, portal] : portals_) {
    if (LacksView(portal)) portal.view = txn_.view();
  }
  co_return SqlStatus();
}

Task<SqlStatus> Portals::FinishOthers(const Portal* running) {
  for (auto& [name, portal] : portals_) {
    if (&portal == running || !CanReadAhead(portal)) continue;
    CO_RETURN_IF_ERROR(co_await ReadAhead(&portal));
  }
  txn_.UseView();
  co_return SqlStatus();
}

Task<SqlStatus> Portals::FinishBefore(const PlannedStatement* plan, const Portal* running) {
  if (plan->tag != StatementTag::kSelect || HasChangesInWith(*plan)) {
    co_return co_await FinishOthers(running);
  }
  if (!plan->changes_large_objects) co_return SqlStatus();
  for (auto& [name, portal] : portals_) {
    if (&portal == running || !CanReadAhead(portal)) continue;
    // The others go on streaming, as those of a client that copies rows into large objects.
    const PlannedStatement& other = portal.execution->plan();
    if (!other.calls_routines && !other.needs_system_catalog) continue;
    CO_RETURN_IF_ERROR(co_await ReadAhead(&portal));
  }
  txn_.UseView();
  co_return SqlStatus();
}

bool Portals::HasCallsLeft(DescriptorId role) const {
  return std::ranges::any_of(
      portals_, [role](const auto& entry) { return HasCallsOfOtherRole(entry.second, role); });
}

Task<SqlStatus> Portals::FinishCalls(DescriptorId role) {
  // The calls may open further cursors.
  while (HasCallsLeft(role)) {
    CO_RETURN_IF_ERROR(state_.CheckGoOn());
    for (auto& [name, portal] : portals_) {
      if (!HasCallsOfOtherRole(portal, role)) continue;
      CO_RETURN_IF_ERROR(co_await ReadAhead(&portal));
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> Portals::Hold() {
  for (auto& [name, portal] : portals_) {
    if (!portal.hold || portal.held) continue;
    if (portal.execution != nullptr) {
      if (portal.execution->failed()) continue;  // it ends with the transaction
      const auto active = portal.Activate();
      PortalRun run(&state_, &portal);
      CO_RETURN_IF_ERROR(co_await run.Begin(ContextScope::Trigger::kRequest));
      SqlStatus finished = co_await portal.execution->Finish();
      CO_RETURN_IF_ERROR(finished);
    }
    portal.watch = nullptr;
    portal.held = true;
    portal.holding = true;
    portal.context.savepoints = 0;
  }
  co_return SqlStatus();
}

void Portals::AfterCommit(bool committed) {
  std::erase_if(portals_, [&](const auto& entry) { return entry.second.holding && !committed; });
  for (auto& [name, portal] : portals_) portal.holding = false;
}

void Portals::BeforeEnd(Transaction::Ends ends) {
  const bool all = ends == Transaction::Ends::kTransaction;
  std::erase_if(portals_, [&](const auto& entry) {
    const Portal& portal = entry.second;
    return !portal.held && (all || portal.is_cursor);
  });
  for (auto& [name, portal] : portals_) {
    portal.view = nullptr;
    if (portal.held || portal.execution == nullptr) continue;
    portal.execution.reset();
    portal.spent = true;
  }
}

void Portals::AfterRelease() {
  for (auto& [name, portal] : portals_) {
    portal.context.savepoints = std::min(portal.context.savepoints, txn_.savepoints().depth());
    if (Execution* const execution = portal.execution.get()) {
      execution->NoteWritesAhead(
          std::min(execution->written_ahead_in(), txn_.savepoints().depth()));
    }
  }
}

void Portals::AfterRollbackTo(size_t savepoints) {
  std::erase_if(portals_, [&](const auto& entry) {
    return !entry.second.held && entry.second.context.savepoints >= savepoints;
  });
  // The remaining rows would be returned without what their functions wrote.
  for (auto& [name, portal] : portals_) {
    if (portal.held || !portal.has_rows_ahead()) continue;
    portal.spent = portal.spent || portal.execution->written_ahead_in() >= savepoints;
  }
}

}  // namespace steno::sql

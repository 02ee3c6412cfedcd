// SELECT, VALUES, INSERT, UPDATE and DELETE.
#include <algorithm>

#include "sql/activity/cluster_view.h"
#include "sql/activity/statement_samples.h"
#include "sql/catalog/replication_records.h"
#include "sql/exec/change_queue.h"
#include "sql/session/routine_runner.h"
#include "sql/session/session_impl.h"
#include "sql/session/session_tables.h"
#include "sql/session/statement_snapshot.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr int kReplansMax = 10;
// A statement that meets newer rows has locked more of them each time.
constexpr int kLooksMax = 100;

// Also what a SELECT changes in its WITH.
bool ChangesRows(const PlannedStatement& plan) {
  return plan.tag != StatementTag::kSelect || HasChangesInWith(plan);
}

std::string_view VerbOf(const PlannedStatement& plan) {
  switch (plan.tag) {
    case StatementTag::kSelect:
      return "SELECT";
    case StatementTag::kInsert:
      return "INSERT";
    case StatementTag::kUpdate:
      return "UPDATE";
    case StatementTag::kDelete:
      return "DELETE";
    case StatementTag::kMerge:
      return "MERGE";
  }
  return "SELECT";
}

std::string TagOf(const PreparedStatement& statement, const PlannedStatement& plan, int64_t rows) {
  // Cursors have a plan alone.
  const ast::Statement* const tree = statement.statement();
  if (tree != nullptr && tree->kind == ast::StatementKind::kCall) return "CALL";
  std::string tag(plan.tag == StatementTag::kInsert ? "INSERT 0" : VerbOf(plan));
  return tag.append(" ").append(std::to_string(rows));
}

// Whether the plan may write before it has read anything, which proves that its tables are as it
// knows them: all others look for the rows, or whether keys are taken.
bool WritesUnread(const PlannedStatement& plan) {
  return plan.root->kind == PhysicalKind::kInsert &&
         As<InsertNode>(*plan.root).table->HasHiddenKey();
}

// The table that the statement changes; null: none.
TablePtr TableChangedBy(const PlannedStatement& plan) {
  switch (plan.root->kind) {
    case PhysicalKind::kInsert:
      return As<InsertNode>(*plan.root).table;
    case PhysicalKind::kUpdate:
      return As<UpdateNode>(*plan.root).table;
    case PhysicalKind::kDelete:
      return As<DeleteNode>(*plan.root).table;
    case PhysicalKind::kMerge:
      return As<MergeNode>(*plan.root).table;
    default:
      return nullptr;
  }
}

TablePtr TableWhoseRowsAreLocked(const PlannedStatement& plan) {
  return plan.tag == StatementTag::kInsert ? nullptr : TableChangedBy(plan);
}

bool MayLoadInBulk(const PlannedStatement& plan) {
  return plan.tag == StatementTag::kInsert || plan.tag == StatementTag::kMerge ||
         HasChangesInWith(plan);
}

kv::TxnCosts WaitsSince(const kv::TxnCosts& before, kv::TxnCosts now) {
  now.waited_ns -= before.waited_ns;
  now.locking_ns -= before.locking_ns;
  return now;
}

// The schema has changed since the plan was made; nothing was read under it. A client of simple
// queries has not been told what they give.
void ForgetPlan(PreparedStatement* statement, Catalog* catalog) {
  const bool told = statement->takes_parameters && statement->shared == nullptr;
  if (!told) statement->described = false;
  for (const Dependency& dependency : statement->plan->dependencies) {
    catalog->Forget(dependency.id);
  }
  statement->plan = nullptr;
}

SqlResult<std::vector<Datum>> ParametersFor(const PreparedStatement& statement,
                                            const std::vector<Datum>& bound, int attempt,
                                            const FormatSettings& settings) {
  if (statement.variables != nullptr) return statement.variables->Values();
  // After a schema change the literals may have other types.
  if (attempt > 0 && statement.shared != nullptr) return statement.ReadLiterals(settings);
  return bound;
}

void KeepInPortal(const PlanPtr& plan, ExecuteOutcome outcome, std::unique_ptr<Execution> execution,
                  Portal* portal) {
  portal->plan = plan;
  portal->ended = outcome == ExecuteOutcome::kComplete;
  if (!portal->ended) portal->execution = std::move(execution);
}

// Whether the plan inserts one batch of VALUES, and does nothing else.
bool InsertsValuesOnly(const PlannedStatement& plan) {
  if (plan.root->kind != PhysicalKind::kInsert || !plan.ctes.empty() || !plan.init_plans.empty())
    return false;
  const PhysicalNode* input = plan.root->inputs[0].get();
  for (; input->kind == PhysicalKind::kProject; input = input->inputs[0].get()) {
    if (Awaited::By(As<ProjectNode>(*input).exprs).routines) return false;
  }
  if (input->kind != PhysicalKind::kValues) return false;
  constexpr size_t kRowsMax = 16;
  const std::vector<ExprList>& rows = As<ValuesNode>(*input).rows;
  return rows.size() <= kRowsMax &&
         std::ranges::none_of(rows, [](const ExprList& row) { return Awaited::By(row).routines; });
}

bool IsUpdateOnly(const PlannedStatement& plan) {
  return plan.root->kind == PhysicalKind::kUpdate && plan.ctes.empty() && plan.init_plans.empty();
}

// A forwarded update is awaited like a commit, and its 250 ms do not count for lock_timeout.
bool ArePatient(const Timeouts& timeouts) {
  constexpr int64_t kTimeoutMsMin = 2000;
  const auto is_long = [](int64_t ms) { return ms == 0 || ms >= kTimeoutMsMin; };
  return is_long(timeouts.statement_ms) && is_long(timeouts.lock_ms);
}

// Any other error would tell the client that nothing was written.
SqlResult<ExecuteOutcome> AfterCommit(SqlResult<ExecuteOutcome> outcome, Execution& execution) {
  if (outcome.has_value() || !execution.context().has_committed) return outcome;
  return errors::Make(sqlstate::kStatementCompletionUnknown,
                      "the update has committed, but its result cannot be returned")
      .WithDetail(outcome.error().message);
}

}  // namespace

SqlStatus SessionImpl::CheckReadOnly(const PlannedStatement& plan) const {
  if (!txn_.read_only() || plan.read_only) return {};
  if (!ChangesRows(plan)) return errors::ReadOnlyTransaction("SELECT FOR UPDATE");
  return errors::ReadOnlyTransaction(VerbOf(plan));
}

void SessionImpl::PrepareWriting(ExecContext* context) {
  context->txn = txn_.BeginKvIfNeeded();
  context->statement_snapshot = &txn_.snapshots().current;
  context->txn_at = [this](kv::Timestamp at) { return txn_.KvAt(at); };
  context->session = this;
  context->memory.DrawOn(services_->memory);
  context->spill = services_->spill;
  const std::string_view pushdown = settings_.pushdown();
  context->pushdown = pushdown == "off"  ? Pushdown::kOff
                      : pushdown == "on" ? Pushdown::kOn
                                         : Pushdown::kAuto;
  context->check_cancel = [this] { return CheckGoOn(); };
  context->is_private = [this](DescriptorId table, uint32_t index) {
    return txn_.IsPrivate(table, index);
  };
  context->reserve_row_ids = [this](int64_t calls) { return row_ids_.Reserve(calls); };
  context->sequences = &calls_;
  context->routines = routines_.get();
  context->replica = settings_.replica();
  context->writers = &txn_.writers();
  context->is_deferred = [this](const ConstraintDescriptor& constraint) {
    return txn_.deferred().IsDeferred(constraint);
  };
  context->note_partition_rows = [this](const TablePtr& table, char event, int64_t rows) {
    using Change = Statistics::Change;
    if (IsTemporary(table->id)) return;
    services_->statistics->NoteChanges(table,
                                       event == 'i'   ? Change::kInsert
                                       : event == 'u' ? Change::kUpdate
                                                      : Change::kDelete,
                                       rows);
  };
  context->defer_check = [this](ReferenceCheck&& check) {
    return txn_.deferred().Add(std::move(check));
  };
}

Task<SqlResult<std::unique_ptr<Execution>>> SessionImpl::Begin(PlanPtr plan,
                                                               std::vector<Datum> parameters,
                                                               PlanActuals* actuals) {
  CO_RETURN_IF_ERROR(CheckReadOnly(*plan));
  SessionTxn* const kv = txn_.BeginKvIfNeeded();
  txn_.UseView();
  const int64_t requests = kv->costs().requests;
  SqlStatus free = co_await tables_->Use(plan);
  CO_RETURN_IF_ERROR(free);
  // After the wait, which may be for a schema change, and before any read, which proves them.
  AddGuards(plan->dependencies, plan.get());
  const bool may_have_waited = kv->costs().requests != requests;
  if (may_have_waited && co_await IsOutdated(plan.get())) co_return FromKvError(*kv->error());
  if (!txn_.writers().empty()) {
    SqlStatus readable = co_await txn_.writers().Publish(plan->dependencies);
    CO_RETURN_IF_ERROR(readable);
  }
  std::shared_ptr<const LoadedCatalog> catalog;
  if (plan->needs_system_catalog) {
    CO_ASSIGN_OR_RETURN(catalog, co_await UseCatalog());
  }
  const auto topics =
      static_cast<ServerTopics>(plan->server_topics & ~(kSettledTopic | kReplicationTopic));
  if (topics != 0) co_await LookAround(topics);
  if ((plan->server_topics & kSettledTopic) != 0)
    CO_RETURN_IF_ERROR(co_await FindSettledTransactions());
  if ((plan->server_topics & kReplicationTopic) != 0) {
    CO_ASSIGN_OR_RETURN(ReplicationRecords records, co_await ReadReplicationRecords(services_->db));
    server_.replication = std::make_shared<const ReplicationRecords>(std::move(records));
  }
  auto execution = std::make_unique<Execution>(std::move(plan), std::move(parameters), format_,
                                               this, std::move(catalog));
  ExecContext& context = execution->context();
  PrepareWriting(&context);
  execution->set_view(txn_.view());
  context.actuals = actuals;
  execution->set_pause([this](int64_t micros) { return PauseAsleep(micros); });
  SqlStatus opened = co_await execution->Open();
  CO_RETURN_IF_ERROR(opened);
  co_return execution;
}

void SessionImpl::AllowEarlyCommit(const StatementCall& run, Execution* execution) {
  if (!run.may_commit || txn_.has_failed_since_commit()) return;
  // A simple Query cannot rerun a transaction that earlier messages have begun.
  const bool can_rerun = run.simple ? txn_.start_micros() == statement_micros_
                                    : run.max_rows == 0 && run.out->IsBeforeSync();
  if (!can_rerun) return;
  if (IsUpdateOnly(execution->plan())) {
    ExecContext& context = execution->context();
    context.may_forward_update = context.pushdown != Pushdown::kOff && is_proven_ &&
                                 locks_.empty() && ArePatient(settings_.timeouts()) &&
                                 !coordination_.has_fences();
  }
  if (!InsertsValuesOnly(execution->plan())) return;
  execution->context().can_rerun_at_commit = [this, out = run.out] {
    return !locks_.called() && !out->sent();
  };
}

// Gives the rows, and the tag unless the portal is suspended.
Task<SqlResult<ExecuteOutcome>> SessionImpl::Drain(Execution* execution, const StatementCall* run) {
  const PlannedStatement& plan = execution->plan();
  const bool changes = ChangesRows(plan);
  if (changes) AllowEarlyCommit(*run, execution);
  int64_t given = 0;
  // Rows that others have changed make the statement run again: nobody may have seen any by then.
  const bool locks = txn_.looks_again() && !plan.read_only;
  const bool begins = run->portal == nullptr || run->portal->rows == 0;
  if (begins && (locks || (changes && run->max_rows > 0))) {
    SqlStatus finished = co_await execution->Finish();
    CO_RETURN_IF_ERROR(finished);
  }
  bool announced = !plan.returns_rows;
  for (;;) {
    if (run->max_rows > 0 && given == run->max_rows) {
      run->portal->rows += given;
      co_return ExecuteOutcome::kSuspended;
    }
    Batch batch;
    const int64_t room = run->max_rows == 0 ? 0 : run->max_rows - given;
    SqlResult<bool> more = co_await execution->Next(room, &batch);
    GiveWarnings(run->out);
    CO_RETURN_IF_ERROR(more);
    if (!announced) run->out->OnColumns(run->statement->columns);
    announced = true;
    if (!*more) break;
    if (!plan.returns_rows) continue;
    given += static_cast<int64_t>(batch.rows());
    if (txn_.is_explicit()) answer_.Add(batch, format_);
    if (!co_await run->out->TakeRows(std::move(batch))) {
      execution->Fail();
      co_return ClientGone();
    }
  }
  if (changes) {
    // The transaction may stay open for long.
    CO_RETURN_IF_ERROR(txn_.ChargeBuffer());
    if (const TablePtr table = TableChangedBy(plan);
        table && !table->is_view && !IsTemporary(table->id)) {
      using Change = Statistics::Change;
      const Change change = plan.tag == StatementTag::kInsert   ? Change::kInsert
                            : plan.tag == StatementTag::kDelete ? Change::kDelete
                                                                : Change::kUpdate;
      services_->statistics->NoteChanges(table, change, execution->affected_rows());
    }
  }
  if (run->portal != nullptr) run->portal->rows += given;
  // RETURNING with subqueries is a query over the change, and gives a row for each that it changes.
  const bool counts_changes =
      plan.tag != StatementTag::kSelect && (!plan.returns_rows || TableChangedBy(plan) != nullptr);
  statement_rows_ = counts_changes ? execution->affected_rows() : given;
  const std::string tag = TagOf(*run->statement, plan, statement_rows_);
  answer_.Add(tag);
  run->out->OnComplete(tag);
  co_return ExecuteOutcome::kComplete;
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::GoOn(const StatementCall* run) {
  Portal* const portal = run->portal;
  if (portal->ended) {
    // Executing a portal that has ended gives no more rows.
    run->out->OnComplete(TagOf(*run->statement, *portal->plan, 0));
    co_return ExecuteOutcome::kComplete;
  }
  Outcome outcome = co_await Drain(portal->execution.get(), run);
  if (outcome.has_value() && *outcome == ExecuteOutcome::kComplete) {
    portal->execution.reset();
    portal->ended = true;
  }
  co_return outcome;
}

Task<SqlResult<PlanPtr>> SessionImpl::PlanToRun(const StatementCall* run) {
  PreparedStatement* const statement = run->statement.get();
  const SqlStatus planned = co_await EnsurePlan(statement);
  // A stale catalog may lack what the statement needs, and then nobody knows whether it writes.
  if (!planned.has_value() || statement->plan->has_side_effects) {
    CO_RETURN_IF_ERROR(txn_.RequireFresh());
  }
  CO_RETURN_IF_ERROR(planned);
  // A statement of the plan cache gets its custom plan by running as it was written.
  const bool is_custom =
      statement->for_values.wanted() && !run->parameters.empty() && statement->shared == nullptr;
  if (!is_custom) co_return statement->plan;
  SqlResult<PlanPtr> plan = co_await MakePlan(statement, /*tells=*/false, &run->parameters);
  CO_RETURN_IF_ERROR(plan);
  statement->for_values.Compare(**plan, *statement->plan);
  co_return plan;
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunQuery(const StatementCall* run) {
  PreparedStatement* statement = run->statement.get();
  Portal* portal = run->portal;
  if (portal != nullptr && (portal->ended || portal->execution != nullptr)) {
    co_return co_await GoOn(run);
  }
  SessionTables::LargeChange large(tables_.get(), statement);
  for (int attempt = 0;;) {
    CO_ASSIGN_OR_RETURN(const PlanPtr plan, co_await PlanToRun(run));
    CO_ASSIGN_OR_RETURN(auto parameters,
                        ParametersFor(*statement, run->parameters, attempt, format_));
    const int64_t began_micros = clock_time();
    answer_.Reset();
    const bool changes = ChangesRows(*plan);
    if (changes) CO_RETURN_IF_ERROR(co_await FinishOpenPortals(portal));
    SessionTxn* const kv = txn_.BeginKvIfNeeded();
    CO_RETURN_IF_ERROR(co_await large.Begin(TableWhoseRowsAreLocked(*plan)));
    // A failed attempt's writes are taken back, also those of the functions that a SELECT calls.
    const bool takes_back = WritesUnread(*plan) || txn_.looks_again();
    const kv::SavepointToken before = takes_back ? kv->CreateSavepoint() : 0;
    const ResultBuffer::Mark output = run->out->mark();
    const Transaction::Checkpoint checkpoint = txn_.Save();
    const int64_t inner_before = txn_.inner_statements();
    const kv::TxnCosts costs_before = kv->costs();
    // The execution of a portal that can be suspended would outlive the sampler.
    const bool counted = statement->variables == nullptr && run->max_rows == 0;
    StatementCounts* const counts = counted ? CountsOf(statement) : nullptr;
    if (changes && counts != nullptr) txn_.set_last_write(statement->counts);
    PlanSampler sampler(services_->cluster_view->monitor(), counts, *kv, began_micros);
    StatementSnapshot snapshot(&txn_, plan->needs_snapshot);
    auto execution = co_await Begin(plan, std::move(parameters), sampler.actuals());
    Outcome outcome = execution.has_value() ? Outcome() : execution.error();
    if (outcome.has_value()) outcome = AfterCommit(co_await Drain(&**execution, run), **execution);
    snapshot.End();
    sampler.Finish(*plan, types_, outcome.has_value(), kv->error(), services_->db);
    if (settings_.log_min_duration_ms() >= 0) {
      logged_plan_ = plan;
      logged_costs_ = WaitsSince(costs_before, kv->costs());
    }
    // Who has only called a function may not be allowed to any more. Commits prove changes.
    const bool commit_proves =
        changes && !(txn_.looks_again() && txn_.is_explicit()) && !routines_->NeedsValidation(plan);
    const bool unread = !commit_proves && kv->costs().requests == costs_before.requests;
    if ((unread || !outcome.has_value()) && co_await IsOutdated(plan.get())) {
      outcome = FromKvError(*kv->error());
    }
    const bool failed = !outcome.has_value() && kv->error().has_value();
    const bool outdated = failed && kv->error()->kind == kv::ErrorKind::kGuardFailed;
    const bool changed = failed && kv->error()->kind == kv::ErrorKind::kOldView;
    if ((outdated || changed) && takes_back) kv->RollbackTo(before);
    if (takes_back && !kv->dead()) kv->Release(before);
    large.End(changed);
    if (outcome.has_value()) {
      if (plan == statement->plan) statement->for_values.Learn(clock_time() - began_micros);
      if (portal != nullptr) KeepInPortal(plan, *outcome, *std::move(execution), portal);
      co_return outcome;
    }
    if (!outdated && !changed) co_return outcome;
    // What was written past the transaction, or is with the client, cannot be taken back.
    const bool may_have_written = MayLoadInBulk(*plan) || txn_.inner_statements() != inner_before;
    const bool final = (may_have_written && txn_.changes().changed) || !run->out->CutBack(output);
    if (final || ++attempt >= (changed ? kLooksMax : kReplansMax)) co_return outcome;
    if (!txn_.Restore(checkpoint)) co_return outcome;
    if (outdated) ForgetPlan(statement, services_->catalog);
    ForgetLoadedCatalog();
    kv->ForgetError();
    txn_.BeginStatement();
  }
}

}  // namespace steno::sql

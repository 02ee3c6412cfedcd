#include "sql/session/run/query_runner.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "base/check.h"
#include "sql/activity/cluster_view.h"
#include "sql/activity/statement_samples.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/exec/write/change_queue.h"
#include "sql/services/plan_cache.h"
#include "sql/services/statistics.h"
#include "sql/session/retry/retry_policy.h"
#include "sql/session/run/roles_lease.h"
#include "sql/session/state/statement_snapshot.h"
#include "sql/types/errors.h"
#include "sql/types/text/client_values.h"

namespace steno::sql {
namespace {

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
  if (statement.statement()->kind == ast::StatementKind::kCall) return "CALL";
  std::string tag(plan.tag == StatementTag::kInsert ? "INSERT 0" : VerbOf(plan));
  return tag.append(" ").append(std::to_string(rows));
}

// Whether the plan may write before it has read anything, which proves that its tables are as it
// knows them: all others look for the rows, or whether keys are taken.
bool WritesUnread(const PlannedStatement& plan) {
  return plan.root->kind == PhysicalKind::kInsert &&
         As<InsertNode>(*plan.root).table->HasHiddenKey();
}

// The table that the node changes; null: none.
TablePtr TableChangedBy(const PhysicalNode& node) {
  switch (node.kind) {
    case PhysicalKind::kInsert:
      return As<InsertNode>(node).table;
    case PhysicalKind::kUpdate:
      return As<UpdateNode>(node).table;
    case PhysicalKind::kDelete:
      return As<DeleteNode>(node).table;
    case PhysicalKind::kMerge:
      return As<MergeNode>(node).table;
    default:
      return nullptr;
  }
}

TablePtr TableWhoseRowsAreLocked(const PlannedStatement& plan) {
  return plan.tag == StatementTag::kInsert ? nullptr : TableChangedBy(*plan.root);
}

bool MayLoadInBulk(const PlannedStatement& plan) {
  return plan.tag == StatementTag::kInsert || plan.tag == StatementTag::kMerge ||
         HasChangesInWith(plan);
}

// The schema has changed since the plan was made; nothing was read under it. A client of simple
// queries has not been told what they give.
void ForgetPlan(PreparedStatement* statement, const kv::Key& changed,
                const SessionServices& services) {
  const bool told = statement->takes_parameters && statement->shared == nullptr;
  if (!told) statement->described = false;
  for (const Dependency& dependency : statement->plan->dependencies) {
    services.catalog->Forget(dependency.id);
  }
  const std::set<kv::Key> keys = {changed};
  if (services.plan_cache != nullptr) services.plan_cache->ForgetPlans(&keys);
  statement->plan = nullptr;
}

bool IsGuardOf(const PlannedStatement& plan, const kv::Key& key) {
  const auto has_key = [&key](const Dependency& used) { return GuardedKey(used) == key; };
  return std::ranges::any_of(plan.dependencies, has_key) ||
         std::ranges::count(plan.name_guards, key, &kv::Guard::key) > 0;
}

SqlResult<std::vector<Datum>> ParametersFor(const StatementCall& call, int attempt,
                                            const FormatSettings& settings) {
  const PreparedStatement& statement = *call.statement;
  // After a schema change the literals may have other types.
  if (attempt > 0 && statement.shared != nullptr) return statement.ReadLiterals(settings);
  const auto same = [](const NamedType& a, const NamedType& b) {
    return a.type == b.type || (a.type != nullptr && b.type != nullptr && *a.type == *b.type);
  };
  const ParameterSource* const source = call.parameter_source.get();
  if (source != nullptr && !std::ranges::equal(source->types, statement.types, same)) {
    return source->read(settings);
  }
  return statement.ValuesOr(call.parameters);
}

void KeepInPortal(const PlanPtr& plan, ExecuteOutcome outcome, std::unique_ptr<Execution> execution,
                  Portal* portal) {
  portal->plan = plan;
  portal->view = nullptr;
  portal->ended = outcome == ExecuteOutcome::kComplete;
  if (portal->ended) portal->current = Batch();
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

// Returns a query's tables if it may have sent rows of one, so that it cannot be retried, before it
// reads another. A smaller one is not worth the round trip that fixes its read time.
std::vector<kv::Span> TablesToFixTimeFor(const PlannedStatement& plan,
                                         const std::vector<Datum>& parameters,
                                         SessionCatalog* catalog) {
  constexpr double kRowsMin = 64;
  if (!plan.read_only || plan.root->rows < kRowsMin) return {};
  const auto is_stored = [](const Dependency& used) {
    return used.kind == Dependency::Kind::kTable && !IsTemporary(used.id);
  };
  if (std::ranges::count_if(plan.dependencies, is_stored) <= 1) return {};
  std::vector<kv::Span> tables;
  for (const Dependency& used : catalog->DependenciesOf(plan, parameters)) {
    if (is_stored(used)) tables.push_back(kv::keys::TableSpan(used.key_id()));
  }
  if (tables.size() <= 1) tables.clear();
  return tables;
}

void FixTimeFor(const std::vector<kv::Span>& tables, Transaction* txn) {
  if (!tables.empty()) txn->BeginStatement(kv::ViewTime::kFixedIfPossible, tables);
}

// Whether neither its transaction nor its Bind has decided what the statement sees.
bool ChoosesView(const StatementCall& call, const Transaction& txn) {
  if (call.portal != nullptr && call.portal->view != nullptr) return false;
  return !txn.is_explicit() || txn.looks_again();
}

bool IsUpdateOnly(const PlannedStatement& plan) {
  return plan.root->kind == PhysicalKind::kUpdate && plan.ctes.empty() && plan.init_plans.empty();
}

// A forwarded update is awaited like a commit, and its 250 ms do not count for lock_timeout.
bool ArePatient(const Timeouts& timeouts) {
  constexpr int64_t kTimeoutMsMin = 2000;
  const auto is_long = [](int64_t ms) { return ms == 0 || ms >= kTimeoutMsMin; };
  return is_long(timeouts.statement_ms) && is_long(timeouts.lock_ms) &&
         timeouts.transaction_ms == 0;
}

// Any other error would tell the client that nothing was written.
SqlResult<ExecuteOutcome> AfterCommit(SqlResult<ExecuteOutcome> outcome, Execution& execution) {
  if (outcome.has_value() || !execution.context().early_commit.has_committed) return outcome;
  return errors::Make(sqlstate::kStatementCompletionUnknown,
                      "the update has committed, but its result cannot be returned")
      .WithDetail(outcome.error().message);
}

SqlStatus CheckReadOnly(const Transaction& txn, const PlannedStatement& plan) {
  if (!txn.read_only() || plan.read_only) return {};
  return errors::ReadOnlyTransaction(ChangesRows(plan) ? VerbOf(plan) : "SELECT FOR UPDATE");
}

// Rows that are held back are encoded only after the commit, when it is too late to fail.
SqlStatus CheckEncodable(const Batch& batch, const FormatSettings& settings) {
  if (settings.client_encoding == nullptr) return {};
  std::string text;
  for (size_t c = 0; c < batch.columns(); ++c) {
    for (size_t row = 0; row < batch.rows(); ++row) {
      if (batch.Get(c, row).is_null()) continue;
      text.clear();
      RETURN_IF_ERROR(AppendClientText(batch.column(c).type(), batch.Get(c, row), settings, &text));
    }
  }
  return {};
}

// For pg_sleep().
Task<SqlStatus> PauseAsleep(SessionState* state, int64_t micros) {
  const WaitScope wait(&state->activity(), Activity::Wait::kSleep);
  co_return co_await state->Pause(micros);
}

FailureKind FailureOf(const Outcome& outcome, const SessionTxn& kv) {
  if (outcome.has_value() || !kv.error().has_value()) return FailureKind::kOther;
  if (kv.error()->kind == kv::ErrorKind::kGuardFailed) return FailureKind::kStalePlan;
  return kv.error()->kind == kv::ErrorKind::kOldView ? FailureKind::kChangedRows
                                                     : FailureKind::kOther;
}

// Whether no read would prove its privilege before a function such as pg_advisory_lock() acts.
bool ActsByPrivilegeAlone(const PlannedStatement& plan) {
  const auto is_of_roles = [](const Dependency& used) {
    return used.kind == Dependency::Kind::kRoles;
  };
  return plan.has_side_effects && !plan.dependencies.empty() &&
         std::ranges::all_of(plan.dependencies, is_of_roles);
}

// A variable or parameter may be older than a change of its composite type.
SqlStatus CheckParametersFit(const PreparedStatement& statement, const PlannedStatement& plan,
                             const std::vector<Datum>& parameters, const SessionTypes& types) {
  const auto is_composite = [](const NamedType& one) {
    return one.type != nullptr && one.type->composite;
  };
  if (std::ranges::none_of(statement.types, is_composite)) return {};
  return CheckValuesFit(
      parameters, statement.variables != nullptr ? statement.variables->Types() : plan.parameters,
      types.UsedBy(plan.dependencies));
}

}  // namespace

Task<SqlResult<std::unique_ptr<Execution>>> QueryRunner::Open(PlanPtr plan,
                                                              std::vector<Datum> parameters,
                                                              PlanActuals* actuals,
                                                              kv::Txn* reader) {
  CO_RETURN_IF_ERROR(CheckReadOnly(txn_, *plan));
  SessionTxn* const kv = txn_.BeginKvIfNeeded();
  txn_.UseView();
  const int64_t requests = kv->costs().requests;
  SqlStatus free = co_await state_.tables().Use(plan);
  CO_RETURN_IF_ERROR(free);
  // After the wait, which may be for a schema change, and before any read, which proves them.
  catalog_.AddGuards(*plan, parameters);
  if (!state_.routines().is_running()) state_.routines().NoteGuarded(plan);
  if (NeedsRolesLease(*plan, &state_))
    CO_RETURN_IF_ERROR(co_await AwaitRolesLease(plan.get(), &state_));
  const bool may_have_waited = kv->costs().requests != requests;
  // Once a function has run a statement, only a replay could make up for an outdated plan.
  const bool checks_first = plan->calls_routines &&
                            state_.routines().NeedsValidation(plan, txn_.savepoints().depth() > 0);
  // Another reader would not prove the guards.
  if ((may_have_waited || checks_first || ActsByPrivilegeAlone(*plan) || reader != nullptr) &&
      co_await catalog_.IsOutdated(plan.get()))
    co_return FromKvError(*kv->error());
  if (!txn_.writers().empty()) {
    SqlStatus readable = co_await txn_.writers().Publish(plan->dependencies);
    CO_RETURN_IF_ERROR(readable);
  }
  if (auditor_.enabled()) CO_RETURN_IF_ERROR(co_await auditor_.RecordPlan(plan.get(), &parameters));
  Lookups lookups;
  const LookupNeeds needs{.catalog = plan->needs_system_catalog, .topics = plan->server_topics};
  if (!needs.empty()) {
    CO_ASSIGN_OR_RETURN(lookups, co_await catalog_.LoadLookups(needs));
  }
  // These changes are buffered only at the statement's end, possibly after its steno.unlock().
  if (HasChangesInWith(*plan)) state_.coordination().NoteFencedWrite();
  auto execution =
      std::make_unique<Execution>(std::move(plan), std::move(parameters), state_.format(),
                                  state_.host(), &state_.identity(), std::move(lookups));
  ExecContext& context = execution->context();
  state_.PrepareExec(&context);
  if (reader != nullptr) context.txn = reader;
  execution->set_view(txn_.view());
  context.actuals = actuals;
  execution->set_pause([this](int64_t micros) { return PauseAsleep(&state_, micros); });
  SqlStatus opened = co_await execution->Open();
  CO_RETURN_IF_ERROR(opened);
  co_return execution;
}

void QueryRunner::AllowEarlyCommit(const StatementCall& call, Execution* execution) {
  // The commit has to follow at once, and TxnDriver has to have the whole transaction in its log.
  const bool is_whole = call.may_commit && call.max_rows == 0 && call.is_last_message();
  if (!is_whole || txn_.has_failed_since_commit()) return;
  ExecContext& context = execution->context();
  if (IsUpdateOnly(execution->plan())) {
    context.early_commit.may_forward_update =
        context.pushdown != Pushdown::kOff && state_.identity().is_verified() &&
        state_.locks().empty() && ArePatient(state_.settings().timeouts()) &&
        !state_.coordination().has_fences();
  }
  if (!InsertsValuesOnly(execution->plan())) return;
  context.early_commit.can_rerun = [this, out = call.out] {
    return DecideRetry({.failure = FailureKind::kConflict,
                        .phase = RetryPhase::kCommit,
                        .coverage = LogCoverage::kTransaction,
                        .results_sent = out->sent(),
                        .irreversible = txn_.effects().irreversible()}) ==
           RetryDecision::kRetryTransaction;
  };
}

Task<Outcome> QueryRunner::Drain(Execution* execution, const StatementCall* call,
                                 const StatementSnapshot* snapshot) {
  const PlannedStatement& plan = execution->plan();
  const bool changes = ChangesRows(plan);
  if (changes) AllowEarlyCommit(*call, execution);
  int64_t given = 0;
  // Rows that others have changed make the statement run again: nobody may have seen any by then.
  const bool locks = txn_.looks_again() && !plan.read_only;
  const bool begins = call->portal == nullptr || call->portal->rows == 0;
  if (begins && (locks || (changes && call->max_rows > 0))) {
    SqlStatus finished = co_await execution->Finish();
    CO_RETURN_IF_ERROR(finished);
  }
  bool announced = !plan.returns_rows;
  for (;;) {
    if (call->opens_only || (call->max_rows > 0 && given == call->max_rows)) {
      // A function does not come back for the other rows of its statement.
      const bool may_resume = call->totals != nullptr;
      if (may_resume) CO_RETURN_IF_ERROR(co_await execution->Suspend(snapshot));
      CHECK(call->portal != nullptr);  // a call with a row limit has one
      call->portal->rows += given;
      auditor_.NoteRows(given);
      co_return ExecuteOutcome::kSuspended;
    }
    Batch batch;
    const int64_t room = call->max_rows == 0 ? 0 : call->max_rows - given;
    SqlResult<bool> more = co_await execution->Next(room, &batch);
    state_.notices().SendWarnings(call->out);
    CO_RETURN_IF_ERROR(more);
    if (!announced) call->out->OnColumns(call->statement->columns);
    announced = true;
    if (!*more) break;
    if (!plan.returns_rows) continue;
    if (call->totals != nullptr && call->max_rows > 0) call->portal->MoveToLastRow(batch);
    given += static_cast<int64_t>(batch.rows());
    if (call->totals != nullptr && txn_.is_explicit()) {
      call->totals->checksum.Add(batch, state_.format());
    } else if (call->totals != nullptr && !call->out->passes_through()) {
      CO_RETURN_IF_ERROR(CheckEncodable(batch, state_.client_format().settings()));
    }
    if (!co_await call->out->TakeRows(std::move(batch))) {
      execution->Fail();
      co_return ClientGone();
    }
  }
  if (changes) {
    // The transaction may stay open for long.
    CO_RETURN_IF_ERROR(txn_.ChargeBuffer());
  }
  if (call->portal != nullptr) call->portal->rows += given;
  // RETURNING with subqueries is a query over the change, and gives a row for each that it changes.
  const bool counts_changes = plan.tag != StatementTag::kSelect &&
                              (!plan.returns_rows || TableChangedBy(*plan.root) != nullptr);
  const int64_t rows = counts_changes ? execution->affected_rows() : given;
  auditor_.NoteRows(rows);
  const std::string tag = TagOf(*call->statement, plan, rows);
  if (call->totals != nullptr) {
    call->totals->rows = rows;
    call->totals->checksum.Add(tag);
  }
  call->out->OnComplete(tag);
  co_return ExecuteOutcome::kComplete;
}

Task<Outcome> QueryRunner::Resume(const StatementCall* call) {
  Portal* const portal = call->portal;
  if (portal->ended) {
    // Executing a portal that has ended gives no more rows.
    call->out->OnComplete(TagOf(*call->statement, *portal->plan, 0));
    co_return ExecuteOutcome::kComplete;
  }
  PortalRun run(&state_, portal);
  CO_RETURN_IF_ERROR(co_await run.Begin(ContextScope::Trigger::kRequest));
  Outcome outcome = co_await Drain(portal->execution.get(), call, run.snapshot());
  if (outcome.has_value() && *outcome == ExecuteOutcome::kComplete) {
    portal->execution.reset();
    portal->ended = true;
    portal->current = Batch();
  }
  co_return outcome;
}

Task<Outcome> QueryRunner::Execute(const StatementCall* call, PlanPtr plan,
                                   std::vector<Datum> parameters) {
  PreparedStatement* const statement = call->statement.get();
  SessionTxn* const kv = txn_.BeginKvIfNeeded();
  const bool changes = ChangesRows(*plan);
  const int64_t began_micros = state_.Now();
  const kv::TxnCosts costs_before = kv->costs();
  if (call->totals != nullptr) *call->totals = {};
  // The execution of a portal that can be suspended would outlive the sampler.
  const bool counted = statement->variables == nullptr && call->max_rows == 0;
  StatementCounts* const counts = counted ? monitor_.CountsOf(statement) : nullptr;
  if (changes && counts != nullptr) txn_.set_last_write(statement->counts);
  PlanSampler sampler(services_.cluster_view->monitor(), counts, *kv, began_micros);
  // A function does not come back for the other rows of its statement.
  std::optional<WorkAhead> ahead;
  if (call->max_rows > 0 && call->totals != nullptr) {
    call->portal->TakeContextOf(state_);
    ahead.emplace(&state_, call->portal);
  }
  // A statement that locks rows needs its view back from the functions that it calls.
  const KeepView view(&txn_, txn_.snapshots().keeps_view && plan->read_only);
  StatementSnapshot snapshot(&txn_, TakesSnapshot(*plan));
  const SqlStatus fit = CheckParametersFit(*statement, *plan, parameters, state_.types());
  auto execution = co_await Open(plan, std::move(parameters), sampler.actuals());
  // After Open has added the guards, which tell if it is the plan that is outdated.
  if (!fit.has_value() && execution.has_value()) execution = fit.error();
  Outcome outcome = execution.has_value() ? Outcome() : execution.error();
  if (outcome.has_value()) {
    outcome = AfterCommit(co_await Drain(&**execution, call, &snapshot), **execution);
  }
  snapshot.End();
  sampler.Finish(*plan, state_.types(), outcome.has_value(), kv->error(), services_.db);
  monitor_.NotePlan(plan, costs_before, kv->costs());
  // A statement that has only called a function may have lost the privilege to. A commit checks the
  // guards of a change, unless it has nothing to write. After a savepoint that would be too late.
  const bool cannot_replay = WritesUnread(*plan) && txn_.savepoints().depth() > 0;
  const bool commit_checks = changes && kv->buffered_bytes() > 0 &&
                             !(txn_.looks_again() && txn_.is_explicit()) &&
                             !state_.routines().NeedsValidation(plan, cannot_replay);
  const bool unchecked = !commit_checks && kv->costs().requests == costs_before.requests;
  if ((unchecked || !outcome.has_value()) && co_await catalog_.IsOutdated(plan.get())) {
    co_return FromKvError(*kv->error());
  }
  CO_RETURN_IF_ERROR(outcome);
  if (plan == statement->plan) statement->for_values.Learn(state_.Now() - began_micros);
  if (call->portal != nullptr) KeepInPortal(plan, *outcome, *std::move(execution), call->portal);
  co_return outcome;
}

void QueryRunner::ForgetStalePlan(PreparedStatement* statement, const PlannedStatement& plan,
                                  const kv::Key& guard) {
  // A trigger or function has added the guard, and the plan does not list what it uses.
  if (!IsGuardOf(plan, guard)) services_.catalog->ForgetAll(services_.db->Now());
  if (!state_.routines().is_running()) state_.routines().BeginStatement();
  ForgetPlan(statement, guard, services_);
}

Task<Outcome> QueryRunner::RunWithRetries(const StatementCall* call) {
  PreparedStatement* const statement = call->statement.get();
  SessionTables::LargeChange large(&state_.tables(), statement);
  for (int retries = 0;; ++retries) {
    const auto values = [&] { return ParametersFor(*call, retries, state_.format()); };
    CO_ASSIGN_OR_RETURN(const PlanPtr plan, co_await planner_.PlanToRun(statement, values));
    CO_RETURN_IF_ERROR(state_.routines().CheckWithinLimits(*plan));
    // Changes wait for the client's Execute.
    if (call->opens_only && ChangesRows(*plan)) co_return ExecuteOutcome::kSuspended;
    CO_ASSIGN_OR_RETURN(auto parameters, values());
    if (ChangesRows(*plan) || plan->changes_large_objects)
      CO_RETURN_IF_ERROR(co_await portals_.FinishBefore(plan.get(), call->portal));
    SessionTxn* const kv = txn_.BeginKvIfNeeded();
    // A function's reads count as its caller's. A query by itself has no writes to protect.
    if (plan->never_waits) {
      kv->SetWaitRules({.takes_part = true, .in_block = txn_.is_explicit()});
    } else if (!state_.routines().is_running() && (txn_.is_explicit() || !plan->read_only)) {
      kv->SetWaitRules(WaitRulesFor(txn_.is_explicit()));
    }
    if (ChoosesView(*call, txn_) && !state_.routines().is_running())
      FixTimeFor(TablesToFixTimeFor(*plan, parameters, &catalog_), &txn_);
    CO_RETURN_IF_ERROR(co_await large.Begin(TableWhoseRowsAreLocked(*plan)));
    // A failed attempt's writes are undone, also those of the functions that a SELECT calls.
    // Triggers and functions add guards, which may fail after the statement has written.
    const bool undoes = WritesUnread(*plan) || txn_.looks_again() || plan->needs_snapshot;
    const int64_t bytes_before = kv->buffered_bytes();
    const kv::SavepointToken before = undoes ? kv->CreateSavepoint() : 0;
    const ResultBuffer::Mark output = call->out->mark();
    const size_t audited = auditor_.notice_mark();
    const UndoableState::Checkpoint checkpoint = txn_.undoable().Save();
    const CursorPositions cursors = state_.routines().SaveCursors();
    const int64_t inner_before = txn_.inner_statements();

    kv->HideReads(ChangesRows(*plan) && !plan->returns_rows && !state_.routines().is_running());
    Outcome outcome = co_await Execute(call, plan, std::move(parameters));
    kv->HideReads(false);

    const FailureKind failure = FailureOf(outcome, *kv);
    if (undoes && failure != FailureKind::kOther) kv->RollbackTo(before);
    if (undoes && !kv->dead()) kv->Release(before);
    large.End(failure == FailureKind::kChangedRows);
    if (outcome.has_value()) co_return outcome;
    // Bulk writes into the transaction's own tables bypass its savepoints.
    const bool may_have_loaded =
        txn_.changes().changed && (MayLoadInBulk(*plan) || txn_.inner_statements() != inner_before);
    const bool keeps_writes =
        !undoes && (kv->buffered_bytes() != bytes_before ||
                    (ChangesRows(*plan) && txn_.inner_statements() != inner_before));
    const bool can_undo =
        !may_have_loaded && !keeps_writes && txn_.undoable().CanRestore(checkpoint);
    const RetryFacts facts{.failure = failure,
                           .can_undo_statement = can_undo,
                           .statement_results_sent = call->out->SentSince(output),
                           .statement_retries = retries};
    if (DecideRetry(facts) != RetryDecision::kRetryStatement) co_return outcome;
    if (!state_.routines().RestoreCursors(cursors)) co_return outcome;
    call->out->CutBack(output);
    if (call->out == state_.notices().client()) auditor_.ResendNotices(audited);
    txn_.undoable().Restore(checkpoint);
    state_.RefreshFormat();
    if (failure == FailureKind::kStalePlan) ForgetStalePlan(statement, *plan, kv->error()->key);
    catalog_.Unload();
    kv->ForgetError();
    if (!txn_.looks_again() || !txn_.snapshots().keeps_view || !plan->read_only)
      txn_.BeginStatement();
  }
}

Task<Outcome> QueryRunner::RunAsWritten(StatementCall* call) {
  auto written = std::make_shared<PreparedStatement>();
  written->source = call->statement->source;
  written->memory.DrawOn(services_.memory);
  CO_ASSIGN_OR_RETURN(std::vector<ParsedStatement> parsed,
                      ParseWithin(&written->memory, *written->source));
  written->parsed = std::move(parsed[0]);
  written->takes_parameters = false;
  call->statement = std::move(written);
  call->parameters.clear();
  co_return co_await RunWithRetries(call);
}

Task<Outcome> QueryRunner::RunCached(const StatementCall* cached) {
  StatementCall call = *cached;
  const PreparedPtr statement = call.statement;
  const PlanPtr known = statement->plan;
  // No read carries its guards, and another node may have created an overload that fits better.
  if (known != nullptr && known->dependencies.empty() && !known->name_guards.empty()) {
    CO_ASSIGN_OR_RETURN(const bool current, co_await catalog_.AreCurrent({}, known->name_guards));
    if (!current) statement->plan = nullptr;
  }
  const bool was_for_values = statement->for_values.wanted();
  const SqlStatus planned = co_await planner_.EnsurePlan(statement.get());
  SqlResult<std::vector<Datum>> literals =
      planned.has_value() ? statement->ReadLiterals(state_.PlanningFormat()) : planned.error();
  if (!literals.has_value()) {
    // The error tells of the text as it was written, if that has one, too.
    if (statement->plan == nullptr) planner_.KeepCached(*statement);
    co_return co_await RunAsWritten(&call);
  }
  call.parameters = *std::move(literals);
  Outcome outcome = ExecuteOutcome::kComplete;
  if (statement->for_values.wanted()) {
    outcome = co_await RunAsWritten(&call);
    const PlanPtr plan = call.statement->plan;
    if (plan != nullptr) statement->for_values.Compare(*plan, *statement->plan);
  } else {
    outcome = co_await RunWithRetries(&call);
  }
  const bool learned = statement->plan != known || statement->for_values.wanted() != was_for_values;
  if (outcome.has_value() && learned) planner_.KeepCached(*statement);
  co_return outcome;
}

}  // namespace steno::sql

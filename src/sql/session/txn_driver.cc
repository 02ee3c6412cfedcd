#include "sql/session/txn_driver.h"

#include <string>
#include <utility>

#include "sql/types/errors.h"

namespace steno::sql {
namespace {

class DiscardingSink final : public ResultSink {
 public:
  void OnColumns(const std::vector<ResultColumn>& /*columns*/) override {}
  Task<bool> OnRows(const Batch& /*batch*/) override { co_return true; }
  void OnComplete(std::string_view /*tag*/) override {}
  void OnEmptyQuery() override {}
  void OnNotice(std::string_view /*severity*/, const SqlError& /*notice*/) override {}
  void OnCopyIn(const CopyDescription& /*description*/) override {}
  Task<CopyInput> ReadCopyInput() override { co_return CopyInput(); }
  void OnCopyOut(const CopyDescription& /*description*/) override {}
  Task<bool> OnCopyRows(CopyRows /*rows*/) override { co_return true; }
  void OnCopyOutDone() override {}
};

Task<Outcome> AsOutcome(Task<SqlStatus> task) {
  CO_RETURN_IF_ERROR(co_await task);
  co_return ExecuteOutcome::kComplete;
}

// The notices of a statement are part of its answer.
void AddNotices(ResultBuffer* out, AnswerChecksum* checksum) {
  const uint64_t sum = out->TakeNoticeSum();
  if (sum != 0) checksum->Add(std::to_string(sum));
}

// COMMIT or ROLLBACK, with or without AND CHAIN.
bool EndsBlock(const StatementCall& call) {
  const StatementRow row = RowOf(call);
  return row.Has(statement_rule::kEndsFailedBlock) && row.Has(statement_rule::kMayBeginBlock);
}

SqlError ResultsDiffer() {
  return errors::SerializationFailure("a replayed statement has returned other results");
}

}  // namespace

// What the client waits for: a statement, a description, or else the implicit commit.
struct TxnDriver::Step {
  // The transaction block that a COMMIT ends, to begin it again.
  struct Block {
    int64_t start_micros = 0;
    SavedModes modes;
  };

  RetryPhase phase = RetryPhase::kStatement;
  ResultBuffer* out = nullptr;
  const StatementCall* call = nullptr;
  std::function<Task<SqlStatus>()> describe = nullptr;
  std::optional<Block> block = std::nullopt;
};

// What the client gets if a replay fails.
struct TxnDriver::Replay {
  SqlError error;
  SessionSequences::Current sequences;
  std::optional<SeededRandom> seeded;
};

Task<Outcome> TxnDriver::Run(StatementCall call) {
  if (call.is_empty()) co_return ExecuteOutcome::kEmpty;
  monitor_.LogStatement(call, RowOf(call).tag);
  StatementTotals totals;
  call.totals = &totals;
  MarkRestartPoint();
  // A restart would close the cursor that it reads.
  if (call.is_cursor()) log_.Reset(LogCoverage::kNothing);
  Step step{.out = call.out, .call = &call};
  if (txn_.state() == Transaction::State::kExplicit && RowOf(call).Has(statement_rule::kCommits)) {
    step.phase = RetryPhase::kCommit;
    call.portal = nullptr;  // it ends with the first attempt
    if (log_.is_answered()) {
      step.block = Step::Block{txn_.start_micros(), SaveModes(state_.settings())};
    }
  }
  reporter_.Begin();
  const int64_t began = state_.Now();
  Outcome outcome = co_await Drive(&step);
  Report(step.phase, &outcome);
  const SqlError* const error = outcome.has_value() ? nullptr : &outcome.error();
  if (EndsBlock(call)) monitor_.CountBlock(error);
  monitor_.CountCall(call.statement.get(), began, totals.rows, error);
  AddNotices(call.out, &totals.checksum);
  if (outcome.has_value()) {
    Record(std::move(call));
  } else if (txn_.state() == Transaction::State::kIdle) {
    // A failed COMMIT has left the block's advisory locks and its log for a replay.
    log_.Reset(LogCoverage::kNothing);
    co_await state_.locks().EndTransaction();
  }
  co_return outcome;
}

Task<SqlStatus> TxnDriver::Commit(ResultBuffer* out) {
  const Step step{.phase = RetryPhase::kCommit, .out = out};
  reporter_.Begin();
  const int64_t began = state_.Now();
  Outcome outcome = co_await Drive(&step);
  Report(step.phase, &outcome);
  monitor_.CountCommit(began, outcome.has_value() ? nullptr : &outcome.error());
  log_.Reset(LogCoverage::kNothing);
  CO_RETURN_IF_ERROR(outcome);
  co_return SqlStatus();
}

Task<SqlStatus> TxnDriver::Describe(std::function<Task<SqlStatus>()> describe) {
  MarkRestartPoint();
  const Step step{.describe = std::move(describe)};
  CO_RETURN_IF_ERROR(co_await Drive(&step));
  co_return SqlStatus();
}

bool TxnDriver::WouldRetryCommit(const ResultBuffer& out) const {
  return DecideRetry(FactsOf(FailureKind::kConflict, RetryPhase::kCommit, &out)) ==
         RetryDecision::kRetryTransaction;
}

void TxnDriver::ResultsSent() {
  if (!log_.empty() && !log_.is_answered()) DropLog();
}

// A restart keeps what came before the KV transaction began.
void TxnDriver::DropLog() {
  log_.Reset(txn_.answered().data_statements == 0 ? LogCoverage::kKvTransaction
                                                  : LogCoverage::kNothing);
}

void TxnDriver::MarkRestartPoint() {
  if (txn_.answered().statements == 0) {
    log_.Reset(LogCoverage::kTransaction);
    replays_ = 0;
  }
  if (!log_.empty()) return;
  retries_ = 0;
  txn_.undoable().Settle();
  txn_.MarkRestart();
}

void TxnDriver::Record(StatementCall call) {
  if (txn_.state() == Transaction::State::kIdle) return DropLog();
  if (!txn_.is_explicit()) {
    // A repeat has no portal that could keep the rows beyond max_rows.
    const bool is_whole = !call.is_cursor() && call.max_rows == 0;
    return is_whole && !call.out->sent() ? log_.AddUnanswered(std::move(call)) : DropLog();
  }
  // Once dropped, the log stays incomplete until the transaction ends.
  if (txn_.effects().has_lasting() && txn_.answered().data_statements > 0) return DropLog();
  const StatementRow row = RowOf(call);
  if (txn_.answered().data_statements == 0) {
    if (row.Has(statement_rule::kWithoutEffect)) return;
    // A replay of the commit would lack any statement that has come before BEGIN.
    const bool began = row.Has(statement_rule::kMayBeginBlock) &&
                       (txn_.answered().statements == 1 ||
                        (log_.empty() && log_.coverage() == LogCoverage::kTransaction));
    replays_ = 0;
    return log_.Reset(began ? LogCoverage::kTransaction : LogCoverage::kKvTransaction);
  }
  const bool replayable = row.Has(statement_rule::kReplayable) && call.max_rows == 0;
  if (!replayable) return DropLog();
  const AnswerChecksum checksum = call.totals->checksum;
  log_.AddAnswered(std::move(call), checksum);
}

void TxnDriver::Report(RetryPhase phase, Outcome* outcome) {
  if (outcome->has_value()) return reporter_.Succeed();
  SqlError error = outcome->error();
  reporter_.Fail(phase == RetryPhase::kCommit, &error);
  *outcome = std::move(error);
}

Task<Outcome> TxnDriver::Attempt(const Step& step) {
  if (step.call != nullptr) return runner_.Run(*step.call);
  return step.describe != nullptr ? AsOutcome(step.describe()) : CommitOnce(step.out);
}

Task<Outcome> TxnDriver::CommitOnce(ResultBuffer* out) {
  // The tag says that the statement has succeeded, so the notices of deferred triggers come first.
  const std::optional<std::string> tag = out == nullptr ? std::nullopt : out->TakeLastTag();
  const Notices::ToClient notices(&state_.notices(), out);
  const SqlStatus committed = co_await committer_.Commit();
  if (!committed.has_value()) co_return state_.ErrorForClient(committed.error());
  if (tag.has_value()) out->OnComplete(*tag);
  co_return ExecuteOutcome::kComplete;
}

Task<Outcome> TxnDriver::Repeat(size_t index, ResultBuffer* out) {
  const StatementLog::Entry& entry = log_.entries()[index];
  StatementTotals totals;
  StatementCall call = entry.call;
  call.totals = &totals;
  call.out = out;
  if (!entry.answer.has_value()) co_return co_await runner_.Run(std::move(call));
  DiscardingSink sink;
  ResultBuffer discarded(&sink, /*simple=*/false);
  co_await discarded.PassThrough();
  call.out = &discarded;
  txn_.effects().set_replaying(true);
  Outcome outcome = co_await runner_.Run(std::move(call));
  txn_.effects().set_replaying(false);
  AddNotices(&discarded, &totals.checksum);
  if (!outcome.has_value() || totals.checksum.value() == *entry.answer) co_return outcome;
  txn_.BeginKvIfNeeded()->ForgetError();
  co_return ResultsDiffer();
}

RetryFacts TxnDriver::FactsOf(FailureKind failure, RetryPhase phase,
                              const ResultBuffer* out) const {
  const bool nothing_to_commit = phase == RetryPhase::kCommit && log_.empty();
  return {.failure = failure,
          .phase = phase,
          .coverage = nothing_to_commit ? LogCoverage::kNothing : log_.coverage(),
          .log_is_answered = log_.is_answered(),
          .results_sent = out != nullptr && out->sent(),
          .irreversible = txn_.effects().irreversible(),
          .has_savepoints = txn_.savepoints().depth() > 0,
          .interrupted = state_.interrupt().reason() != Interrupt::Reason::kNone,
          .transaction_retries = retries_,
          .replays = replays_};
}

Task<Outcome> TxnDriver::Drive(const Step* step) {
  ResultBuffer* const out = step->out;
  ResultBuffer::Mark output;
  std::optional<Replay> replay;
  for (size_t next = log_.entries().size();;) {
    const bool repeats = next < log_.entries().size();
    const RetryPhase phase = repeats ? RetryPhase::kStatement : step->phase;
    // Deferred triggers prevent the retry of an implicit commit only by lasting effects.
    const bool was_irreversible = txn_.effects().irreversible();
    const auto commits = txn_.ended().commits;
    if (!repeats) {
      replay.reset();
      if (out != nullptr) {
        out->TakeNoticeSum();  // they are of earlier attempts
        output = out->mark();
      }
    }

    Outcome outcome = co_await (repeats ? Repeat(next++, out) : Attempt(*step));

    if (outcome.has_value() && repeats) continue;
    if (outcome.has_value()) co_return outcome;
    const bool conflict = phase == RetryPhase::kStatement
                              ? txn_.CanRestart()
                              : outcome.error().sqlstate == sqlstate::kSerializationFailure &&
                                    txn_.ended().commits == commits;
    RetryFacts facts = FactsOf(conflict ? FailureKind::kConflict : FailureKind::kOther, phase, out);
    facts.statement_results_sent = out != nullptr && out->SentSince(output);
    if (phase == RetryPhase::kCommit && !step->block.has_value()) {
      facts.irreversible = was_irreversible || txn_.effects().has_lasting();
    }
    const RetryDecision decision = DecideRetry(facts);
    SqlStatus restarted = outcome.error();
    if (decision == RetryDecision::kReplay) {
      if (!replay.has_value())
        replay = Replay{outcome.error(), state_.sequences().current(), txn_.undoable().seeded()};
      restarted = co_await Restart(step, ++replays_);
      if (restarted.has_value() && out != nullptr) out->CutBack(output);
    } else if (decision == RetryDecision::kRetryTransaction) {
      if (phase == RetryPhase::kCommit)
        monitor_.CountRestart(log_.entries()[0].call.statement.get());
      restarted = co_await Restart(step, retries_++);
      if (restarted.has_value() && out != nullptr) out->Discard();
    }
    if (!restarted.has_value()) {
      if (!replay.has_value()) co_return restarted.error();
      co_return co_await AbandonReplay(step, *std::move(replay), restarted.error());
    }
    next = 0;
  }
}

Task<SqlStatus> TxnDriver::Restart(const Step* step, int retries) {
  const int64_t bound_ns = BackoffBoundNs(retries);
  co_await Sleep(state_.rng().Between(bound_ns / 2, bound_ns));
  CO_RETURN_IF_ERROR(state_.interrupt().Check());
  if (step->block.has_value() && txn_.state() == Transaction::State::kIdle) {
    CO_RETURN_IF_ERROR(BeginBlockWith(step->block->modes, step->block->start_micros, &state_));
  }
  co_await txn_.Restart();
  co_return SqlStatus();
}

Task<SqlError> TxnDriver::AbandonReplay(const Step* step, Replay replay, SqlError error) {
  state_.sequences().set_current(replay.sequences);
  txn_.undoable().seeded() = replay.seeded;
  log_.Reset(LogCoverage::kNothing);
  if (!step->block.has_value()) co_return std::move(replay.error);
  co_await txn_.Rollback();
  // A constraint that others have made it violate says more than the conflict.
  co_return error.sqlstate.starts_with("23") ? std::move(error) : std::move(replay.error);
}

}  // namespace steno::sql

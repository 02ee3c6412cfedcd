#include "sql/session/run/committer.h"

#include "sql/results/result_sink.h"

namespace steno::sql {

SavedModes SaveModes(const Settings& settings) {
  SavedModes modes;
  for (const std::string_view name :
       {"transaction_isolation", "transaction_read_only", "transaction_deferrable"}) {
    modes.emplace_back(name, settings.Show(name).value_or(""));
  }
  // A level that the client has not named stays unnamed, if the next block gets it anyway.
  const bool is_implied = !settings.IsLocal("transaction_isolation") &&
                          settings.Show("default_transaction_isolation") == modes[0].second;
  if (is_implied) modes.erase(modes.begin());
  return modes;
}

SqlStatus BeginBlockWith(const SavedModes& modes, int64_t start_micros, SessionState* state) {
  Transaction& txn = state->txn();
  txn.Enter(start_micros);
  txn.MakeExplicit();
  for (const auto& [name, value] : modes) {
    RETURN_IF_ERROR(state->SetSetting(name, value, /*local=*/true));
  }
  txn.MarkRestart();
  return {};
}

Task<SqlStatus> Committer::CheckDeferred(bool at_commit) {
  if (txn_.deferred().check_count() == 0) co_return SqlStatus();
  txn_.BeginStatement();
  const FormatSettings format = state_.format();
  EvalContext eval = state_.NewEval(&format);
  ExecContext context;
  context.txn = txn_.BeginKvIfNeeded();
  context.eval = &eval;
  context.memory.DrawOn(state_.services().memory);
  context.check_cancel = [this] { return state_.CheckGoOn(); };
  for (size_t place = 0; place < txn_.deferred().check_count();) {
    CO_ASSIGN_OR_RETURN(std::vector<ReferenceCheck> checks,
                        txn_.deferred().DueChecks(&place, at_commit));
    SqlStatus checked = co_await CheckReferences(std::move(checks), &context);
    if (!checked.has_value()) co_return state_.types().WithNames(std::move(checked).error());
  }
  co_return SqlStatus();
}

Task<SqlStatus> Committer::Prepare() {
  // The functions of a cursor WITH HOLD may write, and so defer more triggers and checks.
  do {
    if (txn_.deferred().has_triggers()) {
      txn_.BeginStatement();
      state_.routines().BeginStatement();
      SqlStatus fired = co_await state_.routines().FireDeferred(/*at_commit=*/true);
      if (!fired.has_value()) co_return state_.ErrorForClient(std::move(fired).error());
    }
    SqlStatus held = co_await portals_.Hold();
    CO_RETURN_IF_ERROR(held);
  } while (txn_.deferred().has_triggers());
  co_return co_await CheckDeferred(/*at_commit=*/true);
}

Task<SqlStatus> Committer::Commit() {
  SqlStatus status = co_await Prepare();
  if (!state_.identity().is_verified()) {
    SqlStatus verified = co_await state_.identity().VerifyFinally();
    if (status.has_value()) status = std::move(verified);
  }
  if (status.has_value()) {
    const WaitScope wait(&state_.activity(), Activity::Wait::kCommit);
    status = co_await txn_.Commit();
  } else {
    co_await txn_.Rollback();
  }
  portals_.AfterCommit(status.has_value());
  co_return status;
}

Task<SqlStatus> Committer::EndInProcedure(bool commit, bool chain) {
  const SavedModes modes = chain ? SaveModes(state_.settings()) : SavedModes();
  // From here on the client's statement must not be run again from its start.
  txn_.effects().NoteIrreversible();
  SqlStatus ended;
  if (commit) {
    ended = co_await Commit();
  } else {
    co_await txn_.Rollback();
    state_.tables().ForgetAttempts();
  }
  co_await state_.locks().EndTransaction();
  txn_.undoable().Settle();
  txn_.Enter(state_.Now());
  state_.routines().BeginStatement();
  CO_RETURN_IF_ERROR(ended);
  for (const auto& [name, value] : modes) {
    CO_RETURN_IF_ERROR(state_.SetSetting(name, value, /*local=*/true));
  }
  // Notices report progress; they print with the settings that they were made under.
  ResultSink* const client = state_.notices().client();
  if (client != nullptr && !co_await client->SendNow()) co_return ClientGone();
  state_.RefreshFormat();
  co_return SqlStatus();
}

}  // namespace steno::sql

// Explicit transactions that fail for others' sake, and run again unnoticed (transaction_script.h).
#include "sql/session/session_impl.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

class NobodysSink final : public ResultSink {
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

}  // namespace

// A statement has answered.
void SessionImpl::NoteAnswer(const StatementCall& run) {
  if (runs_again_ || !txn_.is_explicit()) return;
  if (txn_.data_statements() == 0 && !txn_.has_kv()) {
    using Kind = ast::StatementKind;
    const ast::Statement* const statement = run.statement->statement();
    if (statement == nullptr || statement->kind == Kind::kShow) return;
    if (statement->kind == Kind::kTransaction) return script_.Begin();
    return script_.NoteSetting();
  }
  const ast::Statement* const statement = run.statement->statement();
  const bool is_cursor = run.portal != nullptr && run.portal->is_cursor;
  if (!is_cursor && statement != nullptr && statement->kind == ast::StatementKind::kShow) return;
  const bool keeps = !is_cursor && statement != nullptr && IsPlanned(*statement) &&
                     run.max_rows == 0 && !answer_.overflown();
  if (!keeps) return script_.GiveUp();
  auto bytes = static_cast<int64_t>(run.statement->source->size());
  for (const Datum& value : run.parameters) {
    bytes += static_cast<int64_t>(sizeof(Datum) + value.HeapBytes());
  }
  script_.Add({run.statement, run.parameters, answer_.value()}, bytes);
}

// Whether the lines of the script give the same answers in a fresh transaction. `*fails`: it has
// failed again, for others' sake.
Task<bool> SessionImpl::RepeatLines(bool* fails, std::optional<SqlError>* violation) {
  NobodysSink nobody;
  for (const TransactionScript::Line& line : script_.lines()) {
    ResultBuffer out(&nobody, /*simple=*/false);
    co_await out.PassThrough();
    StatementCall call{line.statement, line.parameters};
    call.out = &out;
    const Outcome outcome = co_await RunStatement(std::move(call));
    if (!outcome.has_value()) {
      *fails = txn_.CanRestart();
      const bool violates = outcome.error().sqlstate.starts_with("23");
      if (violates && violation != nullptr) *violation = outcome.error();
      co_return false;
    }
    if (answer_.value() != line.answer) co_return false;
  }
  co_return true;
}

Task<bool> SessionImpl::RunAgain(std::optional<SqlError>* violation) {
  const auto may = [this] {
    return interrupt_->reason() == Interrupt::Reason::kNone && !locks_.called();
  };
  if (!txn_.is_explicit() || txn_.savepoints() > 0 || !script_.has_lines()) co_return false;
  const SessionSequences::Current seen = sequences_.current();
  while (may() && script_.CountAttempt()) {
    if (!co_await Backoff(script_.attempts())) break;
    co_await txn_.Restart();
    bool fails = false;
    runs_again_ = true;
    ResultBuffer* const notices = notices_;
    const bool same = co_await RepeatLines(&fails, violation);
    notices_ = notices;
    runs_again_ = false;
    if (same) co_return true;
    if (!fails) break;
  }
  sequences_.set_current(seen);
  script_.GiveUp();
  co_return false;
}

Task<SqlStatus> SessionImpl::CommitBlock() {
  const int64_t began = txn_.start_micros();
  std::vector<std::pair<std::string_view, std::string>> modes = TransactionModes();
  for (;;) {
    SqlStatus committed = co_await CommitTransaction();
    if (committed.has_value()) co_return committed;
    const std::string& state = committed.error().sqlstate;
    const bool others = state == sqlstate::kSerializationFailure;
    if (!others || !script_.has_lines() || script_.has_settings()) co_return committed;
    txn_.Enter(began);
    txn_.MakeExplicit();
    for (const auto& [name, value] : modes) {
      CO_RETURN_IF_ERROR(settings_.Set(name, value, /*local=*/true));
    }
    txn_.MarkRestart();
    std::optional<SqlError> violation;
    if (co_await RunAgain(&violation)) continue;
    co_await txn_.Rollback();
    // It says more than that others were in the way.
    if (violation.has_value()) co_return *std::move(violation);
    co_return committed;
  }
}

}  // namespace steno::sql

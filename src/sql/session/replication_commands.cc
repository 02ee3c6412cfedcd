#include "sql/session/replication_commands.h"

#include <utility>

#include "sql/replication/replication_session.h"
#include "sql/results/text_sink.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

class SinkClient final : public ReplicationClient {
 public:
  explicit SinkClient(ResultSink* sink) : sink_(*sink) {}

  Task<SqlStatus> SendRow(std::vector<std::string> names,
                          std::vector<std::optional<std::string>> values) override {
    std::vector<ResultColumn> columns;
    Row row;
    for (size_t i = 0; i < names.size(); ++i) {
      const bool number = names[i] == "timeline";
      columns.push_back({names[i], Type{number ? TypeId::kInt4 : TypeId::kText}});
      row.push_back(!values[i].has_value() ? Datum::Null()
                    : number               ? Datum::Int(std::stoi(*values[i]))
                                           : Datum::String(*values[i]));
    }
    std::vector<Type> types;
    types.reserve(columns.size());
    for (const ResultColumn& column : columns) types.push_back(column.type);
    Batch batch(types);
    batch.AppendRow(std::move(row));
    sink_.OnColumns(columns);
    if (!co_await sink_.OnRows(batch)) co_return Gone();
    co_return SqlStatus();
  }
  void Complete(std::string_view tag) override { sink_.OnComplete(tag); }
  void BeginStream() override { sink_.OnCopyBoth(); }
  Task<SqlStatus> SendStream(std::string bytes, std::vector<size_t> ends) override {
    CopyRows rows{std::move(bytes), std::move(ends)};
    if (!co_await sink_.OnCopyRows(std::move(rows))) co_return Gone();
    if (!co_await sink_.SendNow()) co_return Gone();
    co_return SqlStatus();
  }
  Task<SqlResult<Input>> Poll() override {
    std::optional<CopyInput> input = co_await sink_.PollCopyInput();
    Input result;
    if (!input.has_value()) co_return result;
    result.done = input->kind == CopyInput::Kind::kDone;
    if (!result.done && input->kind != CopyInput::Kind::kData) co_return Gone();
    result.message = std::move(input->data);
    co_return result;
  }
  void EndStream() override { sink_.OnCopyOutDone(); }

 private:
  static SqlError Gone() {
    return errors::Make(sqlstate::kConnectionFailure, "the replication connection has ended");
  }

  ResultSink& sink_;
};

Task<SqlStatus> RunWithoutOutput(Session* session, std::string sql) {
  TextSink sink;
  co_return co_await session->Query(std::move(sql), &sink);
}

Task<SqlStatus> ReadyStatus(SqlStatus status) {
  co_return status;
}

}  // namespace

std::shared_ptr<ReplicationSession> NewReplicationSession(SessionState* state, Session* session) {
  ReplicationSession::Host host;
  host.session = state->host();
  host.pause = [state](int64_t micros) {
    return micros == 0 ? ReadyStatus(state->interrupt().Check()) : state->Pause(micros);
  };
  host.format = [state] { return state->settings().format(); };
  host.in_transaction_block = [state] { return state->txn().is_explicit(); };
  host.transaction = [state]() -> kv::Txn* { return state->txn().BeginKvIfNeeded(); };
  host.log = &state->txn().writers().log();
  host.run_sql = [session](std::string sql) { return RunWithoutOutput(session, std::move(sql)); };
  return std::make_shared<ReplicationSession>(ReplicationEnvOf(state->services()), std::move(host));
}

Task<SqlStatus> RunReplicationCommand(std::string text, ResultSink* sink, SessionState* state) {
  if (state->txn().failed()) co_return errors::InFailedTransaction();
  CO_RETURN_IF_ERROR(ValidateUtf8(text));
  state->interrupt().Arm();
  SinkClient client(sink);
  co_return co_await state->calls().replication().RunCommand(std::move(text), &client);
}

}  // namespace steno::sql

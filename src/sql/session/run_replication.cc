// Connects a session to sql/replication.
#include <utility>

#include "sql/replication/replication_session.h"
#include "sql/results/text_sink.h"
#include "sql/session/session_impl.h"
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

ReplicationEnv ReplicationEnvOf(const SessionServices& services) {
  return {.db = services.db,
          .catalog = services.catalog,
          .executor = services.executor,
          .scope = services.scope,
          .memory = services.memory,
          .settings = services.cluster_settings,
          .sources = services.sources,
          .system_id = services.system_id,
          .table_locks = services.table_locks};
}

std::shared_ptr<ReplicationSession> SessionImpl::NewReplicationSession() {
  ReplicationSession::Host host;
  host.session = this;
  host.pause = [this](int64_t micros) {
    return micros == 0 ? ReadyStatus(interrupt_->Check()) : Pause(micros);
  };
  host.format = [this] { return settings_.format(); };
  host.in_transaction_block = [this] { return txn_.is_explicit(); };
  host.transaction = [this]() -> kv::Txn* { return txn_.BeginKvIfNeeded(); };
  host.log = &txn_.writers().log();
  host.run_sql = [this](std::string sql) { return RunWithoutOutput(this, std::move(sql)); };
  return std::make_shared<ReplicationSession>(ReplicationEnvOf(*services_), std::move(host));
}

Task<SqlStatus> SessionImpl::RunReplicationCommand(std::string text, ResultSink* sink) {
  if (txn_.failed()) co_return errors::InFailedTransaction();
  CO_RETURN_IF_ERROR(ValidateUtf8(text));
  interrupt_->Arm();
  SinkClient client(sink);
  co_return co_await calls_.replication().RunCommand(std::move(text), &client);
}

}  // namespace steno::sql

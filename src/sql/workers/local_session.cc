#include "sql/workers/local_session.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "sql/activity/process_id.h"

namespace steno::sql {
namespace {

// Returns 0 for a tag without a count.
int64_t RowsInTag(const std::string& tag) {
  int64_t rows = 0;
  return absl::SimpleAtoi(tag.substr(tag.rfind(' ') + 1), &rows) ? rows : 0;
}

OwnStatement OwnStatementOf(const BoundStatement& statement) {
  OwnStatement own{statement.sql, statement.sql, statement.as_owner_of};
  for (const auto& [id, name] : statement.names) {
    absl::StrReplaceAll({{RelationById(id), name}}, &own.shown);
  }
  return own;
}

}  // namespace

WorkerProcess WorkerProcesses::Take() {
  absl::MutexLock lock(&mu_);
  for (uint32_t number = kFirstWorkerSession; number < kCellUpkeepSession; ++number) {
    const auto id = static_cast<int32_t>(base_ | number);
    if (!taken_[id].expired()) continue;
    auto taken = std::make_shared<const int32_t>(id);
    taken_[id] = taken;
    return taken;
  }
  return nullptr;
}

Task<SqlResult<int64_t>> LocalSession::Run(std::string sql, TextSink* sink) {
  if (sink == nullptr) sink = &sink_;
  sink->rows.clear();
  const SqlStatus status = co_await session_->Query(std::move(sql), sink);
  CO_RETURN_IF_ERROR(status);
  co_return RowsInTag(sink->tag);
}

Task<SqlResult<int64_t>> LocalSession::Run(BoundStatement statement, TextSink* sink) {
  constexpr size_t kPreparedMax = 1000;
  SqlStatus status;
  const TablePtr& table = statement.as_owner_of;
  const std::tuple key(statement.sql, statement.types, table == nullptr ? 0 : table->version);
  if (!prepared_.contains(key)) {
    if (prepared_.size() == kPreparedMax) {
      for (const auto& [text, name] : prepared_) session_->CloseStatement(name);
      prepared_.clear();
    }
    const std::string name = "apply_" + std::to_string(prepared_.size());
    status = co_await session_->ParseOwn(name, OwnStatementOf(statement), statement.types);
    CO_RETURN_IF_ERROR(status);
    prepared_[key] = name;
  }
  status = co_await session_->Bind("", prepared_[key], {}, std::move(statement.parameters));
  CO_RETURN_IF_ERROR(status);
  if (sink == nullptr) sink = &sink_;
  sink->rows.clear();
  const auto outcome = co_await session_->Execute("", 0, sink);
  CO_RETURN_IF_ERROR(outcome);
  status = co_await session_->Sync();
  CO_RETURN_IF_ERROR(status);
  co_return RowsInTag(sink->tag);
}

}  // namespace steno::sql

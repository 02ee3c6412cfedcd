// What a node's background workers need to run SQL: process ids, and sessions without a client.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "sql/results/text_sink.h"
#include "sql/session/session.h"
#include "sql/workers/bound_statement.h"

namespace steno::sql {

using WorkerProcess = std::shared_ptr<const int32_t>;

// The process ids of a node's workers. Thread-safe.
class WorkerProcesses {
 public:
  explicit WorkerProcesses(uint32_t base) : base_(base) {}
  // Returns null if all are taken. The id is free again when the last copy is destroyed.
  WorkerProcess Take();

 private:
  const uint32_t base_;
  absl::Mutex mu_;
  std::map<int32_t, std::weak_ptr<const int32_t>> taken_ ABSL_GUARDED_BY(mu_);
};

// Runs statements in a session that has no client. Thread-compatible.
class LocalSession {
 public:
  LocalSession(std::unique_ptr<Session> session, WorkerProcess process)
      : process_(std::move(process)), session_(std::move(session)) {}

  // Both return the number of rows in the tag.
  Task<SqlResult<int64_t>> Run(std::string sql, TextSink* sink = nullptr);
  Task<SqlResult<int64_t>> Run(BoundStatement statement, TextSink* sink = nullptr);
  // As Session::Cancel. Thread-safe.
  void Cancel() { session_->Cancel(); }
  Task<void> Close() { return session_->Close(); }

 private:
  const WorkerProcess process_;
  const std::unique_ptr<Session> session_;
  // Names, by text, parameter types and the version of BoundStatement::as_owner_of.
  std::map<std::tuple<std::string, std::vector<uint32_t>, uint32_t>, std::string> prepared_;
  TextSink sink_;
};

}  // namespace steno::sql

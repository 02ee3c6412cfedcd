#include "workload/loader.h"

#include <fmt/format.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <cstdio>
#include <thread>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "base/status_macros.h"
#include "workload/interrupt.h"
#include "workload/report.h"

namespace steno::workload {
namespace {

constexpr int kTriesMax = 10;  // of a part that others' transactions stand in the way of

class Loader {
 public:
  Loader(const Scenario& scenario, const SessionOptions& options)
      : options_(options), parts_(scenario.parts()) {
    for (const LoadPart& part : parts_) total_ += part.rows;
  }

  absl::Status Run(int connections) {
    std::vector<std::thread> threads;
    for (int i = 0; i < connections; ++i) {
      ++running_;
      threads.emplace_back([this, i] {
        if (absl::Status status = LoadParts(i); !status.ok()) Fail(std::move(status));
        --running_;
      });
    }
    Watch();
    for (std::thread& thread : threads) thread.join();
    const absl::MutexLock lock(&mutex_);
    return error_;
  }

 private:
  absl::Status LoadParts(int place) {
    SessionOptions options = options_;
    options.place = place;
    Session session(options);
    RETURN_IF_ERROR(session.Connect());
    std::string rows;
    for (size_t i = next_++; i < parts_.size() && !failed_; i = next_++) {
      rows.clear();
      parts_[i].write(&rows);
      absl::Status status = session.CopyIn(parts_[i].table, rows);
      for (int tries = 1; absl::IsAborted(status) && tries < kTriesMax; ++tries) {
        status = session.CopyIn(parts_[i].table, rows);
      }
      RETURN_IF_ERROR(status);
      done_ += parts_[i].rows;
      if (Interrupted()) return absl::CancelledError("interrupted");
    }
    return absl::OkStatus();
  }

  void Fail(absl::Status status) {
    const absl::MutexLock lock(&mutex_);
    if (error_.ok()) error_ = std::move(status);
    failed_ = true;
  }

  void Watch() const {
    const bool watched = isatty(STDERR_FILENO) != 0;
    const auto begin = std::chrono::steady_clock::now();
    for (int i = 1; running_ > 0; ++i) {
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
      if (!watched || i % 10 != 0) continue;
      const std::chrono::duration<double> passed = std::chrono::steady_clock::now() - begin;
      std::fputs(("\r\33[K" + ProgressBar(done_, total_, "rows", passed.count())).c_str(), stderr);
    }
    if (watched) std::fputs("\r\33[K", stderr);
  }

  const SessionOptions options_;
  const std::vector<LoadPart> parts_;
  int64_t total_ = 0;
  std::atomic<size_t> next_ = 0;
  std::atomic<int64_t> done_ = 0;
  std::atomic<int> running_ = 0;
  std::atomic<bool> failed_ = false;
  absl::Mutex mutex_;
  absl::Status error_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace

absl::Status DropTables(const Scenario& scenario, Session& session) {
  const std::string schema(scenario.name());
  const absl::StatusOr<Rows> found =
      session.Query("SELECT 1 FROM pg_catalog.pg_namespace WHERE nspname = $1", {schema});
  RETURN_IF_ERROR(found.status());
  if (found->count() == 0) return absl::OkStatus();
  std::string names = schema + ".loaded";
  for (const Table& table : scenario.tables()) names += fmt::format(", {}.{}", schema, table.name);
  // Without the table `loaded`, the schema is an application's.
  ASSIGN_OR_RETURN(const Rows marker,
                   session.Query("SELECT 1 FROM pg_catalog.pg_tables "
                                 "WHERE schemaname = $1 AND tablename = 'loaded'",
                                 {schema}));
  if (marker.count() > 0) RETURN_IF_ERROR(session.Run("DROP TABLE IF EXISTS " + names).status());
  return session.Run("DROP SCHEMA " + schema).status();
}

absl::Status CreateTables(const Scenario& scenario, const std::vector<std::string>& tablespaces,
                          Session& session) {
  // Checked first, so that a wrong name leaves no partial schema.
  for (const std::string& name : tablespaces) {
    ASSIGN_OR_RETURN(
        const Rows found,
        session.Query("SELECT 1 FROM pg_catalog.pg_tablespace WHERE spcname = $1", {name}));
    if (found.count() == 0)
      return absl::NotFoundError(fmt::format("there is no tablespace {}", name));
  }
  RETURN_IF_ERROR(session.Run(fmt::format("CREATE SCHEMA {}", scenario.name())).status());
  RETURN_IF_ERROR(session.Run("CREATE TABLE loaded (size bigint PRIMARY KEY)").status());
  for (const Table& table : scenario.tables()) {
    for (const std::string& statement : CreateStatements(table, scenario.size(), tablespaces))
      RETURN_IF_ERROR(session.Run(statement).status());
  }
  return absl::OkStatus();
}

absl::Status LoadRows(const Scenario& scenario, const SessionOptions& options, int connections) {
  return Loader(scenario, options).Run(connections);
}

absl::Status FinishTables(const Scenario& scenario, Session& session) {
  for (const Table& table : scenario.tables()) {
    RETURN_IF_ERROR(session.Run("VACUUM ANALYZE " + table.name).status());
  }
  return session.Query("INSERT INTO loaded (size) VALUES ($1)", {scenario.size()}).status();
}

absl::StatusOr<int64_t> LoadedSize(const std::string& scenario, Session& session) {
  const absl::StatusOr<Rows> loaded = session.Run("SELECT size FROM loaded");
  if (const std::string state = SqlState(loaded.status()); state == "42P01" || state == "3F000") {
    return absl::NotFoundError(
        fmt::format("there are no tables: `steno workload init {}` makes them", scenario));
  }
  RETURN_IF_ERROR(loaded.status());
  if (loaded->count() > 0) return loaded->Int(0, 0);
  return absl::NotFoundError(fmt::format(
      "the tables are not complete: `steno workload init {} --drop` makes them anew", scenario));
}

}  // namespace steno::workload

// StatementLog: the statements that a retry or replay of the transaction has to repeat.
//
// In an implicit transaction it holds those whose results still wait in the ResultBuffer. In a
// transaction block it holds those that the client has the results of, with a checksum of each: a
// replay must return the same, so what differs each time, such as clock_timestamp(), is never
// replayed. Those are limited in number and size. Thread-compatible.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "sql/session/retry/retry_policy.h"
#include "sql/session/run/statement_call.h"

namespace steno::sql {

class StatementLog {
 public:
  struct Entry {
    StatementCall call;              // without its output and portal
    std::optional<uint64_t> answer;  // the checksum, if the client has the results
  };

  // Empties it. `coverage`: what the statements that follow will repeat.
  void Reset(LogCoverage coverage) {
    entries_.clear();
    bytes_ = 0;
    coverage_ = coverage;
  }
  void AddUnanswered(StatementCall call) { Add(std::move(call), std::nullopt); }
  // Gives up the log if it gets too large.
  void AddAnswered(StatementCall call, const AnswerChecksum& checksum);

  const std::vector<Entry>& entries() const { return entries_; }
  bool empty() const { return entries_.empty(); }
  bool is_answered() const { return !empty() && entries_[0].answer.has_value(); }
  LogCoverage coverage() const { return coverage_; }

 private:
  void Add(StatementCall call, std::optional<uint64_t> answer);

  std::vector<Entry> entries_;
  int64_t bytes_ = 0;
  LogCoverage coverage_ = LogCoverage::kTransaction;
};

}  // namespace steno::sql

// Monitor: how SQL, the console and other nodes reach what a node records. The server implements
// it; the simulator has none. Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "monitor/tables.h"
#include "runtime/task.h"

namespace steno::monitor {

class Recorder;
class StatementHistory;
struct BucketSpan;

// The first bytes of the inquiries that Answer takes.
inline constexpr char kMonitorQuestion = '\x90';
inline constexpr char kStatementHistoryQuestion = '\x9b';

inline bool IsMonitorQuestion(const std::string& question) {
  return question.starts_with(kMonitorQuestion) || question.starts_with(kStatementHistoryQuestion);
}

class Monitor {
 public:
  virtual ~Monitor() = default;
  virtual Recorder& recorder() = 0;
  // Returns the named tables with the rows of all nodes that answer, and the known metrics of the
  // others. It reads no range, so it works without a quorum. `window_s` is as in History::Metrics.
  virtual Task<Tables> Read(std::vector<std::string> names, int64_t window_s) = 0;
  // Returns this node's rows of pg_hba_file_rules and pg_ident_file_mappings. Only superusers may
  // see them, so Read and Answer do not have them.
  virtual Tables LoginViews() = 0;
  // Returns the merged buckets of all nodes that answer, also without a quorum. Returns null if
  // --sql-memory has no room for them.
  virtual Task<std::shared_ptr<const StatementHistory>> ReadStatements(
      std::vector<BucketSpan> spans) = 0;
  // Returns this node's part of another node's Read or ReadStatements.
  virtual Task<std::string> Answer(std::string question) = 0;
};

}  // namespace steno::monitor

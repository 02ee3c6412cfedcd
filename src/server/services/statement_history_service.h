// StatementHistoryService: moves the tallies of this node's statements to the file STATEMENTS in
// its store, and reads that history from all nodes. It uses no range, so it also records an outage.
// Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "monitor/statements/cluster_history.h"
#include "monitor/statements/rings.h"
#include "runtime/asio_executor.h"
#include "runtime/clock.h"
#include "runtime/task.h"

namespace steno::sql {
class StatementStats;
}
namespace steno::server {

class Node;

class StatementHistoryService {
 public:
  // `clock` outlives it.
  StatementHistoryService(const std::string& store_dir, const Clock* clock);

  // `stats` stays valid until Stop.
  void Attach(sql::StatementStats* stats);
  // Records every ten seconds until the executor stops.
  Task<void> Run();
  // Records a last time, and waits for that.
  void Stop();

  // Returns null if the node has no memory for the result.
  Task<std::shared_ptr<const monitor::StatementHistory>> Read(
      Node* node, std::vector<monitor::BucketSpan> spans);
  // Returns this node's buckets for another node's Read.
  Task<std::string> Answer(std::string question);

 private:
  // Runs on `thread_`.
  void Record();

  const std::string path_;
  const Clock& clock_;
  // Only `thread_` uses these.
  sql::StatementStats* stats_ = nullptr;
  monitor::StatementRings rings_;
  int64_t recorded_s_ = 0;
  bool write_failed_ = false;
  BlockingThread thread_;  // the last member: it uses the others
};

}  // namespace steno::server

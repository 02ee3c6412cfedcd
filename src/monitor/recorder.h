// Recorder: what a node's clients have done lately, in bounded memory: the keys that they used,
// their conflicts, and the plans that ran. Keys and plans contain users' values, so none of this
// is written to disk. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "monitor/history.h"
#include "monitor/tables.h"

namespace steno::monitor {

struct KeyAccess {
  uint64_t range = 0;
  std::string_view index;  // the prefix of the key's index
  std::string_view key;    // empty for a scan
  bool writes = false;
};

struct Conflict {
  std::string key;
  int64_t query_id = 0;
  std::string query;
  std::string reason;
  std::string other_session;
};

struct PlanSample {
  uint32_t user = 0;
  uint32_t database = 0;
  int64_t query_id = 0;
  std::string query;
  double duration_ms = 0;
  int64_t round_trips = 0;
  double waited_ms = 0;
  double locking_ms = 0;
  int64_t rows_discarded = 0;
  std::string plan;
  // The index that the statement lacks; no columns if there is none.
  uint32_t hinted_table = 0;
  std::string hinted_columns;
};

class Recorder {
 public:
  // Returns how many requests the next one stands for, or 0 if it is not to be recorded. The first
  // ones of each interval are all recorded.
  uint32_t SampleWeight();
  void Note(const KeyAccess& access, uint32_t weight) ABSL_LOCKS_EXCLUDED(mu_);
  void Note(Conflict conflict, int64_t now_s) ABSL_LOCKS_EXCLUDED(mu_);
  // Returns false if this interval has had enough samples of plans.
  bool TakePlanTurn() { return plans_left_.fetch_sub(1, std::memory_order_relaxed) > 0; }
  void Note(PlanSample plan, int64_t now_s) ABSL_LOCKS_EXCLUDED(mu_);
  void Note(Event event) ABSL_LOCKS_EXCLUDED(mu_);
  // A backup or restore has moved more bytes. One that is silent for a minute is forgotten.
  void NoteJob(const std::string& kind, int64_t bytes, int64_t now_s) ABSL_LOCKS_EXCLUDED(mu_);
  void EndJob(const std::string& kind, int64_t now_s) ABSL_LOCKS_EXCLUDED(mu_);

  // Ends an interval, and returns its events.
  std::vector<Event> EndInterval(int64_t now_s) ABSL_LOCKS_EXCLUDED(mu_);
  // Returns the rows of "key_load", "conflicts", "plans", "index_hints" or "node_jobs", and the
  // events that EndInterval has not yet returned.
  std::vector<TextRow> Rows(std::string_view table, const std::string& node) const
      ABSL_LOCKS_EXCLUDED(mu_);

 private:
  static constexpr int64_t kExactRequests = 512;
  static constexpr int64_t kPlansPerInterval = 300;

  struct Load {
    int64_t requests = 0;
    int64_t writes = 0;
    int64_t samples = 0;
  };
  // The range, the index prefix, and the key; an empty key stands for the rest of the index.
  using Place = std::tuple<uint64_t, std::string, std::string>;
  struct Interval {
    int64_t time_s = 0;
    std::vector<std::pair<Place, Load>> loads;
  };
  template <typename T>
  struct Recent {
    T last;
    int64_t time_s = 0;
    int64_t count = 0;
  };

  static std::vector<std::pair<Place, Load>> Condense(const std::map<Place, Load>& loads);

  std::atomic<int64_t> exact_left_ = kExactRequests;
  std::atomic<int64_t> plans_left_ = kPlansPerInterval;
  mutable absl::Mutex mu_;
  std::map<Place, Load> loads_ ABSL_GUARDED_BY(mu_);
  std::deque<Interval> intervals_ ABSL_GUARDED_BY(mu_);
  std::map<std::pair<std::string, int64_t>, Recent<Conflict>> conflicts_ ABSL_GUARDED_BY(mu_);
  std::map<std::tuple<uint32_t, uint32_t, int64_t>, Recent<PlanSample>> plans_ ABSL_GUARDED_BY(mu_);
  std::map<std::string, Recent<int64_t>> jobs_ ABSL_GUARDED_BY(mu_);  // start time; bytes
  std::vector<Event> events_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::monitor

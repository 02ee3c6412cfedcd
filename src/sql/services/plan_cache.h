// PlanCache: trees and plans of statements by their text, for clients that send it over and
// over instead of preparing it. Literals whose place a parameter could take are no part of the text
// (parser/literals.h), so that `.. WHERE id = 5` is known by `.. WHERE id = 6`.
//
// Parse messages with parameters share plans by their whole text.
//
// A text is kept the second time that it comes. What a plan relies on is proven when it runs, as
// for prepared statements. One a node; thread-safe.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "sql/catalog/objects/named_type.h"
#include "sql/optimizer/planner.h"
#include "sql/parser/parser.h"
#include "sql/services/for_values.h"
#include "sql/services/statement_stats.h"

namespace steno::sql {

class QuickPoint;  // sql/exec/quick_point.h

class PlanCache {
 public:
  struct Entry {
    std::shared_ptr<const ParsedStatement> parsed;  // null: it has come once
    PlanPtr plan;
    std::shared_ptr<const QuickPoint> quick;  // PreparedStatement::quick
    std::vector<NamedType> types;             // PreparedStatement::types
    uint64_t stats_epoch = 0;                 // of the statistics and built-in privileges
    ForValues for_values;
    StatementCountsPtr counts;  // null: its runs were not counted yet
    // Has no plan without its literals, or none that can be kept.
    bool refused = false;
  };

  // None: the text comes for the first time.
  std::optional<Entry> Find(const std::string& text) ABSL_LOCKS_EXCLUDED(mu_);
  void Keep(const std::string& text, Entry entry) ABSL_LOCKS_EXCLUDED(mu_);
  void KeepCounts(const std::string& text, StatementCountsPtr counts) ABSL_LOCKS_EXCLUDED(mu_);
  // Drops the plans that depend on these keys of the catalog; null: all plans. A statement that
  // writes without reading would otherwise notice a change only when it commits, each time again.
  void ForgetPlans(const std::set<kv::Key>* changed) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  // Texts have a few kilobytes at most, their trees and plans some tens. Those that were not asked
  // for longest go first.
  static constexpr size_t kTextsMax = 1000;
  using Entries = std::list<std::pair<std::string, Entry>>;

  absl::Mutex mu_;
  Entries entries_ ABSL_GUARDED_BY(mu_);  // the one that was asked for last comes first
  absl::flat_hash_map<std::string, Entries::iterator> by_text_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::sql

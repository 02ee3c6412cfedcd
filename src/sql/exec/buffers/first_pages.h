// FirstPages: reads the first page of a correlated subquery's scans for many outer rows in one
// request. The subquery still runs for each row. Its scan begins with the page of its span, if
// there is one, and reads the rest itself, so a wrong guess of the page's size costs only time.
// Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sql/exec/row_source.h"

namespace steno::sql {

class FirstPages {
 public:
  // Returns null if no scan of the right side would gain. The result serves the scans while it
  // exists. REQUIRES: the exec_params have the values of some outer row.
  static std::shared_ptr<FirstPages> Of(const ApplyNode& apply, ExecContext* context);
  // Returns the page that was read for a scan with these spans, at most once.
  static std::optional<RowSource::Page> Take(const ScanNode& scan,
                                             const std::vector<kv::Span>& spans,
                                             const ExecContext& context);

  explicit FirstPages(ExecContext* context) : context_(context) {}

  // The most outer rows that the next Read should be for.
  size_t rows_max() const;
  // Notes the spans that the scans have with the present exec_params.
  void List();
  // Replaces the pages by those of the listed spans.
  Task<SqlStatus> Read();

 private:
  using Bounds = std::pair<kv::Key, kv::Key>;
  struct OfScan {
    std::unique_ptr<RowSource> source;
    int64_t page_rows = 0;  // 0: as many as fit
    std::set<Bounds> listed = {};
    std::map<Bounds, RowSource::Page> pages = {};
  };

  // `rows`: how many the node's reader wants; 0: all.
  void AddScans(const PhysicalNode& node, int64_t rows);
  void AddScan(const ScanNode& scan, int64_t rows);

  static constexpr size_t kSpansMax = 128;

  ExecContext* const context_;
  std::vector<std::pair<const ScanNode*, OfScan>> scans_;
  size_t spans_max_ = kSpansMax;
};

}  // namespace steno::sql

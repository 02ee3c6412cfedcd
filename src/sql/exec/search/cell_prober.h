// CellProber: reads the cells of an index of vectors, the nearest to a query first, and keeps their
// entries as candidates by the lower bounds of their scores. Thread-compatible.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sql/exec/exec.h"
#include "sql/exec/search/vector_cells.h"

namespace steno::sql {

class CellProber {
 public:
  struct Candidate {
    std::string row_id;
    size_t rank = 0;  // of its cell
  };

  // `index` and `context` outlive it. `margin`: see vec::Estimator.
  CellProber(const VectorIndex* index, VectorCells cells, vec::Point query, float margin,
             ExecContext* context);

  size_t cells() const { return order_.size() + 1; }
  // How many cells it has read to their end, and whether it is in the middle of others.
  size_t probed() const { return probed_; }
  bool has_open_cells() const { return !open_.empty(); }
  int64_t entries() const { return entries_; }
  int64_t bytes() const;

  // Reads the next cells, at most `count`, in one round. Drops entries above `worst`.
  Task<SqlStatus> Probe(size_t count, double worst);
  // Removes and returns the most promising candidates that may score `worst` or less, and
  // drops those that cannot.
  std::vector<Candidate> Take(size_t count, double worst);

 private:
  struct Entry {
    float bound;
    uint32_t rank;
    size_t id_offset;
    size_t id_size;
    bool operator<(const Entry& other) const {
      return bound != other.bound ? bound < other.bound : id_offset < other.id_offset;
    }
  };
  struct OpenCell {
    CellId id;
    uint32_t rank;
    vec::Estimator estimator;
    kv::Span rest;
    int64_t entries = 0;
  };

  // The part of a scan's page to set aside for one cell.
  double PagesPerCell() const;
  SqlStatus AddPage(const kv::ScanReply& page, double worst, OpenCell* cell);
  void Close(const OpenCell& cell) const;

  const VectorIndex& index_;
  const VectorCells cells_;
  const vec::Point query_;
  const bool by_product_;
  const float margin_;
  ExecContext& context_;
  CellRanking order_;  // behind the default cell
  size_t probed_ = 0;
  int64_t entries_ = 0;
  std::vector<OpenCell> open_;  // those that did not fit into a page
  std::vector<Entry> candidates_;
  std::string ids_;
};

}  // namespace steno::sql

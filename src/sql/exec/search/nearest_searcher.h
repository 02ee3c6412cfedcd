// One search in an index of vectors. It probes the nearest cells, fetches the rows whose codes
// allow them a place in the result, and filters and measures those exactly. A filter that refuses
// rows makes it probe more cells.
#pragma once

#include <cstddef>
#include <limits>
#include <optional>
#include <set>
#include <vector>

#include "sql/catalog/rows/vector_index.h"
#include "sql/exec/exec.h"

namespace steno::sql {

struct NeighborRequest {
  bool has_radius() const { return radius < std::numeric_limits<double>::infinity(); }

  vec::Point query;
  size_t rows = 0;
  size_t limit = 0;  // of the sort; below `rows` if a join drops rows on their way there
  double radius = std::numeric_limits<double>::infinity();
  bool includes_radius = false;
  std::set<kv::Key> skipped;  // primary keys
};

struct Neighbor {
  double distance = 0;
  kv::Key key;
  Row row;
};

// Returns the nearest rows that pass the scan's conditions, by distance. They are fewer than
// requested only if the request has a radius, and more only if the sort breaks ties by other keys.
// Returns none if the index cannot give enough rows, or would cost more than a scan.
Task<SqlResult<std::optional<std::vector<Neighbor>>>> FindNeighbors(const ScanNode* scan,
                                                                    const VectorIndex* index,
                                                                    const NeighborRequest* request,
                                                                    ExecContext* context);

}  // namespace steno::sql

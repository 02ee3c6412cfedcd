// The reports of the tpch workload.
#pragma once

#include <span>
#include <string_view>

namespace steno::workload {

struct TpchReport {
  std::string_view name;
  std::string_view query;
};

// Report n has the joins, filters and groups of TPC-H's query n, with fixed parameters.
std::span<const TpchReport> TpchReports();

}  // namespace steno::workload

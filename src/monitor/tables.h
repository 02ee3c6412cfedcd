// The tables in which nodes report what they do. The console, the views of the schema steno and
// the debug bundle all read these. Cells are text: times are seconds since 1970, and an empty cell
// is NULL. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace steno::monitor {

using TextRow = std::vector<std::string>;
using Tables = std::map<std::string, std::vector<TextRow>>;

// Tables that SQL fetches together. Those of kStatements are filled from Monitor::ReadStatements.
enum class Group : uint8_t { kHistory, kActivity, kHealth, kBundleOnly, kStatements };

struct TableSpec {
  std::string_view name;
  uint32_t oid;  // 0 with kBundleOnly
  Group group;
  // "name type, ...". If it has `key text`, the last cell is a raw key, from which SQL makes that
  // column and the two before it.
  std::string_view columns;

  bool has_key() const { return columns.find(", key text") != std::string_view::npos; }
  size_t cells() const;
  std::vector<std::string> ColumnNames() const;
};

std::span<const TableSpec> AllTableSpecs();
// Returns null if there is none.
const TableSpec* FindTableSpec(std::string_view name);

std::string EncodeTables(const Tables& tables);
// Appends the rows to *tables. Skips unknown tables and rows of another width, which a node of
// another release may send. Returns false if the bytes are empty or corrupt.
bool DecodeTables(std::string_view bytes, Tables* tables);

// Returns NaN for a cell that is not a number.
double NumberIn(std::string_view cell);

}  // namespace steno::monitor

#include "migrate/compare_table.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <future>
#include <vector>

#include "base/status_macros.h"
#include "migrate/table_diff.h"

namespace steno::migrate {
namespace {

constexpr int64_t kSampleRowsMax = 100'000;

// Returns the columns that unique indexes and foreign keys use. Other values in them would change
// which rows conflict or belong together.
absl::StatusOr<std::vector<std::string>> ReadConstrainedColumns(Database& source,
                                                                const std::string& table) {
  return source.Column(fmt::format(R"(
      SELECT attname FROM pg_attribute WHERE attrelid = {}::regclass AND (
        EXISTS (SELECT FROM pg_constraint
                 WHERE conrelid = attrelid AND contype = 'f' AND attnum = ANY(conkey))
        OR EXISTS (SELECT FROM pg_index WHERE indrelid = attrelid AND indisunique AND (
             attnum IN (SELECT indkey[n] FROM generate_series(0, indnkeyatts - 1) n)
             OR (indexprs IS NOT NULL OR indpred IS NOT NULL) AND attnum IN (
                  SELECT refobjsubid FROM pg_depend
                   WHERE classid = 'pg_class'::regclass AND objid = indexrelid
                     AND refclassid = classid AND refobjid = indrelid)))))",
                                   source.Literal(table)));
}

// The key is the primary key, or else the index of the replica identity.
absl::StatusOr<TableLayout> ReadLayout(Database& source, Database& target,
                                       const std::string& table) {
  ASSIGN_OR_RETURN(const Rows columns, source.Select(fmt::format(R"(
      SELECT attname, quote_ident(attname), attgenerated <> '', attnum IN (
               SELECT indkey[n] FROM (
                 SELECT indkey, indnkeyatts FROM pg_index
                  WHERE indrelid = {0}::regclass AND (indisprimary OR indisreplident)
                  ORDER BY indisprimary DESC LIMIT 1) i, generate_series(0, indnkeyatts - 1) n)
        FROM pg_attribute WHERE attrelid = {0}::regclass AND attnum > 0 AND NOT attisdropped
       ORDER BY attnum)",
                                                                 source.Literal(table))));
  ASSIGN_OR_RETURN(const auto generated_here,
                   target.Column("SELECT attname FROM pg_attribute WHERE attgenerated <> '' AND "
                                 "attrelid = to_regclass(" +
                                 target.Literal(table) + ")"));
  ASSIGN_OR_RETURN(const auto constrained, ReadConstrainedColumns(source, table));
  TableLayout layout;
  for (const auto& row : columns) {
    const bool is_key = row[3] == "t";
    const bool recomputed = row[2] == "t" && std::ranges::count(generated_here, row[0]) > 0 &&
                            std::ranges::count(constrained, row[0]) == 0;
    layout.columns.push_back({row[1], is_key, recomputed});
    layout.has_key = layout.has_key || is_key;
  }
  if (layout.has_key) return layout;
  for (TableLayout::Column& column : layout.columns) column.is_key = !column.recomputed;
  return layout;
}

// Reads both ends at once. Returns the source's status, and sets `read_here` to the target's.
template <typename Sink>
absl::Status ReadBothEnds(Database& source, Database& target, const std::string& query, Sink* there,
                          Sink* here, absl::Status* read_here) {
  auto reading = std::async(std::launch::async, [&] {
    return source.CopyOut(query, [there](std::string_view line) { there->Add(line); });
  });
  *read_here = target.CopyOut(query, [here](std::string_view line) { here->Add(line); });
  return reading.get();
}

}  // namespace

absl::StatusOr<bool> CompareTable(Database& source, Database& target, const std::string& table) {
  ASSIGN_OR_RETURN(const TableLayout layout, ReadLayout(source, target, table));
  std::vector<std::string> names;
  names.reserve(layout.columns.size());
  for (const TableLayout::Column& column : layout.columns) names.push_back(column.name);
  // The sample has all rows, but refuses a view, whose expressions would run as this superuser.
  const std::string query =
      fmt::format("SELECT {} FROM ONLY {} TABLESAMPLE SYSTEM (100)", fmt::join(names, ", "), table);
  TableDigest there(&layout);
  TableDigest here(&layout);
  absl::Status read_here;
  RETURN_IF_ERROR(ReadBothEnds(source, target, query, &there, &here, &read_here));
  if (absl::IsNotFound(read_here)) {
    fmt::print("  {}: DIFFERS: {}\n", table, std::string(read_here.message()));
    return false;
  }
  if (!read_here.ok()) {
    return absl::Status(read_here.code(), fmt::format("cannot read table {} in Steno: {}", table,
                                                      std::string(read_here.message())));
  }
  if (there.rows() == here.rows() && there.checksum() == here.checksum()) {
    fmt::print("  {}: {} rows, checksum {:016x}\n", table, there.rows(), there.checksum());
    return true;
  }
  const TableDigest::Difference difference = there.Compare(here, kSampleRowsMax);
  if (difference.in_copied_columns) {
    fmt::print("  {}: DIFFERS: {} rows at the source, {} in Steno\n", table, there.rows(),
               here.rows());
  } else {
    fmt::print("  {}: {} rows, copied exactly, but Steno generates other values from them\n", table,
               there.rows());
  }
  RowSample sample_there(&layout, &difference);
  RowSample sample_here(&layout, &difference);
  RETURN_IF_ERROR(ReadBothEnds(source, target, query, &sample_there, &sample_here, &read_here));
  RETURN_IF_ERROR(read_here);
  for (const std::string& line : sample_there.Describe(sample_here)) fmt::print("      {}\n", line);
  return !difference.in_copied_columns;
}

}  // namespace steno::migrate

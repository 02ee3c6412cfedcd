// TableStats: what the planner knows of a table's rows. It is the state of some moment before,
// never part of an answer. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/keys.h"
#include "sql/types/datum.h"
#include "sql/types/text_rules.h"

namespace steno::sql {

struct TableStats {
  struct Index {
    uint32_t id = 0;
    // distinct[i]: combinations of values that the first i + 1 columns have.
    std::vector<double> distinct;
    friend bool operator==(const Index&, const Index&) = default;
  };
  struct Column {
    uint32_t id = 0;
    double null_part = 0;  // of the rows
    double distinct = 0;   // values other than NULL
    // Values as keys have them (types/row_codec.h), ascending: those that many rows have, with
    // their part of the rows; and those that cut the rows with a value into equal parts, from the
    // least one to the greatest one, long ones cut off.
    struct Frequent {
      std::string key;
      double part = 0;
      friend bool operator==(const Frequent&, const Frequent&) = default;
    };
    std::vector<Frequent> frequent;
    std::vector<std::string> bounds;

    // The part of the rows that have this value.
    double PartAt(std::string_view key) const;
    // The part of the rows with a lesser value; none: nothing is known.
    std::optional<double> PartBelow(std::string_view key) const;
    friend bool operator==(const Column&, const Column&) = default;
  };

  double rows = 0;
  std::vector<Index> indexes;
  std::vector<Column> columns;

  const Index* FindIndex(uint32_t id) const;
  const Column* FindColumn(uint32_t id) const;

  friend bool operator==(const TableStats&, const TableStats&) = default;
};
using StatsPtr = std::shared_ptr<const TableStats>;
// Where EncodeTableStats and EncodeValueStats are stored: under index 0, which no index has. They
// hold values of rows, so they are in the table's tablespace.
inline kv::Key TableStatsKey(kv::keys::TableKeyId table) {
  return kv::keys::IndexPrefix(table, 0) + "s";
}
inline kv::Key ValueStatsKey(kv::keys::TableKeyId table) {
  return kv::keys::IndexPrefix(table, 0) + "v";
}
// Covers both, but not the key of the table's lock.
inline kv::Span TableStatsSpan(kv::keys::TableKeyId table) {
  return {TableStatsKey(table), ValueStatsKey(table) + '\0'};
}
// Null: nothing is known.
using StatsSource = std::function<StatsPtr(kv::keys::TableKeyId table)>;

// Longer keys are cut off, and none of `frequent`.
inline constexpr size_t kStatsKeyBytes = 64;
// Returns the key that statistics have for a value that is not NULL.
std::string StatsKeyOf(KeyType type, const Datum& value);

// base/bytes.h with a version byte in front; without the columns' values.
std::string EncodeTableStats(const TableStats& stats);
// nullopt: damaged, or of a version that this build does not know.
std::optional<TableStats> DecodeTableStats(std::string_view bytes);
// The columns' values, which stand beside the rest: earlier releases read that alone.
std::string EncodeValueStats(const TableStats& stats);
// Adds them to the columns that `stats` has. False: as above; `stats` is as before.
bool DecodeValueStats(std::string_view bytes, TableStats* stats);

}  // namespace steno::sql

// Bounds of partitions: which partition a key belongs to, and how bounds print.
//
// A key is its columns' key encodings (types/row_codec.h), one after the other, so bounds compare
// as bytes. In a range bound MINVALUE is the end of the string, and MAXVALUE is kMaxValueBound.
// Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "kv/api/types.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/datum.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Above every value, and not above NULL.
inline constexpr char kMaxValueBound = '\xFE';

// Here and below, `table` is partitioned.
std::vector<Type> PartitionKeyTypes(const TableDescriptor& table);
// Encodes the bounds of any table again if they have sort keys, which another version of ICU than
// this node's may have made.
void RenewBounds(TableDescriptor* table);

// Returns the place in Partitioning::partitions of the partition that takes the key.
std::optional<size_t> FindPartition(const TableDescriptor& table, std::span<const Datum> key);
// Returns for each partition whether it may have keys in the spans, which are of an index over the
// partition key.
std::vector<bool> PartitionsIn(const TableDescriptor& table, std::span<const kv::Span> spans);

// Returns a partition that takes a key which `added` takes too; null if there is none.
const Partition* FindOverlap(const TableDescriptor& table, const Partition& added);
// Inserts it at its place. REQUIRES: there is no overlap.
void AddPartition(Partition added, TableDescriptor* table);

// `FOR VALUES IN (1, 2)`, `DEFAULT`.
std::string BoundText(const TableDescriptor& table, const Partition& partition,
                      const FormatSettings& settings);
// The bound as a condition; empty if the partition takes all rows. `keys`: the key's parts as SQL.
std::string BoundCondition(const TableDescriptor& table, std::span<const std::string> keys,
                           const Partition& partition, const FormatSettings& settings);

// 23514 for a key that no partition takes.
SqlError NoPartitionError(const TableDescriptor& table, std::span<const Datum> key);

}  // namespace steno::sql

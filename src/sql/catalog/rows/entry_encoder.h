// EntryEncoder: the rows of a table as entries of one of its indexes (table_codec.h says how these
// look). What follows from the descriptors is found out once, and serves any number of rows.
//
// Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include "absl/container/inlined_vector.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/rows/row_version.h"
#include "sql/types/datum.h"

namespace steno::sql {

class EntryEncoder {
 public:
  // REQUIRES: the index is one of the table's. Neither is needed afterwards.
  EntryEncoder(const TableDescriptor& table, const IndexDescriptor& index);

  // Both replace what their string holds, and use its memory. The first is true if the key alone
  // decides uniqueness: never for the table's rows themselves.
  bool EncodeKey(std::span<const Datum> row, std::string* key) const;
  void EncodeValue(std::span<const Datum> row, std::string* value,
                   RowVersion version = RowVersion::kNone) const;

 private:
  struct Part {
    Type type;
    uint32_t id;
    size_t ordinal;
    bool descending;
  };
  // A column that entries hold beside the key.
  struct Held {
    uint32_t id;
    size_t ordinal;
    // Set: only where the key does not hold the value whole.
    bool if_lossy;
    Type type;
  };
  using Parts = absl::InlinedVector<Part, 4>;

  static Parts PartsOf(const TableDescriptor& table, const IndexDescriptor& index);
  void Hold(const Part& part, bool if_lossy);
  bool Append(const Parts& parts, std::span<const Datum> row, std::string* key) const;

  const std::string prefix_;
  const TextRules rules_;
  const bool unique_;
  const bool nulls_not_distinct_;
  const Parts parts_;
  Parts primary_;                      // of a secondary index: the primary key's columns
  absl::InlinedVector<Held, 8> held_;  // by id
};

}  // namespace steno::sql

// Temporary tables have ids of their own, so that whoever sees a key knows what it belongs to:
// their descriptors and rows are with the session (sql/temporary/temporary_store.h), and not in the
// replicated map. An id means another table in every session.
#pragma once

#include "sql/catalog/descriptor.h"
#include "sql/types/id_ranges.h"

namespace steno::sql {

inline constexpr DescriptorId kFirstTemporaryId = kTemporaryIds.first;
inline constexpr DescriptorId kTemporaryIdsEnd = kTemporaryIds.end;
// Their schema, which is searched before all others.
inline constexpr DescriptorId kTemporarySchemaId = kFirstTemporaryId;
inline constexpr char kTemporarySchema[] = "pg_temp";

inline bool IsTemporary(uint64_t id) {
  return kTemporaryIds.Contains(id);
}

}  // namespace steno::sql

// What KV knows of the keys of the operation logs (sql/changes/log_format.h): enough to let a node
// with a full disk accept the writes that shorten a log.
#pragma once

#include <cstdint>

#include "kv/api/access.h"
#include "kv/api/keys.h"

namespace steno::kv {

inline constexpr uint32_t kOperationLogTable = 0x8000'0000;
// Follows the index prefix in the keys that hold operations.
inline constexpr char kLogChunkTag = 'o';

// The operation logs of all databases in one tablespace. They follow its tables.
inline Span OperationLogsIn(TablespaceId tablespace) {
  return keys::TableSpan({tablespace, kOperationLogTable});
}

inline bool IsInOperationLog(KeyView key) {
  return keys::TableKeyIdOf(key).id == kOperationLogTable;
}

// Whether it is a write to an operation log that adds no operations.
inline bool IsLogMaintenance(const Write& write) {
  if (!IsInOperationLog(write.key)) return false;
  const KeyView rest = KeyView(write.key).substr(keys::IndexPrefixOf(write.key).size());
  return !write.value.has_value() || !rest.starts_with(kLogChunkTag);
}

}  // namespace steno::kv

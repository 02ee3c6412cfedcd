// How much memory rows take, and the error if the node has no more.
#pragma once

#include <cstdint>

#include "sql/types/batch.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// 53200: the pool of the node, which has `limit_bytes`, is used up.
SqlError NodeOutOfMemory(int64_t limit_bytes);

// What keeping a row or a batch costs, its heap objects included.
int64_t BytesOf(const Row& row);
int64_t BytesOf(const Batch& batch);

}  // namespace steno::sql

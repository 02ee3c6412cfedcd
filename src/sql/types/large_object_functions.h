// The functions on large objects. Drivers call them by OID through the protocol's function call
// message, and some hard-code PostgreSQL's OIDs.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sql/types/type.h"

namespace steno::sql {

enum class LargeObjectOp : uint8_t {
  kCreate,
  kCreateAny,
  kUnlink,
  kGet,
  kPut,
  kOpen,
  kHasPrivilege,
  // These take a descriptor.
  kClose,
  kRead,
  kWrite,
  kSeek,
  kTell,
  kTruncate,
};

// Not lo_open(): JDBC opens objects for writing also in read-only transactions.
inline bool ChangesLargeObject(LargeObjectOp op) {
  using enum LargeObjectOp;
  return op == kCreate || op == kCreateAny || op == kUnlink || op == kPut || op == kWrite ||
         op == kTruncate;
}

struct LargeObjectFunction {
  uint32_t oid;
  std::string_view name;
  LargeObjectOp op;
  TypeId result;
  std::vector<TypeId> parameters;
};

const std::vector<LargeObjectFunction>& LargeObjectFunctions();
// Returns null if there is none.
const LargeObjectFunction* FindLargeObjectFunction(uint32_t oid);

}  // namespace steno::sql

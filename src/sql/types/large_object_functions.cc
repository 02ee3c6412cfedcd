#include "sql/types/large_object_functions.h"

#include <algorithm>

namespace steno::sql {

const std::vector<LargeObjectFunction>& LargeObjectFunctions() {
  using enum LargeObjectOp;
  using enum TypeId;
  static const auto* const all = new std::vector<LargeObjectFunction>{
      {715, "lo_create", kCreate, kOid, {kOid}},
      {952, "lo_open", kOpen, kInt4, {kOid, kInt4}},
      {953, "lo_close", kClose, kInt4, {kInt4}},
      {954, "loread", kRead, kBytea, {kInt4, kInt4}},
      {955, "lowrite", kWrite, kInt4, {kInt4, kBytea}},
      {956, "lo_lseek", kSeek, kInt4, {kInt4, kInt4, kInt4}},
      {957, "lo_creat", kCreateAny, kOid, {kInt4}},
      {958, "lo_tell", kTell, kInt4, {kInt4}},
      {964, "lo_unlink", kUnlink, kInt4, {kOid}},
      {1004, "lo_truncate", kTruncate, kInt4, {kInt4, kInt4}},
      {3170, "lo_lseek64", kSeek, kInt8, {kInt4, kInt8, kInt4}},
      {3171, "lo_tell64", kTell, kInt8, {kInt4}},
      {3172, "lo_truncate64", kTruncate, kInt4, {kInt4, kInt8}},
      {3457, "lo_from_bytea", kCreate, kOid, {kOid, kBytea}},
      {3458, "lo_get", kGet, kBytea, {kOid}},
      {3459, "lo_get", kGet, kBytea, {kOid, kInt8, kInt4}},
      {3460, "lo_put", kPut, kVoid, {kOid, kInt8, kBytea}},
      {6348, "has_largeobject_privilege", kHasPrivilege, kBool, {kName, kOid, kText}},
      {6349, "has_largeobject_privilege", kHasPrivilege, kBool, {kOid, kText}},
      {6350, "has_largeobject_privilege", kHasPrivilege, kBool, {kOid, kOid, kText}},
  };
  return *all;
}

const LargeObjectFunction* FindLargeObjectFunction(uint32_t oid) {
  const auto found = std::ranges::find(LargeObjectFunctions(), oid, &LargeObjectFunction::oid);
  return found == LargeObjectFunctions().end() ? nullptr : &*found;
}

}  // namespace steno::sql

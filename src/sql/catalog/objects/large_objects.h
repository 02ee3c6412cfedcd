// LargeObjects: reads and writes the large objects of one database in a transaction.
//
// They are stored like the rows of a table that has the database's id, so ranges, backups and the
// clearing of dropped rows need not know of them:
//
//   index 1: <oid>         -> owner, privileges, size
//   index 2: <oid> <page>  -> up to kLargeObjectPageBytes; gaps below the size read as zeros
//
// Whoever changes an object locks and rewrites its first record. Thread-compatible.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "kv/api/txn.h"
#include "sql/catalog/access/acl.h"
#include "sql/catalog/catalog_view.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

inline constexpr DescriptorId kLargeObjectPagesTable = 2613;  // pg_largeobject
inline constexpr DescriptorId kLargeObjectsTable = 2995;      // pg_largeobject_metadata
inline constexpr uint32_t kLargeObjectsIndex = 1;
inline constexpr uint32_t kLargeObjectPagesIndex = 2;
inline constexpr int64_t kLargeObjectPageBytes = 2048;
inline constexpr int64_t kLargeObjectBytesMax = kLargeObjectPageBytes * INT32_MAX;

struct LargeObject {
  uint32_t oid = 0;
  DescriptorId owner = kRootRoleId;
  std::optional<Acl> acl = {};  // nullopt: the default
  int64_t size = 0;
  // Spares the deletion of other objects a write to the catalog.
  bool may_have_comment = false;

  Acl privileges() const { return acl.value_or(DefaultAcl(ObjectClass::kLargeObject, owner)); }
};

struct LargeObjectKey {
  uint32_t oid = 0;
  int64_t page = 0;
};
SqlResult<LargeObjectKey> DecodeLargeObjectKey(kv::KeyView key);
SqlResult<LargeObject> DecodeLargeObject(kv::KeyView key, std::string_view value);

class LargeObjects {
 public:
  LargeObjects(kv::Txn* txn, DescriptorId database) : txn_(txn), database_(database) {}

  // The keys of one object in one of the two indexes.
  kv::Span SpanOf(uint32_t index, uint32_t oid) const;

  Task<SqlResult<std::optional<LargeObject>>> Find(uint32_t oid, bool lock) const;
  // The same, but fails with 42704.
  Task<SqlResult<LargeObject>> Get(uint32_t oid, bool lock) const;
  Task<SqlResult<std::vector<LargeObject>>> List() const;
  // Returns fewer bytes at the object's end.
  Task<SqlResult<std::string>> Read(const LargeObject* object, int64_t offset, int64_t count) const;

  // These require the object's lock.
  void Put(const LargeObject& object) const;
  Task<SqlStatus> Write(LargeObject object, int64_t offset, std::string_view bytes) const;
  Task<SqlStatus> Truncate(LargeObject object, int64_t size) const;
  Task<SqlStatus> Remove(LargeObject object) const;

 private:
  kv::Key PageKey(uint32_t oid, int64_t page) const;
  Task<SqlResult<std::string>> ReadPage(const LargeObject* object, int64_t page) const;
  Task<SqlStatus> DeletePagesFrom(uint32_t oid, int64_t page) const;

  kv::Txn* const txn_;
  const DescriptorId database_;
};

}  // namespace steno::sql

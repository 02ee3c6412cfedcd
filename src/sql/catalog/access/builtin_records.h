// Writes the privileges on a database's built-in objects. Catalog::LoadRoles reads them.
#pragma once

#include "kv/api/keys.h"
#include "kv/api/txn.h"
#include "sql/catalog/access/builtin_access.h"
#include "sql/catalog/catalog_records.h"

namespace steno::sql {

inline kv::Key BuiltinAclsKey(DescriptorId database) {
  return kv::keys::Access(catalog_records::kBuiltinsOf, database);
}

// NoteRolesChange must go with it. REQUIRES: `acls` is empty, or the cluster has format 9.
inline void PutBuiltinAcls(kv::Txn* txn, DescriptorId database, const BuiltinAcls& acls) {
  if (acls.empty()) return txn->Delete(BuiltinAclsKey(database));
  txn->Put(BuiltinAclsKey(database), EncodeBuiltinAcls(acls));
}

}  // namespace steno::sql

// Makes a backup's catalog the only one of the cluster that it is restored into. Both clusters have
// numbered their roles from the same start, so no record that refers to a role may be left over.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "kv/api/txn.h"
#include "kv/api/versions.h"
#include "runtime/task.h"
#include "sql/types/sql_error.h"

namespace steno::server {

// Deletes the cluster's own catalog, where `txn` has not written the backup's over it. Root keeps
// its password and settings if the backup has none.
Task<sql::SqlStatus> DeleteOwnCatalog(kv::Txn* txn);

// Returns the names of the roles that users have created, in order.
Task<sql::SqlResult<std::vector<std::string>>> ReadCreatedRoles(kv::Txn* txn);

// Returns the keys of the large objects' first records. Fails if template1 has any, because the
// backup's rows need the keys of that database.
Task<sql::SqlResult<std::set<kv::Key>>> FindOwnLargeObjects(kv::Txn* txn);
// Their owners and privileges would otherwise refer to unrelated roles of the backup.
Task<sql::SqlStatus> GiveLargeObjectsToRoot(kv::Txn* txn, const std::set<kv::Key>* keys);

// The catalog compares the versions of some keys with that of steno.format, to tell whether an
// object is older than a built-in one of its name. A restore has to keep that order.
class NameAges {
 public:
  // Takes the backup's keys other than rows, in any order.
  void Take(const kv::KeyVersion& version);
  // Whether any of those keys is as old as the backup's format.
  bool HasOlder() const;
  std::vector<kv::Key> Newer() const;

 private:
  kv::Timestamp format_at_;
  std::vector<std::pair<kv::Key, kv::Timestamp>> keys_;
};

// Gives a new version to those of the keys that exist.
Task<sql::SqlStatus> WriteAgain(kv::Db* db, std::vector<kv::Key> keys);

}  // namespace steno::server

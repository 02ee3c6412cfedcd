// Makes a backup's catalog the only one of the cluster that it is restored into. Both clusters have
// numbered their roles from the same start, so no record that refers to a role may be left over.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/types/sql_error.h"

namespace steno::server {

// Deletes the cluster's own catalog, where `txn` has not written the backup's over it. Root keeps
// its password and settings if the backup has none.
Task<sql::SqlStatus> DeleteOwnCatalog(kv::Txn* txn);

// Gives the cluster settings that `txn` has not written their defaults, as in the backup. Returns
// the names of those that had other values.
Task<sql::SqlResult<std::vector<std::string>>> ResetOwnSettings(kv::Txn* txn);
// Whether `txn` writes a cluster setting other than the format.
bool WritesSettings(const kv::Txn& txn);

// Returns the names of the roles that users have created, in order.
Task<sql::SqlResult<std::vector<std::string>>> ReadCreatedRoles(kv::Txn* txn);

// Returns the keys of the large objects' first records. Fails if template1 has any, because the
// backup's rows need the keys of that database.
Task<sql::SqlResult<std::set<kv::Key>>> FindOwnLargeObjects(kv::Txn* txn);
// The large objects of the databases that every cluster has are visible before a restore commits.
// So their keys are noted before they are written, and the next attempt removes those objects.
bool IsVisibleLargeObject(kv::KeyView key);
void NoteRestoredLargeObjects(kv::Txn* txn, const std::vector<kv::Key>& keys);
Task<sql::SqlStatus> RemoveNotedLargeObjects(kv::Db* db);
// Makes them stay once `txn` commits.
Task<sql::SqlStatus> KeepNotedLargeObjects(kv::Db* db, kv::Txn* txn);

// The cluster's own large objects would otherwise refer to unrelated roles of the backup.
Task<sql::SqlStatus> GiveLargeObjectsToRoot(kv::Txn* txn, const std::set<kv::Key>* keys);

}  // namespace steno::server

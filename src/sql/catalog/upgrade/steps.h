// The steps that bring a catalog from one cluster format to a later one. They run in one
// transaction, for finalizing, for the restore of an older backup, and when a cluster below
// kOldestServedFormat starts (server/services/migration.h). The stored format is their only marker.
//
// To add a step, write a function and list it in kUpgradeSteps (steps.cc). A step
//   - is idempotent, and writes only the records that change;
//   - sees the writes of the steps before it;
//   - reads all that it relies on through the transaction, so that concurrent DDL conflicts;
//   - skips a record that it cannot decode, because that must not keep a cluster from starting.
// A store that has the format already does not run a step that is added later.
//
// Steps do not reach old row versions and operation logs. What those need belongs to the decoders
// (old_descriptors.h, old_spellings.h).
#pragma once

#include "base/cluster_format.h"
#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/upgrade/old_definitions.h"

namespace steno::sql {

class NameFormats;  // upgrade/name_formats.h

struct CatalogUpgrade {
  ClusterFormat from = ClusterFormat::kFirst;  // of the catalog that the transaction sees
  ClusterFormat to = kNewestFormat;            // of the cluster once the transaction has committed
  // Set by a restore, whose transaction does not have the versions of the backup's keys.
  const NameFormats* restored_names = nullptr;
  DefinitionConverter convert = nullptr;  // required
};

// Does not write steno.format. REQUIRES: upgrade.to >= upgrade.from, and >= kOldestServedFormat.
Task<kv::KvResult<bool>> RunUpgradeSteps(kv::Txn* txn, CatalogUpgrade upgrade);

// Returns steno.format as it is stored, which may be below kOldestServedFormat.
Task<kv::KvResult<ClusterFormat>> ReadStoredFormat(kv::Txn* txn);

// If the stored format is below `limit`, runs the steps, sets kNewestFormat and returns true.
Task<kv::KvResult<bool>> RaiseFormatIfBelow(ClusterFormat limit, DefinitionConverter convert,
                                            kv::Txn* txn);

}  // namespace steno::sql

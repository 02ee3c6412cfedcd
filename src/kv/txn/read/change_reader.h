// Reads the changes of a span from its ranges (kv/api/changes.h).
#pragma once

#include "kv/api/changes.h"
#include "kv/api/error.h"
#include "kv/api/versions.h"
#include "kv/txn/router.h"
#include "runtime/task.h"

namespace steno::txn {

// See kv::Db::Changes. `reader` has the end of the window as its read timestamp. Fails with
// kTooLarge if one key has changed too often for a page; a window of one timestamp never does.
Task<kv::KvResult<kv::ChangePage>> ReadChanges(Router* router, kv::TxnMeta reader, kv::Span span,
                                               kv::Timestamp after);
// See kv::Exporter::Export, likewise.
Task<kv::KvResult<kv::ExportPage>> ReadVersions(Router* router, kv::TxnMeta reader, kv::Span span,
                                                kv::Timestamp after);

}  // namespace steno::txn

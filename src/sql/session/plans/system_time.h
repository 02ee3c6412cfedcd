// The times that AS OF SYSTEM TIME and SET TRANSACTION SNAPSHOT name.
#pragma once

#include <string_view>

#include "kv/api/cluster_settings.h"
#include "kv/api/txn.h"
#include "sql/expr/function_host.h"
#include "sql/parser/ast.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

// The moment from which an interval counts.
struct PresentTime {
  kv::Timestamp now;
  // The clock has stepped ahead, and timestamps do not follow yet. Either may be the true time.
  bool is_in_doubt = false;
};
PresentTime ReadPresentTime(kv::Db* db);

// Evaluates `time`: a negative interval from `present`, a timestamp, or a value of hlc_timestamp(),
// each also as a string. Fails with 22023 if it is in the future, and with 72000 if it is older
// than the history that `cluster`, which may be null, keeps. An interval fails with 57P03 while the
// present is in doubt.
SqlResult<kv::Timestamp> ResolveSystemTime(const ast::Expr& time, PresentTime present,
                                           const FormatSettings& format, FunctionHost* session,
                                           kv::Db* db, const kv::ClusterSettings* cluster);

// Returns the time of an exported snapshot. 22023 if `id` is none.
SqlResult<kv::Timestamp> ResolveSnapshot(std::string_view id, kv::Timestamp now);

}  // namespace steno::sql

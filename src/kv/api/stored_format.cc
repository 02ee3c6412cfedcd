#include "kv/api/stored_format.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"

namespace steno::kv {

Task<KvResult<ClusterFormat>> ReadStoredFormat(Txn* txn) {
  const Key key = keys::Setting(kFormat.name);
  CO_ASSIGN_OR_RETURN(const GetResult got, co_await txn->Get(key, {}));
  int64_t stored = kFormat.default_value;
  if (got.value.has_value() && !absl::SimpleAtoi(*got.value, &stored)) {
    co_return Error{.kind = ErrorKind::kInternal,
                    .message = "the setting steno.format is not a number",
                    .key = key};
  }
  co_return std::max(ClusterFormat{stored}, kOldestServedFormat);
}

}  // namespace steno::kv

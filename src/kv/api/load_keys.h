// Where the records of bulk loads are (sql/services/load_records.h).
#pragma once

#include "kv/api/keys.h"

namespace steno::kv {

inline Key LoadKeyPrefix() {
  return {keys::kSystemPrefix, 'l'};
}

}  // namespace steno::kv

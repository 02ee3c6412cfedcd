// The key that orders the restores of a cluster.
#pragma once

#include "kv/api/load_keys.h"

namespace steno::kv {

// A counter in decimal, which grows when a restore begins and when one commits.
inline Key RestoreAttemptKey() {
  return LoadKeyPrefix() + 'a';
}

}  // namespace steno::kv

// The fast path of a plain Get that conflicts with nobody: no request, no latches.
//
// A read outside a transaction uses the clock's time on the strand. Everything that the range has
// acknowledged is below that time, because the clock was advanced past each write, also those of
// earlier leaders; so the read must see the newest version. Any write that could still land below
// it holds a write latch or an intent, and then the read takes the normal path.
//
// The lease is checked last. Nothing else runs on the strand meanwhile, so it was valid throughout.
#pragma once

#include "kv/range/replica_parts.h"

namespace steno::kv {
struct LocalRead;
struct LocalValue;
}  // namespace steno::kv

namespace steno::range {

// Returns false if the read must take the normal path. See kv::LocalReads.
bool TryPointRead(const ReplicaParts& parts, const kv::LocalRead& read, kv::LocalValue* value);

}  // namespace steno::range

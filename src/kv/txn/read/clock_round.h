// Long reads over several ranges, beside others that write.
//
//   read_ts ── r1, page ── r1, page ── ... ── r7, page
//                                             uncertain: what was written there meanwhile
//
// What a range holds above the read timestamp is uncertain until the range has told its clock
// (read_time.h). One that a transaction comes to late has new versions by then, and to move above
// them costs all that was read before: on a table that is written all the time a long read would
// never end. So before it has read much it asks all ranges for their clocks, and moves above them:
// nothing that it meets afterwards is uncertain.
//
// A read in its gateway's home asks only the ranges of that home. That is safe, because the others
// keep their whole uncertainty. But the transaction may fail if it goes on to one of them, so the
// next attempt asks all.
#pragma once

#include <span>
#include <vector>

#include "kv/api/messages.h"
#include "kv/txn/commit/published_goals.h"
#include "kv/txn/read/read_view.h"
#include "kv/txn/txn_context.h"
#include "runtime/task.h"

namespace steno::txn {

// Whether the view reads at a later time now, at which all that it has read holds, too. Asks once
// for a view, the ranges that have not told their clocks yet, `near` and those behind it first. It
// waits for half a second at most, so one that is out of order holds up nobody who needs others.
// The rest ends in the background. `homes`: null to ask all ranges in any case.
// REQUIRES: the view has begun.
Task<bool> MoveAboveClocks(const TxnContext* context, kv::TxnMeta txn, ReadView* view, kv::Key near,
                           const PublishedGoals* homes);

// Whether there are spans, their home is this node's region, and some node is far from it.
bool AreAtHomeAmongRegions(const TxnContext& context, std::span<const kv::Span> spans);
// Like MoveAboveClocks, for the ranges of `spans`. Returns whether they are certain now.
Task<bool> MoveAboveClocksIn(const TxnContext* context, kv::TxnMeta txn, ReadView* view,
                             std::vector<kv::Span> spans);

}  // namespace steno::txn

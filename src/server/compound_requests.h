// Requests that a node serves in several steps at its own store, which saves the gateway round
// trips. Later steps are optional: if one fails, the gateway gets the answer to those before it.
//
// Thread-safe. `done` is called once, on any thread.
#pragma once

#include <optional>

#include "kv/api/node_batch.h"
#include "server/store_front.h"

namespace steno::server {

// Locks and reads a row, runs the program on it, and commits the new value (ADR 17).
// REQUIRES: kv::IsForwardedUpdate(request).
void ServeForwardedUpdate(const StoreFront::Context& context, kv::BatchRequest request,
                          StoreFront::Done done, std::optional<kv::NodeId> from);

// Scans a page and locks its rows; see kv::BatchRequest::locks_rows.
void ServeLockingScan(const StoreFront::Context& context, kv::BatchRequest request,
                      StoreFront::Done done, std::optional<kv::NodeId> from);

// Takes locks, and refreshes earlier reads if that has moved the time; see
// kv::BatchRequest::refreshes. `execute` serves a node batch.
void ServeRefreshingLock(const StoreFront::Context& context, kv::BatchRequest request,
                         StoreFront::Done done, std::optional<kv::NodeId> from,
                         kv::ExecuteAtRange execute);

// Locks the first keys that are free; see kv::BatchRequest::locks_max.
Task<void> ServeSpareLocks(StoreFront::Context context, kv::BatchRequest request,
                           StoreFront::Done done, std::optional<kv::NodeId> from);

}  // namespace steno::server

// Answers a range's questions about a wait for reservations, by asking gateways (ADR 26).
#pragma once

#include "kv/txn/lock/deadlock_watch.h"

namespace steno::txn {

// The pointers outlive the task.
Task<kv::WaitVerdict> Examine(Router* router, DeadlockWatch* deadlocks, kv::WaitExam exam);

}  // namespace steno::txn

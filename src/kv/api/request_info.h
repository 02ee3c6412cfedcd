// What each kind of request is: one table, asked by all who treat kinds alike. A new kind is a row
// here, and one command in kv/range.
//
// A request that was sent may have been executed although no answer came, so routers send it again.
// `repetition` says what the answer to a repetition is worth then.
#pragma once

#include <cstdint>

#include "absl/functional/function_ref.h"
#include "kv/api/messages.h"

namespace steno::kv {

enum class Repetition : uint8_t {
  kSame,    // it is as good as the first: nothing was left that changes it, or the caller knows
  kCommit,  // the range answers as the first time, while it has the commit's record
  kAbsent,  // it may meet its own rows where it wants none
};

struct RequestInfo {
  const char* name;
  bool alone;   // in its batch
  bool writes;  // to what is replicated
  // About transactions that end, whenever they began: a gateway whose clock was wrong at the time
  // may ask it all the same.
  bool settles;
  Repetition repetition;
};

const RequestInfo& InfoOf(const Request& request);

// Whether the batch consists of gets and scans that take no locks.
bool IsPlainRead(const BatchRequest& batch);

// Whether the batch is a locking get, a commit without writes, and a program that computes the
// write from the row (ADR 17). The reply is the new row and a CommitReply, or just the locked row
// if nothing was committed.
bool IsForwardedUpdate(const BatchRequest& batch);

// Calls `visit` with each key and span that the request is about. An empty `end` means the one key
// `start`. A transaction's end and heartbeats may be about none.
using VisitSpan = absl::FunctionRef<void(KeyView start, KeyView end)>;
void VisitSpans(const Request& request, VisitSpan visit);
// The same for all requests and guards of the batch.
void VisitSpans(const BatchRequest& batch, VisitSpan visit);

}  // namespace steno::kv

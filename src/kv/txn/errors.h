// kv::Error values as the coordinator gives them: one constructor a situation, so that wording is
// uniform.
#pragma once

#include <string>

#include "kv/api/error.h"
#include "kv/api/messages.h"

namespace steno::txn {

// The client's error for a refusal that no part of the coordinator could act on.
kv::Error ToError(const kv::Refusal& refusal);
// A guard of `key`, on which the transaction has relied already, has failed: kReliedGuardFailed.
kv::Error ReliedGuardFailed(kv::Key key);
// `key` was changed by another transaction after this one had read it.
kv::Error ReadChanged(kv::Key key);
kv::Error BufferTooLarge(int64_t bytes_max);
kv::Error NoMemoryForKeys();
kv::Error TooManyMoves();
kv::Error AlreadyEnded();
kv::Error ReplyOfWrongKind();

// What has to stand until the commit has changed: no other view helps.
kv::Error AsRetry(kv::Error error);

// Whether the transaction can only be rolled back after it.
bool EndsTxn(kv::ErrorKind kind);

// What is written outside of the commit shows only after it. Where it is not known whether that
// happened, the transaction is known not to have: it can be run again, in a key space of its own.
kv::Error HiddenRefusalToError(const kv::Refusal& refusal);

}  // namespace steno::txn

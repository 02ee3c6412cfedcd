// Transactions of keys and their answers, as nodes send them to each other (relay.h). Pure.
#pragma once

#include "base/bytes.h"
#include "coord/request.h"

namespace steno::coord {

// REQUIRES: Check() finds nothing wrong with it.
void Encode(const TxnOp& txn, ByteWriter* out);
void Encode(const KeysResult<TxnAnswer>& answer, ByteWriter* out);
// False: damaged, or from a later release.
bool Decode(ByteReader* in, TxnOp* txn);
bool Decode(ByteReader* in, KeysResult<TxnAnswer>* answer);

}  // namespace steno::coord

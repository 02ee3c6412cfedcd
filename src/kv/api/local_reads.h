// LocalReads: reads of one key that this node's own replica answers before the call returns, or not
// at all.
//
//   Txn::TryGet, Db::TryGet ─► TryRead ─┬─ true: what Execute would have answered to a plain Get
//                                       └─ false: somebody is in the way, another node serves the
//                                          range, a version is too new, ...: ask by a request
//
// Most reads meet nobody. For these a request, its batch, a promise and the queues that they pass
// through cost several times what the read does.
#pragma once

#include <span>
#include <string>

#include "kv/api/access.h"
#include "kv/api/columns.h"
#include "kv/api/reservations.h"
#include "kv/api/types.h"

namespace steno::kv {

struct LocalRead {
  RangeId range;
  KeyView key;
  std::span<const Guard> guards;
  // None: the read is a transaction by itself, at the time at which it is served.
  TxnId txn;
  Timestamp read_ts;  // with `txn`
  // Not served at a later time.
  Timestamp until = Timestamp::Max();
  ColumnMask columns = kAllColumns;         // as in GetRequest
  ReserveMode reserve = ReserveMode::kOff;  // with `txn`
};

struct LocalValue {
  std::string* bytes = nullptr;  // gets the value, if there is one
  bool found = false;
  Timestamp version;       // of the value, or of its deletion; zero: there never was one
  Timestamp observed_now;  // BatchResponse::observed_now; with `txn` only
  bool is_reserved = false;
};

// What a read lease covers.
enum class Borrowed : uint8_t { kNothing, kIndex, kRange };

// Thread-safe.
class LocalReads {
 public:
  virtual ~LocalReads() = default;
  virtual bool TryRead(const LocalRead& read, LocalValue* value) = 0;
  // Call it for each index of a read in a range that another node leads; `is_first` for one of
  // them. Returns the read lease of this node's replica, which it asks for if the reads are many.
  virtual Borrowed Borrows(RangeId /*range*/, KeyView /*key*/, bool /*is_first*/) {
    return Borrowed::kNothing;
  }
};

}  // namespace steno::kv

// The checker of list-append histories.
//
//   ww  T1 appended x, T2 appended the next element of the same list
//   wr  T1 appended the last element that T2 saw
//   rw  T1 saw a list up to an element, T2 appended the next one
//   rt  T1 was acknowledged before T2 began; only for strict serializability
//
// Serializable: these edges form no cycle. At the weaker levels some cycles may be:
//
//   REPEATABLE READ (snapshot isolation)   those with two edges rw one after the other (write skew)
//   READ COMMITTED                         those with an edge rw, unless that is of a locking read
//
// Besides: what T saw is a prefix of the final list (with its own appends behind) and no part of
// what another has appended, every acknowledged append is in it once, no failed one is.
// Thread-safe (stateless).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "kv/api/txn.h"
#include "sim/history.h"

namespace steno::sim {

struct AppendTxn {
  Outcome outcome = Outcome::kUnknown;
  // (list, what was seen), with the transaction's own appends before it.
  std::vector<std::pair<int64_t, std::vector<int64_t>>> reads;
  // Likewise, by reads that have locked the list.
  std::vector<std::pair<int64_t, std::vector<int64_t>>> locked = {};
  // (list, value); a value is appended once in a history.
  std::vector<std::pair<int64_t, int64_t>> appends;
  // If `ended_ns` is set, it comes before all that began later.
  int64_t began_ns = 0;
  int64_t ended_ns = INT64_MAX;
};

// "1,2,3", the form in which lists are stored; -1 for what is no number. None: an empty list.
std::vector<int64_t> ParseList(const std::optional<std::string>& text);

// What is wrong, one line each. `final` is every list after the last transaction.
std::vector<std::string> CheckAppends(const std::vector<AppendTxn>& history,
                                      const std::map<int64_t, std::vector<int64_t>>& final,
                                      kv::Isolation isolation = kv::Isolation::kSerializable);

}  // namespace steno::sim

// What SQL, gateways and ranges tell each other about reservations (ADR 26). None of it can change
// what a validation decides.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "kv/api/types.h"

namespace steno::kv {

enum class ReserveMode : uint8_t { kOff, kShared, kExclusive };

// How a statement takes part. By default it neither reserves nor waits.
struct WaitRules {
  enum class Reserves : uint8_t { kNever, kAfterFailure, kFromStart };

  bool takes_part = false;
  Reserves reserves = Reserves::kNever;
  // The client sees results before the commit, so the server may be unable to retry.
  bool in_block = false;
  // How long the whole transaction may wait.
  int64_t patience_us = 0;
  // Roles learn apart.
  uint64_t role = 0;
};

// The part of a request that concerns reservations.
struct Queueing {
  bool takes_part = false;  // if not, the range ignores the rest
  int64_t patience_us = 0;
  ReserveMode reserve = ReserveMode::kOff;  // only for gets and scans without locks
  // The transaction has written, or others like it have. Its long scans reserve too.
  bool writes = false;
  // Refuse with ReadUncertain after a wait, or if there is a newer version.
  bool wants_newest = false;

  bool reserves() const { return takes_part && reserve != ReserveMode::kOff; }
};

enum class WaitOutcome : uint8_t { kNoWait, kSawNoWrite, kSawWrite, kGaveUp };

// The part of a response that concerns reservations.
struct Queued {
  WaitOutcome wait = WaitOutcome::kNoWait;
  bool has_entries = false;  // the range has to be told when the transaction ends
  bool unreserved = false;   // writers will not wait for some of what was read
  // The transactions whose reserved reads this write changes.
  std::vector<TxnId> passed = {};

  bool empty() const {
    return wait == WaitOutcome::kNoWait && !has_entries && !unreserved && passed.empty();
  }
  void Add(const Queued& other) {
    wait = std::max(wait, other.wait);
    has_entries = has_entries || other.has_entries;
    unreserved = unreserved || other.unreserved;
    for (const TxnId& txn : other.passed) {
      if (std::ranges::find(passed, txn) == passed.end()) passed.push_back(txn);
    }
  }
};

// What a WantsRequest says and asks about its transaction.
enum class Inquiry : uint8_t {
  kLocks,        // which locks does it ask for?
  kStatus,       // has it ended, and where does it wait?
  kReaderWaits,  // the same, and a read waits for it at the key
  kWriterWaits,  // the same, and a lock or a commit does
  kIsWaiting,    // it waits at the key; may it go on waiting?
  kOvertaken,    // a commit at the header's read_ts has changed what it has reserved
};

enum class TxnStatus : uint8_t { kEnded, kActive, kIdle, kHurries };

// The kinds of waits, in the order in which they give way in a cycle.
enum class WaitKind : uint8_t {
  kForLocker,     // a read waits for the holder of a row lock
  kInQueue,       // for one that has waited longer
  kWriteForRead,  // a commit waits for a reservation
  kForReservation,
  kForLock,  // in the lock table, so it never gives way
};

// A range's questions about a wait, which only gateways can answer.
struct WaitExam {
  TxnId waiter;  // none: nobody waits, or its gateway cannot be asked
  Key key;
  Inquiry inquiry = Inquiry::kStatus;  // for `others`
  std::vector<TxnId> others;
  bool is_repeated = false;
};
struct WaitVerdict {
  std::vector<TxnId> gone;  // they have ended, or their gateways do not answer
  std::vector<TxnId> idle;
  bool goes_on = false;  // the waiter is to stop waiting
  TxnId closes_cycle;    // the wait for this one is to give way
};

}  // namespace steno::kv

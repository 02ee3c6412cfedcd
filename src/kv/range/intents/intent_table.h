// IntentTable: which intents a range has, in memory, and who has to wait for them. Intents live for
// less than a second, so it is small, and often empty: then nothing here costs anything.
//
//   command applied ─► AddChanges ─► Apply         request, its latches held ─► WhyWait
//                                                     nothing in its way: it is evaluated
//                                                     an intent: it waits until that goes, or is
//                                                     told of it, so that its gateway settles it
//
// Who waits for an intent of another transaction:
//   reads                       at or below their timestamp, or what they are uncertain of
//   locking reads, guards       any, as they have to see what is newest
//   commits and other writes    any of a key that they look at, so that versions come in order
// An intent for a span (staged.h) is in the way of all of its keys.
//
// A transaction has committed before its intents are settled. Where its gateway says so (Learn),
// gets and scans look past them, at what they stand for, and who writes the key next settles
// them in passing, which leaves a trace (staged.h). So rows that everybody writes are held up for
// no longer than it takes to stage them. Traces are kept here, too, and are in nobody's way.
//
// A refresh does not wait, it fails (cmd_refresh.cc): among transactions that stage and refresh it
// could wait in a circle. Two that stage the same key could, too: there the younger one gives up.
//
// Who stages a write and finds that the key was read later has to come again at a later timestamp.
// So that it is not too late each time where a key is read all the time, reads at that timestamp
// and above are held back for a moment (Reserve).
//
// Pure. Thread-compatible.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/functional/function_ref.h"
#include "kv/api/messages.h"
#include "kv/storage/engine.h"
#include "kv/storage/write_batch.h"

namespace steno::range {

// How long an intent may be in the way before its transaction counts as left behind.
inline constexpr int64_t kIntentPatienceNs = 1'000'000'000;
// These two grow with the distance between the nodes (kv/api/distance.h).
// How long a commit waits for that of an older transaction.
inline constexpr int64_t kYieldNs = 50'000'000;
// How long reads are held back for who has to come again: some round trips.
inline constexpr int64_t kReservedNs = 50'000'000;

class IntentTable {
 public:
  // Longer values are left to the engine.
  static constexpr size_t kValueBytesMax = 1 << 10;

  struct Held {
    kv::TxnId txn;
    kv::Timestamp ts;
    kv::StagedTxn owner;
    int64_t since_ns = 0;
    kv::Key end = {};                       // see range::Intent
    bool live = true;                       // it has a value, and deletes nothing
    std::optional<std::string> value = {};  // of a live one, if it is short
    bool committed = false;                 // as far as is known
  };
  // An intent or a trace comes, or goes.
  struct Change {
    kv::Key key;
    kv::TxnId trace_of;  // none: it is an intent
    std::optional<Held> held;
  };
  struct Wait {
    kv::Key key;                             // whose intent is in the way
    int64_t until_ns = 0;                    // when to look again at the latest
    std::optional<kv::IntentInWay> refusal;  // it has waited for long enough
  };

  bool empty() const { return held_.empty() && spans_.empty() && reserved_.empty(); }
  size_t size() const { return held_.size() + spans_.size(); }

  // Replaces what is known by what the engine holds for the keys of `span`. An intent that is
  // damaged ends the node.
  void Load(const storage::Reader& reader, const kv::Span& span, int64_t now_ns);
  // Takes out what is there for keys from `first` on, and gives it. REQUIRES: !HasSpanOver(first).
  IntentTable CutFrom(const kv::Key& first);
  // Adds what a command changes.
  static void AddChanges(const storage::WriteBatch& command, std::vector<Change>* changes);
  void Apply(const Change& change, int64_t now_ns);

  // False: the range has nothing under that key of keys::ByKey.
  bool MayHave(kv::KeyView local) const;
  // Whether an intent is for the key, or reads of it are held back.
  bool Concerns(kv::KeyView key) const;
  // An intent of the key alone.
  const Held* Find(kv::KeyView key) const;
  // The same if its transaction is known to have committed: it is the key's newest version.
  const Held* FindCommitted(kv::KeyView key) const;
  // The transaction has committed at `ts`, with what it has staged in the span. Calls changed(key)
  // for intents of which that was not known.
  void Learn(const kv::TxnId& txn, kv::Timestamp ts, const kv::Span& span,
             absl::FunctionRef<void(const kv::Key&)> changed);
  // Calls visit(key, intent) for those of `txn` in the span, until it returns false.
  using Visit = absl::FunctionRef<bool(const kv::Key&, const Held&)>;
  void VisitOf(const kv::TxnId& txn, const kv::Span& span, Visit visit) const;
  // The same for those that are for spans, and begin there.
  void VisitSpansOf(const kv::TxnId& txn, const kv::Span& span, Visit visit) const;
  // The same for its traces.
  void VisitTracesOf(const kv::TxnId& txn, const kv::Span& span, Visit visit) const;
  // The same for the intents of all transactions that are known to have committed, in key order.
  void VisitCommitted(const kv::Span& span, Visit visit) const;
  // Whether `txn` may write the key at `ts`, as it has an intent for a span around it. That counts
  // as new then: its gateway lives.
  bool Renew(const kv::TxnId& txn, kv::Timestamp ts, kv::KeyView key, int64_t now_ns);
  // Whether `txn` has an intent for a span that contains `key`.
  bool HasSpanOf(const kv::TxnId& txn, kv::KeyView key) const;
  bool has_spans() const { return !spans_.empty(); }
  // Whether one is for keys on both sides.
  bool HasSpanOver(kv::KeyView key) const;
  // Intents of both kinds, and traces.
  void VisitAll(Visit visit) const;
  // An intent of another transaction in the span, at a timestamp in (from, to]; its key, and where.
  std::optional<std::pair<kv::Key, kv::Timestamp>> FindOther(const kv::TxnId& txn,
                                                             const kv::Span& span,
                                                             kv::Timestamp from,
                                                             kv::Timestamp to) const;

  // Reads of the key by others, at `floor` and above, are held back for a while.
  void Reserve(kv::KeyView key, kv::Timestamp floor, const kv::TxnId& txn, int64_t until_ns);
  bool HasReservedIn(const kv::Span& span) const;
  void DropReserved(int64_t now_ns);
  // The transaction will not come again. Calls dropped(key) for what it has reserved.
  void DropReservedBy(const kv::TxnId& txn, absl::FunctionRef<void(const kv::Key&)> dropped);

  // What the batch has to wait for. `limit`: up to where its reads are uncertain, not below its
  // read timestamp; `arrived_ns`: since when it is here.
  std::optional<Wait> WhyWait(const kv::BatchRequest& batch, kv::Timestamp limit,
                              int64_t arrived_ns, int64_t now_ns, int64_t round_trip_ns = 0) const;

 private:
  struct Reserved {
    kv::Timestamp floor;
    kv::TxnId txn;
    int64_t until_ns = 0;
  };
  using HeldByKey = absl::btree_map<kv::Key, Held>;

  using Entry = HeldByKey::value_type;

  const Entry* FindAt(kv::KeyView key) const;
  const Entry* FindInWay(const kv::BatchRequest& batch, const kv::Request& request,
                         kv::Timestamp limit) const;
  std::optional<Wait> WhyHeldBack(const kv::BatchRequest& batch, int64_t now_ns) const;

  HeldByKey held_;
  HeldByKey spans_;  // by their first keys; there are few
  absl::btree_map<std::pair<kv::TxnId, kv::Key>, Held> traces_;
  absl::btree_map<kv::Key, Reserved> reserved_;
};

}  // namespace steno::range

// Values of sequences, small and in order, without making all inserts queue up.
//
//   session ─┐                            one transaction of its own:
//   session ─┼─► Sequences (a node) ────► lock the value, move it on by what
//   all of them want session ─┘   one request a sequence
//                is under way; who comes meanwhile shares the next
//
// The more sessions ask, the more a round gives. A node that goes on asking
// takes some numbers ahead, more each time. It may give them for as long as the
// stored value is the one that it has written itself, which it looks at each
// time: so a number is above all that others have got before, and most rounds
// write nothing. What is left is lost when the node ends, or when another one
// takes numbers, which it then does from behind them.
//
// Nodes that took numbers in turn would void each other's blocks. So every node asks the one that
// leads the sequence's range, in one round trip. If that fails, it takes the numbers itself, which
// is just as correct.
//
// What a sequence is like, the descriptor says; a guard proves in the same
// round that it is the newest.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/objects/sequence_value.h"
#include "sql/expr/host_calls.h"
#include "sql/services/sequence_messages.h"

namespace steno::sql {

// A sequence as somebody knows it. `version` is zero where it is the
// transaction's own change.
struct KnownSequence {
  SequencePtr sequence;
  kv::Timestamp version;
};

// Asks for the numbers of all of a node's sessions together. Thread-safe.
class Sequences {
 public:
  // Sends a question to the node that leads the range of the key. Returns nullopt if that is this
  // node, is unknown, or does not answer.
  using AskLeaseholder = std::function<Task<std::optional<std::string>>(kv::Key, std::string)>;
  // `is_remote` tells whether another node is known to lead a key. Both may be empty.
  Sequences(kv::Db* db, TaskScope* scope, std::function<bool(kv::KeyView)> is_remote,
            AskLeaseholder ask)
      : db_(db), scope_(scope), is_remote_(std::move(is_remote)), ask_(std::move(ask)) {}

  // nullopt: the sequence is not as `known` any more. 55P03: SequenceMoveKey is locked.
  template <typename T>
  using Answer = SqlResult<std::optional<T>>;
  using Runs = std::vector<SequenceRun>;

  // The next `count` values; fewer where the sequence ends.
  Task<Answer<Runs>> Next(KnownSequence known, int64_t count);
  Task<Answer<SequenceValue>> Read(KnownSequence known);
  // 40003 if it fails but the value may have been set.
  Task<Answer<SequenceValue>> Set(KnownSequence known, SequenceValue value);
  // Answers another node's SequenceQuestion.
  Task<std::string> AnswerNode(std::string question);

 private:
  Task<std::optional<SequenceAnswer>> Forward(const KnownSequence& known, int64_t count);
  Task<Answer<Runs>> NextAnywhere(KnownSequence known, int64_t count);
  Task<Answer<Runs>> NextHere(KnownSequence known, int64_t count);
  Task<Answer<SequenceValue>> ReadHere(KnownSequence known);

  // What one session waits for: its values, or that it is its turn to ask for
  // everybody.
  struct Order {
    int64_t count = 0;
    std::optional<Answer<Runs>> answer;
    Promise<bool> ready;
  };
  using OrderPtr = std::shared_ptr<Order>;
  // Sequence, its value, and the version of its descriptor.
  using LineKey = std::tuple<DescriptorId, uint32_t, kv::Timestamp>;

  // Numbers that were taken ahead.
  struct Block {
    kv::Timestamp written;     // when the stored value was, which is behind them
    kv::Timestamp descriptor;  // by which they were taken
    SequenceValue given;       // the last number that was given
    int64_t left = 0;
    int64_t ahead = 0;  // how many there were at first
  };
  using BlockKey = std::pair<DescriptorId, uint32_t>;
  static BlockKey BlockOf(const KnownSequence& known) {
    return {known.sequence->id, known.sequence->value_id};
  }

  // From the block alone; null: it has not so many, or is another one than at
  // `written`.
  std::optional<Runs> TakeFromBlock(const KnownSequence& known, kv::Timestamp written,
                                    int64_t count) ABSL_LOCKS_EXCLUDED(mu_);
  // When the stored value was written which the block rests on; empty: there
  // are too few numbers.
  kv::Timestamp BlockFor(const KnownSequence& known, int64_t count) ABSL_LOCKS_EXCLUDED(mu_);
  // From the block, if this node's replica can confirm it without a wait.
  std::optional<Runs> TryTake(const KnownSequence& known, int64_t count);
  Task<Answer<Runs>> Take(KnownSequence known, int64_t count);
  Task<Answer<Runs>> TakeMore(KnownSequence known, int64_t count);
  // Gives the lead to who came meanwhile. The orders of this request.
  std::vector<OrderPtr> TakeOrders(const LineKey& key) ABSL_LOCKS_EXCLUDED(mu_);
  void PassOn(const LineKey& key) ABSL_LOCKS_EXCLUDED(mu_);
  // A stored value, and when it was written.
  struct Stored {
    SequenceValue value;
    kv::Timestamp written;
  };
  // Changes the value in a transaction of its own: `change` gives the new one,
  // or none to leave it. With `must_be_known`, a failure after an ambiguous commit is 40003.
  using ChangeFn = std::function<std::optional<SequenceValue>(const Stored&)>;
  Task<Answer<Stored>> Change(KnownSequence known, ChangeFn change, bool must_be_known = false);
  // Keeps the rows that get its values from committing before a change of a stored value.
  void NoteWritten(kv::Timestamp at) ABSL_LOCKS_EXCLUDED(mu_);
  // `lock`: for who is going to change it.
  static Task<Answer<Stored>> Look(KnownSequence known, kv::LockStrength lock, kv::Txn* txn,
                                   std::optional<kv::Error>* failure);

  kv::Db* const db_;
  TaskScope* const scope_;
  const std::function<bool(kv::KeyView)> is_remote_;
  const AskLeaseholder ask_;
  absl::Mutex mu_;
  // Sequences with a request under way, and who waits for the next.
  std::map<LineKey, std::vector<OrderPtr>> lines_ ABSL_GUARDED_BY(mu_);
  std::map<BlockKey, Block> blocks_ ABSL_GUARDED_BY(mu_);
  kv::Timestamp last_written_ ABSL_GUARDED_BY(mu_);  // of any sequence, by this node
};

// What a session keeps: currval(), CACHE, and numbers for what is run again.
// Thread-compatible.
class SessionSequences {
 public:
  // Finds a sequence by its OID, for this session's transaction. 42809, 42P01;
  // 25006 where `change`, the function that is to change its value, may not. `reader` as in
  // SequenceCall.
  using Find = std::function<Task<SqlResult<KnownSequence>>(DescriptorId, std::string_view change,
                                                            DescriptorId reader)>;
  // Waits for the lock on a SequenceMoveKey in the session's transaction, so that deadlocks show.
  using AwaitMove = std::function<Task<SqlStatus>(kv::Key)>;
  SessionSequences(Sequences* sequences, Catalog* catalog, Find find, AwaitMove await_move)
      : sequences_(*sequences),
        catalog_(*catalog),
        find_(std::move(find)),
        await_move_(std::move(await_move)) {}

  // As HostCallSource::Run.
  Task<SqlStatus> Run(std::span<const SequenceCall> calls,
                      std::vector<SqlResult<int64_t>>* answers);

  // The client may have seen what was given so far: it will not be given again. Ends all marks.
  void Settle();
  // Returns a mark for Rewind. The last Settle() is mark 0.
  size_t Mark() { return sealed_ = log_.size(); }
  // The server runs again what it ran since the mark. currval() and lastval() go back, nextval()
  // returns the same numbers, and a setval() that has been done is not repeated.
  void Rewind(size_t mark);
  // What currval() and lastval() return, to go back to if a replay is abandoned.
  struct Current {
    std::map<DescriptorId, std::optional<int64_t>> values;
    DescriptorId last = 0;
  };
  Current current() const;
  void set_current(const Current& current);
  // DISCARD SEQUENCES.
  void Forget();

 private:
  struct Held {
    SequencePtr sequence;
    std::deque<SequenceRun> ready;        // taken, and not given yet
    std::deque<SequenceRun> again;        // given before a Rewind; they come before `ready`
    std::deque<SequenceCall> set_before;  // calls of setval() that were made before a Rewind
    std::optional<size_t> logged;         // its last entry in log_
  };
  // A setval(), or consecutive results of nextval().
  struct Step {
    DescriptorId sequence = 0;
    SequenceRun given;
    std::optional<SequenceCall> set;
    std::optional<int64_t> current_before;
    DescriptorId last_before = 0;
  };

  // The value of a temporary sequence, which is the session's alone.
  SequenceValue& OwnValue(const SequenceDescriptor& sequence);
  Task<SqlStatus> Reserve(DescriptorId id, int64_t count, DescriptorId reader);
  // Calls `ask` until the sequence is as it was known to be.
  template <typename T>
  Task<SqlResult<T>> Ask(DescriptorId id, std::string_view change,
                         std::function<Task<Sequences::Answer<T>>(KnownSequence)> ask,
                         DescriptorId reader = 0);
  Task<SqlResult<int64_t>> Answer(SequenceCall call);
  SqlResult<int64_t> Next(DescriptorId id);
  Task<SqlResult<int64_t>> Set(SequenceCall call);

  Sequences& sequences_;
  Catalog& catalog_;
  const Find find_;
  const AwaitMove await_move_;
  std::map<DescriptorId, Held> held_;
  std::map<DescriptorId, std::optional<int64_t>> current_;  // what currval() returns
  std::map<std::pair<DescriptorId, uint32_t>, SequenceValue>
      own_;                // by SequenceDescriptor::value_id
  DescriptorId last_ = 0;  // of the last nextval()
  std::vector<Step> log_;  // since Settle()
  size_t sealed_ = 0;      // the steps before it belong to a mark, and do not grow
};

}  // namespace steno::sql

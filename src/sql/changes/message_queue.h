// MessageQueue: the messages of a stream that have not been sent yet. It assigns their LSNs.
//
// An LSN is a raw timestamp. A commit at T has the commit LSN T and the end LSN T + 1, and a
// position P stands for all commits before P, as in PostgreSQL. The last message of a transaction
// is at its end. The others ascend to T, and consumers rely on two properties of their LSNs:
//
// - They are the same whenever the transaction is streamed, so that a consumer can find the last
//   message that it has processed. They depend on no other transaction, and therefore overlap with
//   those of a commit close to T, like those of concurrent transactions in PostgreSQL.
// - An LSN plus the length of its message is at most T, because some consumers confirm that sum.
//
// To keep overlaps rare, a transaction is held back until it ends, and then takes about one LSN per
// byte. One that is too large for that begins kChangeLsnSpan below T.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "kv/api/types.h"

namespace steno::sql {

std::string LsnToText(uint64_t lsn);

struct StreamMessage {
  uint64_t lsn = 0;
  kv::Timestamp commit;
  std::string data;
  // It describes a table or a type for the next change, and has the LSN of that change.
  bool describes = false;

  bool is_last() const { return lsn > commit.raw(); }
};

class MessageQueue {
 public:
  static constexpr size_t kNoLsnText = std::string::npos;

  // The message's LSN is inserted into `data` as text at the offset `lsn_at`.
  void Add(kv::Timestamp commit, std::string data, size_t lsn_at = kNoLsnText);
  void AddDescription(kv::Timestamp commit, std::string data);
  // REQUIRES: the last call was Add.
  void EndTransaction();

  // Counts the messages that Take would return.
  size_t bytes() const { return bytes_; }
  // Including those that are held back or were taken.
  int64_t total() const { return total_; }
  std::vector<StreamMessage> Take() {
    bytes_ = 0;
    return std::exchange(ready_, {});
  }

 private:
  struct Held {
    StreamMessage message;
    size_t lsn_at = kNoLsnText;
    uint64_t width = 0;  // how many LSNs it takes
  };
  void ReleaseHeld();

  std::vector<Held> held_;
  uint64_t width_ = 0;  // of the current transaction so far
  uint64_t next_ = 0;   // its next LSN; 0 until its first messages are released
  std::vector<StreamMessage> ready_;
  size_t bytes_ = 0;
  int64_t total_ = 0;
};

}  // namespace steno::sql

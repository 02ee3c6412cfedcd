// Confirmations: which of a stream's transactions its consumer has confirmed.
#pragma once

#include <cstdint>
#include <deque>

#include "sql/changes/message_queue.h"

namespace steno::sql {

class Confirmations {
 public:
  struct Transaction {
    uint64_t last_change = 0;  // the LSN of the message before the last, or else of the last
    uint64_t end = 0;
    uint64_t last_bytes = 0;  // the length of the last message
  };

  void NoteSent(const StreamMessage& message);
  // All commits before `position` have been sent.
  void NoteResolved(uint64_t position);
  // Rounds `flushed` down to what it certainly covers.
  void Confirm(uint64_t flushed);

  uint64_t sent() const { return sent_; }
  uint64_t confirmed() const { return confirmed_; }
  // The last one that was sent completely.
  const Transaction& last() const { return last_; }
  // Returns a position before which no transaction that ends above `done` is unconfirmed.
  uint64_t FirstNeeded(uint64_t done) const;

 private:
  std::deque<Transaction> recent_;  // those that a confirmation may still refer to
  uint64_t forgotten_ = 0;          // the end of the last one that did not fit into recent_
  Transaction last_;
  uint64_t last_change_ = 0;
  uint64_t sent_ = 0;
  uint64_t confirmed_ = 0;
};

}  // namespace steno::sql

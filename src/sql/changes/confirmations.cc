#include "sql/changes/confirmations.h"

#include <algorithm>
#include <utility>

namespace steno::sql {

void Confirmations::NoteSent(const StreamMessage& message) {
  constexpr size_t kRecentMax = 1 << 18;
  if (!message.is_last()) {
    last_change_ = message.lsn;
    return;
  }
  const uint64_t change = std::exchange(last_change_, 0);
  last_ = {change == 0 ? message.lsn : change, message.lsn, message.data.size()};
  NoteResolved(last_.end);
  recent_.push_back(last_);
  if (recent_.size() <= kRecentMax) return;
  forgotten_ = recent_.front().end;
  recent_.pop_front();
}

void Confirmations::NoteResolved(uint64_t position) {
  sent_ = std::max(sent_, position);
}

void Confirmations::Confirm(uint64_t flushed) {
  // Some consumers add a message's length to its LSN, and the next commits may be closer than that.
  for (const Transaction& one : recent_) {
    if (one.end >= flushed) break;
    if (one.end + one.last_bytes == flushed) flushed = one.end;
  }
  confirmed_ = std::max(confirmed_, std::min(flushed, sent_));
  while (!recent_.empty() && recent_.front().end + recent_.front().last_bytes <= confirmed_) {
    recent_.pop_front();
  }
}

uint64_t Confirmations::FirstNeeded(uint64_t done) const {
  done = std::max(done, confirmed_);
  if (done < forgotten_) return done;
  const auto next = std::ranges::upper_bound(recent_, done, {}, &Transaction::end);
  return next == recent_.end() ? sent_ : next->end - 1;
}

}  // namespace steno::sql

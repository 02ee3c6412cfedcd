#include "sql/changes/message_queue.h"

#include <algorithm>

#include "sql/catalog/replication/publications.h"
#include "sql/types/lsn.h"

namespace steno::sql {
namespace {

// Widths are multiples of it, so that neighboring commits of the same statements keep their order
// in every change. It is prime, so that commits whole microseconds apart share no LSN.
constexpr uint64_t kLsnStride = 251;
constexpr uint64_t kHeldWidthMax = 4 << 20;
constexpr size_t kLsnTextBytesMax = 17;

}  // namespace

std::string LsnToText(uint64_t lsn) {
  return LsnText(FromLsn(lsn));
}

void MessageQueue::Add(kv::Timestamp commit, std::string data, size_t lsn_at) {
  // The new message stays, because it may be the last.
  if (width_ > kHeldWidthMax) ReleaseHeld();
  const uint64_t width = ((data.size() + kLsnTextBytesMax) / kLsnStride + 1) * kLsnStride;
  width_ += width;
  ++total_;
  held_.push_back({{.commit = commit, .data = std::move(data)}, lsn_at, width});
}

void MessageQueue::AddDescription(kv::Timestamp commit, std::string data) {
  // It has no width: whether it is sent depends on where the stream began.
  ++total_;
  held_.push_back({{.commit = commit, .data = std::move(data), .describes = true}});
}

void MessageQueue::EndTransaction() {
  ReleaseHeld();
  ready_.back().lsn = ready_.back().commit.Next().raw();
  width_ = next_ = 0;
}

void MessageQueue::ReleaseHeld() {
  const uint64_t commit = held_.front().message.commit.raw();
  const bool large = width_ > kHeldWidthMax;
  if (next_ == 0) next_ = commit - (large ? kChangeLsnSpan : width_);
  for (Held& held : held_) {
    StreamMessage& message = held.message;
    message.lsn = large ? std::min(next_, commit - kChangeLsnSpan / 2) : next_;
    next_ += large ? std::min<uint64_t>(held.width, 1) : held.width;
    if (held.lsn_at != kNoLsnText) message.data.insert(held.lsn_at, LsnToText(message.lsn));
    bytes_ += sizeof(StreamMessage) + message.data.size();
    ready_.push_back(std::move(message));
  }
  held_.clear();
}

}  // namespace steno::sql

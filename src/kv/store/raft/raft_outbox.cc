#include "kv/store/raft/raft_outbox.h"

#include <algorithm>
#include <utility>

namespace steno::store {
namespace {

// Whether `later` says all that `earlier` says. Of one range.
bool Covers(const raft::Message& later, const raft::Message& earlier) {
  return later.type == raft::MessageType::kAppendResp && earlier.type == later.type &&
         !later.reject && !earlier.reject && later.from == earlier.from && later.to == earlier.to &&
         later.term == earlier.term && later.index >= earlier.index &&
         later.lease_until >= earlier.lease_until;
}

}  // namespace

void RaftOutbox::Add(kv::NodeId to, kv::RangeId range, raft::Message message) {
  std::vector<RaftMessage>& messages = messages_[to];
  if (!messages.empty() && messages.back().range == range &&
      Covers(message, messages.back().message)) {
    // Appends may overtake each other: the one sent last tells how long the lease lasts.
    message.sent_at_ns = std::max(message.sent_at_ns, messages.back().message.sent_at_ns);
    messages.back().message = std::move(message);
    return;
  }
  messages.push_back({range, std::move(message)});
}

void RaftOutbox::Flush(Messenger* messenger) {
  for (auto& [to, messages] : messages_) {
    if (messages.empty()) continue;
    messenger->SendRaft(to, messages);
    messages.clear();
  }
}

}  // namespace steno::store

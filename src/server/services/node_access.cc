#include "server/services/node_access.h"

#include <algorithm>
#include <utility>

#include "kv/storage/mvcc_key.h"
#include "sql/activity/process_id.h"

namespace steno::server {

Task<std::vector<NodeAccess::Answer>> NodeAccess::AskOthers(std::string question) {
  std::vector<Answer> answers;
  std::vector<Future<Inquiries::Answer>> waiting;  // for the first of `answers`
  const auto peers = messenger_->Peers();
  for (const bool alive : {true, false}) {
    for (const auto& [peer, status] : peers) {
      if (status.alive != alive) continue;
      answers.push_back({.node = peer.value(), .text = {}});
      if (alive) waiting.push_back(inquiries_->Ask(peer, question));
    }
  }
  for (size_t i = 0; i < waiting.size(); ++i) answers[i].text = co_await std::move(waiting[i]);
  co_return answers;
}

Task<std::vector<coord::PeerAnswer>> NodeAccess::AskAll(std::string question) {
  std::vector<coord::PeerAnswer> answers;
  for (Answer& answer : co_await AskOthers(std::move(question))) {
    answers.push_back({kv::NodeId(answer.node), std::move(answer.text)});
  }
  co_return answers;
}

Task<std::optional<std::string>> NodeAccess::Ask(kv::NodeId node, std::string question,
                                                 int64_t patience_ns) {
  co_return co_await inquiries_->Ask(node, question, patience_ns, /*unsent=*/"");
}

Task<std::optional<std::string>> NodeAccess::AskLeaseholder(kv::Key key, std::string question) {
  const auto there = ranges_->FindServedApart(self_, key);
  if (!there.has_value()) co_return std::nullopt;
  co_return co_await inquiries_->Ask(there->second, question);
}

std::vector<kv::NodeId> NodeAccess::Silent() const {
  std::vector<kv::NodeId> silent;
  for (const auto& [peer, status] : messenger_->Peers()) {
    if (!status.alive) silent.push_back(peer);
  }
  return silent;
}

std::vector<uint32_t> NodeAccess::NotUpdated() const {
  std::vector<uint32_t> nodes;
  for (const auto& [peer, status] : messenger_->Peers()) {
    if (!status.alive || !status.reads_newest_format) nodes.push_back(peer.value());
  }
  return nodes;
}

void NodeAccess::TellAll(const std::string& message) {
  for (const auto& [peer, status] : messenger_->Peers()) {
    if (status.alive) static_cast<void>(inquiries_->Ask(peer, message));
  }
}

void NodeAccess::Tell(int32_t process_id, std::string message) {
  for (const auto& [peer, status] : messenger_->Peers()) {
    if (!status.alive || !sql::MayBeOnNode(process_id, peer.value())) continue;
    // Nobody waits for the answer.
    static_cast<void>(inquiries_->Ask(peer, message));
  }
}

Task<std::vector<kv::LockClaim>> NodeAccess::LockClaims(int64_t max) {
  const Promise<std::vector<kv::LockClaim>> promise;
  store_->LockClaims(
      max, [promise](std::vector<kv::LockClaim> claims) { promise.Set(std::move(claims)); });
  co_return co_await promise.GetFuture();
}

Task<std::vector<uint64_t>> NodeAccess::BytesOf(std::vector<kv::Span> spans) {
  const Promise<std::vector<kv::Span>> promise;
  store_->Status([promise](const std::vector<store::RangeStatus>& ranges) {
    std::vector<kv::Span> led;
    for (const store::RangeStatus& range : ranges) {
      if (range.leader) led.push_back(range.descriptor.span);
    }
    promise.Set(std::move(led));
  });
  const std::vector<kv::Span> led = co_await promise.GetFuture();
  std::vector<uint64_t> sizes;
  for (const kv::Span& span : spans) {
    uint64_t bytes = 0;
    for (const kv::Span& range : led) {
      const kv::Key& start = std::max(span.start, range.start);
      const kv::Key& end = std::min(span.end, range.end);
      if (start >= end) continue;
      bytes += engine_->ApproximateBytes(
          {storage::Cf::kData, storage::MvccBound(start), storage::MvccBound(end)});
    }
    sizes.push_back(bytes);
  }
  co_return sizes;
}

}  // namespace steno::server

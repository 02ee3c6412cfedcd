#include "server/services/inquiries.h"

#include <utility>
#include <vector>

#include "base/bytes.h"
#include "kv/store/messenger.h"

namespace steno::server {
namespace {

// Beside those of kv/store/messenger.cc.
constexpr uint8_t kQuestion = 64;
constexpr uint8_t kAnswer = 65;
constexpr size_t kUrgentBytesMax = 32 << 10;

}  // namespace

bool Inquiries::SendText(kv::NodeId to, uint8_t kind, uint64_t id, std::string_view text) {
  ByteWriter w;
  w.U8(store::Messenger::kVersion);
  w.U8(kind);
  w.U64(id);
  w.Bytes(text);
  const bool small = w.size() <= kUrgentBytesMax;
  return transport_->Send(to, small ? kv::Urgency::kUrgent : kv::Urgency::kBulk, w.Take());
}

Future<Inquiries::Answer> Inquiries::Ask(kv::NodeId to, std::string_view question,
                                         int64_t patience_ns, Answer unsent) {
  const Promise<Answer> promise;
  uint64_t id;
  {
    absl::MutexLock lock(&mu_);
    id = next_++;
    // Before the question goes out: its answer may be there before this returns.
    const TimerId timer = executor_->PostAfter(patience_ns, [this, id] { End(id, std::nullopt); });
    asked_.emplace(id, Asked{to, promise, timer});
  }
  if (!SendText(to, kQuestion, id, question)) End(id, std::move(unsent));
  return promise.GetFuture();
}

void Inquiries::End(uint64_t id, Answer answer) {
  Promise<Answer> promise;
  {
    absl::MutexLock lock(&mu_);
    const auto it = asked_.find(id);
    if (it == asked_.end()) return;  // answered before, or given up
    promise = it->second.promise;
    executor_->CancelTimer(it->second.timer);
    asked_.erase(it);
  }
  promise.Set(std::move(answer));
}

bool Inquiries::Take(kv::NodeId from, std::string_view frame) {
  ByteReader in(frame);
  uint8_t version = 0;
  uint8_t kind = 0;
  uint64_t id = 0;
  const bool own = in.U8(&version) && version == store::Messenger::kVersion && in.U8(&kind) &&
                   (kind == kQuestion || kind == kAnswer) && in.U64(&id);
  if (!own) return false;
  if (kind == kAnswer) {
    End(id, std::string(in.rest()));
  } else if (answerer_) {
    answerer_(std::string(in.rest()),
              [this, from, id](const std::string& answer) { SendText(from, kAnswer, id, answer); });
  }
  return true;
}

void Inquiries::SetHandler(Handler handler) {
  transport_->SetHandler([this, handler = std::move(handler)](kv::NodeId from, std::string frame) {
    if (!Take(from, frame)) handler(from, std::move(frame));
  });
}

void Inquiries::GiveUp(kv::NodeId peer) {
  std::vector<uint64_t> hopeless;
  {
    absl::MutexLock lock(&mu_);
    for (const auto& [id, asked] : asked_) {
      if (asked.node == peer) hopeless.push_back(id);
    }
  }
  for (const uint64_t id : hopeless) End(id, std::nullopt);
}

void Inquiries::SetLostHandler(LostHandler handler) {
  transport_->SetLostHandler([this, handler = std::move(handler)](kv::NodeId peer) {
    GiveUp(peer);
    handler(peer);
  });
}

}  // namespace steno::server

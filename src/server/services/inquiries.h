// Inquiries: questions that nodes ask each other beside their work, such as who is connected. Texts
// go both ways, and mean what those who ask and answer have agreed on.
//
//   Ask(node 3, question) ─ frame ─► node 3: answerer ─ frame ─► Future: the answer
//                                    silent for too long, lost, or of an older release: nothing
//
// They travel as frames of a kind of their own, between those of the messenger, which sees only the
// others: it is given this as its transport. Nodes that do not know the kind drop it.
//
// Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/transport.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno::server {

class Inquiries final : public kv::Transport {
 public:
  using Answer = std::optional<std::string>;
  // Calls `reply` from any thread, once, or not at all where an answer is on its way already.
  using Answerer =
      std::function<void(std::string question, std::function<void(std::string)> reply)>;
  static constexpr int64_t kPatienceNs = 1'000'000'000;

  // Both outlive it. `first` differs in each life of a node, so that late answers are none.
  Inquiries(kv::Transport* transport, Executor* executor, uint64_t first)
      : transport_(transport), executor_(executor), next_(first) {}

  // Once, before the handler is set.
  void SetAnswerer(Answerer answerer) { answerer_ = std::move(answerer); }
  // `unsent`: what it gives where the question did not go out.
  Future<Answer> Ask(kv::NodeId to, std::string_view question, int64_t patience_ns = kPatienceNs,
                     Answer unsent = std::nullopt) ABSL_LOCKS_EXCLUDED(mu_);
  // Ends the open questions to `peer` without an answer.
  void GiveUp(kv::NodeId peer) ABSL_LOCKS_EXCLUDED(mu_);

  void SetHandler(Handler handler) override;
  void SetLostHandler(LostHandler handler) override;
  bool Send(kv::NodeId to, kv::Urgency urgency, std::string frame) override {
    return transport_->Send(to, urgency, std::move(frame));
  }

 private:
  struct Asked {
    kv::NodeId node;
    Promise<Answer> promise;
    TimerId timer = 0;
  };

  bool SendText(kv::NodeId to, uint8_t kind, uint64_t id, std::string_view text);
  // False: the frame is another's.
  bool Take(kv::NodeId from, std::string_view frame);
  void End(uint64_t id, Answer answer) ABSL_LOCKS_EXCLUDED(mu_);

  kv::Transport* const transport_;
  Executor* const executor_;
  Answerer answerer_;
  absl::Mutex mu_;
  uint64_t next_ ABSL_GUARDED_BY(mu_);
  std::map<uint64_t, Asked> asked_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::server

// Session: HTTP/2 on one connection, without the connection: bytes come in, calls begin, bytes go
// out. Internal to this directory.
//
//   Receive(bytes) ─► libnghttp2 ─► Stream: messages ─► TakeBegun()
//                                     │ Send, Finish, on any thread
//   Collect(&out) ◄── libnghttp2 ◄────┘ ──► `wake`: there is something to collect
//
// Thread-safe; one thread at a time receives and collects.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "net/h2/server.h"

struct nghttp2_session;

namespace steno::h2 {

class Session;

class Stream final : public Call {
 public:
  Stream(std::shared_ptr<Session> session, int32_t id) : session_(std::move(session)), id_(id) {}

  Task<std::optional<std::string>> Read() override;
  bool Send(std::string message) override;
  Task<bool> Drained() override;
  void Finish(const absl::Status& status, std::optional<std::string> message) override;
  bool gone() const override;
  void WakeWhenGone(Promise<bool> woken) override;
  bool requires_leader() const override { return requires_leader_; }

  const std::string& path() const { return path_; }
  // The message that the call began with.
  std::string TakeFirst();

 private:
  friend class Session;
  struct Callbacks;

  // All below REQUIRE the lock of the session.
  void Take(std::string_view bytes);
  std::optional<std::string> Next();  // of messages_
  void Append(std::string_view message);
  // Lets the client send more, unless too much waits to be read. Whether he is to be told.
  bool Settle() ABSL_NO_THREAD_SAFETY_ANALYSIS;
  void Flow() ABSL_NO_THREAD_SAFETY_ANALYSIS;
  void End(absl::Status status) ABSL_NO_THREAD_SAFETY_ANALYSIS;
  void Leave();

  const std::shared_ptr<Session> session_;
  const int32_t id_;
  // Both are constant once the call has begun.
  std::string path_;
  bool requires_leader_ = false;
  // All below: under the lock of the session.
  std::string input_;  // the beginning of a message
  std::deque<std::string> messages_;
  size_t waiting_bytes_ = 0;  // of messages_
  size_t owed_bytes_ = 0;  // have come, and the client was not told that he may send as many again
  bool begun_ = false;
  bool all_read_ = false;  // the client sends no more
  std::string output_;     // messages with their prefixes
  size_t sent_ = 0;        // of output_
  bool responds_ = false;  // the head is on its way
  bool deferred_ = false;  // libnghttp2 is to be told when there is more
  std::optional<absl::Status> end_;
  bool gone_ = false;
  std::optional<Promise<bool>> reader_;
  std::optional<Promise<bool>> drained_;
  std::optional<Promise<bool>> waker_;
};

class Session : public std::enable_shared_from_this<Session> {
 public:
  // `wake`: called on any thread, once for each time that something can be collected again.
  explicit Session(std::function<void()> wake) : wake_(std::move(wake)) {}
  ~Session();
  Session(const Session&) = delete;

  // Once, before all others.
  void Begin() ABSL_LOCKS_EXCLUDED(mu_);
  // False: the client does not speak HTTP/2.
  bool Receive(std::string_view bytes) ABSL_LOCKS_EXCLUDED(mu_);
  // Calls that have begun since the last time.
  std::vector<std::shared_ptr<Stream>> TakeBegun() ABSL_LOCKS_EXCLUDED(mu_);
  // Adds what is to be sent, a part of it where it is much. False: nothing will follow any more.
  bool Collect(std::string* out) ABSL_LOCKS_EXCLUDED(mu_);
  // The connection has ended, and with it all calls.
  void End() ABSL_LOCKS_EXCLUDED(mu_);

 private:
  friend class Stream;
  friend struct Stream::Callbacks;

  // There is something to collect.
  void Wake() {
    if (!woken_.exchange(true)) wake_();
  }

  const std::function<void()> wake_;
  // Nobody need wake who collects: he will look by himself.
  std::atomic<bool> woken_ = true;
  absl::Mutex mu_;
  nghttp2_session* session_ ABSL_GUARDED_BY(mu_) = nullptr;  // null before and after its time
  absl::flat_hash_map<int32_t, std::shared_ptr<Stream>> streams_ ABSL_GUARDED_BY(mu_);
  std::vector<std::shared_ptr<Stream>> begun_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::h2

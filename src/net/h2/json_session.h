// JsonSession: HTTP/1.1 on one connection, whose requests become calls by their JsonRoute. It has
// the interface of Session (session.h). Requests are answered one at a time. Internal to this
// directory.
//
// One thread at a time receives and collects; calls are thread-safe.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "net/h2/server.h"

namespace steno::h2 {

using JsonRoutes = std::map<std::string, JsonRoute, std::less<>>;

class JsonCall final : public Call {
 public:
  // `route` outlives the call. `wake`: there is something to collect.
  JsonCall(const JsonRoute* route, std::vector<std::string> messages, std::function<void()> wake);

  Task<std::optional<std::string>> Read() override;
  bool Send(std::string message) override;
  Task<bool> Drained() override;
  void Finish(const absl::Status& status, std::optional<std::string> message) override;
  bool gone() const override;
  void WakeWhenGone(Promise<bool> woken) override;

  const std::string& path() const { return route_.method; }
  std::string TakeFirst();
  // Adds what is to be sent. Returns whether the response is complete.
  bool Collect(std::string* out);
  // The client is gone, or has its whole response.
  void Leave();

 private:
  void EndResponse(const absl::Status& status, const std::string& json);
  void AppendChunk(std::string_view json) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const JsonRoute& route_;
  const std::function<void()> wake_;
  const Promise<bool> left_;
  mutable absl::Mutex mu_;
  std::deque<std::string> messages_ ABSL_GUARDED_BY(mu_);
  std::string output_ ABSL_GUARDED_BY(mu_);
  bool responds_ ABSL_GUARDED_BY(mu_) = false;  // the head of a stream is on its way
  bool finished_ ABSL_GUARDED_BY(mu_) = false;
  bool gone_ ABSL_GUARDED_BY(mu_) = false;
  std::optional<Promise<bool>> drained_ ABSL_GUARDED_BY(mu_);
  std::optional<Promise<bool>> waker_ ABSL_GUARDED_BY(mu_);
};

class JsonSession {
 public:
  // `routes` outlive the session and its calls.
  JsonSession(const JsonRoutes* routes, std::function<void()> wake);
  ~JsonSession();
  JsonSession(const JsonSession&) = delete;

  // False: the client sends too much ahead of its answers.
  bool Receive(std::string_view bytes);
  std::vector<std::shared_ptr<JsonCall>> TakeBegun();
  // Adds what is to be sent. False: nothing will follow any more.
  bool Collect(std::string* out);
  void End();

 private:
  struct Parser;

  // Reads input_ up to the end of the next request. Returns whether that is complete.
  bool Parse();
  // Returns null if the request is refused.
  std::shared_ptr<JsonCall> Route();

  const JsonRoutes& routes_;
  const std::function<void()> wake_;
  std::unique_ptr<Parser> parser_;
  std::string input_;
  std::string output_;  // responses that no call gives
  std::shared_ptr<JsonCall> call_;
  bool closes_ = false;  // after the current response
};

}  // namespace steno::h2

// Runs a scenario's clients, each a thread with a connection, for a while, and measures them.
//
// A transaction that is refused with 40001 or 40P01 runs again with the same input until it
// succeeds; its latency is that of all tries. A client whose connection is lost connects again, for
// half a minute if need be. Any other error ends the run. What was measured until then is returned
// in any case.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "absl/synchronization/notification.h"
#include "workload/measurements.h"
#include "workload/scenario.h"
#include "workload/session.h"

namespace steno::workload {

struct DriverOptions {
  SessionOptions session;
  int clients = 1;
  std::chrono::seconds warmup{0};
  std::chrono::seconds duration{0};
  bool think_time = false;
  // If set, so many transactions a second arrive at random times, whether or not earlier ones have
  // ended. Their latency counts from the arrival.
  double rate = 0;
};

class Driver {
 public:
  // `scenario` outlives the driver.
  Driver(const Scenario& scenario, DriverOptions options);
  ~Driver();

  // Connects all clients.
  absl::Status Connect();
  // Returns when the time is over, after Ctrl-C, or after an error. Called once.
  absl::Status Run();

  Measurements Total() const;
  double seconds() const { return std::chrono::duration<double>(end_ - begin_).count(); }

 private:
  using Clock = std::chrono::steady_clock;
  struct Client;

  void Work(Client& client);
  void WorkAtRate(Client& client);
  // Does what was drawn, again and again if need be. False: the client is at its end.
  bool Finish(Client& client, size_t operation, Clock::time_point begin);
  bool Reconnect(Client& client);
  void Fail(const Client& client, const absl::Status& status);
  void Watch();
  void ShowProgress() const;
  void Stop();
  // Pauses the client, unless the run ends. False: it does.
  bool Pause(std::chrono::milliseconds time) const;
  int64_t SinceBegin(Clock::time_point time) const;

  const Scenario& scenario_;
  const DriverOptions options_;
  const Rate rate_;
  Patience patience_;
  std::vector<std::unique_ptr<Client>> clients_;
  Clock::time_point begin_;  // of measuring
  Clock::time_point end_;
  std::atomic<bool> stopping_ = false;
  absl::Notification stopped_;
  mutable absl::Mutex mutex_;
  absl::Status error_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace steno::workload

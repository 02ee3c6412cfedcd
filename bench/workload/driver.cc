#include "workload/driver.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <random>
#include <utility>

#include "base/status_macros.h"
#include "workload/interrupt.h"
#include "workload/report.h"

namespace steno::workload {
namespace {

// How long answers may take once the run is over, and a server may be away before the run ends.
constexpr std::chrono::seconds kGrace{5};
constexpr std::chrono::seconds kAwayMost{30};
constexpr std::chrono::milliseconds kBetweenTries{200};

}  // namespace

struct Driver::Client {
  int place = 0;
  Session session;
  std::unique_ptr<Terminal> terminal;
  std::thread thread;
  absl::Mutex mutex;  // held by the client for a moment after each operation
  Measurements measurements ABSL_GUARDED_BY(mutex);

  Client(int number, SessionOptions options, size_t operations)
      : place(number), session(std::move(options)), measurements(operations) {}
};

Driver::Driver(const Scenario& scenario, DriverOptions options)
    : scenario_(scenario), options_(std::move(options)), rate_(scenario.rate(options_.think_time)) {
  const size_t operations = scenario.operations().size();
  for (int i = 0; i < options_.clients; ++i) {
    SessionOptions session = options_.session;
    session.place = i;
    session.patience = &patience_;
    session.ends_on_interrupt = false;
    clients_.push_back(std::make_unique<Client>(i, std::move(session), operations));
    clients_.back()->terminal = scenario.NewTerminal(i, options_.clients, Rng::FromEntropy());
  }
}

Driver::~Driver() = default;

absl::Status Driver::Connect() {
  for (const auto& client : clients_) {
    if (Interrupted()) return absl::CancelledError("interrupted");
    const absl::Status status = client->session.Connect();
    if (status.ok()) continue;
    return absl::Status(status.code(), fmt::format("client {} of {}: {}", client->place + 1,
                                                   clients_.size(), Explain(status)));
  }
  return absl::OkStatus();
}

absl::Status Driver::Run() {
  begin_ = Clock::now() + options_.warmup;
  end_ = begin_ + options_.duration;
  for (const auto& client : clients_) {
    client->thread =
        std::thread([this, &client] { options_.rate > 0 ? WorkAtRate(*client) : Work(*client); });
  }
  Watch();
  patience_.EndAfter(kGrace);
  for (const auto& client : clients_) client->thread.join();
  const absl::MutexLock lock(&mutex_);
  return error_;
}

Measurements Driver::Total() const {
  Measurements total(scenario_.operations().size());
  for (const auto& client : clients_) {
    const absl::MutexLock lock(&client->mutex);
    total.Merge(client->measurements);
  }
  return total;
}

int64_t Driver::SinceBegin(Clock::time_point time) const {
  return std::chrono::duration_cast<std::chrono::microseconds>(time - begin_).count();
}

bool Driver::Pause(std::chrono::milliseconds time) const {
  return !stopped_.WaitForNotificationWithTimeout(absl::FromChrono(time));
}

void Driver::Stop() {
  if (!stopping_.exchange(true)) stopped_.Notify();
}

void Driver::Fail(const Client& client, const absl::Status& status) {
  // Once the run is over, nobody waits for answers.
  if (stopping_) return;
  {
    const absl::MutexLock lock(&mutex_);
    if (error_.ok()) {
      error_ = absl::Status(status.code(),
                            fmt::format("client {}: {}", client.place + 1, Explain(status)));
    }
  }
  Stop();
}

void Driver::Work(Client& client) {
  while (!stopping_) {
    const size_t operation = client.terminal->Draw();
    const Pauses pauses = options_.think_time ? client.terminal->DrawPauses() : Pauses();
    if (options_.think_time && !Pause(pauses.before)) return;
    if (!Finish(client, operation, Clock::now())) return;
    if (options_.think_time && !Pause(pauses.after)) return;
  }
}

void Driver::WorkAtRate(Client& client) {
  std::mt19937_64 random(Rng::FromEntropy().Next());
  std::exponential_distribution<double> gap_seconds(options_.rate / options_.clients);
  for (Clock::time_point arrival = Clock::now();;) {
    arrival +=
        std::chrono::round<Clock::duration>(std::chrono::duration<double>(gap_seconds(random)));
    if (stopped_.WaitForNotificationWithTimeout(absl::FromChrono(arrival - Clock::now()))) return;
    if (!Finish(client, client.terminal->Draw(), arrival)) return;
  }
}

bool Driver::Finish(Client& client, size_t operation, Clock::time_point begin) {
  while (!stopping_) {
    absl::Status status = client.terminal->Run(client.session);
    const Clock::time_point now = Clock::now();
    if (stopping_) return false;
    if (absl::IsAborted(status)) {
      {
        const absl::MutexLock lock(&client.mutex);
        client.measurements.AddRetry(operation, SinceBegin(now));
      }
      status = client.session.Rollback();
      if (status.ok()) continue;
    }
    if (status.ok()) {
      const auto latency = std::chrono::duration_cast<std::chrono::microseconds>(now - begin);
      const absl::MutexLock lock(&client.mutex);
      client.measurements.AddDone(operation, SinceBegin(now), latency.count());
      return true;
    }
    if (absl::IsUnavailable(status)) {
      {
        const absl::MutexLock lock(&client.mutex);
        client.measurements.AddLost(operation, SinceBegin(now));
      }
      return Reconnect(client);
    }
    Fail(client, status);
  }
  return false;
}

bool Driver::Reconnect(Client& client) {
  const Clock::time_point lost = Clock::now();
  for (;;) {
    const absl::Status status = client.session.Connect();
    if (status.ok()) return true;
    if (Clock::now() - lost > kAwayMost) {
      Fail(client, status);
      return false;
    }
    if (!Pause(kBetweenTries)) return false;
  }
}

void Driver::ShowProgress() const {
  const double passed = static_cast<double>(SinceBegin(Clock::now())) / 1e6;
  if (passed < 0) {
    std::fputs(fmt::format("\r\33[Kwarming up, {:.0f} s", -passed).c_str(), stderr);
    return;
  }
  Report report;
  AddMeasurements(Total(), scenario_.operations(), rate_, passed, &report);
  int64_t retries = 0;
  int64_t lost = 0;
  for (const OperationReport& operation : report.operations) {
    retries += operation.retries;
    lost += operation.lost;
  }
  std::fputs(fmt::format("\r\33[K{:.0f} of {} s: {} {}, {} retries{}", passed,
                         options_.duration.count(), Figure(report.rate), report.rate_name,
                         Grouped(retries), lost > 0 ? fmt::format(", {} lost", lost) : "")
                 .c_str(),
             stderr);
}

void Driver::Watch() {
  const bool watched = isatty(STDERR_FILENO) != 0;
  const Clock::time_point end = end_;
  for (int i = 1; !stopping_ && !Interrupted(); ++i) {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(end - Clock::now());
    if (left.count() <= 0) break;
    Pause(std::min(left, std::chrono::milliseconds(100)));
    if (watched && i % 10 == 0) ShowProgress();
  }
  Stop();
  end_ = std::clamp(Clock::now(), begin_, end);
  if (watched) std::fputs("\r\33[K", stderr);
}

}  // namespace steno::workload

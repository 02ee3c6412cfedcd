#include "net/pgwire/server.h"

#include <openssl/rand.h>

#include <functional>
#include <map>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/clock.h"
#include "base/check.h"
#include "base/log.h"
#include "base/logging/entry.h"
#include "base/logging/line_limit.h"
#include "net/pgwire/connection.h"
#include "net/pgwire/connection_gate.h"
#include "net/pgwire/login_log.h"
#include "net/tcp/address.h"
#include "net/tcp/socket.h"
#include "runtime/clock.h"
#include "runtime/run_on.h"
#include "sql/activity/process_id.h"

namespace steno::pgwire {
namespace {

constexpr int64_t kWatchPeriodMs = ConnectionGate::kTickMs;
// A client that was silent each time has vanished.
constexpr int64_t kSilencePeriodMs = 15'000;
constexpr int kSilentPeriodsMax = 5;
constexpr int64_t kDrainPollNs = 10'000'000;
// For clients that the end of a drain has found busy to be told why they are disconnected.
constexpr int64_t kTerminateNs = 500'000'000;
constexpr int64_t kNsPerMs = 1'000'000;

uint32_t RandomSecret() {
  uint32_t secret = 0;
  CHECK(RAND_bytes(reinterpret_cast<unsigned char*>(&secret), sizeof secret) == 1);
  return secret;
}

}  // namespace

namespace {

// The classes that say whose fault it was, and whether it passes.
ErrorClasses AddErrorClasses(metrics::Registry* registry) {
  ErrorClasses classes;
  for (const char* name : {"08", "0A", "22", "23", "25", "28", "40", "42", "53", "54", "55", "57",
                           "58", "XX", "other"}) {
    classes[name] = registry->AddCounter("steno_sql_errors_by_class_total",
                                         "SQL statements that failed, by the class of SQLSTATE.",
                                         {{"class", name}});
  }
  return classes;
}

}  // namespace

class Server::Impl : public ConnectionHost {
 public:
  Impl(ServerOptions options, AsioExecutor* executor, sql::SessionFactory* sessions,
       metrics::Registry* registry)
      : options_(std::move(options)),
        executor_(executor),
        login_executor_(options_.login_executor ? options_.login_executor : executor),
        sessions_(sessions),
        listener_(login_executor_),
        error_classes_(AddErrorClasses(registry)),
        refused_(registry->AddCounter("steno_sql_connections_refused_total",
                                      "Connections refused because there were too many.")),
        login_failures_(registry->AddCounter("steno_auth_failures_total", "Failed logins.")),
        counters_{
            registry->AddCounter("steno_sql_received_bytes_total", "Bytes from SQL clients."),
            registry->AddCounter("steno_sql_sent_bytes_total", "Bytes to SQL clients."),
            registry->AddCounter("steno_sql_statements_total", "SQL statements that succeeded."),
            registry->AddCounter("steno_sql_errors_total", "SQL statements that failed."),
            &error_classes_,
            registry->AddHistogram("steno_sql_latency_seconds",
                                   "From a SQL client's message, or several that it sends at "
                                   "once, to the last answer.",
                                   metrics::LatencyBuckets()),
            &clock_},
        session_limit_(options_.connections_max, refused_, registry),
        gate_(GateOptions(registry), login_executor_, &scope_) {
    registry->AddCallback("steno_sql_connections_queued",
                          "Connections that wait for their handshake because the node is full.",
                          [this] { return static_cast<double>(gate_.queued()); });
  }

  absl::Status Start() {
    if (!options_.insecure &&
        (options_.credentials == nullptr || options_.authenticator == nullptr)) {
      return absl::FailedPreconditionError("there are no certificates to know clients by");
    }
    RETURN_IF_ERROR(listener_.Listen(options_.host, options_.port));
    LOG_INFO("pgwire: listening address={} insecure={} tls={}",
             tcp::FormatHostPort(options_.host, listener_.port()), options_.insecure,
             options_.credentials != nullptr);
    scope_.Spawn(login_executor_, gate_.Run(&listener_));
    {
      absl::MutexLock lock(&watched_->mu);
      watched_->impl = this;
    }
    absl::MutexLock lock(&mu_);
    ArmWatch();
    return absl::OkStatus();
  }

  uint16_t port() const { return listener_.port(); }

  int64_t connections() {
    absl::MutexLock lock(&mu_);
    return static_cast<int64_t>(connections_.size());
  }

  Task<void> Drain(int64_t timeout_ms) {
    BeginDrain();
    for (int64_t waited_ns = 0; waited_ns < timeout_ms * kNsPerMs && connections() > 0;
         waited_ns += kDrainPollNs) {
      co_await Sleep(kDrainPollNs);
    }
    for (int64_t waited_ns = 0; waited_ns < kTerminateNs && connections() > 0;
         waited_ns += kDrainPollNs) {
      TerminateAll();
      co_await Sleep(kDrainPollNs);
    }
    AbortAll();
    while (connections() > 0) co_await Sleep(kDrainPollNs);
  }

  void Stop() {
    BeginDrain();
    {
      absl::MutexLock lock(&mu_);
      stopped_ = true;
      login_executor_->CancelTimer(watch_);
    }
    {
      absl::MutexLock lock(&watched_->mu);
      watched_->impl = nullptr;
    }
    AbortAll();
    // Rare and at the very end: not worth a condition of its own.
    while (scope_.size() > 0) absl::SleepFor(absl::Milliseconds(1));
  }

  // ConnectionHost:
  tls::Credentials* credentials() override { return options_.credentials; }
  bool insecure() const override { return options_.insecure; }
  sql::SessionFactory* sessions() override { return sessions_; }
  login::Authenticator* authenticator() override { return options_.authenticator; }
  void NoteLogin(const Login& login) override {
    if (!login.why_not.empty()) {
      login_failures_->Increment();
      if (!login_lines_.Admits(clock_.MonotonicNs())) return;
    }
    LogLogin(login, options_.insecure);
  }
  void NoteRefusedSession(const Login& login, const std::string& sqlstate) override {
    if (options_.insecure && !HasAuditFile()) return;
    if (session_lines_.Admits(clock_.MonotonicNs()))
      LogRefusedSession(login, sqlstate, options_.insecure);
  }
  void NoteDenial(const Login& login, const std::string& error) override {
    if (denial_lines_.Admits(clock_.MonotonicNs())) LogDenial(login, error);
  }
  SessionLimit& session_limit() override { return session_limit_; }
  Task<void> RunOnWorkers(tcp::Socket* socket, Task<void> task) override {
    socket->MoveTo(executor_);
    return RunOn(executor_, &scope_, std::move(task));
  }
  void CancelByKey(uint32_t process_id, uint32_t secret_key) override {
    {
      absl::MutexLock lock(&mu_);
      const auto it = connections_.find(process_id);
      if (it != connections_.end()) {
        if (it->second.connection->key().secret_key == secret_key) it->second.connection->Cancel();
        return;
      }
    }
    // Behind a load balancer it may come to another node than the one that the client has.
    sessions_->CancelByKey(static_cast<int32_t>(process_id), secret_key);
  }

 private:
  struct Entry {
    Connection* connection;
    ConnectionGate::LoginHandle login;  // until it is known to be a session
    int64_t age_ms = 0;                 // counted by the watch
    int silent_periods = 0;             // one after the other, up to now
    uint64_t last_activity = 0;         // as the watch saw it last
  };

  ConnectionGate::Options GateOptions(metrics::Registry* registry) {
    return {.places = options_.connections_max + options_.handshakes_max,
            .queued_max = options_.queued_max,
            .silence_ms = options_.startup_timeout_ms,
            .crowd_executor = options_.crowd_executor,
            .accepted = registry->AddCounter("steno_sql_connections_accepted_total",
                                             "Connections accepted, sessions or not."),
            .evicted = refused_,
            .serve = std::bind_front(&Impl::Serve, this),
            .is_proxy = options_.is_proxy};
  }

  Task<void> Serve(tcp::Socket* socket, ConnectionGate::LoginHandle login) {
    Connection connection(this, socket, NextKey(), counters_);
    {
      absl::MutexLock lock(&mu_);
      if (draining_) co_return;
      connections_.emplace(connection.key().process_id, Entry{&connection, std::move(login)});
    }
    co_await connection.Run();
    absl::MutexLock lock(&mu_);
    connections_.erase(connection.key().process_id);
  }

  ConnectionKey NextKey() {
    absl::MutexLock lock(&mu_);
    const uint32_t base = sessions_->ProcessIdBase();
    do {
      last_session_ = last_session_ % sql::kClientSessionsMax + 1;
    } while (connections_.contains(base | last_session_));
    return {.process_id = base | last_session_, .secret_key = RandomSecret()};
  }

  void BeginDrain() {
    listener_.Close();
    gate_.Close();
    absl::MutexLock lock(&mu_);
    if (std::exchange(draining_, true)) return;
    for (const auto& [id, entry] : connections_) entry.connection->Drain();
  }

  void TerminateAll() {
    absl::MutexLock lock(&mu_);
    for (const auto& [id, entry] : connections_) entry.connection->TerminateByAdmin();
  }

  void AbortAll() {
    absl::MutexLock lock(&mu_);
    for (const auto& [id, entry] : connections_) entry.connection->Abort();
  }

  void ArmWatch() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_) {
    if (stopped_) return;
    watch_ = login_executor_->PostAfter(kWatchPeriodMs * kNsPerMs, [watched = watched_] {
      absl::MutexLock lock(&watched->mu);
      if (watched->impl != nullptr) watched->impl->Watch();
    });
  }

  void Watch() {
    absl::MutexLock lock(&mu_);
    for (auto& [id, entry] : connections_) {
      Connection& connection = *entry.connection;
      entry.age_ms += kWatchPeriodMs;
      if (!connection.started()) {
        if (entry.age_ms >= options_.startup_timeout_ms) connection.Abort();
        continue;
      }
      entry.login = {};
      if (entry.age_ms % kSilencePeriodMs == 0) {
        const bool silent = connection.PeerSilent(kSilencePeriodMs);
        entry.silent_periods = silent ? entry.silent_periods + 1 : 0;
        if (entry.silent_periods == kSilentPeriodsMax) connection.AbortVanished();
      }
      const uint64_t activity = connection.activity();
      const bool busy_since = activity % 2 == 1 && activity == entry.last_activity;
      if (busy_since) connection.CancelIfPeerClosed();
      entry.last_activity = activity;
    }
    gate_.Tick();
    session_limit_.ForgetRefused();
    ArmWatch();
  }

  // Outlives the server in a timer that fires while the server stops.
  struct Watched {
    absl::Mutex mu;  // taken before Impl::mu_
    Impl* impl ABSL_GUARDED_BY(mu);
  };

  const ServerOptions options_;
  AsioExecutor* const executor_;
  AsioExecutor* const login_executor_;
  sql::SessionFactory* const sessions_;
  tcp::Listener listener_;
  const ErrorClasses error_classes_;
  metrics::Counter* const refused_;
  metrics::Counter* const login_failures_;
  const SystemClock clock_;
  const ConnectionCounters counters_;
  SessionLimit session_limit_;
  ConnectionGate gate_;
  LineLimit login_lines_{"pgwire: refused logins"};
  LineLimit session_lines_{"pgwire: refused sessions"};
  LineLimit denial_lines_{"pgwire: denials"};
  const std::shared_ptr<Watched> watched_ = std::make_shared<Watched>();
  absl::Mutex mu_;                                              // taken before a Connection's own
  std::map<uint32_t, Entry> connections_ ABSL_GUARDED_BY(mu_);  // by process id
  uint32_t last_session_ ABSL_GUARDED_BY(mu_) = 0;
  TimerId watch_ ABSL_GUARDED_BY(mu_) = 0;
  bool draining_ ABSL_GUARDED_BY(mu_) = false;
  bool stopped_ ABSL_GUARDED_BY(mu_) = false;
  TaskScope scope_;
};

Server::Server(ServerOptions options, AsioExecutor* executor, sql::SessionFactory* sessions,
               metrics::Registry* registry)
    : impl_(std::make_unique<Impl>(std::move(options), executor, sessions, registry)) {}

Server::~Server() {
  Stop();
}

absl::Status Server::Start() {
  return impl_->Start();
}
uint16_t Server::port() const {
  return impl_->port();
}
int64_t Server::connections() const {
  return impl_->connections();
}
Task<void> Server::Drain(int64_t timeout_ms) {
  return impl_->Drain(timeout_ms);
}
void Server::Stop() {
  impl_->Stop();
}

}  // namespace steno::pgwire

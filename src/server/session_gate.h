// SessionGate: the sessions of a node that has yet to become part of a cluster. The SQL port is
// taken at the start, so that a port in use is found then; clients that come too early are told so
// (57P03), which drivers know as a reason to try again: that the node is starting, or, once it has
// found that it belongs to no cluster, what it waits for. Thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "auth/certificate.h"
#include "runtime/clock.h"
#include "server/services/local_root.h"
#include "sql/session/session.h"
#include "sql/types/errors.h"
#include "sql/types/sqlstate.h"

namespace steno::server {

class SessionGate final : public sql::SessionFactory {
 public:
  // `clock` outlives it.
  explicit SessionGate(const Clock* clock) : clock_(*clock) {}

  // From now on `sessions` opens them; it outlives the last.
  void Set(sql::SessionFactory* sessions) { sessions_.store(sessions, std::memory_order_release); }

  // The node waits to be initialized or to join.
  void SetWaiting() { waiting_.store(true, std::memory_order_release); }

  Task<sql::SqlResult<sql::LoginSecret>> FindSecret(std::string user) override {
    sql::SessionFactory* sessions = sessions_.load(std::memory_order_acquire);
    if (sessions == nullptr) co_return NotReady();
    sql::SqlResult<sql::LoginSecret> secret = co_await sessions->FindSecret(user);
    if (secret.has_value() && user == auth::kAdministrator) {
      absl::MutexLock lock(&mu_);
      root_ = {secret->why_not.empty() ? secret->verifier : "", clock_.WallUs()};
    }
    co_return secret;
  }
  // What the last login of root on any port has learned.
  ConfirmedPassword confirmed_root() const {
    absl::MutexLock lock(&mu_);
    return root_;
  }

  Task<sql::SqlResult<std::unique_ptr<sql::Session>>> Open(sql::SessionOptions options) override {
    sql::SessionFactory* sessions = sessions_.load(std::memory_order_acquire);
    if (sessions == nullptr) co_return NotReady();
    co_return co_await sessions->Open(std::move(options));
  }

  std::vector<std::pair<std::string, std::string>> ReportedSettings(
      const sql::Session& session) const override {
    return sessions_.load(std::memory_order_acquire)->ReportedSettings(session);
  }

  sql::SessionTotals Totals() const override {
    const sql::SessionFactory* const sessions = sessions_.load(std::memory_order_acquire);
    return sessions == nullptr ? sql::SessionTotals() : sessions->Totals();
  }
  uint32_t ProcessIdBase() const override {
    const sql::SessionFactory* const sessions = sessions_.load(std::memory_order_acquire);
    return sessions == nullptr ? 0 : sessions->ProcessIdBase();
  }
  void CancelByKey(int32_t process_id, uint32_t key) override {
    sql::SessionFactory* const sessions = sessions_.load(std::memory_order_acquire);
    if (sessions != nullptr) sessions->CancelByKey(process_id, key);
  }

 private:
  sql::SqlError NotReady() const {
    return sql::errors::Make(
        sql::sqlstate::kCannotConnectNow,
        waiting_.load(std::memory_order_acquire)
            ? "the node belongs to no cluster yet: run steno init, or check that the nodes it is "
              "to join are up"
            : "the node is starting");
  }

  const Clock& clock_;
  mutable absl::Mutex mu_;
  ConfirmedPassword root_ ABSL_GUARDED_BY(mu_);
  std::atomic<sql::SessionFactory*> sessions_ = nullptr;
  std::atomic<bool> waiting_ = false;
};

}  // namespace steno::server

#include "sim/upgrade.h"

#include <fmt/format.h>

#include <utility>

#include "sim/sql_connection.h"

namespace steno::sim {

void Upgrade::TryToFinalize() {
  // Each attempt has its own connection, because an earlier one may still be waiting.
  constexpr int kFirstClient = -100;
  if (is_finalized_ || scheduler_->now_ns() < next_attempt_ns_) return;
  next_attempt_ns_ = scheduler_->now_ns() + 500 * kNsPerMs;
  const int n = ++attempts_ % cluster_->size();
  if (!cluster_->running(n)) return;
  cluster_->SpawnClient(n, Finalize(cluster_->gateway(n, kFirstClient - attempts_).sql));
}

Task<void> Upgrade::Finalize(SqlConnection* sql) {
  const SqlAnswer answer = co_await sql->Run(
      fmt::format("ALTER SYSTEM SET {} = {}", kv::kFormat.name, kv::kFormat.highest));
  if (!answer.has_value() || std::exchange(is_finalized_, true)) co_return;
  ++cluster_->counters()[fmt::format("upgrades from format {}", cluster_->options().format)];
}

}  // namespace steno::sim

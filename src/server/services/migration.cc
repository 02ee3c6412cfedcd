#include "server/services/migration.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "kv/api/cluster_formats.h"
#include "kv/api/txn_retries.h"
#include "kv/store/messenger.h"
#include "sql/binder/upgrade/upgrade_definition.h"
#include "sql/catalog/upgrade/steps.h"

namespace steno::server {
namespace {

// Once it read the new format, such a node would drop the frames of all others.
std::optional<kv::NodeId> FindEarlierRelease(const store::Messenger& messenger) {
  for (const auto& [peer, status] : messenger.Peers()) {
    if (status.alive && !status.reads_newest_format) return peer;
  }
  return std::nullopt;
}

}  // namespace

bool Migration::is_pending() const {
  if (is_done_.load()) return false;
  if (!settings_->known()) return has_old_store_;
  return !kv::HasFormat(settings_->Get(kv::kFormat), kOldestServedFormat);
}

absl::Status Migration::CheckDone() const {
  if (!is_pending()) return absl::OkStatus();
  absl::MutexLock lock(&mu_);
  return absl::UnavailableError(
      absl::StrCat("the catalog of an earlier release has yet to be migrated",
                   obstacle_.empty() ? "" : ": ", obstacle_));
}

void Migration::NoteObstacle(std::string obstacle) {
  absl::MutexLock lock(&mu_);
  if (obstacle != obstacle_) LOG_WARN("upgrade: cannot migrate the catalog yet error={}", obstacle);
  obstacle_ = std::move(obstacle);
}

Task<void> Migration::Run(kv::Db* db, const store::Messenger* messenger) {
  constexpr int64_t kLookAgainNs = 100'000'000;
  constexpr int64_t kTryAgainNs = 1'000'000'000;
  while (!settings_->known()) co_await Sleep(kLookAgainNs);
  while (is_pending()) {
    if (const std::optional<kv::NodeId> peer = FindEarlierRelease(*messenger)) {
      NoteObstacle(absl::StrCat("node ", peer->value(), " runs an earlier release"));
      co_await Sleep(kLookAgainNs);
      continue;
    }
    std::function<Task<kv::KvResult<bool>>(kv::Txn*)> raise =
        std::bind_front(sql::RaiseFormatIfBelow, kOldestServedFormat, sql::UpgradeDefinitions);
    const kv::TxnOptions options{.label = "migration"};
    const kv::KvResult<bool> raised =
        co_await kv::RunInTxn<bool>(db, options, {.repeats_ambiguous = true}, std::move(raise));
    if (!raised.has_value()) {
      NoteObstacle(raised.error().message);
      co_await Sleep(kTryAgainNs);
    } else if (*raised) {
      LOG_INFO("upgrade: the catalog is migrated format={}", kv::kFormat.highest);
      settings_->Set(kv::kFormat, kv::kFormat.highest);
      break;
    } else {
      // Another attempt has committed, and the next read of the settings shows its format.
      co_await Sleep(kLookAgainNs);
    }
  }
  is_done_.store(true);
}

}  // namespace steno::server

#include "kv/txn/settings_watch.h"

#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"

namespace steno::txn {
namespace {

// Returns the raw timestamp of the oldest record, or 0.
Task<kv::KvResult<uint64_t>> ReadProtectedTime(kv::Txn* txn) {
  uint64_t oldest = 0;
  for (kv::Span rest = kv::keys::ProtectedTimes();;) {
    CO_ASSIGN_OR_RETURN(kv::ScanPage page, co_await txn->Scan(rest, {}));
    for (size_t i = 0; i < page.rows.rows.size(); ++i) {
      uint64_t raw = 0;
      if (!absl::SimpleAtoi(std::string(page.rows.value(i)), &raw)) {
        LOG_ERROR("settings: a corrupt protected time key={}",
                  kv::keys::PrettyKey(page.rows.key(i)));
      } else if (oldest == 0 || raw < oldest) {
        oldest = raw;
      }
    }
    if (!page.resume.has_value()) co_return oldest;
    rest.start = *std::move(page.resume);
  }
}

// If they cannot be read, the version still differs the next time.
Task<void> ReadGoalsIfChanged(kv::Txn* txn, std::string version, PublishedGoals* goals) {
  if (version == goals->version()) co_return;
  const kv::KvResult<kv::GetResult> read = co_await txn->Get(GoalsKey(), {});
  if (read.has_value() && !goals->Update(std::move(version), read->value.value_or(""))) {
    LOG_ERROR("settings: the placement goals are corrupt");
  }
}

Task<void> ReadSettings(kv::Db* db, WatchedCopies copies, const std::vector<WatchedKey>* others) {
  kv::ClusterSettings* const settings = copies.settings;
  std::vector<kv::Key> keys;
  keys.reserve(std::size(kv::kClusterSettings) + others->size() + 2);
  for (const kv::ClusterSetting* setting : kv::kClusterSettings) {
    keys.push_back(kv::keys::Setting(setting->name));
  }
  for (const WatchedKey& other : *others) keys.push_back(other.key);
  const size_t goals_version_at = keys.size();
  keys.push_back(GoalsVersionKey());
  keys.push_back(ReplicationFactorsKey());
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "settings", .read_only = true});
  const auto read = co_await txn->MultiGet(std::move(keys), {});
  kv::KvResult<uint64_t> protected_time = 0;
  if (read.has_value()) protected_time = co_await ReadProtectedTime(txn.get());
  const kv::Timestamp read_at = txn->read_timestamp();
  if (read.has_value() && protected_time.has_value()) {
    std::string version = (*read)[goals_version_at].value.value_or("");
    co_await ReadGoalsIfChanged(txn.get(), std::move(version), copies.goals);
  }
  co_await txn->Rollback();
  if (!read.has_value() || !protected_time.has_value()) co_return;
  settings->SetProtectedTime(*protected_time);
  for (const kv::ClusterSetting* setting : kv::kClusterSettings) {
    const std::optional<std::string>& text = (*read)[setting->index].value;
    if (setting->is_text()) {
      settings->SetText(*setting, text.value_or(std::string(setting->default_text)));
      continue;
    }
    int64_t value = setting->default_value;
    if (text.has_value() && !absl::SimpleAtoi(*text, &value)) {
      LOG_ERROR("settings: a damaged value name={}", setting->name);
      continue;
    }
    settings->Set(*setting, value);
  }
  if (!copies.factors->Update(read->back().value.value_or(""))) {
    LOG_ERROR("settings: the replication factors are corrupt");
  }
  size_t index = std::size(kv::kClusterSettings);
  for (const WatchedKey& other : *others) {
    if (other.on_read((*read)[index++].value.value_or(""), read_at)) continue;
    LOG_ERROR("settings: a corrupt value key={}", kv::keys::PrettyKey(other.key));
  }
  settings->SetReadAt(read_at);
  settings->SetKnown();
}

Task<void> Watch(kv::Db* db, WatchedCopies copies, std::vector<WatchedKey> others,
                 std::function<void()> then) {
  for (;;) {
    co_await ReadSettings(db, copies, &others);
    then();
    co_await Sleep(kSettingsWatchNs);
  }
}

}  // namespace

void WatchSettings(kv::Db* db, WatchedCopies copies, Executor* executor, TaskScope* scope,
                   std::vector<WatchedKey> others, std::function<void()> then) {
  scope->Spawn(executor, Watch(db, copies, std::move(others), std::move(then)));
}

}  // namespace steno::txn

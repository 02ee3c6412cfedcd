#include "kv/txn/settings_watch.h"

#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "base/log.h"
#include "kv/api/keys.h"

namespace steno::txn {
namespace {

Task<void> ReadSettings(kv::Db* db, kv::ClusterSettings* settings) {
  std::vector<kv::Key> keys;
  keys.reserve(std::size(kv::kClusterSettings));
  for (const kv::ClusterSetting* setting : kv::kClusterSettings) {
    keys.push_back(kv::keys::Setting(setting->name));
  }
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "settings", .read_only = true});
  const auto read = co_await txn->MultiGet(std::move(keys), {});
  co_await txn->Rollback();
  if (!read.has_value()) co_return;
  for (const kv::ClusterSetting* setting : kv::kClusterSettings) {
    const std::optional<std::string>& text = (*read)[setting->index].value;
    int64_t value = setting->default_value;
    if (text.has_value() && !absl::SimpleAtoi(*text, &value)) {
      LOG_ERROR("settings: a damaged value name={}", setting->name);
      continue;
    }
    settings->Set(*setting, value);
  }
  settings->SetKnown();
}

Task<void> Watch(kv::Db* db, kv::ClusterSettings* settings, std::function<void()> then) {
  for (;;) {
    co_await ReadSettings(db, settings);
    if (then) then();
    co_await Sleep(kSettingsWatchNs);
  }
}

}  // namespace

void WatchSettings(kv::Db* db, kv::ClusterSettings* settings, Executor* executor, TaskScope* scope,
                   std::function<void()> then) {
  scope->Spawn(executor, Watch(db, settings, std::move(then)));
}

}  // namespace steno::txn

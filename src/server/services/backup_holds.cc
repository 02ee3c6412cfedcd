#include "server/services/backup_holds.h"

#include <algorithm>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "kv/api/keys.h"
#include "kv/api/placement_records.h"
#include "sql/services/dropped_rows.h"

namespace steno::server {
namespace {

kv::Key HoldKeyOf(kv::Timestamp backup) {
  return kv::keys::Setting("backup_hold/" + std::to_string(backup.raw()));
}

// As for those who clear rows, text that is no number holds nothing.
int64_t HeldUntilUs(std::string_view text) {
  int64_t until_us = 0;
  return absl::SimpleAtoi(std::string(text), &until_us) ? until_us : 0;
}

}  // namespace

kv::Span BackupHolds() {
  return {kv::keys::Setting("backup_hold/"), kv::keys::Setting("backup_hold0")};
}

void RenewBackupHold(kv::Txn* txn, kv::Timestamp backup, int64_t until_us) {
  txn->Put(HoldKeyOf(backup), std::to_string(until_us));
  txn->Put(sql::BackupHoldKey(), std::to_string(until_us));
}

Task<kv::KvResult<bool>> ReleaseBackupHold(kv::Timestamp backup, int64_t now_us, kv::Txn* txn) {
  const kv::Key own = HoldKeyOf(backup);
  std::vector<kv::Key> ended;
  int64_t of_others_us = 0;
  std::function<void(kv::KeyView, std::string_view)> visit = [&](kv::KeyView key,
                                                                 std::string_view value) {
    const int64_t until_us = HeldUntilUs(value);
    if (key == own || until_us <= now_us) {
      ended.emplace_back(key);
    } else {
      of_others_us = std::max(of_others_us, until_us);
    }
  };
  const auto scanned = co_await kv::ScanAll(txn, BackupHolds(), std::move(visit));
  if (!scanned.has_value()) co_return scanned.error();
  for (kv::Key& key : ended) txn->Delete(std::move(key));
  txn->Put(sql::BackupHoldKey(), std::to_string(of_others_us));
  co_return true;
}

}  // namespace steno::server

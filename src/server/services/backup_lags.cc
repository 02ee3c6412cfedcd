#include "server/services/backup_lags.h"

#include <algorithm>
#include <functional>

#include "base/bytes.h"
#include "base/status_macros.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "kv/api/txn_retries.h"

namespace steno::server {
namespace {

constexpr int64_t kLagUnitUs = 1'000'000;

Task<kv::KvResult<bool>> WriteBackupLag(kv::Timestamp upto, kv::Timestamp settled, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const kv::GetResult read,
                      co_await txn->Get(BackupLags::Key(), {.lock = kv::LockStrength::kExclusive}));
  // Nodes report a corrupt record, and cannot use it.
  BackupLags lags = BackupLags::Decode(read.value.value_or("")).value_or(BackupLags());
  lags.Add(upto, settled);
  txn->Put(BackupLags::Key(), lags.Encode());
  co_return true;
}

}  // namespace

kv::Key BackupLags::Key() {
  return kv::keys::Setting("backup_lags");
}

std::optional<BackupLags> BackupLags::Decode(std::string_view bytes) {
  BackupLags decoded;
  for (ByteReader in(bytes); !in.empty();) {
    Lag& lag = decoded.lags_.emplace_back();
    if (!in.SignedVarint(&lag.upto_us) || !in.SignedVarint(&lag.seconds)) return std::nullopt;
  }
  return decoded;
}

std::string BackupLags::Encode() const {
  ByteWriter out;
  for (const Lag& lag : lags_) {
    out.SignedVarint(lag.upto_us);
    out.SignedVarint(lag.seconds);
  }
  return out.Take();
}

void BackupLags::Add(kv::Timestamp upto, kv::Timestamp settled) {
  const Lag added{upto.wall_us(), (upto.wall_us() - settled.wall_us()) / kLagUnitUs + 1};
  // Whole seconds keep the list short: most backups replace the one before.
  std::erase_if(lags_, [&](const Lag& lag) {
    return lag.upto_us < added.upto_us - kv::kGcTtl.highest * 1000 ||
           (lag.upto_us <= added.upto_us && lag.seconds <= added.seconds);
  });
  lags_.push_back(added);
}

int64_t BackupLags::LargestUs(int64_t since_us) const {
  int64_t seconds = 0;
  for (const Lag& lag : lags_) {
    if (lag.upto_us >= since_us) seconds = std::max(seconds, lag.seconds);
  }
  return seconds * kLagUnitUs;
}

Task<kv::KvResult<bool>> RecordBackupLag(kv::Db* db, kv::Timestamp upto, kv::Timestamp settled) {
  return kv::RunInTxn<bool>(db, {.label = "backup"}, {.repeats_ambiguous = true},
                            std::bind_front(WriteBackupLag, upto, settled));
}

}  // namespace steno::server

// Reads the settings of ALTER ROLE and ALTER DATABASE for a session that must not wait for a
// quorum. Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "runtime/task.h"
#include "sql/catalog/access/initial_settings.h"
#include "sql/session/state/services.h"

namespace steno::sql {

// Begins a read-only transaction for what a login reads before its session exists.
std::unique_ptr<kv::Txn> BeginStartup(kv::Db* db);

struct LoginSettings {
  InitialSettings settings;
  DatabaseLocale default_locale;  // a login to defaultdb reads nothing else of that database
};
Task<SqlResult<LoginSettings>> LoadLoginSettings(kv::Txn* txn);

class InitialSettingsReader {
 public:
  static constexpr int64_t kWaitNs = 300'000'000;

  // `services` outlives it.
  explicit InitialSettingsReader(const SessionServices* services) : services_(*services) {}

  // Returns nullopt if the read fails or takes longer than kWaitNs. A slow read continues: later
  // calls return nullopt at once while it runs, and its result afterwards.
  Task<std::optional<LoginSettings>> TryRead();

 private:
  const SessionServices& services_;
  std::optional<Promise<std::optional<LoginSettings>>> slow_read_;
};

}  // namespace steno::sql

#include "sql/session/state/lookups/initial_settings_reader.h"

#include <memory>
#include <utility>

#include "sql/catalog/objects/templates.h"

namespace steno::sql {
namespace {

using SettingsPromise = Promise<std::optional<LoginSettings>>;

Task<void> ReadInitialSettings(kv::Db* db, SettingsPromise read, Promise<bool> is_in_time) {
  const std::unique_ptr<kv::Txn> txn = BeginStartup(db);
  SqlResult<LoginSettings> settings = co_await LoadLoginSettings(txn.get());
  co_await txn->Rollback();
  std::optional<LoginSettings> found;
  if (settings.has_value()) found = *std::move(settings);
  read.Set(std::move(found));
  is_in_time.Set(true);
}

}  // namespace

Task<SqlResult<LoginSettings>> LoadLoginSettings(kv::Txn* txn) {
  LoginSettings read;
  CO_ASSIGN_OR_RETURN(read.settings, co_await LoadInitialSettings(txn, /*to_change=*/false));
  CO_ASSIGN_OR_RETURN(read.default_locale, co_await ReadDefaultLocale(txn));
  co_return read;
}

std::unique_ptr<kv::Txn> BeginStartup(kv::Db* db) {
  kv::TxnOptions options;
  options.label = "startup";
  options.read_only = true;
  return db->Begin(std::move(options));
}

Task<std::optional<LoginSettings>> InitialSettingsReader::TryRead() {
  if (slow_read_.has_value()) {
    if (!slow_read_->is_set()) co_return std::nullopt;
    std::optional<LoginSettings> found = co_await slow_read_->GetFuture();
    slow_read_.reset();
    if (found.has_value()) co_return found;
  }
  const SettingsPromise read;
  const Promise<bool> is_in_time;
  // A login has its own executor, and must not wait behind statements.
  Executor* const executor = co_await CurrentExecutor{};
  services_.scope->Start(executor, ReadInitialSettings(services_.db, read, is_in_time));
  const TimerId timer = executor->PostAfter(kWaitNs, [is_in_time] { is_in_time.Set(false); });
  const bool has_ended = co_await is_in_time.GetFuture();
  executor->CancelTimer(timer);
  if (has_ended) co_return co_await read.GetFuture();
  slow_read_ = read;
  co_return std::nullopt;
}

}  // namespace steno::sql

#include "sql/session/state/lookups/initial_settings_reader.h"

#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/errors.h"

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
  // Every login reads these, so they share one request, which a distant gateway answers itself.
  constexpr kv::GetOptions kRecurring = {.recurs = true};
  std::vector<kv::Key> keys = {InitialSettingsKey(), kv::keys::Descriptor(kDefaultDatabaseId)};
  const auto got = co_await txn->MultiGet(std::move(keys), kRecurring);
  if (!got.has_value()) co_return FromKvError(got.error());
  const std::optional<std::string>& record = got->front().value;
  std::optional<InitialSettings> settings = InitialSettings();
  if (record.has_value()) settings = InitialSettings::Decode(*record);
  if (!settings.has_value()) {
    co_return errors::DataCorrupted("the settings of roles and databases cannot be read");
  }
  const std::optional<Descriptor> stored = DecodeDescriptor(got->back().value.value_or(""));
  const auto* const database =
      stored.has_value() ? std::get_if<DatabaseDescriptor>(&*stored) : nullptr;
  if (database == nullptr) co_return errors::DataCorrupted("the catalog lacks defaultdb");
  co_return LoginSettings{.settings = *std::move(settings), .default_locale = database->locale};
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

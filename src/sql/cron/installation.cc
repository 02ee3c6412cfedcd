#include "sql/cron/installation.h"

#include <utility>

#include "base/status_macros.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/objects/cron_objects.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/types/errors.h"

namespace steno::sql::cron {
namespace {

Task<SqlResult<std::optional<std::string>>> ReadSetting(kv::Txn* txn, std::string_view name) {
  kv::KvResult<kv::GetResult> read = co_await txn->Get(kv::keys::Setting(name), {});
  if (!read.has_value()) co_return FromKvError(read.error());
  co_return std::move(read->value);
}

Task<SqlResult<DescriptorId>> FindMember(kv::Txn* txn, DescriptorId parent, std::string name) {
  CO_ASSIGN_OR_RETURN(const auto entry,
                      co_await Catalog::FindEntry(txn, parent, name, /*lock=*/false));
  if (!entry.has_value()) co_return errors::DataCorrupted("extension pg_cron lacks " + name);
  co_return entry->id;
}

}  // namespace

Task<SqlResult<std::optional<Installation>>> FindInstallation(kv::Txn* txn) {
  const std::optional<Installation> none;
  const Extension& extension = *FindExtension(kCronExtension);
  CO_ASSIGN_OR_RETURN(const auto marks, co_await ReadComments(txn, extension.oid));
  if (marks.empty()) co_return none;
  CO_ASSIGN_OR_RETURN(const auto chosen, co_await ReadSetting(txn, kv::kCronDatabase.name));
  Installation found;
  found.database_name = chosen.value_or(std::string(kv::kCronDatabase.default_text));
  CO_ASSIGN_OR_RETURN(const auto database,
                      co_await Catalog::FindDatabase(txn, found.database_name));
  if (!database.has_value() || !marks.contains(MarkOf(extension, database->id))) co_return none;
  found.database = database->id;
  CO_ASSIGN_OR_RETURN(const DescriptorId schema,
                      co_await FindMember(txn, database->id, kCronSchema));
  CO_ASSIGN_OR_RETURN(found.job_table, co_await FindMember(txn, schema, kCronJobTable));
  CO_ASSIGN_OR_RETURN(found.state_table, co_await FindMember(txn, schema, kCronStateTable));
  CO_ASSIGN_OR_RETURN(found.runs_table, co_await FindMember(txn, schema, "job_run_details"));
  CO_ASSIGN_OR_RETURN(found.run_sequence, co_await FindMember(txn, schema, "runid_seq"));
  co_return std::optional(std::move(found));
}

Task<SqlResult<bool>> ReadLaunchesJobs(kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const auto stored, co_await ReadSetting(txn, kv::kCronLaunch.name));
  co_return stored.value_or("1") == "1";
}

Task<kv::KvResult<bool>> PauseJobs(kv::Txn* txn) {
  const kv::Span marks = kv::keys::CommentsOn(FindExtension(kCronExtension)->oid);
  CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await txn->Scan(marks, {}));
  if (page.rows.rows.empty() && !page.resume.has_value()) co_return false;
  txn->Put(kv::keys::Setting(kv::kCronLaunch.name), "0");
  co_return true;
}

}  // namespace steno::sql::cron

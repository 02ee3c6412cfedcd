#include "sql/catalog/access/log_access.h"

#include <map>
#include <utility>

#include "kv/api/keys.h"
#include "kv/api/placement_records.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/table_codec.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Beside the records of coord/records.h.
kv::Key LogAccessKey(std::string_view log) {
  return kv::Key{kv::keys::kSystemPrefix, 'k', 'l'}.append(log);
}

SqlResult<LogAccess> DecodeLogAccess(std::string_view bytes) {
  std::optional<PlaceAccess> place = DecodePlace(bytes);
  if (!place.has_value() || !place->acl.has_value())
    return errors::DataCorrupted("the privileges on a log cannot be read");
  return LogAccess{place->owner, *std::move(place->acl)};
}

std::string EncodeLogAccess(const LogAccess& access) {
  return EncodePlace({.owner = access.owner, .acl = access.acl});
}

}  // namespace

kv::Span AllLogAccess() {
  kv::Span all{LogAccessKey(""), LogAccessKey("")};
  ++all.end.back();
  return all;
}

LogAccess NewLogAccess(DescriptorId owner) {
  return {owner, {AclItem{owner, owner, kLogPrivileges, 0}}};
}

Task<SqlResult<std::optional<LogAccess>>> ReadLogAccess(kv::Txn* txn, std::string log) {
  const auto stored = co_await txn->Get(LogAccessKey(log), kv::GetOptions());
  if (!stored.has_value()) co_return FromKvError(stored.error());
  if (stored->value.has_value()) {
    CO_ASSIGN_OR_RETURN(LogAccess access, DecodeLogAccess(*stored->value));
    co_return std::optional(std::move(access));
  }
  const Row name = {Datum::String(log)};
  kv::Span entries = EntriesWith(*LogTable(), LogTable()->primary(), name, 1);
  const auto page = co_await txn->Scan(std::move(entries), {.max_rows = 1});
  if (!page.has_value()) co_return FromKvError(page.error());
  if (page->rows.rows.empty()) co_return std::optional<LogAccess>();
  LogAccess open = NewLogAccess(kRootRoleId);
  open.acl.push_back({kPublicRole, kRootRoleId, kLogPrivileges, 0});
  open.has_record = false;
  co_return std::optional(std::move(open));
}

void PutLogAccess(kv::Txn* txn, std::string_view log, const LogAccess& access) {
  txn->Put(LogAccessKey(log), EncodeLogAccess(access));
}

Task<SqlStatus> ChangeEachLogAccess(kv::Txn* txn, std::function<SqlStatus(LogAccess*)> change) {
  std::map<kv::Key, std::string> records;
  std::function<void(kv::KeyView, std::string_view)> keep =
      [&records](kv::KeyView key, std::string_view bytes) { records.emplace(key, bytes); };
  const auto scanned = co_await kv::ScanAll(txn, AllLogAccess(), std::move(keep));
  if (!scanned.has_value()) co_return FromKvError(scanned.error());
  for (const auto& [key, bytes] : records) {
    CO_ASSIGN_OR_RETURN(const LogAccess before, DecodeLogAccess(bytes));
    LogAccess access = before;
    CO_RETURN_IF_ERROR(change(&access));
    if (access != before) txn->Put(key, EncodeLogAccess(access));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql

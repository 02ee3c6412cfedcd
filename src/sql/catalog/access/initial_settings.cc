#include "sql/catalog/access/initial_settings.h"

#include "absl/strings/ascii.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/record_bytes.h"
#include "sql/catalog/upgrade/old_spellings.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr uint8_t kVersion = 1;

// Audit settings are stored with a colon: see IsUntrustedAuditSetting.
constexpr char kAuditPrefix[] = "pgaudit.";
constexpr char kStoredAuditPrefix[] = "pgaudit:";
constexpr size_t kAuditSeparatorAt = sizeof(kAuditPrefix) - 2;

std::string StoredSettingName(std::string name) {
  if (name.starts_with(kAuditPrefix)) name[kAuditSeparatorAt] = ':';
  return name;
}

}  // namespace

InitialSettings::Values InitialSettings::For(DescriptorId role, DescriptorId database) const {
  Values values;
  for (const Whom& whom : {Whom{0, 0}, Whom{0, database}, Whom{role, 0}, Whom{role, database}}) {
    const auto it = all.find(whom);
    if (it == all.end()) continue;
    for (const auto& [name, value] : it->second) {
      // The names of custom settings are stored as written, but their case does not count.
      values[name.find('.') == std::string::npos ? name : absl::AsciiStrToLower(name)] = value;
    }
  }
  return values;
}

std::string InitialSettings::Encode() const {
  RecordWriter w;
  w.U8(kVersion);
  w.Varint(all.size());
  for (const auto& [whom, values] : all) {
    w.Varint(whom.role);
    w.Varint(whom.database);
    w.Varint(values.size());
    for (const auto& [name, value] : values) {
      w.String(StoredSettingName(name));
      w.String(value);
    }
  }
  return w.Take();
}

std::optional<InitialSettings> InitialSettings::Decode(std::string_view bytes) {
  RecordReader r(bytes);
  r.Require(r.U8() == kVersion);
  InitialSettings settings;
  (void)r.List([&] {
    Whom whom;
    whom.role = r.Id();
    whom.database = r.Id();
    Values& values = settings.all[whom];
    (void)r.List([&] {
      std::string name = r.String();
      std::string value = r.String();
      if (whom != Whom() && IsUntrustedAuditSetting(name)) return true;
      if (name.starts_with(kStoredAuditPrefix)) name[kAuditSeparatorAt] = '.';
      values[name] = std::move(value);
      return true;
    });
    return true;
  });
  if (!r.AtEnd()) return std::nullopt;
  return settings;
}

kv::Key InitialSettingsKey() {
  return kv::keys::InitialSettings();
}

Task<SqlResult<InitialSettings>> LoadInitialSettings(kv::Txn* txn, bool to_change) {
  kv::GetOptions options = {.recurs = true};
  if (to_change) options.lock = kv::LockStrength::kExclusive;
  // MultiGet, so that the caller can take the read back with Txn::Use.
  std::vector<kv::Key> keys = {InitialSettingsKey()};
  const auto got = co_await txn->MultiGet(std::move(keys), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  const std::optional<std::string>& record = got->front().value;
  if (!record.has_value()) co_return InitialSettings();
  std::optional<InitialSettings> settings = InitialSettings::Decode(*record);
  if (!settings.has_value()) {
    co_return errors::DataCorrupted("the settings of roles and databases cannot be read");
  }
  co_return *std::move(settings);
}

void PutInitialSettings(kv::Txn* txn, const InitialSettings& settings) {
  if (settings.all.empty()) return txn->Delete(InitialSettingsKey());
  txn->Put(InitialSettingsKey(), settings.Encode());
}

Task<SqlStatus> DropInitialSettings(kv::Txn* txn, DescriptorId of) {
  CO_ASSIGN_OR_RETURN(InitialSettings settings,
                      co_await LoadInitialSettings(txn, /*to_change=*/true));
  const size_t dropped = std::erase_if(settings.all, [of](const auto& entry) {
    return entry.first.role == of || entry.first.database == of;
  });
  if (dropped > 0) PutInitialSettings(txn, settings);
  co_return SqlStatus();
}

}  // namespace steno::sql

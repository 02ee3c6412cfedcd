#include "sql/catalog/upgrade/name_formats.h"

#include <cstdint>
#include <utility>
#include <variant>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

CommentedObject NameRecordOf(const NamedObject& object) {
  return {object.id, CommentedObject::Part::kNameFormat, object.overload};
}

kv::Key NameRecordKey(const NamedObject& object) {
  return catalog_records::CommentKey(NameRecordOf(object));
}

kv::Span AllNameEntries() {
  return {kv::keys::NamespaceOf(0).start, kv::keys::NamespaceOf(UINT32_MAX).end};
}

std::optional<ClusterFormat> ParseClusterFormat(std::string_view text) {
  int64_t number = 0;
  if (!absl::SimpleAtoi(std::string(text), &number)) return std::nullopt;
  return static_cast<ClusterFormat>(number);
}

std::string ClusterFormatText(ClusterFormat format) {
  return std::to_string(static_cast<int64_t>(format));
}

// The version of steno.format is the time when the cluster was created or finalized. A
// transaction's own write has no version, and the restore of an older backup writes both keys.
ClusterFormat FormatByVersions(ClusterFormat format, kv::Timestamp format_at,
                               kv::Timestamp named_at) {
  const bool is_older = !named_at.empty() && named_at <= format_at;
  return static_cast<ClusterFormat>(static_cast<int64_t>(format) - (is_older ? 1 : 0));
}

}  // namespace

NamedObject NamedObjectOf(const Relation& object, DescriptorId overload) {
  const DescriptorId id = IdOf(object);
  const DescriptorId row_of = RelationOfRowType(id);
  NamedObject named{row_of != 0 ? row_of : id, overload,
                    kv::keys::Namespace(SchemaOf(object), NameOf(object))};
  // Overloads share a name, and the first got it first. Those of other owners are known to be old
  // only if no overload has been added or changed since.
  const RoutinePtr all = AsRoutine(object);
  const Routine* const routine = all == nullptr ? nullptr : all->Find(overload);
  if (routine != nullptr && routine->owner != all->routines.front().owner) {
    named.dated_by = kv::keys::Descriptor(id);
  }
  return named;
}

Task<SqlResult<ClusterFormat>> ReadNameFormat(kv::Txn* txn, NamedObject object) {
  // The first of these that exists decides.
  std::vector<kv::Key> keys = {NameRecordKey(object), NameRecordKey(NamedObject()),
                               kv::keys::Setting(kv::kFormat.name), object.dated_by};
  constexpr size_t kSetting = 2;
  const auto read = co_await txn->MultiGet(std::move(keys), kv::GetOptions());
  if (!read.has_value()) co_return FromKvError(read.error());
  for (size_t i = 0; i <= kSetting; ++i) {
    const kv::GetResult& stored = (*read)[i];
    if (!stored.value.has_value()) continue;
    const std::optional<ClusterFormat> format = ParseClusterFormat(*stored.value);
    if (!format.has_value()) co_return errors::DataCorrupted("a stored format is not a number");
    if (i < kSetting) co_return *format;
    co_return FormatByVersions(*format, stored.version, read->back().version);
  }
  co_return ClusterFormat::kFirst;
}

void ForgetOldNames(kv::Txn* txn, const Relation& before, const Relation& after) {
  const bool is_renamed = NameOf(before) != NameOf(after) || SchemaOf(before) != SchemaOf(after);
  const RoutinePtr overloads = AsRoutine(before);
  if (overloads == nullptr) {
    if (is_renamed) txn->Delete(NameRecordKey({.id = IdOf(before)}));
    return;
  }
  for (const Routine& routine : overloads->routines) {
    if (is_renamed || AsRoutine(after)->Find(routine.oid) == nullptr) {
      txn->Delete(NameRecordKey({.id = overloads->id, .overload = routine.oid}));
    }
  }
}

kv::Write NewNamesFormatWrite(ClusterFormat format) {
  return {NameRecordKey(NamedObject()), ClusterFormatText(format)};
}

void NameFormats::Take(kv::KeyView key, std::string_view value, kv::Timestamp version) {
  if (key == kv::keys::Setting(kv::kFormat.name)) {
    format_ = ParseClusterFormat(value).value_or(kNewestFormat);
    format_at_ = version;
  } else if (key == NameRecordKey(NamedObject())) {
    of_new_names_ = ParseClusterFormat(value).value_or(kNewestFormat);
  } else if (kv::keys::Descriptors().Contains(key)) {
    TakeDescriptor(value);
    versions_.emplace(key, version);
  } else if (AllNameEntries().Contains(key) || kv::keys::Comments().Contains(key)) {
    versions_.emplace(key, version);
  }
}

void NameFormats::TakeDescriptor(std::string_view value) {
  std::optional<Descriptor> descriptor = DecodeDescriptor(value);
  if (!descriptor.has_value()) return;  // no statement can use its name either
  const std::optional<Relation> object = RelationOf(*std::move(descriptor));
  if (!object.has_value()) return;
  if (const RoutinePtr all = AsRoutine(*object)) {
    for (const Routine& routine : all->routines) {
      objects_.push_back(NamedObjectOf(*object, routine.oid));
    }
  } else if (AsType(*object) != nullptr || TypeByName(NameOf(*object)).has_value()) {
    // Other relations compete only by their row types. If a later release adds a type of such a
    // name, its upgrade finds the name older than its own format.
    objects_.push_back(NamedObjectOf(*object, 0));
  }
}

Task<kv::KvResult<bool>> NameFormats::TakeAll(kv::Txn* txn) {
  const kv::Key setting = kv::keys::Setting(kv::kFormat.name);
  CO_ASSIGN_OR_RETURN(const kv::GetResult format, co_await txn->Get(setting, {}));
  if (format.value.has_value()) Take(setting, *format.value, format.version);
  std::vector<kv::Span> spans = {kv::keys::Comments(), kv::keys::Descriptors(), AllNameEntries()};
  for (kv::Span& span : spans) {
    for (;;) {
      CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await txn->Scan(span, kv::ScanOptions()));
      for (size_t i = 0; i < page.rows.rows.size(); ++i) {
        Take(page.rows.key(i), page.rows.value(i), page.rows.rows[i].version);
      }
      if (!page.resume.has_value()) break;
      span.start = *page.resume;
    }
  }
  co_return true;
}

ClusterFormat NameFormats::FormatOf(const NamedObject& object) const {
  if (of_new_names_.has_value()) return *of_new_names_;
  const auto named = versions_.find(object.dated_by);
  return named == versions_.end() ? format_ : FormatByVersions(format_, format_at_, named->second);
}

bool NameFormats::IsOlder(const NamedObject& object, ClusterFormat format) const {
  return !versions_.contains(NameRecordKey(object)) && FormatOf(object) < format;
}

void NameFormats::Record(ClusterFormat format, kv::Txn* txn) const {
  for (const NamedObject& object : objects_) {
    if (!IsOlder(object, format)) continue;
    txn->Put(NameRecordKey(object), ClusterFormatText(FormatOf(object)));
  }
  txn->Put(NameRecordKey(NamedObject()), ClusterFormatText(format));
}

}  // namespace steno::sql

// The names and entries of the namespace as bytes.
#include "sql/catalog/descriptor.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/record_bytes.h"

namespace steno::sql {
namespace {

constexpr uint8_t kEntryVersion = 1;
constexpr char kCollationPrefix = '\xfe';

}  // namespace

std::string RoutineKey(std::string_view name) {
  return kRoutinePrefix + std::string(name);
}

std::string CollationKey(std::string_view name) {
  return kCollationPrefix + std::string(name);
}

std::string_view NameInKey(std::string_view key) {
  const bool has_prefix =
      key.starts_with(kRoutinePrefix) || key.starts_with(kCollationPrefix) || IsDefinitionKey(key);
  return key.substr(has_prefix ? 1 : 0);
}

NamespaceEntry NamespaceEntryOf(const Relation& relation) {
  using enum NamespaceEntry::Kind;
  // In the order of the variant. An entry has the kind of record that the object is stored in.
  constexpr NamespaceEntry::Kind kKinds[] = {kTable, kSequence, kView, kType, kRoutine, kType};
  static_assert(std::size(kKinds) == std::variant_size_v<Relation>);
  return {kKinds[relation.index()], IdOf(relation), 0};
}

std::string EncodeNamespaceEntry(const NamespaceEntry& entry) {
  RecordWriter w;
  w.U8(kEntryVersion);
  w.U8(static_cast<uint8_t>(entry.kind));
  w.Varint(entry.id);
  w.Varint(entry.index_oid);
  return w.Take();
}

std::optional<NamespaceEntry> DecodeNamespaceEntry(std::string_view bytes) {
  RecordReader r(bytes);
  if (r.U8() != kEntryVersion) return std::nullopt;
  NamespaceEntry entry;
  const uint8_t kind = r.U8();
  if (kind > static_cast<uint8_t>(NamespaceEntry::Kind::kRoutine)) return std::nullopt;
  entry.kind = static_cast<NamespaceEntry::Kind>(kind);
  entry.id = r.Id();
  entry.index_oid = r.Id();
  if (!r.AtEnd()) return std::nullopt;
  return entry;
}

}  // namespace steno::sql

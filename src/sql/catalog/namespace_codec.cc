// The names and entries of the namespace as bytes.
#include "sql/catalog/descriptor.h"
#include "sql/catalog/record_bytes.h"

namespace steno::sql {
namespace {

constexpr uint8_t kEntryVersion = 1;
constexpr char kRoutinePrefix = '\xff';
constexpr char kCollationPrefix = '\xfe';
// In the order of DefinitionClass.
constexpr std::string_view kDefinitionPrefixes = "\xfd\xfc\xfb\xfa\xf9";
static_assert(kDefinitionPrefixes.size() == std::variant_size_v<DefinitionDetails>);

}  // namespace

std::string RoutineKey(std::string_view name) {
  return kRoutinePrefix + std::string(name);
}

std::string CollationKey(std::string_view name) {
  return kCollationPrefix + std::string(name);
}

std::string DefinitionKey(DefinitionClass of, std::string_view name) {
  return kDefinitionPrefixes[static_cast<size_t>(of)] + std::string(name);
}

std::optional<DefinitionClass> ClassOfDefinitionKey(std::string_view key) {
  const size_t found = kDefinitionPrefixes.find_first_of(key.substr(0, 1));
  if (found == std::string_view::npos) return std::nullopt;
  return static_cast<DefinitionClass>(found);
}

std::string_view NameInKey(std::string_view key) {
  const bool has_prefix = key.starts_with(kRoutinePrefix) || key.starts_with(kCollationPrefix) ||
                          ClassOfDefinitionKey(key).has_value();
  return key.substr(has_prefix ? 1 : 0);
}

NamespaceEntry NamespaceEntryOf(const Relation& relation) {
  using enum NamespaceEntry::Kind;
  // In the order of the variant. An entry has the kind of record that the object is stored in.
  constexpr NamespaceEntry::Kind kKinds[] = {kTable,   kSequence, kView,   kType,
                                             kRoutine, kType,     kRoutine};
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

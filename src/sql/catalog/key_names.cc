#include "sql/catalog/key_names.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "base/encoding.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/table_codec.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

constexpr std::string_view kPrefix = "/table/";
constexpr std::string_view kKeyEnd = "; blocked by ";
// A key's values are cut here in errors, which people have to read.
constexpr size_t kValuesBytesMax = 128;

// ", key (id)=(12)", or nothing where that would say nothing.
std::string DescribeColumns(const TableDescriptor& table, const IndexDescriptor& index,
                            std::string_view encoded) {
  Row row(table.columns.size());
  for (const IndexColumn& part : index.columns) {
    const int ordinal = table.OrdinalOf(part.column_id);
    if (ordinal < 0) return "";
    const auto at = static_cast<size_t>(ordinal);
    if (table.columns[at].hidden) return "";
    if (!DecodeKeyColumn(table.KeyTypeAt(ordinal), part.descending, &encoded, &row[at])) return "";
  }
  const KeyDescription key = DescribeKey(table, index, row);
  if (key.values.size() > kValuesBytesMax) return "";
  return ", key (" + key.columns + ")=(" + key.values + ")";
}

// The parts of a key without its prefix: "16666/1/\x01\x80".
std::vector<std::string> PartsOf(std::string_view key) {
  return absl::StrSplit(absl::string_view(key.data(), key.size()), absl::MaxSplits('/', 2));
}

TablePtr TableOf(const std::vector<std::string>& parts, const TableById& tables) {
  DescriptorId table_id = 0;
  const std::string without_tablespace = parts[0].substr(0, parts[0].find('@'));
  return absl::SimpleAtoi(without_tablespace, &table_id) ? tables(table_id) : nullptr;
}

// Empty: nothing is known of it.
std::string Describe(std::string_view key, const TableById& tables) {
  const std::vector<std::string> parts = PartsOf(key);
  uint32_t index_id = 0;
  const TablePtr table = TableOf(parts, tables);
  if (table == nullptr) return "";
  std::string out = "table \"" + table->name + "\"";
  std::string encoded;
  if (parts.size() < 3 || !absl::SimpleAtoi(parts[1], &index_id)) return out;
  const IndexDescriptor* index = table->FindIndex(index_id);
  if (index == nullptr || !absl::CUnescape(parts[2], &encoded)) return out;
  return out + DescribeColumns(*table, *index, encoded);
}

// Returns the id that follows the two bytes of a catalog key's kind, and leaves the rest in *key.
std::optional<DescriptorId> TakeLeadingId(kv::KeyView* key) {
  constexpr size_t kKindBytes = 2;
  uint64_t id = 0;
  key->remove_prefix(std::min(kKindBytes, key->size()));
  if (!DecodeUint64(key, &id)) return std::nullopt;
  return static_cast<DescriptorId>(id);
}

std::string DescribeObject(DescriptorId id, const RelationById& relations, const Roles* roles) {
  if (const std::optional<Relation> relation = relations(id)) {
    return std::string(KindOf(*relation)) + " \"" + std::string(NameInKey(NameOf(*relation))) +
           "\"";
  }
  if (roles != nullptr && roles->Find(id) != nullptr) return "role \"" + roles->NameOf(id) + "\"";
  return "the object with OID " + std::to_string(id);
}

std::string DescribeAccess(char kind, uint64_t id, const RelationById& relations,
                           const Roles* roles) {
  const std::optional<DescriptorId> subject = catalog_records::SubjectOfVersion(kind, id);
  if (kind == catalog_records::kRolesVersion && !subject.has_value()) return "roles or privileges";
  if (subject.has_value() && (roles == nullptr || roles->stored().places.contains(*subject))) {
    return "the privileges on this database or one of its schemas";
  }
  const std::string object =
      DescribeObject(subject.value_or(static_cast<DescriptorId>(id)), relations, roles);
  if (kind == catalog_records::kRole) return object;
  if (kind == catalog_records::kDefaultsOf) return "the default privileges of " + object;
  return "the privileges of " + object;
}

}  // namespace

std::optional<DescriptorId> ObjectOfCatalogKey(kv::KeyView key) {
  char kind = 0;
  uint64_t id = 0;
  kv::keys::DependentId dependent;
  if (kv::keys::DecodeAccess(key, &kind, &id)) {
    if (kind != catalog_records::kRelation) return std::nullopt;
    return static_cast<DescriptorId>(id);
  }
  const bool has_object = kv::keys::Descriptors().Contains(key) ||
                          kv::keys::Comments().Contains(key) ||
                          kv::keys::DecodeDependent(key, &dependent);
  return has_object ? TakeLeadingId(&key) : std::nullopt;
}

std::string DescribeCatalogKey(kv::KeyView key, const RelationById& relations, const Roles* roles) {
  char kind = 0;
  uint64_t id = 0;
  if (kv::keys::DecodeAccess(key, &kind, &id)) return DescribeAccess(kind, id, relations, roles);
  if (const std::optional<DescriptorId> object = ObjectOfCatalogKey(key)) {
    const char* const part = kv::keys::Descriptors().Contains(key) ? "the definition of "
                             : kv::keys::Comments().Contains(key)  ? "a comment on "
                                                                   : "what depends on ";
    return part + DescribeObject(*object, relations, roles);
  }
  std::string name;
  if (!TakeLeadingId(&key).has_value() || !DecodeBytes(&key, &name)) return "the catalog";
  return "what the name \"" + std::string(NameInKey(name)) + "\" refers to";
}

TablePtr TableOfKey(std::string_view key, const TableById& tables) {
  if (!key.starts_with(kPrefix)) return nullptr;
  return TableOf(PartsOf(key.substr(kPrefix.size())), tables);
}

std::string WithoutKeyValues(std::string_view text) {
  std::string out;
  for (;;) {
    const size_t begin = text.find(kPrefix);
    if (begin == std::string_view::npos) return out.append(text);
    const size_t line = std::min(text.size(), text.find('\n', begin));
    const size_t table = std::min(line, text.find('/', begin + kPrefix.size()));
    out.append(text.substr(0, table));
    // A value may look like the key's end: the last one is it.
    const size_t end = text.substr(0, line).rfind(kKeyEnd);
    text.remove_prefix(end == std::string_view::npos || end < table ? line : end);
  }
}

std::string WithTableNames(std::string_view text, const TableById& tables) {
  std::string out;
  for (;;) {
    const size_t begin = text.find(kPrefix);
    if (begin == std::string_view::npos) return out.append(text);
    const size_t end = std::min({text.size(), text.find('\n', begin), text.find(kKeyEnd, begin)});
    const std::string_view key = text.substr(begin, end - begin);
    const std::string name = Describe(key.substr(kPrefix.size()), tables);
    out.append(text.substr(0, begin)).append(name.empty() ? key : name);
    text.remove_prefix(end);
  }
}

}  // namespace steno::sql

#include "server/services/key_naming.h"

#include <memory>
#include <optional>
#include <variant>

#include "kv/api/keys.h"
#include "kv/mvcc/mvcc.h"
#include "sql/catalog/describe/border_names.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/parser/parser.h"

namespace steno::server {
namespace {

// A record that cannot be read only costs a name.
std::optional<std::string> ReadLocalRecord(const storage::Reader& store, const kv::Key& key) {
  const auto got = mvcc::Get(store, key, {.ts = kv::Timestamp::Max(), .uncertainty_limit = {}});
  const auto* const reply = got.ok() ? std::get_if<kv::GetReply>(&*got) : nullptr;
  if (reply == nullptr || !reply->value.has_value()) return std::nullopt;
  return std::string(*reply->value);
}

std::string LocalTablespaceName(const storage::Reader& store, const kv::Key& key) {
  const auto tablespace = sql::DecodeTablespace(ReadLocalRecord(store, key).value_or(""));
  return tablespace.has_value() ? tablespace->name : "";
}

template <typename T>
std::optional<T> ReadLocalDescriptor(const storage::Reader& store, sql::DescriptorId id) {
  const std::optional<std::string> record = ReadLocalRecord(store, kv::keys::Descriptor(id));
  if (!record.has_value()) return std::nullopt;
  const std::optional<sql::Descriptor> descriptor = sql::DecodeDescriptor(*record);
  if (!descriptor.has_value() || !std::holds_alternative<T>(*descriptor)) return std::nullopt;
  return std::get<T>(*descriptor);
}

// As `steno restore --table` takes it: without the default database and its schema "public".
std::string ShortestNameOf(const storage::Reader& store, const sql::TableDescriptor& table) {
  std::string name = sql::QuoteIdentifier(table.name);
  const bool in_default = table.database_id == sql::kDefaultDatabaseId;
  if (in_default && table.schema_id == sql::kPublicSchemaId) return name;
  const auto schema = ReadLocalDescriptor<sql::SchemaDescriptor>(store, table.schema_id);
  name = sql::QuoteIdentifier(schema.has_value() ? schema->name : "public") + "." + name;
  const auto database = ReadLocalDescriptor<sql::DatabaseDescriptor>(store, table.database_id);
  if (in_default || !database.has_value()) return name;
  return sql::QuoteIdentifier(database->name) + "." + name;
}

}  // namespace

std::vector<std::string> NameKeysLocally(const storage::Reader& store,
                                         const std::vector<kv::Key>& keys) {
  bool is_known = false;
  const sql::NamedTableById find = [&](sql::DescriptorId id) -> std::optional<sql::NamedTable> {
    const auto table = ReadLocalDescriptor<sql::TableDescriptor>(store, id);
    if (!table.has_value()) return std::nullopt;
    is_known = true;
    return sql::NamedTable{std::make_shared<const sql::TableDescriptor>(*table),
                           ShortestNameOf(store, *table)};
  };
  std::vector<std::string> names;
  names.reserve(keys.size());
  const kv::Span tablespaces = {kv::keys::Access(sql::kTablespaceKind, 0),
                                kv::keys::Access(sql::kTablespaceKind, UINT64_MAX)};
  for (const kv::Key& key : keys) {
    if (tablespaces.Contains(key)) {
      names.push_back(LocalTablespaceName(store, key));
      continue;
    }
    is_known = false;
    const std::string name = sql::BorderName(key, find, sql::FormatSettings::Default());
    names.push_back(is_known ? name : "");
  }
  return names;
}

}  // namespace steno::server

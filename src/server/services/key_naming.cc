#include "server/services/key_naming.h"

#include <memory>
#include <optional>
#include <variant>

#include "kv/api/keys.h"
#include "kv/mvcc/mvcc.h"
#include "sql/catalog/describe/border_names.h"
#include "sql/parser/parser.h"

namespace steno::server {
namespace {

// A descriptor that cannot be read only costs a name.
template <typename T>
std::optional<T> ReadLocalDescriptor(const storage::Reader& store, sql::DescriptorId id) {
  const auto got = mvcc::Get(store, kv::keys::Descriptor(id),
                             {.ts = kv::Timestamp::Max(), .uncertainty_limit = {}});
  const auto* const reply = got.ok() ? std::get_if<kv::GetReply>(&*got) : nullptr;
  if (reply == nullptr || !reply->value.has_value()) return std::nullopt;
  const std::optional<sql::Descriptor> descriptor = sql::DecodeDescriptor(*reply->value);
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
  for (const kv::Key& key : keys) {
    is_known = false;
    const std::string name = sql::BorderName(key, find, sql::FormatSettings::Default());
    names.push_back(is_known ? name : "");
  }
  return names;
}

}  // namespace steno::server

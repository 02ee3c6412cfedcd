#include "sql/catalog/bootstrap.h"

#include <string>
#include <utility>

#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/upgrade/name_formats.h"

namespace steno::sql {
namespace {

void AddDatabase(const DatabaseDescriptor& database, DescriptorId public_schema_id,
                 std::vector<kv::Write>* writes) {
  using Kind = NamespaceEntry::Kind;
  const SchemaDescriptor schema{public_schema_id, database.id, "public"};
  writes->push_back({kv::keys::Namespace(0, database.name),
                     EncodeNamespaceEntry({Kind::kDatabase, database.id, 0})});
  writes->push_back({kv::keys::Namespace(database.id, schema.name),
                     EncodeNamespaceEntry({Kind::kSchema, schema.id, 0})});
  writes->push_back({kv::keys::Descriptor(database.id), EncodeDescriptor(database)});
  writes->push_back({kv::keys::Descriptor(schema.id), EncodeDescriptor(schema)});
}

}  // namespace

std::vector<kv::Write> BootstrapWrites(const std::string& root_password,
                                       const DatabaseLocale& locale) {
  std::vector<kv::Write> writes;
  AddDatabase({.id = kDefaultDatabaseId, .name = kDefaultDatabase, .locale = locale},
              kPublicSchemaId, &writes);
  AddDatabase({.id = kPostgresDatabaseId, .name = kPostgresDatabase, .locale = locale},
              kPostgresPublicSchemaId, &writes);
  writes.push_back({kv::keys::Setting(kv::kFormat.name), std::to_string(kv::kFormat.highest)});
  writes.push_back(NewNamesFormatWrite(kNewestFormat));
  if (!root_password.empty()) {
    RoleDescriptor root = *Roles(StoredRoles()).Find(kRootRoleId);
    root.password = root_password;
    for (kv::Write& write : FirstRoleWrites(root)) writes.push_back(std::move(write));
  }
  return writes;
}

}  // namespace steno::sql

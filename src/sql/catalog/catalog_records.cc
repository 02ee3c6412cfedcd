#include "sql/catalog/catalog_records.h"

#include <string>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/access/builtin_access.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/replication/leading_entries.h"
#include "sql/catalog/replication/publications.h"
#include "sql/types/errors.h"

namespace steno::sql::catalog_records {

SqlError Damaged(std::string_view what, uint64_t id) {
  return errors::DataCorrupted(std::string(what) + " " + std::to_string(id) +
                               " of the catalog cannot be read");
}

SqlStatus AddRoleRecord(char kind, uint64_t id, std::string_view bytes, StoredRoles* stored) {
  if (kind == kRolesVersion) {
    if (id == 0) stored->secret = bytes;
    return {};
  }
  if (kind == kRole) {
    auto role = DecodeRole(bytes);
    if (!role.has_value()) return Damaged("role", id);
    stored->roles.push_back(*std::move(role));
  } else if (kind == kBuiltinsOf) {
    std::optional<BuiltinAcls> acls = DecodeBuiltinAcls(bytes);
    if (!acls.has_value()) return Damaged("privileges on the built-in objects of database", id);
    stored->builtins[static_cast<DescriptorId>(id)] =
        std::make_shared<const BuiltinAccess>(*std::move(acls));
  } else if (kind == kPlace) {
    auto place = DecodePlace(bytes);
    if (!place.has_value()) return Damaged("privileges on", id);
    stored->places[static_cast<DescriptorId>(id)] = *std::move(place);
  } else {
    const auto defaults = DecodeDefaults(bytes);
    if (!defaults.has_value()) return Damaged("default privileges of role", id);
    stored->defaults.insert(stored->defaults.end(), defaults->begin(), defaults->end());
  }
  return {};
}

constexpr uint64_t kFirstPrivilegeVersion = uint64_t{1} << 32;

kv::Key PrivilegeVersionKey(DescriptorId subject) {
  return kv::keys::Access(kRolesVersion, kFirstPrivilegeVersion + subject);
}

std::optional<DescriptorId> SubjectOfVersion(char kind, uint64_t id) {
  if (kind != kRolesVersion || id < kFirstPrivilegeVersion) return std::nullopt;
  return static_cast<DescriptorId>(id - kFirstPrivilegeVersion);
}

// A part in a key: its kind above its id.
constexpr int kPartIdBits = 32;

kv::Key CommentKey(const CommentedObject& about) {
  const uint64_t part = (static_cast<uint64_t>(about.part) << kPartIdBits) | about.part_id;
  return kv::keys::Comment(about.object, part);
}

SqlStatus AddComment(kv::KeyView key, std::string_view text, CatalogSnapshot* snapshot) {
  uint64_t object = 0;
  uint64_t part = 0;
  if (!kv::keys::DecodeComment(key, &object, &part)) return Damaged("comment", object);
  const CommentedObject about = {static_cast<DescriptorId>(object),
                                 static_cast<CommentedObject::Part>(part >> kPartIdBits),
                                 static_cast<uint32_t>(part)};
  snapshot->comments[about] = text;
  return {};
}

SqlStatus AddAccess(kv::KeyView key, std::string_view bytes, StoredRoles* roles,
                    CatalogSnapshot* snapshot) {
  if (AllLeadingEntries().Contains(key)) return {};
  char kind = 0;
  uint64_t id = 0;
  if (!kv::keys::DecodeAccess(key, &kind, &id)) return Damaged("privileges on", id);
  if (kind == kPublicationsKind) {
    std::optional<Publications> publications = DecodePublications(bytes);
    if (!publications.has_value()) return Damaged("publications of database", id);
    snapshot->publications[static_cast<DescriptorId>(id)] =
        std::make_shared<const Publications>(*std::move(publications));
    return {};
  }
  if (kind == kEventTriggersKind) {
    std::optional<EventTriggers> triggers = DecodeEventTriggers(bytes);
    if (!triggers.has_value()) return Damaged("event triggers of database", id);
    snapshot->event_triggers[static_cast<DescriptorId>(id)] =
        std::make_shared<const EventTriggers>(*std::move(triggers));
    return {};
  }
  if (kind == kTablespaceKind) {
    std::optional<Tablespace> tablespace = DecodeTablespace(bytes);
    if (!tablespace.has_value()) return Damaged("tablespace", id);
    snapshot->tablespaces[static_cast<kv::TablespaceId>(id)] =
        std::make_shared<const Tablespace>(*std::move(tablespace));
    return {};
  }
  if (kind != kRelation) return AddRoleRecord(kind, id, bytes, roles);
  auto access = DecodeRelationAccess(bytes);
  if (!access.has_value()) return Damaged("privileges on", id);
  snapshot->access[static_cast<DescriptorId>(id)] = *std::move(access);
  return {};
}

}  // namespace steno::sql::catalog_records

namespace steno::sql {

void PutDescriptor(kv::Txn* txn, const Descriptor& descriptor) {
  txn->Put(kv::keys::Descriptor(IdOf(descriptor)), EncodeDescriptor(descriptor));
}

void DeleteDescriptor(kv::Txn* txn, DescriptorId id) {
  txn->Delete(kv::keys::Descriptor(id));
}

void PutNamespaceEntry(kv::Txn* txn, DescriptorId parent, std::string_view name,
                       const NamespaceEntry& entry) {
  txn->Put(kv::keys::Namespace(parent, name), EncodeNamespaceEntry(entry));
}

void DeleteNamespaceEntry(kv::Txn* txn, DescriptorId parent, std::string_view name) {
  txn->Delete(kv::keys::Namespace(parent, name));
}

}  // namespace steno::sql

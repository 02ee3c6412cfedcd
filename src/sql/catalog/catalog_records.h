// The stored records of roles, privileges and comments.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sql/catalog/catalog_view.h"

namespace steno::sql::catalog_records {

// Kinds of keys::Access; all but the last are read together.
inline constexpr char kBuiltinsOf = 'b';    // a database
inline constexpr char kDefaultsOf = 'd';    // a role
inline constexpr char kRolesVersion = 'e';  // 0: changes; 1: additions; PrivilegeVersionKey
inline constexpr char kPlace = 'n';
inline constexpr char kRole = 'r';
inline constexpr char kRelation = 't';

// As a Dependency: the version of additions to roles and to the privileges on schemas.
inline constexpr DescriptorId kRoleAdditionsId = kRolesId + 1;

SqlError Damaged(std::string_view what, uint64_t id);
// The key of StoredRoles::privilege_versions for a role or database, and its inverse.
kv::Key PrivilegeVersionKey(DescriptorId subject);
std::optional<DescriptorId> SubjectOfVersion(char kind, uint64_t id);
kv::Key CommentKey(const CommentedObject& about);

// These decode one record into their last argument.
SqlStatus AddRoleRecord(char kind, uint64_t id, std::string_view bytes, StoredRoles* stored);
SqlStatus AddComment(kv::KeyView key, std::string_view text, CatalogSnapshot* snapshot);
// The records of roles go to *roles.
SqlStatus AddAccess(kv::KeyView key, std::string_view bytes, StoredRoles* roles,
                    CatalogSnapshot* snapshot);

}  // namespace steno::sql::catalog_records

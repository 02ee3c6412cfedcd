// The privileges that a row of the DDL table can ask for. RunSchemaStatement checks them before it
// calls the row's handler.
#pragma once

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "sql/schema/object_address.h"

namespace steno::sql {
namespace need {

// Ownership of the relation or type, or else `enough` if that is not zero.
struct OnRelation {
  ast::QualifiedName name;
  Privileges enough = 0;
  NameKind kind = NameKind::kRelation;
};
struct OwnerOfObject {
  ObjectRef object;
};
// CREATE on the schema that the name goes into, or TEMPORARY on the database.
struct CreateInSchema {
  ast::QualifiedName name;
};
// CREATE on the schema of the relation.
struct CreateBeside {
  ast::QualifiedName relation;
};
struct CreateInDatabase {};
struct ToCreateExtension {
  std::string name;
};
struct Attribute {
  bool RoleDescriptor::* attribute;
  const char* action;  // completes "permission denied to"
};
struct Superuser {
  std::string denial;
};
// The privilege depends on the roles or objects that the statement finds, so its handler checks it:
// GRANT needs a grant option on each object, for example.
struct CheckedIn {
  explicit CheckedIn(std::string_view where) : function(where) {}
  std::string_view function;  // that raises 42501
};

}  // namespace need

using Requirement =
    std::variant<need::OnRelation, need::OwnerOfObject, need::CreateInSchema, need::CreateBeside,
                 need::CreateInDatabase, need::ToCreateExtension, need::Attribute, need::Superuser,
                 need::CheckedIn>;

// 42501 if the user lacks one.
Task<SqlStatus> CheckRequiredPrivileges(const std::vector<Requirement>* required,
                                        SchemaContext* context);

}  // namespace steno::sql

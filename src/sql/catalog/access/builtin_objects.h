// The built-in objects that have privileges, under names that are the same in every release. Their
// OIDs are not. Constant and thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/access/acl.h"

namespace steno::sql {

struct BuiltinObject {
  ObjectClass kind = ObjectClass::kTable;
  // "pg_catalog", "pg_catalog.pg_proc", "int4" or "lo_create(oid)".
  std::string name;
  std::string column = {};  // empty: the whole object
  friend auto operator<=>(const BuiltinObject&, const BuiltinObject&) = default;
};

// A function, aggregate or window function that has no stored descriptor.
struct BuiltinFunction {
  uint32_t oid = 0;
  std::string_view schema;  // if it belongs to no extension that the database has
  std::string_view name;
  std::string_view extension;  // empty: none
  std::vector<TypeId> params;
  TypeId result = TypeId::kInvalid;
  bool variadic = false;
  bool returns_set = false;
  bool is_aggregate = false;
  // It stands for another way to call the function whose `object` it shares, such as without the
  // arguments that have defaults in PostgreSQL.
  bool is_short_form = false;
  BuiltinObject object = {};
};

std::span<const BuiltinFunction> AllBuiltinFunctions();
// Null if there is none.
const BuiltinFunction* FindBuiltinFunction(uint32_t oid);
// The same, but an operator's OID stands for the function that does its work.
const BuiltinFunction* FindCalledBuiltin(uint32_t oid);

// REQUIRES: kPgCatalogId or kInformationSchemaId.
BuiltinObject BuiltinSchemaObject(DescriptorId schema);
// REQUIRES: it is in one of these schemas.
BuiltinObject BuiltinTableObject(const TableDescriptor& table);
// REQUIRES: it is built in.
BuiltinObject BuiltinTypeObject(TypeId type);
// Null if the object is no relation of this release.
TablePtr TableOfBuiltin(const BuiltinObject& object);

// Empty if it belongs to none.
std::string_view ExtensionOfTable(const TableDescriptor& table);
// The objects that have privileges and come with the extension.
std::vector<BuiltinObject> MembersOfExtension(std::string_view extension);

// As messages name them: "function" and "lo_create".
std::string KindOfBuiltin(const BuiltinObject& object);
std::string ShortNameOfBuiltin(const BuiltinObject& object);

}  // namespace steno::sql

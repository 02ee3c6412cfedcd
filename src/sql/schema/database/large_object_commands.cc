#include "sql/schema/database/large_object_commands.h"

#include <absl/strings/numbers.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sql/schema/object_address.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

CatalogObject AsCatalogObject(const LargeObject& object, const SchemaContext& context) {
  const std::string name = std::to_string(object.oid);
  return {{ObjectKind::kLargeObject, context.scope.database_id, object.oid},
          name,
          object.owner,
          "large object " + name};
}

Task<ResolvedObject> ResolveLargeObject(const ObjectCommand* command, const ObjectRef* ref,
                                        SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(LargeObject object, co_await LockLargeObject(ref->name.name, context));
  if (command->verb == ObjectCommand::Verb::kComment) {
    object.may_have_comment = true;
    LargeObjectsOf(*context).Put(object);
  }
  co_return std::optional(AsCatalogObject(object, *context));
}

Task<SqlStatus> DropLargeObjects(const ObjectCommand*, CatalogObjects objects,
                                 SchemaContext* context) {
  const LargeObjects store = LargeObjectsOf(*context);
  for (const CatalogObject& one : objects) {
    CO_ASSIGN_OR_RETURN(const LargeObject object, co_await LockLargeObject(one.name, context));
    CO_RETURN_IF_ERROR(co_await store.Remove(object));
  }
  co_return SqlStatus();
}

Task<SqlStatus> SetLargeObjectOwner(CatalogObject one, DescriptorId owner, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(LargeObject object, co_await LockLargeObject(one.name, context));
  if (object.acl.has_value()) object.acl = WithOwner(*object.acl, object.owner, owner);
  object.owner = owner;
  LargeObjectsOf(*context).Put(object);
  co_return SqlStatus();
}

Task<SqlResult<CatalogObjects>> ListLargeObjects(ObjectKind, const CatalogSnapshot*,
                                                 SchemaContext* context) {
  const LargeObjects store = LargeObjectsOf(*context);
  CO_ASSIGN_OR_RETURN(const auto all, co_await store.List());
  CatalogObjects objects;
  for (const LargeObject& object : all) objects.push_back(AsCatalogObject(object, *context));
  co_return objects;
}

}  // namespace

Task<SqlResult<LargeObject>> LockLargeObject(std::string name, SchemaContext* context) {
  uint32_t oid = 0;
  if (!absl::SimpleAtoi(name, &oid)) co_return errors::OutOfRange(TypeId::kOid);
  const LargeObjects store = LargeObjectsOf(*context);
  co_return co_await store.Get(oid, /*lock=*/true);
}

Task<SqlResult<std::string>> DescribeLargeObjectsOf(DescriptorId role,
                                                    const CatalogSnapshot* catalog, kv::Txn* txn) {
  constexpr size_t kLinesMax = 100;
  const auto names_role = [role](const AclItem& item) {
    return item.grantee == role || item.grantor == role;
  };
  std::vector<std::string> lines;
  for (const DatabaseDescriptor& database : catalog->databases) {
    const LargeObjects store(txn, database.id);
    CO_ASSIGN_OR_RETURN(const auto all, co_await store.List());
    for (const LargeObject& object : all) {
      if (lines.size() == kLinesMax) break;
      if (object.owner != role && std::ranges::none_of(object.privileges(), names_role)) continue;
      lines.push_back(fmt::format(
          "{} large object {}", object.owner == role ? "owner of" : "privileges for", object.oid));
    }
  }
  co_return fmt::format("{}", fmt::join(lines, "\n"));
}

ObjectOperations LargeObjectOperations() {
  return {.noun = "large object",
          .resolve = ResolveLargeObject,
          .drop = DropLargeObjects,
          .set_owner = SetLargeObjectOwner,
          .list = ListLargeObjects,
          .comment = CommentedObject::Part::kLargeObject};
}

}  // namespace steno::sql

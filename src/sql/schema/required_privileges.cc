#include "sql/schema/required_privileges.h"

#include <variant>

#include "sql/schema/access/privileges.h"

namespace steno::sql {
namespace {

// The statement itself reports a missing relation.
Task<SqlStatus> CheckRequirement(need::OnRelation on, SchemaContext* context) {
  // A statement that is alone may go on in transactions of its own, which a lock would block.
  const bool lock = !context->alone;
  CO_ASSIGN_OR_RETURN(const auto found, co_await FindStored(on.kind, on.name, context, lock));
  if (!found.has_value()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto descriptor,
                      co_await Catalog::ReadDescriptor(context->txn, found->entry.id, lock));
  const auto relation = descriptor.has_value() ? RelationOf(*descriptor) : std::nullopt;
  if (!relation.has_value()) co_return SqlStatus();
  if (found->entry.kind == NamespaceEntry::Kind::kIndex) {
    co_return co_await CheckOwns(*relation, "index " + on.name.name, context);
  }
  co_return co_await CheckMayChange(*relation, on.enough, context);
}

Task<SqlStatus> CheckRequirement(need::OwnerOfObject of, SchemaContext* context) {
  ObjectCommand alter;
  alter.objects.push_back(std::move(of.object));
  CO_RETURN_IF_ERROR(co_await ResolveAndCheck(&alter, context));
  co_return SqlStatus();
}

Task<SqlStatus> CheckRequirement(need::CreateInSchema create, SchemaContext* context) {
  CO_RETURN_IF_ERROR(co_await SchemaToCreateIn(std::move(create.name), context));
  co_return SqlStatus();
}

Task<SqlStatus> CheckRequirement(need::CreateBeside beside, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto found,
                      co_await FindRelation(std::move(beside.relation), context, /*lock=*/false));
  if (!found.has_value()) co_return SqlStatus();
  co_return co_await CheckMayCreateIn(found->schema_id, context->scope.user, context);
}

Task<SqlStatus> CheckRequirement(need::CreateInDatabase, SchemaContext* context) {
  return CheckMayCreateInDatabase(context);
}

Task<SqlStatus> CheckRequirement(need::ToCreateExtension create, SchemaContext* context) {
  return CheckMayCreateExtension(std::move(create.name), context);
}

Task<SqlStatus> CheckRequirement(need::Attribute has, SchemaContext* context) {
  return CheckAttribute(has.attribute, has.action, context);
}

Task<SqlStatus> CheckRequirement(need::Superuser superuser, SchemaContext* context) {
  return CheckIsSuperuser(std::move(superuser.denial), context);
}

Task<SqlStatus> CheckRequirement(need::CheckedIn, SchemaContext*) {
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> CheckRequiredPrivileges(const std::vector<Requirement>* required,
                                        SchemaContext* context) {
  if (context->scope.user == kRootRoleId) co_return SqlStatus();
  for (const Requirement& requirement : *required) {
    Task<SqlStatus> check = std::visit(
        [context](const auto& one) { return CheckRequirement(one, context); }, requirement);
    CO_RETURN_IF_ERROR(co_await check);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql

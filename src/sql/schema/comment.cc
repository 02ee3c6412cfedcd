// COMMENT ON: a text beside an object, for pg_description.
#include <fmt/format.h>

#include <algorithm>

#include "sql/schema/privileges.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using CommentedPart = CommentedObject::Part;

Task<SqlResult<CommentedObject>> FindPart(const ast::CommentStatement* comment,
                                          SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto relation, co_await LockRelation(comment->name, context));
  if (!relation.has_value()) co_return errors::UndefinedTable(Dotted(comment->name));
  const ViewPtr view = AsView(*relation);
  if (view != nullptr && comment->object == ast::ObjectType::kColumn) {
    const auto column =
        std::ranges::find(view->columns, comment->sub_name, &ViewDescriptor::Column::name);
    if (column == view->columns.end()) {
      co_return errors::UndefinedColumnOfRelation(comment->sub_name, view->name);
    }
    const auto number = static_cast<uint32_t>(column - view->columns.begin() + 1);
    co_return CommentedObject{view->id, CommentedPart::kColumn, number};
  }
  const TablePtr table = AsTable(*relation);
  if (table == nullptr) co_return errors::WrongObjectType(comment->name.name, "a table");
  if (comment->object == ast::ObjectType::kColumn) {
    const ColumnDescriptor* column = table->FindColumn(comment->sub_name);
    if (column == nullptr) {
      co_return errors::UndefinedColumnOfRelation(comment->sub_name, table->name);
    }
    co_return CommentedObject{table->id, CommentedPart::kColumn, column->id};
  }
  const auto constraint = std::find_if(table->constraints.begin(), table->constraints.end(),
                                       [&](const auto& c) { return c.name == comment->sub_name; });
  if (constraint == table->constraints.end()) {
    co_return errors::Make(sqlstate::kUndefinedObject,
                           fmt::format("constraint \"{}\" for table \"{}\" does not exist",
                                       comment->sub_name, table->name));
  }
  co_return CommentedObject{table->id, CommentedPart::kConstraint, constraint->oid};
}

Task<SqlResult<CommentedObject>> FindWhole(const ast::CommentStatement* comment,
                                           SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto found, co_await FindRelation(comment->name, context));
  const bool type =
      comment->object == ast::ObjectType::kType || comment->object == ast::ObjectType::kDomain;
  if (!found.has_value()) {
    const std::string name = Dotted(comment->name);
    co_return type ? errors::UndefinedType(name) : errors::UndefinedTable(name);
  }
  const NamespaceEntry& entry = found->entry;
  if (context->scope.user != kRootRoleId) {
    CO_ASSIGN_OR_RETURN(Relation relation, co_await LockRelation(entry.id, context));
    std::string what = fmt::format("{} {}", KindOf(relation), comment->name.name);
    if (entry.kind == NamespaceEntry::Kind::kIndex) what = "index " + comment->name.name;
    SqlStatus allowed = co_await CheckOwns(std::move(relation), std::move(what), context);
    CO_RETURN_IF_ERROR(allowed);
  }
  const auto check = [&](NamespaceEntry::Kind kind, std::string_view expected) -> SqlStatus {
    if (entry.kind == kind) return {};
    return errors::WrongObjectType(comment->name.name, expected);
  };
  switch (comment->object) {
    case ast::ObjectType::kTable:
      CO_RETURN_IF_ERROR(check(NamespaceEntry::Kind::kTable, "a table"));
      break;
    case ast::ObjectType::kSequence:
      CO_RETURN_IF_ERROR(check(NamespaceEntry::Kind::kSequence, "a sequence"));
      break;
    case ast::ObjectType::kIndex:
      CO_RETURN_IF_ERROR(check(NamespaceEntry::Kind::kIndex, "an index"));
      co_return CommentedObject{entry.id, CommentedPart::kIndex, entry.index_oid};
    case ast::ObjectType::kMaterializedView: {
      CO_ASSIGN_OR_RETURN(const Relation view, co_await LockRelation(entry.id, context));
      if (KindOf(view) != "materialized view") {
        co_return errors::WrongObjectType(comment->name.name, "a materialized view");
      }
      break;
    }
    case ast::ObjectType::kType:
    case ast::ObjectType::kDomain:
      if (entry.kind != NamespaceEntry::Kind::kType) {
        co_return errors::UndefinedType(Dotted(comment->name));
      }
      break;
    case ast::ObjectType::kView:
      CO_RETURN_IF_ERROR(check(NamespaceEntry::Kind::kView, "a view"));
      break;
    default:
      co_return errors::WrongObjectType(comment->name.name, "a view");
  }
  co_return CommentedObject{entry.id};
}

Task<SqlResult<CommentedObject>> FindOther(const ast::CommentStatement* comment,
                                           SchemaContext* context) {
  const std::string& name = comment->name.name;
  const bool schema = comment->object == ast::ObjectType::kSchema;
  if (schema && name == "public" && context->scope.database_id == kDefaultDatabaseId) {
    SqlStatus allowed = co_await CheckPlace(kPublicSchemaId, "schema public", 0, context);
    CO_RETURN_IF_ERROR(allowed);
    co_return CommentedObject{kPublicSchemaId};
  }
  const DescriptorId parent = schema ? context->scope.database_id : 0;
  CO_ASSIGN_OR_RETURN(const auto entry,
                      co_await Catalog::FindEntry(context->txn, parent, name, /*lock=*/false));
  if (entry.has_value()) {
    SqlStatus allowed =
        co_await CheckPlace(entry->id, (schema ? "schema " : "database ") + name, 0, context);
    CO_RETURN_IF_ERROR(allowed);
    co_return CommentedObject{entry->id};
  }
  co_return schema ? errors::UndefinedSchema(name) : errors::UndefinedDatabase(name);
}

Task<SqlResult<CommentedObject>> FindCommentedRole(const ast::CommentStatement* comment,
                                                   SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const DescriptorId id, FindRole(*roles, comment->name.name, *context));
  const DescriptorId user = context->scope.user;
  if (roles->IsSuperuser(id) && !roles->IsSuperuser(user)) {
    co_return errors::InsufficientPrivilege("must be superuser");
  }
  const RoleDescriptor* const self = roles->Find(user);
  if (!roles->IsSuperuser(user) && (self == nullptr || !self->creates_roles)) {
    co_return errors::InsufficientPrivilege("must have CREATEROLE privilege");
  }
  co_return CommentedObject{id};
}

}  // namespace

Task<SqlResult<std::string>> CommentOn(const ast::CommentStatement* comment,
                                       SchemaContext* context) {
  CommentedObject about;
  switch (comment->object) {
    case ast::ObjectType::kColumn:
    case ast::ObjectType::kConstraint: {
      CO_ASSIGN_OR_RETURN(about, co_await FindPart(comment, context));
      break;
    }
    case ast::ObjectType::kTable:
    case ast::ObjectType::kSequence:
    case ast::ObjectType::kIndex:
    case ast::ObjectType::kView:
    case ast::ObjectType::kType:
    case ast::ObjectType::kDomain:
    case ast::ObjectType::kMaterializedView: {
      CO_ASSIGN_OR_RETURN(about, co_await FindWhole(comment, context));
      break;
    }
    case ast::ObjectType::kSchema:
    case ast::ObjectType::kDatabase: {
      CO_ASSIGN_OR_RETURN(about, co_await FindOther(comment, context));
      break;
    }
    case ast::ObjectType::kRole: {
      CO_ASSIGN_OR_RETURN(about, co_await FindCommentedRole(comment, context));
      break;
    }
    case ast::ObjectType::kExtension:
      // Dumps comment on those that they create: there is nothing to keep it at.
      co_return std::string("COMMENT");
    default:
      co_return Unsupported("COMMENT ON this kind of object");
  }
  // An empty text is none.
  const bool none = !comment->text.has_value() || comment->text->empty();
  PutComment(context->txn, about, none ? std::nullopt : comment->text);
  co_return std::string("COMMENT");
}

}  // namespace steno::sql

// CREATE EXTENSION and DROP EXTENSION.
#include "sql/catalog/extensions.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/text/citext.h"

namespace steno::sql {
namespace {

Task<SqlResult<bool>> IsCreated(const Extension* extension, SchemaContext* context) {
  if (extension == kExtensions) co_return true;
  CO_ASSIGN_OR_RETURN(const auto comments, co_await ReadComments(context->txn, extension->oid));
  co_return comments.contains(MarkOf(*extension, context->scope.database_id));
}

// 2BP01 where columns are of the type that the extension stands for.
Task<SqlStatus> CheckUnused(const Extension* extension, SchemaContext* context) {
  const std::string name(extension->name);
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(context->txn));
  std::string users;
  for (const TablePtr& table : catalog->tables) {
    if (table->database_id != context->scope.database_id) continue;
    for (const ColumnDescriptor& column : table->columns) {
      if (ExtensionOfType(column.type.id) != name) continue;
      users += (users.empty() ? "column " : "\ncolumn ") + column.name + " of table " +
               table->name + " depends on type " + name;
    }
  }
  if (users.empty()) co_return SqlStatus();
  co_return errors::Make(sqlstate::kDependentObjectsStillExist,
                         "cannot drop extension " + name + " because other objects depend on it")
      .WithDetail(std::move(users))
      .WithHint("Use DROP ... CASCADE to drop the dependent objects too.");
}

}  // namespace

Task<SqlResult<std::string>> CreateExtension(const ast::CreateExtensionStatement* create,
                                             SchemaContext* context) {
  const Extension* const extension = FindExtension(create->name);
  if (extension == nullptr) {
    co_return errors::FeatureNotSupported("extension \"" + create->name + "\" is not available");
  }
  CO_ASSIGN_OR_RETURN(const bool created, co_await IsCreated(extension, context));
  if (created) {
    SqlError exists = errors::Make(sqlstate::kDuplicateObject,
                                   "extension \"" + create->name + "\" already exists");
    CO_RETURN_IF_ERROR(SkipOrFail(std::move(exists), create->if_not_exists, context));
  } else {
    PutComment(context->txn, MarkOf(*extension, context->scope.database_id),
               std::string(extension->comment));
  }
  co_return std::string("CREATE EXTENSION");
}

Task<SqlResult<std::string>> DropExtensions(const ast::DropStatement* drop,
                                            SchemaContext* context) {
  for (const ast::QualifiedName& name : drop->names) {
    const Extension* const extension = FindExtension(name.name);
    bool created = false;
    if (extension != nullptr) {
      CO_ASSIGN_OR_RETURN(created, co_await IsCreated(extension, context));
    }
    if (!created) {
      SqlError unknown = errors::UndefinedObject("extension", name.name);
      CO_RETURN_IF_ERROR(SkipOrFail(std::move(unknown), drop->if_exists, context));
      continue;
    }
    if (extension == kExtensions) co_return Unsupported("DROP EXTENSION " + name.name);
    SqlStatus unused = co_await CheckUnused(extension, context);
    CO_RETURN_IF_ERROR(unused);
    PutComment(context->txn, MarkOf(*extension, context->scope.database_id), std::nullopt);
  }
  co_return std::string("DROP EXTENSION");
}

}  // namespace steno::sql

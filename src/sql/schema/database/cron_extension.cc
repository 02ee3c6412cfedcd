#include "sql/schema/database/cron_extension.h"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "sql/catalog/objects/cron_objects.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/parser/parser.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/cron_script.h"
#include "sql/schema/scoped_view.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

Task<SqlStatus> RunEachOf(std::string script, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const std::vector<ParsedStatement> statements, Parse(script));
  for (const ParsedStatement& one : statements) {
    const ScopedView view(context);
    SqlResult<std::string> done = co_await RunSchemaStatement(one.statement.get(), context);
    if (done.has_value()) continue;
    SqlError error = std::move(done).error();
    error.position = 0;  // it is not in the client's statement
    co_return error;
  }
  co_return SqlStatus();
}

// Runs it as root, who cannot stop being a superuser, and with only built-in names. Event triggers
// see the extension and not its parts.
Task<SqlStatus> RunCronScript(std::string script, SchemaContext* context) {
  const CatalogScope scope = context->scope;
  context->scope.user = kRootRoleId;
  context->scope.path = SearchPath();
  DdlEffects* const effects = std::exchange(context->effects, nullptr);
  const bool alone = std::exchange(context->alone, false);
  const bool last = std::exchange(context->last, false);
  const SqlStatus done = co_await RunEachOf(std::move(script), context);
  context->scope = scope;
  context->effects = effects;
  context->alone = alone;
  context->last = last;
  co_return done;
}

Task<SqlResult<bool>> IsCronSchema(DescriptorId id, SchemaContext* context) {
  const DescriptorId database = context->scope.database_id;
  CO_ASSIGN_OR_RETURN(const auto schema,
                      co_await Catalog::FindSchema(context->txn, database, kCronSchema));
  if (!schema.has_value() || schema->id != id) co_return false;
  const Extension& extension = *FindExtension(kCronExtension);
  CO_ASSIGN_OR_RETURN(const auto comments, co_await ReadComments(context->txn, extension.oid));
  co_return comments.contains(MarkOf(extension, database));
}

SqlError RequiredByCron(std::string_view action, std::string_view object) {
  return errors::Make(
      sqlstate::kDependentObjectsStillExist,
      fmt::format("cannot {} {} because extension pg_cron requires it", action, object));
}

}  // namespace

Task<SqlStatus> CreateCronObjects(SchemaContext* context) {
  CO_RETURN_IF_ERROR(co_await RunCronScript(CronCreateScript(), context));
  const FunctionHost* const session = context->eval->session;
  if (session != nullptr && session->setting("cron.database_name") != session->database()) {
    context->notice("WARNING", errors::Make("01000", "the jobs of this database do not run")
                                   .WithHint("Name it in ALTER SYSTEM SET cron.database_name."));
  }
  co_return SqlStatus();
}

Task<SqlStatus> DropCronObjects(ast::DropBehavior behavior, SchemaContext* context) {
  return RunCronScript(CronDropScript(behavior == ast::DropBehavior::kCascade), context);
}

Task<SqlStatus> CheckNotOfCron(Relation relation, std::string_view action, SchemaContext* context) {
  const std::string name = PlainNameOf(relation);
  const bool has_name =
      AsRoutine(relation) != nullptr ? IsCronFunctionName(name) : IsCronRelationName(name);
  if (!has_name) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const bool is_member, co_await IsCronSchema(SchemaOf(relation), context));
  if (!is_member) co_return SqlStatus();
  co_return RequiredByCron(action, fmt::format("{} cron.{}", KindOf(relation), name));
}

Task<SqlStatus> CheckNotCronTable(const TableDescriptor* table, std::string_view action,
                                  SchemaContext* context) {
  if (!IsCronRelationName(table->name)) co_return SqlStatus();
  Relation relation = std::make_shared<const TableDescriptor>(*table);
  co_return co_await CheckNotOfCron(std::move(relation), action, context);
}

Task<SqlStatus> CheckNotOfCron(CatalogObject object, ObjectCommand::Verb verb,
                               SchemaContext* context) {
  if (verb == ObjectCommand::Verb::kComment) co_return SqlStatus();
  const ObjectKind kind = object.address.kind;
  const bool drops = verb == ObjectCommand::Verb::kDrop && kind != ObjectKind::kTrigger;
  const std::string_view action = drops ? "drop" : "alter";
  if (kind == ObjectKind::kSchema && object.name == kCronSchema) {
    CO_ASSIGN_OR_RETURN(const bool is_member, co_await IsCronSchema(object.address.id, context));
    if (is_member) co_return RequiredByCron(action, "schema cron");
  }
  const bool may_be_member = kind == ObjectKind::kTable || kind == ObjectKind::kSequence ||
                             kind == ObjectKind::kTrigger ||
                             (kind == ObjectKind::kRoutine && object.owner == kRootRoleId);
  if (!may_be_member || object.address.id < kFirstUserId) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(Relation relation, co_await LockRelation(object.address.id, context));
  co_return co_await CheckNotOfCron(std::move(relation), action, context);
}

}  // namespace steno::sql

#include "sql/binder/stored/relation_constant.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sql/binder/stored/name_log.h"
#include "sql/catalog/describe/no_session.h"
#include "sql/catalog/describe/relation_name.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/expr/object_literals.h"
#include "sql/types/errors.h"

namespace steno::sql {

namespace {

struct Found {
  DescriptorId oid = 0;
  DescriptorId relation = 0;  // of an index: its table
};

// Relations are found by their names alone; which index a name stands for the whole catalog knows.
SqlResult<Found> FindIndex(const std::string& schema, const std::string& name, CatalogView* view) {
  const CatalogSnapshot* const catalog = view->Snapshot();
  if (catalog == nullptr) return NeedsLoading();
  ASSIGN_OR_RETURN(const SchemaEntry found, Resolver(view).Find(NameKind::kRelation, schema, name));
  for (const TablePtr& table : catalog->tables) {
    const IndexDescriptor* const index = table->FindIndex(std::string_view(name));
    if (index == nullptr || table->database_id != view->scope().database_id) continue;
    const auto place = std::ranges::find(catalog->schemas, table->schema_id, &SchemaDescriptor::id);
    if (place == catalog->schemas.end() || place->name != found.schema) continue;
    RETURN_IF_ERROR(view->FindRelation(table->id));
    return Found{index->oid, table->id};
  }
  return errors::UndefinedTable(name);
}

void LogLiteral(int position, const Found& found, NameLog* log) {
  const auto literal = log->literals.find(position);
  if (literal == log->literals.end()) return;
  log->values.push_back(
      {literal->second, ToMarker({Reference::Kind::kObject, found.relation, found.oid})});
  log->constants.push_back(found.relation);
}

// A definition that is stored again has the digits of an OID where it had a name.
SqlStatus LogOid(const Expr& constant, BindContext& context) {
  const auto oid = static_cast<DescriptorId>(constant.value.as_int());
  const SqlResult<Relation> relation = context.view->FindRelation(oid);
  if (relation.has_value()) LogLiteral(constant.position, {oid, oid}, context.names);
  // Any number is a valid regclass.
  if (relation.has_value() || !IsNeedsLoading(relation.error())) return {};
  return relation.error();
}

// Returns the descriptor that holds a user-defined type or function; 0 for a built-in one, whose
// name does not change.
DescriptorId HolderOf(TypeId reg_type, DescriptorId oid, const CatalogSnapshot& catalog) {
  if (reg_type == TypeId::kRegType) {
    const DescriptorId element = oid - oid % kOwnTypeStep;
    const bool exists = RelationOfRowType(oid) >= kFirstUserId ||
                        std::ranges::any_of(catalog.types, [element](const TypePtr& type) {
                          return type->id == element;
                        });
    return exists ? element : 0;
  }
  for (const RoutinePtr& all : catalog.routines) {
    if (all->Find(oid) != nullptr) return all->id;
  }
  return 0;
}

}  // namespace

SqlStatus LogObjectLiteral(BindContext& context, const Expr& e) {
  const TypeId type = e.type.id;
  const bool is_routine = type == TypeId::kRegProc || type == TypeId::kRegProcedure;
  if (!is_routine && type != TypeId::kRegType && type != TypeId::kRegNamespace) return {};
  const bool is_named = IsObjectLiteral(e);
  const Expr& constant = is_named ? *e.args[0] : e;
  NameLog& log = *context.names;
  const auto literal = log.literals.find(constant.position);
  if (!IsConstant(constant) || constant.value.is_null() || literal == log.literals.end()) return {};
  if (context.view == nullptr) return {};
  if (is_named && constant.value.as_string() == "-") return {};
  const CatalogSnapshot* const catalog = context.view->Snapshot();
  if (catalog == nullptr) return NeedsLoading();
  DescriptorId oid = is_named ? 0 : static_cast<DescriptorId>(constant.value.as_int());
  if (is_named) {
    const NoSession session(context.view->scope());
    const auto found =
        MakeSystemCatalog(catalog, &session)->OidOf(type, constant.value.as_string());
    // The object may be created later. Until then, the cast reports the error when it runs.
    if (!found.has_value()) return {};
    oid = *found;
  }
  if (type == TypeId::kRegNamespace) {
    const bool is_stored = std::ranges::count(catalog->schemas, oid, &SchemaDescriptor::id) > 0;
    if (is_stored && !IsTemporary(oid))
      log.values.push_back({literal->second, std::to_string(oid)});
    return {};
  }
  const DescriptorId holder = HolderOf(type, oid, *catalog);
  if (holder == 0) return {};
  RETURN_IF_ERROR(context.view->FindRelation(holder));
  LogLiteral(constant.position, {oid, holder}, &log);
  // A dependency on a row type would keep the table's columns from changing.
  if (!is_routine && RelationOfRowType(holder) >= kFirstUserId) {
    log.constants.back() = RelationOfRowType(holder);
    RETURN_IF_ERROR(context.view->FindRelation(log.constants.back()));
  }
  if (is_routine) log.routine_constants.emplace_back(holder, oid);
  return {};
}

SqlResult<ExprPtr> LookUpRelation(BindContext& context, ExprPtr e) {
  if (context.names != nullptr && context.view != nullptr && e->kind == ExprKind::kConstant &&
      e->type.id == TypeId::kRegClass && !e->value.is_null()) {
    RETURN_IF_ERROR(LogOid(*e, context));
    return e;
  }
  const bool named = e->kind == ExprKind::kCast && e->type.id == TypeId::kRegClass &&
                     IsConstant(*e->args[0]) && e->args[0]->type.id == TypeId::kText &&
                     !e->args[0]->value.is_null();
  if (!named || context.view == nullptr) return e;
  // As in release 0.3, a definition binds nextval('s'::text) too if the sequence exists.
  const bool is_text = !IsObjectLiteral(*e);
  std::vector<std::string> parts = SplitRelationName(e->args[0]->value.as_string());
  if (parts.size() > 3) return e;
  parts.insert(parts.begin(), 3 - parts.size(), std::string());
  SqlResult<Relation> relation = context.view->FindRelation(parts[0], parts[1], parts[2]);
  SqlResult<Found> found = Found{};
  if (relation.has_value()) {
    found = Found{IdOf(*relation), IdOf(*relation)};
  } else if (context.names != nullptr && relation.error().sqlstate == sqlstate::kWrongObjectType) {
    found = FindIndex(parts[1], parts[2], context.view);
  } else {
    found = std::move(relation).error();
  }
  if (!found.has_value()) {
    if (is_text && !IsNeedsLoading(found.error())) {
      // The cast reports it if it ever runs, and its position may be one in a stored text.
      auto cast = std::make_shared<Expr>(*e);
      cast->position = 0;
      return ExprPtr(std::move(cast));
    }
    const int position = e->args[0]->position;
    return IsNeedsLoading(found.error()) ? std::move(found).error()
                                         : Positioned(std::move(found).error(), position);
  }
  if (context.names != nullptr) LogLiteral(e->args[0]->position, *found, context.names);
  auto constant = std::make_shared<Expr>(*MakeConstant(e->type, Datum::Int(found->oid)));
  constant->position = e->position;
  return ExprPtr(std::move(constant));
}

}  // namespace steno::sql

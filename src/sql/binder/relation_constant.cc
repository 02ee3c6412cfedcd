#include "sql/binder/relation_constant.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sql/binder/name_log.h"
#include "sql/catalog/relation_name.h"
#include "sql/catalog/stored_query.h"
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
  const CatalogScope& scope = view->scope();
  const std::vector<std::string> only = {schema};
  for (const std::string& candidate : schema.empty() ? scope.search_path : only) {
    for (const TablePtr& table : catalog->tables) {
      const auto index = std::ranges::find(table->indexes, name, &IndexDescriptor::name);
      if (index == table->indexes.end() || table->database_id != scope.database_id) continue;
      const auto place =
          std::ranges::find(catalog->schemas, table->schema_id, &SchemaDescriptor::id);
      if (place == catalog->schemas.end() || place->name != candidate) continue;
      return Found{index->oid, table->id};
    }
  }
  return errors::UndefinedTable(name);
}

void LogLiteral(int position, const Found& found, NameLog* log) {
  const auto literal = log->literals.find(position);
  if (literal == log->literals.end()) return;
  log->values.push_back(
      {literal->second, ToMarker({StoredName::Kind::kRegClass, found.relation, found.oid})});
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

}  // namespace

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

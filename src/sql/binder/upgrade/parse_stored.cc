#include "sql/binder/upgrade/parse_stored.h"

#include <concepts>
#include <utility>
#include <vector>

#include "sql/binder/expr/bind_json.h"
#include "sql/binder/stored/define_view.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/aggregates/window_function.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function.h"
#include "sql/parser/parser.h"
#include "sql/parser/tree_walk.h"
#include "sql/types/added_types.h"
#include "sql/types/extension_types.h"

namespace steno::sql {
namespace {

// Stored text has the objects of users by their ids. So such a name is of an extension that was in
// that schema, which it may have left since.
bool HasSchemaOfUser(const ast::Names& name) {
  return name.size() == 2 && name[0] != "public" && name[0] != "information_schema" &&
         !IsBuiltInSchema(name[0]) && !name[0].starts_with(kByIdSchema);
}

bool NamesBuiltIn(const ast::FunctionCall& call) {
  const std::string& name = call.name.back();
  const auto functions = FindFunctions(name);
  if (call.name.size() == 1) {
    return !functions.empty() || !FindAggregates(name).empty() || IsWindowFunction(name) ||
           TypeByName(name).has_value() || MayBeSqlJson(call) ||
           BuiltinRoutine("", name) != nullptr;
  }
  // Dumps name the functions of extensions where PostgreSQL has them.
  if (call.name.size() != 2 || (call.name[0] != "public" && !HasSchemaOfUser(call.name)))
    return false;
  if (HasCitextOverload(name)) return true;
  if (functions.empty()) {
    if (HasSchemaOfUser(call.name)) return name == "avg" || name == "sum";
    return BuiltinRoutine("public", name) != nullptr;
  }
  return functions[0]->of_extension || name == "gen_random_uuid";
}

bool NamesAddedType(const ast::TypeName& type) {
  if (type.names.empty()) return false;
  const TypeId id = TypeByName(type.names.back()).value_or(TypeId::kInvalid);
  if (HasSchemaOfUser(type.names)) return IsExtensionType(id);
  return IsAddedType(id) &&
         (type.names.size() == 1 || (type.names[0] == "public" && IsExtensionType(id)));
}

// Older releases stored the types of users by name in such casts, and in column definitions.
bool MayNameOwnType(const ast::TypeCast& cast) {
  const ast::Expr& operand = *cast.operand;
  return operand.kind == ast::ExprKind::kRow ||
         (operand.kind == ast::ExprKind::kLiteral &&
          ast::As<ast::Literal>(operand).type == ast::Literal::Type::kNull);
}

// A walk sees as constant a tree that its caller owns.
void SetSchema(const ast::Names& name, std::string_view schema) {
  const_cast<ast::Names&>(name) = {std::string(schema), name.back()};
}

class BuiltInQualifier : public TreeWalk<BuiltInQualifier> {
 public:
  using TreeWalk::Enter;
  bool Enter(const ast::FunctionCall& call) {
    if (call.json == nullptr && NamesBuiltIn(call)) SetSchema(call.name, kBuiltInSchema);
    return true;
  }
  bool Enter(const ast::TypeCast& cast) {
    if (!MayNameOwnType(cast) && NamesAddedType(cast.type))
      SetSchema(cast.type.names, kBuiltInSchema);
    return true;
  }
  bool Enter(const ast::JsonClauses& clauses) {
    if (NamesAddedType(clauses.type)) SetSchema(clauses.type.names, kBuiltInSchema);
    return true;
  }
};

// Covers the places that BuiltInQualifier must leave alone.
struct AmbiguousTypeQualifier : TreeWalk<AmbiguousTypeQualifier> {
  using TreeWalk::Enter;
  bool Enter(const ast::TypeCast& cast) {
    if (MayNameOwnType(cast)) Qualify(cast.type);
    return true;
  }
  bool Enter(const ast::ColumnDefinition& column) {
    Qualify(column.type);
    return true;
  }
  void Qualify(const ast::TypeName& type) {
    if (!NamesAddedType(type)) return;
    SetSchema(type.names, schema);
    has_qualified = true;
  }

  std::string_view schema = "pg_catalog";
  bool has_qualified = false;
};

struct StoredFlagSetter : TreeWalk<StoredFlagSetter> {
  template <typename T>
  bool Enter(const T& node) {
    if constexpr (std::derived_from<T, ast::Expr> || std::same_as<T, ast::Join>)
      const_cast<T&>(node).is_stored = true;
    if constexpr (requires { node.type.is_stored; }) const_cast<T&>(node).type.is_stored = true;
    return true;
  }
};

}  // namespace

SqlResult<ast::ExprPtr> ParseStoredExpression(const StoredSql& stored) {
  ASSIGN_OR_RETURN(ast::ExprPtr parsed, ParseExpression(ToParsable(stored), TextOrigin::kInternal));
  BuiltInQualifier().Look(*parsed);
  // An expression is printed from its bound form, which has the types of users by their ids.
  AmbiguousTypeQualifier types;
  types.schema = kBuiltInSchema;
  types.Look(*parsed);
  StoredFlagSetter().Look(*parsed);
  return parsed;
}

SqlResult<ast::QueryPtr> ParseStoredQuery(const StoredQuery& query, CatalogView* view) {
  ASSIGN_OR_RETURN(const std::string text, ToBindableText(query, view));
  ASSIGN_OR_RETURN(const std::vector<ParsedStatement> parsed, Parse(text, TextOrigin::kInternal));
  QualifyBuiltIns(parsed[0].statement.get());
  MarkStored(parsed[0].statement.get());
  return std::move(static_cast<ast::SelectStatement&>(*parsed[0].statement).query);
}

void QualifyBuiltIns(ast::Statement* statement) {
  BuiltInQualifier().Look(*statement);
}

bool QualifyAmbiguousTypes(ast::Statement* statement) {
  AmbiguousTypeQualifier types;
  types.Look(*statement);
  return types.has_qualified;
}

void MarkStored(ast::Statement* statement) {
  StoredFlagSetter().Look(*statement);
}

}  // namespace steno::sql

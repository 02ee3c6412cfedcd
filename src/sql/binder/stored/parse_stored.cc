#include "sql/binder/stored/parse_stored.h"

#include <concepts>
#include <utility>
#include <vector>

#include "sql/binder/expr/bind_json.h"
#include "sql/binder/stored/define_view.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/aggregates/window_function.h"
#include "sql/expr/function.h"
#include "sql/parser/parser.h"
#include "sql/parser/tree_walk.h"
#include "sql/types/added_types.h"
#include "sql/types/extension_types.h"

namespace steno::sql {
namespace {

bool NamesBuiltIn(const ast::FunctionCall& call) {
  const std::string& name = call.name.back();
  const auto functions = FindFunctions(name);
  if (call.name.size() == 1) {
    return !functions.empty() || !FindAggregates(name).empty() || IsWindowFunction(name) ||
           TypeByName(name).has_value() || MayBeSqlJson(call) ||
           BuiltinRoutine("", name) != nullptr;
  }
  // Dumps name the functions of extensions where PostgreSQL has them.
  if (call.name.size() != 2 || call.name[0] != "public") return false;
  if (functions.empty()) return BuiltinRoutine("public", name) != nullptr;
  return functions[0]->of_extension || name == "gen_random_uuid";
}

class BuiltInQualifier : public TreeWalk<BuiltInQualifier> {
 public:
  using TreeWalk::Enter;
  bool Enter(const ast::FunctionCall& call) {
    if (call.json == nullptr && NamesBuiltIn(call)) Qualify(call.name);
    return true;
  }
  // Release 0.3 stored the types of users by their names here.
  bool Enter(const ast::ColumnDefinition& /*column*/) { return false; }
  bool Enter(const ast::TypeName& type) {
    const TypeId id = TypeByName(type.names.back()).value_or(TypeId::kInvalid);
    const bool is_bare = type.names.size() == 1;
    if (IsAddedType(id) && (is_bare || (type.names[0] == "public" && IsExtensionType(id)))) {
      Qualify(type.names);
    }
    return false;
  }

 private:
  // The walk sees as constant a tree that its caller owns.
  static void Qualify(const ast::Names& name) {
    const_cast<ast::Names&>(name) = {std::string(kBuiltInSchema), name.back()};
  }
};

struct StoredFlagSetter : TreeWalk<StoredFlagSetter> {
  template <typename T>
  bool Enter(const T& node) {
    if constexpr (std::derived_from<T, ast::Expr> || std::same_as<T, ast::Join>)
      const_cast<T&>(node).is_stored = true;
    return true;
  }
};

}  // namespace

SqlResult<ast::ExprPtr> ParseStoredExpression(std::string_view stored) {
  ASSIGN_OR_RETURN(ast::ExprPtr parsed, ParseExpression(ToParsable(stored), TextOrigin::kInternal));
  BuiltInQualifier().Look(*parsed);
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

void MarkStored(ast::Statement* statement) {
  StoredFlagSetter().Look(*statement);
}

}  // namespace steno::sql

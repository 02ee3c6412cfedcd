#include "sql/binder/upgrade/parse_stored.h"

#include <concepts>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "sql/binder/expr/bind_json.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/upgrade/own_names.h"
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
    if (NamesAddedType(type)) SetSchema(type.names, kBuiltInSchema);
  }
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

SqlResult<std::string> ToBindableText(const StoredQuery& query, CatalogView* view) {
  // All that is missing is asked for at once.
  std::map<DescriptorId, Relation> relations;
  bool missing = false;
  for (const StoredQuery::Use& use : query.uses) {
    SqlResult<Relation> found = view->FindRelation(use.relation);
    missing = missing || (!found.has_value() && IsNeedsLoading(found.error()));
    if (found.has_value()) {
      relations.emplace(use.relation, *std::move(found));
    } else if (!IsNeedsLoading(found.error())) {
      return std::move(found).error();
    }
  }
  if (missing) return NeedsLoading();
  const auto find = [&](DescriptorId id) -> std::optional<Relation> {
    if (const auto known = relations.find(id); known != relations.end()) return known->second;
    if (auto found = view->FindRelation(id); found.has_value()) return *found;
    return std::nullopt;
  };
  const auto name_of = [&](const Reference& name) -> std::string {
    const bool by_id =
        name.kind == Reference::Kind::kRelation || name.kind == Reference::Kind::kType ||
        name.kind == Reference::Kind::kRoutine || name.kind == Reference::Kind::kCollation;
    if (by_id) return NameById(name);
    if (name.kind == Reference::Kind::kLateBound) return "";
    if (name.kind == Reference::Kind::kEndOfRow) return QuoteIdentifier(kEndOfRowAlias);
    if (name.kind == Reference::Kind::kBuiltIn) return QuoteIdentifier(kBuiltInSchema);
    if (name.kind == Reference::Kind::kLabel || name.kind == Reference::Kind::kOid)
      return ToMarker(name);
    if (name.kind == Reference::Kind::kObject) return std::to_string(name.part);
    if (name.kind == Reference::Kind::kParameter) return "$" + std::to_string(name.id);
    const std::optional<Relation> relation = find(name.id);
    return relation.has_value() ? NameInRelation(*relation, name) : "\"?\"";
  };
  ASSIGN_OR_RETURN(const std::string text, WithDistinctOwnNames(query.text.bytes(), find, name_of));
  return PrintReferences(text, name_of);
}

// Returns the policy with the names that the table and its columns have in this descriptor.
std::string WithOwnNames(const StoredSql& stored, const TableDescriptor& table) {
  return stored.Printed([&](const Reference& name) -> std::string {
    const bool is_constant = name.kind == Reference::Kind::kOid ||
                             name.kind == Reference::Kind::kObject ||
                             (name.kind == Reference::Kind::kRelation && !stored.is_query());
    // A composite type from release 0.4 or earlier can have the same OID as a table.
    if (name.id != table.id || is_constant || name.kind == Reference::Kind::kType)
      return ToMarker(name);
    // No alias in the policy can be like this one.
    if (name.kind == Reference::Kind::kOwnName) return QuoteIdentifier(kByIdSchema);
    if (name.kind != Reference::Kind::kColumn) return QuoteIdentifier(table.name);
    const int ordinal = table.OrdinalOf(name.part);
    return ordinal < 0 ? "\"?\""
                       : QuoteIdentifier(table.columns[static_cast<size_t>(ordinal)].name);
  });
}

std::string WithoutLateMark(const StoredSql& body) {
  return body.Printed([](const Reference& one) {
    return one.kind == Reference::Kind::kLateBound ? std::optional<std::string>("") : std::nullopt;
  });
}

}  // namespace

SqlResult<ast::ExprPtr> ParseStoredExpression(const StoredSql& stored, bool has_old_rules) {
  ASSIGN_OR_RETURN(ast::ExprPtr parsed, ParseExpression(ToParsable(stored), TextOrigin::kInternal));
  BuiltInQualifier().Look(*parsed);
  // An expression is printed from its bound form, which has the types of users by their ids.
  AmbiguousTypeQualifier().Look(*parsed);
  if (has_old_rules) StoredFlagSetter().Look(*parsed);
  return parsed;
}

SqlResult<ast::QueryPtr> ParseStoredQuery(const StoredQuery& query, CatalogView* view) {
  ASSIGN_OR_RETURN(const std::string text, ToBindableText(query, view));
  ASSIGN_OR_RETURN(const std::vector<ParsedStatement> parsed, Parse(text, TextOrigin::kInternal));
  BuiltInQualifier().Look(*parsed[0].statement);
  MarkStored(parsed[0].statement.get());
  return std::move(static_cast<ast::SelectStatement&>(*parsed[0].statement).query);
}

SqlResult<ast::QueryPtr> ParseStoredPolicy(const StoredSql& stored, const TableDescriptor& table,
                                           CatalogView* view) {
  const std::string text = (stored.is_query() ? "" : "SELECT ") + WithOwnNames(stored, table);
  return ParseStoredQuery(WithUses(StoredSql::Query(text)), view);
}

bool IsLateBound(const StoredSql& body) {
  return body.Find(Reference::Kind::kLateBound).has_value();
}

SqlResult<std::string> StatementsOfStoredBody(const StoredSql& body, CatalogView* view) {
  return ToBindableText(WithUses(StoredSql::Query(StatementsOfBody(WithoutLateMark(body)))), view);
}

SqlResult<OpenedBody> ParseStoredBody(const StoredSql& body, CatalogView* view) {
  ASSIGN_OR_RETURN(const std::string text, StatementsOfStoredBody(body, view));
  ASSIGN_OR_RETURN(std::vector<ParsedStatement> statements, Parse(text, TextOrigin::kInternal));
  for (const ParsedStatement& one : statements) {
    if (!IsLateBound(body)) MarkStored(one.statement.get());
  }
  return OpenedBody{std::move(statements), IsReturnBody(WithoutLateMark(body))};
}

bool OldTextMayName(const StoredSql& text, std::string_view name) {
  const std::string printed =
      text.Printed([](const Reference&) { return std::optional<std::string>("?"); });
  const std::string_view sql = printed;
  const std::string wanted = QuoteIdentifier(name);
  const auto is_of_name = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '_';
  };
  for (size_t at = sql.find(wanted); at != std::string_view::npos; at = sql.find(wanted, at + 1)) {
    const size_t end = at + wanted.size();
    const bool is_whole =
        (at == 0 || !is_of_name(sql[at - 1])) && (end == sql.size() || !is_of_name(sql[end]));
    if (is_whole && !sql.substr(0, at).ends_with(" AS ")) return true;
  }
  return false;
}

bool OldTextMayCountColumns(const StoredSql& text) {
  const std::string_view sql = text.bytes();
  for (size_t at = sql.find(" AS "); at != std::string_view::npos; at = sql.find(" AS ", at + 1)) {
    size_t end = at + 4;
    for (bool is_quoted = false; end < sql.size() && (is_quoted || sql[end] != ' '); ++end)
      is_quoted = is_quoted != (sql[end] == '"');
    if (sql.substr(end).starts_with(" (")) return true;
  }
  return sql.find("ROW(") != std::string_view::npos;
}

void MarkStored(ast::Statement* statement) {
  StoredFlagSetter().Look(*statement);
}

}  // namespace steno::sql

#include "sql/binder/stored/field_search.h"

#include <algorithm>
#include <vector>

#include "sql/binder/expr/user_casts.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/expr/routine_calls.h"
#include "sql/parser/parser.h"
#include "sql/parser/tree_walk.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

struct FieldUseFinder : TreeWalk<FieldUseFinder> {
  explicit FieldUseFinder(const FieldSearch* search) : search(search) {}

  using TreeWalk::Enter;
  bool Enter(const ast::Indirection& e) {
    for (const ast::Indirection::Step& step : e.steps) Add(step.field);
    return true;
  }
  bool Enter(const ast::ColumnRef& e) {
    for (const std::string& name : e.names) Add(name);
    return true;
  }
  void Add(const std::string& name) {
    if (search->uses.contains(&name)) found.push_back(&name);
  }

  const FieldSearch* search;
  std::vector<const std::string*> found;
};

template <typename Tree>
std::vector<const std::string*> FieldUsesIn(const Tree& tree, const FieldSearch& search) {
  FieldUseFinder finder(&search);
  finder.Look(tree);
  return finder.found;
}

// A walk sees as constant a tree that the caller owns.
bool SetNames(const std::vector<const std::string*>& uses, const std::string& name) {
  for (const std::string* const use : uses) *const_cast<std::string*>(use) = name;
  return !uses.empty();
}

}  // namespace

bool FieldRename::MayAffect(const StoredSql& sql) const {
  const auto has = [&sql](const std::string& words) {
    return sql.bytes().find(words) != std::string::npos;
  };
  const auto is_type = [this](const Reference& one) {
    return one.kind == Reference::Kind::kType && EnumOf(TypeId{one.id}) == TypeId{type};
  };
  if (dropped_position.has_value() && std::ranges::any_of(sql.References(), is_type)) return true;
  // Release 0.3 stored NATURAL as it was written.
  return has("." + QuoteIdentifier(from)) ||
         (relation.has_value() && (has(" USING (") || has("NATURAL ")));
}

SqlResult<bool> FieldRename::IsField(const Expr& row, const std::string& name,
                                     CatalogView* view) const {
  if (name != from) return false;
  const TypeId declared = DeclaredTypeOf(row);
  if (IsComposite(declared)) return static_cast<DescriptorId>(EnumOf(declared)) == type;
  if (!IsRoutineCall(row) || !relation.has_value()) return false;
  // A function returns the row of a table as a record.
  ASSIGN_OR_RETURN(const RoutinePtr all, view->FindRoutines(row.routine.descriptor));
  const Routine* const routine = all == nullptr ? nullptr : all->Find(row.routine.oid);
  return routine != nullptr && routine->result_row_of == RelationOfRowType(type);
}

SqlStatus FieldSearch::Note(const Expr& row, const std::string& written, CatalogView* view) {
  ASSIGN_OR_RETURN(const bool is_it, rename->IsField(row, written, view));
  if (is_it) uses.insert(&written);
  return {};
}

SqlStatus FieldSearch::CheckCast(const Expr& operand, TypeId target) const {
  if (!rename->dropped_position.has_value() || EnumOf(target) != TypeId{rename->type}) return {};
  const bool has_field = operand.kind == ExprKind::kRow
                             ? *rename->dropped_position < operand.args.size()
                             : operand.type.id == TypeId::kUnknown && !IsNullConstant(operand);
  if (!has_field || !IsComposite(target)) return {};
  return errors::FeatureNotSupported("cannot drop attribute \"" + rename->from +
                                     "\" because a definition lists the fields of its type")
      .WithHint("Find that definition in pg_depend, drop it, and create it again afterwards.");
}

bool FieldSearch::IsIn(const ast::Query& query) const {
  return !FieldUsesIn(query, *this).empty();
}

bool FieldSearch::IsIn(const ast::Statement& statement) const {
  return !FieldUsesIn(statement, *this).empty();
}

bool FieldSearch::Rename(ast::Query* query) const {
  return SetNames(FieldUsesIn(*query, *this), rename->to);
}

bool FieldSearch::Rename(ast::Statement* statement) const {
  return SetNames(FieldUsesIn(*statement, *this), rename->to);
}

}  // namespace steno::sql

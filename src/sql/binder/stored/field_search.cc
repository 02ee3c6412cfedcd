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
  // An implicit cast does not name the type. The query of an ordinary table is empty.
  if (dropped_position.has_value()) return !sql.empty();
  // Release 0.3 stored NATURAL as it was written.
  return has("." + QuoteIdentifier(from)) ||
         (relation.has_value() && !only_finds && (has(" USING (") || has("NATURAL ")));
}

SqlResult<bool> FieldRename::IsField(const Expr& row, const std::string& name,
                                     CatalogView* view) const {
  if (name != from) return false;
  const TypeId declared = DeclaredTypeIdOf(row);
  if (IsComposite(declared)) return static_cast<DescriptorId>(EnumOf(declared)) == type;
  if (!IsRoutineCall(row) || !relation.has_value()) return false;
  // A function returns the row of a table as a record.
  ASSIGN_OR_RETURN(const RoutinePtr all, view->FindRoutines(row.routine.descriptor));
  const Routine* const routine = all == nullptr ? nullptr : all->Find(row.routine.oid);
  return routine != nullptr && routine->result_row_of == RelationOfRowType(type);
}

void FieldSearch::NoteColumn(int column, const Expr& value) {
  const Expr& source = SourceOf(value);
  if (IsRoutineCall(source)) calls.emplace(column, source);
}

const Expr& FieldSearch::SourceOf(const Expr& row) const {
  const auto call = row.kind == ExprKind::kColumn ? calls.find(row.index) : calls.end();
  return call == calls.end() ? row : call->second;
}

SqlStatus FieldSearch::Note(const Expr& row, const std::string& written, CatalogView* view) {
  ASSIGN_OR_RETURN(const bool is_it, rename->IsField(SourceOf(row), written, view));
  if (is_it) uses.insert(&written);
  return {};
}

SqlStatus FieldSearch::CheckCast(const Expr& operand, TypeId target, CatalogView* view) const {
  if (!rename->dropped_position.has_value() || !IsOwnType(target) || operand.type.id == target)
    return {};
  if (operand.kind == ExprKind::kArray) {
    for (const ExprPtr& element : operand.args)
      RETURN_IF_ERROR(CheckCast(
          *element, element->kind == ExprKind::kArray ? target : ElementOf(target), view));
    return {};
  }
  if (EnumOf(target) != TypeId{rename->type}) {
    if (operand.kind != ExprKind::kRow) return {};
    ASSIGN_OR_RETURN(const TypePtr outer,
                     view->FindType(static_cast<DescriptorId>(EnumOf(target))));
    if (outer == nullptr) return {};
    for (size_t i = 0; i < std::min(operand.args.size(), outer->fields.size()); ++i)
      RETURN_IF_ERROR(CheckCast(*operand.args[i], outer->fields[i].type.id, view));
    return {};
  }
  // A whole row or a parameter of the type follows its fields.
  if (operand.kind == ExprKind::kRow && DeclaredTypeIdOf(operand) == target) return {};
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

// RETURNING old and new: the row before and after the change.
#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/binder/routine/variables.h"
#include "sql/catalog/table_codec.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/expr/function.h"
#include "sql/parser/tree_walk.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Finds whether expressions may use the name for a table.
struct TableMention : TreeWalk<TableMention> {
  using TreeWalk::Enter;
  bool Enter(const ast::ColumnRef& ref) {
    const bool qualifies = ref.star || ref.names.size() > 1;
    const bool names_it = !ref.names.empty() && ref.names[0] == name && (qualifies || !is_column);
    if (names_it && first.empty()) first = ref.names;
    return false;
  }

  std::string name;
  bool is_column = false;
  ast::Names first;  // as it is written; empty: no mention
};

// In a trigger function, OLD and NEW are its variables. The lookup makes a parameter of what it
// finds, so it takes a name that the statement uses.
SqlResult<bool> IsVariableName(const BindContext& context, const ast::Names& names) {
  if (context.variables == nullptr) return false;
  ASSIGN_OR_RETURN(const ExprPtr variable, context.variables->Find(names));
  return variable != nullptr;
}

ExprPtr NullUnless(ExprPtr condition, ExprPtr value) {
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kCase;
  out->type = value->type;
  out->args = {std::move(condition), std::move(value), MakeNull(out->type)};
  return out;
}

ExprPtr NullWithout(ExprPtr key, ExprPtr value) {
  return NullUnless(MakeIsNull(std::move(key), /*negated=*/true), std::move(value));
}

// A key keeps its create_revision unless it is renamed. That of an uncommitted insert is 0.
ExprPtr KeptRevision(const BindContext& context, const ChangeTarget::RowVersions& rows,
                     size_t ordinal) {
  const auto equal = [](const ExprPtr& a, const ExprPtr& b) {
    return MakeFunction(EqualityOf(a->type.id), Type{TypeId::kBool}, {a, b});
  };
  const ExprPtr revision = context.columns.Ref(rows.old_row[ordinal]);
  const ExprPtr same_key =
      equal(context.columns.Ref(rows.old_row[0]), context.columns.Ref(rows.new_row[0]));
  const ExprPtr is_new = equal(revision, MakeConstant(revision->type, Datum::Int(0)));
  return NullUnless(MakeAnd({same_key, MakeNot(is_new)}), revision);
}

// The commit sets these columns of steno.kv, so RETURNING has no values for them.
std::map<ColumnId, ExprPtr> UnknownRevisions(const BindContext& context,
                                             const TableDescriptor& table,
                                             const ChangeTarget::RowVersions& rows) {
  std::map<ColumnId, ExprPtr> unknown;
  if (table.id != KeysTable()->id || rows.new_row.empty()) return unknown;
  for (size_t i = 0; i < table.columns.size(); ++i) {
    const ColumnDescriptor& column = table.columns[i];
    const ColumnId id = rows.new_row[i];
    const bool is_creation = column.name == "create_revision";
    if (is_creation && !rows.old_row.empty()) {
      unknown[id] = KeptRevision(context, rows, i);
    } else if (is_creation || column.name == "mod_revision" || column.name == "version") {
      unknown[id] = MakeNull(column.type);
    }
  }
  return unknown;
}

}  // namespace

SqlStatus ChangeTarget::AddRowVersions(BindContext* context,
                                       const std::vector<ast::SelectItem>& items,
                                       const ast::ReturningNames& names, const RowVersions& rows,
                                       Scope* scope) {
  for (const bool old : {true, false}) {
    const std::string& written = old ? names.old_row : names.new_row;
    TableMention mention;
    mention.name = !written.empty() ? written : old ? "old" : "new";
    if (written.empty()) {
      if (items.empty() || scope->HasTable(mention.name) || mention.name == names.new_row) continue;
      mention.is_column = !is_qualified && scope->FindHere(mention.name) != -1;
      mention.Look(items);
      if (mention.first.empty()) continue;
      ASSIGN_OR_RETURN(const bool is_variable, IsVariableName(*context, mention.first));
      if (is_variable) continue;
    }
    // Hides none, but keeps a column that got the name later from capturing it.
    if (is_qualified) scope->HideColumnsAfter(UINT32_MAX);
    RETURN_IF_ERROR(AddRowVersion(context, old ? rows.old_row : rows.new_row, mention.name, scope));
  }
  // A view's columns may be computed from those that are unknown.
  std::map<ColumnId, ExprPtr> of_view =
      std::exchange(computed_, UnknownRevisions(*context, *instance.table, rows));
  for (auto& [id, value] : of_view) {
    ExprList one = {value};
    ResolveComputed(&one);
    value = one[0];
  }
  computed_.merge(of_view);
  return {};
}

SqlStatus ChangeTarget::AddRowVersion(BindContext* context, std::vector<ColumnId> ids,
                                      const std::string& alias, Scope* scope) {
  const TableDescriptor& table = *instance.table;
  const bool absent = ids.empty();
  if (absent) ids = AddRowColumns(context, table, alias);
  Scope own;
  AddToScope(context, ids, &own, alias);
  ScopeTable entry = own.tables()[0];
  entry.bare = false;
  // The rows of a view with triggers have no key.
  entry.nullable = absent || !table.is_view;
  if (ids.empty()) {
    return errors::FeatureNotSupported("RETURNING cannot use OLD or NEW of a view without columns");
  }
  entry.present = ids[table.is_view ? 0 : static_cast<size_t>(RowKeyOrdinals(table)[0])];
  Scope version;
  version.AddTable(entry);
  for (ScopeColumn column : own.columns()) {
    if (absent) {
      ids.push_back(column.id);
    } else if (entry.nullable && computed_.contains(column.id)) {
      computed_[column.id] = NullWithout(context->columns.Ref(entry.present), computed_[column.id]);
    }
    column.bare = column.in_star = false;
    version.Add(std::move(column));
  }
  for (const ColumnId id : ids) {
    if (absent) computed_[id] = MakeNull(context->columns.Get(id).type);
  }
  return scope->Append(version);
}

}  // namespace steno::sql

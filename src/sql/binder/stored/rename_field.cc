#include "sql/binder/stored/rename_field.h"

#include <map>
#include <memory>

#include "sql/binder/change_binder.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/parse_stored.h"
#include "sql/catalog/stored_query.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

class FieldRenamer {
 public:
  // How an expression refers to the columns of its table.
  enum class Form { kNames, kPolicy, kTrigger, kDomain };

  FieldRenamer(const FieldRename& rename, const TableDescriptor& table, CatalogView* view)
      : rename_(rename), table_(table), view_(view) {}

  bool changed() const { return changed_; }

  SqlStatus Apply(Form form, StoredSql* stored) {
    if (stored->bytes().find("." + QuoteIdentifier(rename_.from)) == std::string::npos) return {};
    ASSIGN_OR_RETURN(const ExprPtr before, Read(form, *stored));
    const ExprPtr after = Rewrite(before, [this](const ExprPtr& e) {
      const bool takes_it = e->kind == ExprKind::kField && e->name == rename_.from &&
                            IsComposite(e->args[0]->type.id) &&
                            static_cast<DescriptorId>(EnumOf(e->args[0]->type.id)) == rename_.type;
      return takes_it ? Named(*e, rename_.to) : nullptr;
    });
    if (after == before) return {};
    *stored = StoredText(after);
    changed_ = true;
    return {};
  }

 private:
  static ExprPtr Named(Expr e, std::string name) {
    e.name = std::move(name);
    return std::make_shared<Expr>(std::move(e));
  }

  std::string StoredColumn(Form form, const std::string& row,
                           const ColumnDescriptor& column) const {
    if (form == Form::kDomain) return "VALUE";
    if (form == Form::kNames) return QuoteIdentifier(column.name);
    return (form == Form::kTrigger ? row + "." : "") +
           ToMarker({Reference::Kind::kColumn, table_.id, column.id});
  }

  StoredSql WithoutColumnMarkers(const StoredSql& stored) const {
    return StoredSql::Expression(stored.Printed([this](const Reference& name) {
      const bool is_column = name.kind == Reference::Kind::kColumn && name.id == table_.id;
      const int ordinal = is_column ? table_.OrdinalOf(name.part) : -1;
      return ordinal < 0 ? ToMarker(name)
                         : QuoteIdentifier(table_.columns[static_cast<size_t>(ordinal)].name);
    }));
  }

  // The columns of the result print as they are stored.
  SqlResult<ExprPtr> Read(Form form, const StoredSql& stored) const {
    BindContext context = ContextOfStored(view_);
    context.stored = context.rereads = true;
    context.invoker = kRootRoleId;  // nothing is computed
    Scope scope;
    std::map<ColumnId, std::string> texts;
    std::vector<std::string> rows = {table_.name};
    if (form == Form::kTrigger) rows = {"old", "new"};
    for (const std::string& row : rows) {
      const std::vector<ColumnId> ids = AddRowColumns(&context, table_, row);
      AddRowToScope(table_, row, ids, &scope);
      for (size_t i = 0; i < ids.size(); ++i)
        texts[ids[i]] = StoredColumn(form, row, table_.columns[i]);
    }
    const bool has_markers = form == Form::kPolicy || form == Form::kTrigger;
    ASSIGN_OR_RETURN(const ast::ExprPtr parsed,
                     ParseStoredExpression(has_markers ? WithoutColumnMarkers(stored) : stored));
    Pending pending;
    ExprBinder binder(&context, &scope, nullptr, &pending, {.construct = "stored expressions"});
    ASSIGN_OR_RETURN(const ExprPtr bound, binder.Bind(*parsed));
    return Rewrite(bound, [&texts](const ExprPtr& e) {
      return e->kind == ExprKind::kColumn ? Named(*e, texts.at(e->index)) : nullptr;
    });
  }

  const FieldRename& rename_;
  const TableDescriptor& table_;
  CatalogView* const view_;
  bool changed_ = false;
};

}  // namespace

SqlResult<bool> RenameFieldIn(const FieldRename& rename, TableDescriptor* table,
                              RelationAccess* access, CatalogView* view) {
  using Form = FieldRenamer::Form;
  FieldRenamer renamer(rename, *table, view);
  for (ColumnDescriptor& column : table->columns) {
    RETURN_IF_ERROR(renamer.Apply(Form::kNames, &column.default_expr));
  }
  for (ConstraintDescriptor& constraint : table->constraints) {
    RETURN_IF_ERROR(renamer.Apply(Form::kNames, &constraint.check_expr));
  }
  for (TriggerDescriptor& trigger : table->triggers) {
    RETURN_IF_ERROR(renamer.Apply(Form::kTrigger, &trigger.condition));
  }
  for (Policy& policy : access->policies) {
    for (StoredSql* const condition : {&policy.visible, &policy.allowed}) {
      if (!condition->is_query()) RETURN_IF_ERROR(renamer.Apply(Form::kPolicy, condition));
    }
  }
  return renamer.changed();
}

SqlResult<bool> RenameFieldIn(const FieldRename& rename, TypeDescriptor* domain,
                              CatalogView* view) {
  const TableDescriptor table = ValueTable(domain->base);
  FieldRenamer renamer(rename, table, view);
  RETURN_IF_ERROR(renamer.Apply(FieldRenamer::Form::kDomain, &domain->default_expr));
  for (TypeDescriptor::Check& check : domain->checks) {
    RETURN_IF_ERROR(renamer.Apply(FieldRenamer::Form::kDomain, &check.expr));
  }
  return renamer.changed();
}

}  // namespace steno::sql

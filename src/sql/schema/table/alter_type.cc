// ALTER COLUMN TYPE.
//
// Only the descriptor changes if the stored bytes stay valid, as for a varchar that may be longer.
// Otherwise the table is rewritten, because a value and its index entries are stored by its type.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sql/binder/expr/collations.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/computed.h"
#include "sql/binder/stored/whole_rows.h"
#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/routine_calls.h"
#include "sql/parser/parser.h"
#include "sql/plan/physical.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/index/inner_index.h"
#include "sql/schema/table/field_users.h"
#include "sql/schema/table/foreign_key.h"
#include "sql/schema/table/sequence.h"
#include "sql/schema/table/view_queries.h"
#include "sql/types/errors.h"
#include "sql/types/format_settings.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/collation_names.h"

namespace steno::sql {
namespace {

struct Conversion {
  int ordinal;
  ExprPtr value;  // over rows as they were
};

// Whether every value of `from` is one of `to`, and is stored as the same bytes.
bool IsWider(Type from, Type to) {
  const auto text = [](Type type) {
    return type.id == TypeId::kText || type.id == TypeId::kVarchar;
  };
  if (from == to) return true;
  if (!text(from) || !text(to)) return false;
  const std::optional<int> most = LengthOf(to);
  const std::optional<int> had = LengthOf(from);
  return !most.has_value() || (had.has_value() && *had <= *most);
}

// Whether the expression gives the column as it is stored.
bool KeepsBytes(const Expr& value, int ordinal) {
  if (value.kind == ExprKind::kColumn) return value.index == ordinal;
  return value.kind == ExprKind::kCast && IsWider(value.args[0]->type, value.type) &&
         KeepsBytes(*value.args[0], ordinal);
}

SqlResult<bool> DeclaresC(const ColumnDescriptor& column, CatalogView* view) {
  if (const NamedCollation* const known = FindNamedCollation(column.collation))
    return known->rules == kCCollation;
  if (column.collation < kFirstUserId) return false;
  ASSIGN_OR_RETURN(const Relation own, view->FindRelation(column.collation));
  return AsCollation(own) != nullptr && AsCollation(own)->rules == kCCollation;
}

class TypeChange {
 public:
  TypeChange(TableDescriptor* table, SchemaContext* context)
      : before_(*table), table_(*table), context_(*context) {}

  SqlStatus Add(const AlterAction& action) {
    ASSIGN_OR_RETURN(const int ordinal, OrdinalOf(before_, action.name));
    ColumnDescriptor& column = table_.columns[static_cast<size_t>(ordinal)];
    if (Changes(column.id)) {
      return errors::FeatureNotSupported(
          fmt::format("cannot alter type of column \"{}\" twice", column.name));
    }
    if (action.type == AlterAction::Type::kSetExpression) return SetExpression(action, ordinal);
    ast::ColumnDef definition;
    definition.name = column.name;
    RETURN_IF_ERROR(CheckDefinition(definition));
    TypePtr domain;
    ASSIGN_OR_RETURN(column.type, BindType(action.column.type, context_.view, &domain));
    column.domain = domain == nullptr ? 0 : domain->id;
    const std::string version = std::exchange(column.collation_version, std::string());
    RETURN_IF_ERROR(SetCollation(action.column.collation, &column, context_));
    RETURN_IF_ERROR(CheckColumnType(column));
    old_keys_ = old_keys_ || version != CollationVersion(CollationOf(column.type.id));
    ASSIGN_OR_RETURN(ExprPtr value, BindConversion(action.expr.get(), before_, ordinal, column.type,
                                                   *context_.eval->settings, context_.view));
    if (column.computed) {
      ASSIGN_OR_RETURN(value, ConvertGenerated(action, ordinal, std::move(value)));
    }
    // What depends on no row fails without one, and before all else.
    const bool constant =
        VolatilityOf(*value) == Volatility::kImmutable &&
        !AnyNode(*value, [](const Expr& node) { return node.kind == ExprKind::kColumn; });
    if (constant) RETURN_IF_ERROR(EvaluateConstant(*value, *context_.eval));
    RETURN_IF_ERROR(ChangeDefault(&column));
    column_ids_.push_back(column.id);
    conversions_.push_back({ordinal, std::move(value)});
    return {};
  }

  // What rests on the columns has to go on with their new types. Begins anew where names had to be
  // looked up.
  SqlStatus ChangeDependents(const TableDescriptor& changed) {
    table_ = changed;
    checks_.clear();
    RETURN_IF_ERROR(ChangeComputed());
    for (const ColumnDescriptor& column : table_.columns) {
      if (Changes(column.id)) RETURN_IF_ERROR(CheckIndexesOver(table_, column));
    }
    for (ConstraintDescriptor& constraint : table_.constraints) {
      if (constraint.kind != ConstraintDescriptor::Kind::kCheck) continue;
      if (std::ranges::none_of(constraint.column_ids, [&](uint32_t id) { return Changes(id); })) {
        continue;
      }
      ASSIGN_OR_RETURN(const ast::ExprPtr parsed, ParseStoredExpression(constraint.check_expr));
      SqlResult<ExprPtr> bound =
          BindCheck(*parsed, table_, FormatSettings::Default(), &constraint.check_expr,
                    &constraint.column_ids, context_.view);
      // A position in the stored text tells nobody anything.
      if (!bound.has_value()) return std::move(bound).error().At(0);
      RETURN_IF_ERROR(CheckKeepsCase(**bound));
      constraint.check_expr = StoredText(WithRowLists(*bound, table_));
      if (constraint.validated) checks_.push_back({constraint.name, *std::move(bound)});
    }
    return {};
  }

  // Stored SQL would use the operators and functions of the new type.
  Task<SqlStatus> CheckBodies(std::string column) const {
    const Type from = before_.FindColumn(column)->type;
    const Type to = table_.FindColumn(column)->type;
    const bool stays_integer = IsInteger(from.id) && IsInteger(to.id);
    if (from.id == to.id || stays_integer || IsWider(from, to)) co_return SqlStatus();
    CO_RETURN_IF_ERROR(co_await CheckColumnIsNotInBody(&before_, column, &context_));
    TablePtr table = std::make_shared<const TableDescriptor>(before_);
    co_return co_await CheckColumnIsNoUsedField(std::move(table), std::move(column),
                                                "alter type of", sqlstate::kFeatureNotSupported,
                                                &context_);
  }

  bool Rewrites() const {
    return computed_ || old_keys_ || std::ranges::any_of(conversions_, [this](const Conversion& c) {
             return !KeepsBytes(*c.value, c.ordinal) || !KeepsKeys(c.ordinal);
           });
  }

  Task<SqlStatus> Rewrite() {
    std::function<SqlStatus(Row*)> map = [this](Row* row) { return Convert(row); };
    const bool calls =
        std::ranges::any_of(conversions_,
                            [](const Conversion& c) { return CallsRoutines(*c.value); }) ||
        std::ranges::any_of(checks_,
                            [](const CheckConstraint& c) { return CallsRoutines(*c.predicate); });
    ExprList exprs;
    for (const Conversion& conversion : conversions_) exprs.push_back(conversion.value);
    for (const CheckConstraint& check : checks_) exprs.push_back(check.predicate);
    Task<SqlStatus> rewrite = RewriteTable(&before_, &table_, std::move(map), &context_, calls);
    co_return co_await WithCurrentNames(std::move(exprs), std::move(rewrite), &context_);
  }

  // Rows that were apart may be in each other's way with their new values.
  Task<SqlStatus> CheckExclusions() {
    for (const ConstraintDescriptor& constraint : table_.constraints) {
      const bool excludes = constraint.kind == ConstraintDescriptor::Kind::kExclusion;
      if (!excludes && !constraint.is_deferrable_key()) continue;
      if (!computed_ && !ChangesAny(constraint.column_ids)) continue;
      SqlStatus checked = co_await CheckExclusion(&constraint, &table_, &context_);
      CO_RETURN_IF_ERROR(checked);
    }
    co_return SqlStatus();
  }

  // The types of foreign keys, and where rows have changed, what they refer to.
  Task<SqlStatus> CheckReferences(bool rewritten) {
    std::vector<DescriptorId> own;
    for (const ConstraintDescriptor& constraint : table_.constraints) {
      if (constraint.kind != ConstraintDescriptor::Kind::kForeignKey) continue;
      const bool self = constraint.referenced_table == table_.id;
      if (!ChangesAny(constraint.column_ids) &&
          !(self && ChangesAny(constraint.referenced_column_ids))) {
        continue;
      }
      TableDescriptor parent = table_;
      if (!self) {
        CO_ASSIGN_OR_RETURN(parent, co_await LockTable(constraint.referenced_table, &context_));
      }
      CO_RETURN_IF_ERROR(CheckReferenceTypes(constraint, table_, parent));
      if (rewritten && constraint.validated) own.push_back(constraint.oid);
    }
    // Checks find the other table in the catalog, which may be this one.
    PutTable(table_, &context_);
    for (const DescriptorId oid : own) {
      SqlStatus checked = co_await CheckForeignKey(&table_, oid, &context_);
      CO_RETURN_IF_ERROR(checked);
    }
    co_return co_await CheckChildren(rewritten);
  }

 private:
  bool Changes(uint32_t column_id) const { return std::ranges::count(column_ids_, column_id) > 0; }
  bool ChangesAny(const std::vector<uint32_t>& ids) const {
    return std::ranges::any_of(ids, [&](uint32_t id) { return Changes(id); });
  }

  // A key leaves out the scale of a numeric(p, s) and the blanks of a char(n), which the reader
  // takes from the type. So the keys change even if the new type needs no cast.
  bool KeepsKeys(int ordinal) const {
    const ColumnDescriptor& column = before_.columns[static_cast<size_t>(ordinal)];
    const Type to = table_.columns[static_cast<size_t>(ordinal)].type;
    if (IsWider(column.type, to) || !KeyMayLose(column.type)) return true;
    return std::ranges::none_of(before_.indexes, [&](const IndexDescriptor& index) {
      return std::ranges::count(index.columns, column.id, &IndexColumn::column_id) > 0;
    });
  }

  SqlStatus SetExpression(const AlterAction& action, int ordinal) {
    ColumnDescriptor& column = table_.columns[static_cast<size_t>(ordinal)];
    if (!column.computed) {
      return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                          fmt::format("column \"{}\" of relation \"{}\" is not a generated column",
                                      column.name, table_.name));
    }
    ASSIGN_OR_RETURN(ExprPtr value,
                     BindComputation(*action.expr, Computation::kColumn, before_,
                                     *context_.eval->settings, &column, context_.view));
    column.has_old_patterns = false;
    column_ids_.push_back(column.id);
    conversions_.push_back({ordinal, std::move(value)});
    return {};
  }

  // Returns the new values of a generated column, which must agree with its expression.
  SqlResult<ExprPtr> ConvertGenerated(const AlterAction& action, int ordinal, ExprPtr value) const {
    const Expr* source = value.get();
    while (source->kind == ExprKind::kCast) source = source->args[0].get();
    if (action.expr != nullptr && (source->kind != ExprKind::kColumn || source->index != ordinal))
      return errors::Make("42611", "cannot specify USING when altering type of generated column");
    const ColumnDescriptor& column = table_.columns[static_cast<size_t>(ordinal)];
    ASSIGN_OR_RETURN(ExprPtr computed, ComputationOf(column, before_, context_.view));
    return column.is_virtual ? computed : value;
  }

  // Stored text does not see a column's "C" (ADR 43), so it would miss a change to or from that.
  SqlStatus CheckKeepsCase(const Expr& stored) const {
    for (const Conversion& conversion : conversions_) {
      const auto place = static_cast<size_t>(conversion.ordinal);
      ASSIGN_OR_RETURN(const bool was_c, DeclaresC(before_.columns[place], context_.view));
      ASSIGN_OR_RETURN(const bool is_c, DeclaresC(table_.columns[place], context_.view));
      const auto is_column = [&](const Expr& node) {
        return node.kind == ExprKind::kColumn && node.index == conversion.ordinal;
      };
      const auto depends = [&](const Expr& node) {
        return MayDifferUnderC(node) && AnyNode(node, is_column);
      };
      if (was_c == is_c || !AnyNode(stored, depends)) continue;
      return errors::FeatureNotSupported(
                 fmt::format("cannot change the collation of column \"{}\" to or from \"C\"",
                             table_.columns[place].name))
          .WithDetail("An index or a check may depend on the case or class of its letters.")
          .WithHint("Drop that first, and create it again afterwards.");
    }
    return {};
  }

  SqlStatus CheckGenerated() const {
    for (const ColumnDescriptor& column : table_.columns) {
      if (!column.computed || column.hidden) continue;
      ASSIGN_OR_RETURN(const std::set<uint32_t> sources,
                       ColumnsComputedFrom(column, before_, context_.view));
      const auto changed = std::ranges::find_if(sources, [&](uint32_t id) { return Changes(id); });
      if (changed == sources.end()) continue;
      return errors::FeatureNotSupported("cannot alter type of a column used by a generated column")
          .WithDetail(fmt::format(
              "Column \"{}\" is used by generated column \"{}\".",
              table_.columns[static_cast<size_t>(table_.OrdinalOf(*changed))].name, column.name));
    }
    return {};
  }

  // What indexes compute from the columns; generated columns are in the way.
  SqlStatus ChangeComputed() {
    RETURN_IF_ERROR(CheckGenerated());
    for (ColumnDescriptor& column : table_.columns) {
      if (!column.computed || !column.hidden) continue;
      ASSIGN_OR_RETURN(const std::set<uint32_t> sources,
                       ColumnsComputedFrom(column, before_, context_.view));
      if (std::ranges::none_of(sources, [&](uint32_t id) { return Changes(id); })) continue;
      const bool predicate = std::ranges::any_of(
          table_.indexes, [&](const auto& index) { return index.predicate_column == column.id; });
      ASSIGN_OR_RETURN(const ast::ExprPtr parsed,
                       ParseStoredExpression(column.default_expr.WithBpcharCasts()));
      if (!predicate) column.type = Type();
      SqlResult<ExprPtr> bound = BindComputation(
          *parsed, predicate ? Computation::kIndexPredicate : Computation::kIndexExpression, table_,
          FormatSettings::Default(), &column, context_.view);
      // A position in the stored text tells nobody anything.
      if (!bound.has_value()) return std::move(bound).error().At(0);
      RETURN_IF_ERROR(CheckKeepsCase(**bound));
      column.default_expr = StoredText(WithRowLists(*bound, table_));
      RETURN_IF_ERROR(CheckIndexesOver(table_, column));
      computed_ = true;
    }
    return {};
  }

  SqlStatus ChangeDefault(ColumnDescriptor* column) const {
    if (column->computed) return {};
    if (column->identity != 0) return CheckSequenceType(column->type.id);
    if (column->default_expr.empty()) return {};
    ASSIGN_OR_RETURN(const ast::ExprPtr parsed, ParseStoredExpression(column->default_expr));
    StoredSql text;
    SqlResult<ExprPtr> bound =
        BindDefault(*parsed, *column, FormatSettings::Default(), context_.view, &text);
    if (!bound.has_value() && bound.error().sqlstate == sqlstate::kDatatypeMismatch) {
      return errors::DatatypeMismatch(
          fmt::format("default for column \"{}\" cannot be cast automatically to type {}",
                      column->name, FormatType(column->type.id)));
    }
    if (!bound.has_value()) return std::move(bound).error().At(0);
    column->default_expr = std::move(text);
    return {};
  }

  SqlStatus Convert(Row* row) const {
    std::vector<Datum> values;
    for (const Conversion& conversion : conversions_) {
      ASSIGN_OR_RETURN(Datum value, EvaluateOn(*conversion.value, *row, *context_.eval));
      const ColumnDescriptor& column = table_.columns[static_cast<size_t>(conversion.ordinal)];
      if (column.not_null && value.is_null()) return ContainsNulls(table_, column);
      values.push_back(std::move(value));
    }
    for (size_t i = 0; i < values.size(); ++i) {
      (*row)[static_cast<size_t>(conversions_[i].ordinal)] = std::move(values[i]);
    }
    for (const CheckConstraint& check : checks_) {
      ASSIGN_OR_RETURN(const Datum holds, EvaluateOn(*check.predicate, *row, *context_.eval));
      if (!holds.is_null() && !holds.as_bool()) return ViolatedBySomeRow(check.name, table_);
    }
    return {};
  }

  Task<SqlStatus> CheckChildren(bool rewritten) {
    for (const DescriptorId id : table_.referencing_tables) {
      if (id == table_.id) continue;
      CO_ASSIGN_OR_RETURN(const TableDescriptor child, co_await LockTable(id, &context_));
      for (const ConstraintDescriptor& constraint : child.constraints) {
        const bool foreign = constraint.kind == ConstraintDescriptor::Kind::kForeignKey;
        if (!foreign || constraint.referenced_table != table_.id) continue;
        if (!ChangesAny(constraint.referenced_column_ids)) continue;
        CO_RETURN_IF_ERROR(CheckReferenceTypes(constraint, child, table_));
        // Partitions still have their old rows: ALTER TABLE checks once it has rewritten them.
        if (!rewritten || !constraint.validated || table_.is_partitioned()) continue;
        SqlStatus checked = co_await CheckForeignKey(&child, constraint.oid, &context_);
        CO_RETURN_IF_ERROR(checked);
      }
    }
    co_return SqlStatus();
  }

  const TableDescriptor before_;
  TableDescriptor& table_;
  SchemaContext& context_;
  std::vector<uint32_t> column_ids_;
  std::vector<Conversion> conversions_;
  std::vector<CheckConstraint> checks_;
  bool computed_ = false;  // what indexes compute has changed
  bool old_keys_ = false;  // they are by other rules, or by another version of them
};

// The columns of views have types of their own, which come from the table's.
Task<SqlStatus> CheckNotInView(const TableDescriptor* table, uint32_t column,
                               SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, table->id));
  for (const DependencyEntry& entry : entries) {
    if (entry.kind != DependencyKind::kView || entry.object_part != column) continue;
    CO_ASSIGN_OR_RETURN(const Relation view, co_await LockRelation(entry.dependent, context));
    CO_ASSIGN_OR_RETURN(const bool reads, co_await ReadsColumn(view, table->id, column, context));
    if (!reads) continue;
    co_return errors::FeatureNotSupported("cannot alter type of a column used by a view or rule")
        .WithDetail(fmt::format(
            "rule _RETURN on {} {} depends on column \"{}\"",
            AsTable(view) != nullptr ? "materialized view" : "view", QuoteIdentifier(NameOf(view)),
            table->columns[static_cast<size_t>(table->OrdinalOf(column))].name));
  }
  co_return SqlStatus();
}

// What its trigger's WHEN compares would be of another type.
SqlStatus CheckNotInTrigger(const TableDescriptor& table, const ColumnDescriptor& column) {
  for (const TriggerDescriptor& trigger : table.triggers) {
    const bool used = trigger.condition.Has({Reference::Kind::kColumn, table.id, column.id}) ||
                      std::ranges::find(trigger.columns, column.id) != trigger.columns.end();
    if (!used) continue;
    return errors::FeatureNotSupported("cannot alter type of a column used in a trigger definition")
        .WithDetail(fmt::format("trigger {} on table {} depends on column \"{}\"",
                                QuoteIdentifier(trigger.name), QuoteIdentifier(table.name),
                                column.name));
  }
  return {};
}

// The sequence of an identity column counts in the column's type.
Task<SqlStatus> ChangeIdentity(const AlterAction* action, const TableDescriptor* table,
                               SchemaContext* context) {
  const ColumnDescriptor* column = table->FindColumn(action->name);
  if (column->identity == 0) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const Relation relation,
                      co_await LockRelation(column->identity_sequence, context));
  SequenceDescriptor sequence = *AsSequence(relation);
  ast::SequenceOptions options;
  options.type = action->column.type;
  co_return co_await ChangeSequence(&options, &sequence, context);
}

}  // namespace

Task<SqlStatus> ChangeTypes(std::vector<const AlterAction*> actions, TableDescriptor* table,
                            SchemaContext* context) {
  TypeChange change(table, context);
  for (const AlterAction* action : actions) {
    std::function<SqlStatus()> bind = [&] { return change.Add(*action); };
    SqlStatus bound = co_await BindNames(std::move(bind), context);
    CO_RETURN_IF_ERROR(bound);
    if (action->type == AlterAction::Type::kSetExpression) continue;
    AskedTypes types;
    AddAskedType(table->FindColumn(action->name)->type, table->FindColumn(action->name)->domain,
                 &types);
    SqlStatus allowed = co_await CheckMayUse(std::move(types), context);
    CO_RETURN_IF_ERROR(allowed);
    const uint32_t column = table->FindColumn(action->name)->id;
    SqlStatus unread = co_await CheckNotInPolicy(table, column, context);
    CO_RETURN_IF_ERROR(unread);
    unread = co_await CheckNotInRowFilter(table, column, context);
    CO_RETURN_IF_ERROR(unread);
    SqlStatus unseen = co_await CheckNotInView(table, column, context);
    CO_RETURN_IF_ERROR(unseen);
    CO_RETURN_IF_ERROR(co_await change.CheckBodies(action->name));
    CO_RETURN_IF_ERROR(CheckNotInTrigger(*table, *table->FindColumn(action->name)));
    SqlStatus numbered = co_await ChangeIdentity(action, table, context);
    CO_RETURN_IF_ERROR(numbered);
  }
  const TableDescriptor changed = *table;
  std::function<SqlStatus()> follow = [&] { return change.ChangeDependents(changed); };
  SqlStatus followed = co_await BindNames(std::move(follow), context);
  CO_RETURN_IF_ERROR(followed);
  const bool rewrites = change.Rewrites();
  if (rewrites) {
    SqlStatus written = co_await change.Rewrite();
    CO_RETURN_IF_ERROR(written);
    SqlStatus apart = co_await change.CheckExclusions();
    CO_RETURN_IF_ERROR(apart);
  }
  for (const AlterAction* action : actions) {
    CO_RETURN_IF_ERROR(co_await CheckDomainOf(table, table->FindColumn(action->name)->id, context));
  }
  co_return co_await change.CheckReferences(rewrites);
}

}  // namespace steno::sql

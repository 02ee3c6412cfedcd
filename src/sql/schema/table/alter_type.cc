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
#include "sql/binder/stored/lookups.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/stored_query.h"
#include "sql/parser/parser.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/alter/row_work.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/index/inner_index.h"
#include "sql/schema/table/column_users.h"
#include "sql/schema/table/sequence.h"
#include "sql/types/errors.h"
#include "sql/types/format_settings.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/collation_names.h"

namespace steno::sql {
namespace {

// Whether every value of `from` is one of `to`, and is stored as the same bytes.
bool IsWider(Type from, Type to) {
  const auto text = [](Type type) {
    return Uncollated(type.id) == TypeId::kText || Uncollated(type.id) == TypeId::kVarchar;
  };
  if (from == to) return true;
  if (!text(from) || !text(to) || CollationOf(from.id) != CollationOf(to.id)) return false;
  const std::optional<int> most = LengthOf(to);
  const std::optional<int> had = LengthOf(from);
  return !most.has_value() || (had.has_value() && *had <= *most);
}

bool IsAlwaysUtc(const TimeZone& zone) {
  if (const auto* const fixed = std::get_if<FixedOffset>(&zone)) return fixed->east_s == 0;
  const auto* const named = std::get_if<absl::TimeZone>(&zone);
  absl::TimeZone::CivilTransition first;
  return named != nullptr && named->At(absl::UnixEpoch()).offset == 0 &&
         !named->NextTransition(absl::InfinitePast(), &first);
}

// Whether the cast returns each value as it is.
bool IsIdentityCast(Type from, Type to, const FormatSettings& settings) {
  using enum TypeId;
  if (IsWider(from, to)) return true;
  const auto is_timestamp = [](Type t) { return t.id == kTimestamp || t.id == kTimestampTz; };
  const bool shifts_nothing =
      is_timestamp(from) && is_timestamp(to) && IsAlwaysUtc(settings.time_zone);
  if (from.id != to.id && !shifts_nothing) return false;
  if (to.id == kNumeric) {
    const std::optional<PrecisionScale> had = PrecisionScaleOf(from);
    const std::optional<PrecisionScale> most = PrecisionScaleOf(to);
    return !most.has_value() ||
           (had.has_value() && had->scale == most->scale && had->precision <= most->precision);
  }
  const auto fields = [](Type t) { return t.typmod < 0 ? kIntervalFullRange : t.typmod >> 16; };
  const bool keeps_fields =
      to.id == kInterval && (fields(to) == kIntervalFullRange || fields(to) == fields(from));
  if (!keeps_fields && !is_timestamp(to) && to.id != kTime && to.id != kTimeTz) return false;
  return TimePrecisionOf(from).value_or(kTimePrecisionMax) <=
         TimePrecisionOf(to).value_or(kTimePrecisionMax);
}

// Whether the expression gives the column as it is stored.
bool KeepsBytes(const Expr& value, int ordinal, const FormatSettings& settings) {
  if (value.kind == ExprKind::kColumn) return value.index == ordinal;
  return value.kind == ExprKind::kCast &&
         IsIdentityCast(value.args[0]->type, value.type, settings) &&
         KeepsBytes(*value.args[0], ordinal, settings);
}

SqlStatus SetColumnType(const AlterAction& action, ColumnDescriptor* column,
                        const SchemaContext& context) {
  ast::ColumnDef definition;
  definition.name = column->name;
  RETURN_IF_ERROR(CheckDefinition(definition));
  TypePtr domain;
  ASSIGN_OR_RETURN(column->type, BindType(action.column.type, context.view, &domain));
  column->domain = domain == nullptr ? 0 : domain->id;
  column->collation_version.clear();
  RETURN_IF_ERROR(SetCollation(action.column.collation, column, context));
  return CheckColumnType(*column);
}

SqlError AlteredTwice(const std::string& column) {
  return errors::FeatureNotSupported(
      fmt::format("cannot alter type of column \"{}\" twice", column));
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
      : before_(*table), table_(*table), context_(*context), work_(OpenTable(*table, context)) {}

  SqlStatus Add(const AlterAction& action) {
    ASSIGN_OR_RETURN(const int ordinal, OrdinalOf(before_, action.name));
    ColumnDescriptor& column = table_.columns[static_cast<size_t>(ordinal)];
    if (Changes(column.id)) return AlteredTwice(column.name);
    if (action.type == AlterAction::Type::kSetExpression) {
      RETURN_IF_ERROR(SetExpression(action, &column));
    } else {
      RETURN_IF_ERROR(SetColumnType(action, &column, context_));
      if (column.computed) RETURN_IF_ERROR(CheckGeneratedConversion(action, column));
      RETURN_IF_ERROR(ChangeDefault(&column));
    }
    if (action.type == AlterAction::Type::kSetExpression || column.is_virtual)
      work_.values.erase(column.id);  // so that it is generated again
    column_ids_.push_back(column.id);
    return {};
  }

  // What rests on the columns has to go on with their new types. Begins anew where names had to be
  // looked up.
  SqlStatus ChangeDependents(const TableDescriptor& changed) {
    table_ = changed;
    RETURN_IF_ERROR(ChangeComputed());
    for (const ColumnDescriptor& column : table_.columns) {
      if (Changes(column.id)) RETURN_IF_ERROR(CheckIndexesOver(table_, column));
    }
    for (ConstraintDescriptor& constraint : table_.constraints) {
      if (constraint.kind != ConstraintDescriptor::Kind::kCheck) continue;
      if (std::ranges::none_of(constraint.column_ids, [&](uint32_t id) { return Changes(id); })) {
        continue;
      }
      ASSIGN_OR_RETURN(const ast::ExprPtr parsed,
                       Reprinted(constraint.check_expr, before_, context_.view));
      SqlResult<ExprPtr> bound =
          BindCheck(*parsed, table_, FormatSettings::Default(), &constraint.check_expr,
                    &constraint.column_ids, context_.view);
      // A position in the stored text tells nobody anything.
      if (!bound.has_value()) return std::move(bound).error().At(0);
      RETURN_IF_ERROR(CheckKeepsCase(**bound));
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

  void NoteWork() {
    const bool keeps_values =
        std::ranges::all_of(column_ids_, [this](uint32_t id) { return KeepsValues(id); });
    const bool keeps_keys =
        std::ranges::all_of(column_ids_, [this](uint32_t id) { return KeepsKeys(id); });
    work_.rewrites |= computed_ || !keeps_values || !keeps_keys;
    work_.changed_columns.insert(column_ids_.begin(), column_ids_.end());
    // With another type, a check has other operators.
    const auto may_differ = [this](uint32_t id) {
      const Type from = ColumnIn(before_, id).type;
      const Type to = ColumnIn(table_, id).type;
      return Changes(id) && (!KeepsValues(id) || (from.id != to.id && !IsWider(from, to)));
    };
    for (const ConstraintDescriptor& check : table_.constraints) {
      if (check.kind != ConstraintDescriptor::Kind::kCheck) continue;
      if (std::ranges::any_of(check.column_ids, may_differ)) work_.changed_checks.insert(check.oid);
    }
  }

 private:
  bool Changes(uint32_t column_id) const { return std::ranges::count(column_ids_, column_id) > 0; }
  static const ColumnDescriptor& ColumnIn(const TableDescriptor& table, uint32_t id) {
    return table.columns[static_cast<size_t>(table.OrdinalOf(id))];
  }

  bool KeepsValues(uint32_t id) const {
    const auto value = work_.values.find(id);
    return value != work_.values.end() &&
           KeepsBytes(*value->second, work_.stored.OrdinalOf(id), *context_.eval->settings);
  }

  // A key leaves out the scale of a numeric(p, s) and the blanks of a char(n), which the reader
  // takes from the type. So the keys change even if the new type needs no cast.
  bool KeepsKeys(uint32_t id) const {
    const ColumnDescriptor& column = ColumnIn(before_, id);
    const Type to = ColumnIn(table_, id).type;
    if (column.collation_version != KeyVersionHere(table_, ColumnIn(table_, id))) return false;
    const bool keeps_modifier = to.id == TypeId::kInterval ||
                                (to.id == TypeId::kNumeric && PrecisionScaleOf(to).has_value());
    if (IsWider(column.type, to) || keeps_modifier || !KeyMayLose(column.type)) return true;
    return std::ranges::none_of(before_.indexes, [&](const IndexDescriptor& index) {
      return std::ranges::count(index.columns, column.id, &IndexColumn::column_id) > 0;
    });
  }

  SqlStatus SetExpression(const AlterAction& action, ColumnDescriptor* column) const {
    if (!column->computed) {
      return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                          fmt::format("column \"{}\" of relation \"{}\" is not a generated column",
                                      column->name, table_.name));
    }
    RETURN_IF_ERROR(BindComputation(*action.expr, Computation::kColumn, before_,
                                    *context_.eval->settings, column, context_.view));
    column->has_old_patterns = false;
    return {};
  }

  // The new values of a generated column must agree with its expression.
  SqlStatus CheckGeneratedConversion(const AlterAction& action,
                                     const ColumnDescriptor& column) const {
    const Expr* source = work_.values.at(column.id).get();
    while (source->kind == ExprKind::kCast) source = source->args[0].get();
    const bool is_own =
        source->kind == ExprKind::kColumn && source->index == work_.stored.OrdinalOf(column.id);
    if (action.expr != nullptr && !is_own)
      return errors::Make("42611", "cannot specify USING when altering type of generated column");
    RETURN_IF_ERROR(ComputationOf(column, before_, context_.view));
    return {};
  }

  // Stored text does not see a column's "C" (ADR 43), so it would miss a change to or from that.
  SqlStatus CheckKeepsCase(const Expr& stored) const {
    for (const uint32_t id : column_ids_) {
      const int ordinal = table_.OrdinalOf(id);
      const auto place = static_cast<size_t>(ordinal);
      ASSIGN_OR_RETURN(const bool was_c, DeclaresC(before_.columns[place], context_.view));
      ASSIGN_OR_RETURN(const bool is_c, DeclaresC(table_.columns[place], context_.view));
      const auto is_column = [&](const Expr& node) {
        return node.kind == ExprKind::kColumn && node.index == ordinal;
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
                       Reprinted(column.default_expr.WithBpcharCasts(), before_, context_.view));
      if (!predicate) column.type = Type();
      SqlResult<ExprPtr> bound = BindComputation(
          *parsed, predicate ? Computation::kIndexPredicate : Computation::kIndexExpression, table_,
          FormatSettings::Default(), &column, context_.view);
      // A position in the stored text tells nobody anything.
      if (!bound.has_value()) return std::move(bound).error().At(0);
      RETURN_IF_ERROR(CheckKeepsCase(**bound));

      RETURN_IF_ERROR(CheckIndexesOver(table_, column));
      computed_ = true;
    }
    return {};
  }

  SqlStatus ChangeDefault(ColumnDescriptor* column) const {
    if (column->computed) return {};
    if (column->identity != 0) return CheckSequenceType(column->type.id);
    if (column->default_expr.empty()) return {};
    ASSIGN_OR_RETURN(const ast::ExprPtr parsed,
                     Reprinted(column->default_expr, before_, context_.view));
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

  const TableDescriptor before_;
  TableDescriptor& table_;
  SchemaContext& context_;
  TableWork& work_;
  std::vector<uint32_t> column_ids_;
  bool computed_ = false;  // what indexes compute has changed
};

// The columns of views have types of their own, which come from the table's.
Task<SqlStatus> CheckNotInView(const TableDescriptor* table, uint32_t column,
                               SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, table->id));
  for (const DependencyEntry& entry : entries) {
    if (entry.kind != DependencyKind::kView || entry.object_part != column) continue;
    CO_ASSIGN_OR_RETURN(const Relation view, co_await LockRelation(entry.dependent, context));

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

Task<SqlStatus> BindTypeConversion(const AlterAction* action, const TableDescriptor* table,
                                   SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const int ordinal, OrdinalOf(*table, action->name));
  ColumnDescriptor column = table->columns[static_cast<size_t>(ordinal)];
  ExprPtr value;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    RETURN_IF_ERROR(SetColumnType(*action, &column, *context));
    ASSIGN_OR_RETURN(value, BindConversion(action->expr.get(), *table, ordinal, column.type,
                                           *context->eval->settings, context->view));
    // What depends on no row fails without one, and before all else.
    if (VolatilityOf(*value) == Volatility::kImmutable && IsRowIndependent(*value))
      RETURN_IF_ERROR(EvaluateConstant(*value, *context->eval));
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind), context));
  if (OpenTable(*table, context).values.emplace(column.id, value).second) co_return SqlStatus();
  co_return AlteredTwice(column.name);
}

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
  change.NoteWork();
  co_return SqlStatus();
}

}  // namespace steno::sql

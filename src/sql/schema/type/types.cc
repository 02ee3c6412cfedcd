// CREATE and ALTER of types: enums, composite types and domains.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sql/binder/expr/collations.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/define_expression.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/parser/parser.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/table/column_users.h"
#include "sql/schema/table/not_null_names.h"
#include "sql/schema/table/stored_fields.h"
#include "sql/schema/table/typed_tables.h"
#include "sql/types/errors.h"
#include "sql/types/string_types.h"

namespace steno::sql {
namespace {

SqlError Exists(std::string_view what, std::string_view name) {
  return errors::Make(sqlstate::kDuplicateObject,
                      fmt::format("{} \"{}\" already exists", what, name));
}

// Unlike a column, a domain or a field stores no collation's id, so its type has the rules of "C".
SqlResult<Type> CollatedType(const ast::Names& collation, Type type, const SchemaContext& context) {
  ColumnDescriptor column;
  column.type = type;
  if (collation.empty()) return type;
  RETURN_IF_ERROR(SetCollation(collation, &column, context));
  // Nodes of release 0.5 would apply them to the checks of the domain.
  ASSIGN_OR_RETURN(const ClusterFormat format, context.view->Format());
  if (!IsCollatable(type.id) || format < ClusterFormat::kNinth) return column.type;
  ASSIGN_OR_RETURN(const FoundCollation found, FindCollation(collation, context.view));
  return Type{WithCollation(type.id, found.rules), type.typmod};
}

SqlStatus CheckLabel(const std::string& label) {
  if (label.size() <= static_cast<size_t>(kNameLengthMax)) return {};
  return errors::Make("42602", fmt::format("invalid enum label \"{}\"", label))
      .WithDetail(fmt::format("Labels must be {} bytes or less.", kNameLengthMax));
}

// Names a type of the transaction's own, and gives it an id that says what it is.
Task<SqlStatus> Place(ast::QualifiedName name, TypeDescriptor* type, SchemaContext* context) {
  CO_RETURN_IF_ERROR(co_await NameNewType(std::move(name), type, context));
  // Room to align the id, and for the OIDs that follow it: the array type's is the last.
  const uint32_t count = kOwnTypeStep + (type->array_id() - type->id);
  CO_ASSIGN_OR_RETURN(const DescriptorId first, co_await AllocateDescriptorIds(context->db, count));
  type->id = (first + kOwnTypeStep - 1) / kOwnTypeStep * kOwnTypeStep;
  co_return SqlStatus();
}

Task<SqlResult<TypeDescriptor>> LockType(ast::QualifiedName name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto found, co_await FindStored(NameKind::kType, name, context));
  if (!found.has_value()) co_return errors::UndefinedType(Dotted(name));
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(found->entry.id, context));
  CO_RETURN_IF_ERROR(co_await CheckMayChange(relation, 0, context));
  const TypePtr type = AsType(relation);
  if (type == nullptr) co_return errors::UndefinedType(Dotted(name));
  co_return *type;
}

}  // namespace

Task<SqlStatus> NameNewType(ast::QualifiedName name, TypeDescriptor* type, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(type->schema_id, co_await SchemaToCreateIn(name, context));
  type->database_id = context->scope.database_id;
  type->owner = context->scope.user;
  type->name = name.name;
  auto taken =
      co_await Catalog::FindEntry(context->txn, type->schema_id, type->name, /*lock=*/true);
  CO_RETURN_IF_ERROR(taken);
  if (taken->has_value()) co_return Exists("type", type->name);
  co_return co_await CheckNoExtensionType(type->schema_id, type->name, context);
}

Task<SqlStatus> PutNewType(TypeDescriptor type, SchemaContext* context) {
  PutNamespaceEntry(context->txn, type.schema_id, type.name,
                    {NamespaceEntry::Kind::kType, type.id, 0});
  const auto made = std::make_shared<const TypeDescriptor>(std::move(type));
  PutChanged(made, context);
  co_return co_await PutNewAccess(made, context);
}

Task<SqlResult<std::string>> CreateEnum(const ast::CreateEnumStatement* create,
                                        SchemaContext* context) {
  TypeDescriptor type;
  SqlStatus placed = co_await Place(create->name, &type, context);
  CO_RETURN_IF_ERROR(placed);
  const std::vector<std::string> places = PlacesFor(create->labels.size());
  for (size_t i = 0; i < create->labels.size(); ++i) {
    const std::string& label = create->labels[i];
    CO_RETURN_IF_ERROR(CheckLabel(label));
    if (LabelOf(type.labels, label) != nullptr) {
      // PostgreSQL leaves it to an index.
      co_return errors::Make(sqlstate::kUniqueViolation,
                             "duplicate key value violates unique constraint "
                             "\"pg_enum_typid_label_index\"")
          .WithDetail(
              fmt::format("Key (enumtypid, enumlabel)=({}, {}) already exists.", type.id, label));
    }
    type.labels.push_back({label, places[i]});
  }
  SqlStatus put = co_await PutNewType(std::move(type), context);
  CO_RETURN_IF_ERROR(put);
  co_return std::string("CREATE TYPE");
}

namespace {

SqlError NoSuchLabel(const std::string& label) {
  return errors::InvalidParameterValue(fmt::format("\"{}\" is not an existing enum label", label));
}

SqlStatus AddLabel(const ast::AlterEnumStatement& alter, TypeDescriptor* type,
                   SchemaContext* context) {
  RETURN_IF_ERROR(CheckLabel(alter.label));
  if (LabelOf(type->labels, alter.label) != nullptr) {
    return SkipOrFail(Exists("enum label", alter.label), alter.if_not_exists, context);
  }
  auto next = type->labels.end();
  if (alter.neighbor.has_value()) {
    next = std::ranges::find(type->labels, *alter.neighbor, &EnumLabel::text);
    if (next == type->labels.end()) return NoSuchLabel(*alter.neighbor);
    if (!alter.before) ++next;
  }
  const std::string before = next == type->labels.begin() ? "" : std::prev(next)->place;
  const std::string after = next == type->labels.end() ? "" : next->place;
  const std::string place = PlaceBetween(before, after);
  type->labels.insert(next, {alter.label, place});
  context->changes->new_labels.insert({type->id, place});
  return {};
}

SqlStatus RenameLabel(const ast::AlterEnumStatement& alter, TypeDescriptor* type) {
  const auto label = std::ranges::find(type->labels, alter.label, &EnumLabel::text);
  if (label == type->labels.end()) return NoSuchLabel(alter.label);
  RETURN_IF_ERROR(CheckLabel(*alter.new_label));
  if (LabelOf(type->labels, *alter.new_label) != nullptr) {
    return Exists("enum label", *alter.new_label);
  }
  label->text = *alter.new_label;
  return {};
}

}  // namespace

Task<SqlResult<std::string>> AlterEnum(const ast::AlterEnumStatement* alter,
                                       SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(TypeDescriptor type, co_await LockType(alter->name, context));
  if (type.is_domain() || !IsEnum(type.type_id())) {
    co_return errors::WrongObjectType(type.name, "an enum");
  }
  const TypeDescriptor before = type;
  if (alter->new_label.has_value()) {
    CO_RETURN_IF_ERROR(RenameLabel(*alter, &type));
  } else {
    TypePtr stored = std::make_shared<const TypeDescriptor>(before);
    CO_RETURN_IF_ERROR(co_await CheckNoLostMembers(std::move(stored), context));
    CO_RETURN_IF_ERROR(AddLabel(*alter, &type, context));
  }
  if (type != before) PutChanged(std::make_shared<const TypeDescriptor>(std::move(type)), context);
  co_return std::string("ALTER TYPE");
}

namespace {

SqlStatus SetFieldType(const ast::TypeName& written, TypeField* field,
                       const SchemaContext& context) {
  TypePtr domain;
  ASSIGN_OR_RETURN(field->type, BindType(written, context.view, &domain));
  field->domain = domain == nullptr ? 0 : domain->id;
  if (CategoryOf(field->type.id) != TypeCategory::kPseudo) return {};
  return errors::Make(
      sqlstate::kInvalidTableDefinition,
      fmt::format("column \"{}\" has pseudo-type {}", field->name, FormatType(field->type)));
}

// `is_new`: the type is being made.
SqlResult<TypeField> FieldOf(const ast::ColumnDef& definition, const TypeDescriptor& type,
                             bool is_new, const SchemaContext& context) {
  const bool taken =
      std::ranges::find(type.fields, definition.name, &TypeField::name) != type.fields.end();
  if (taken) {
    return is_new ? errors::DuplicateColumn(definition.name)
                  : errors::DuplicateColumnOfRelation(definition.name, type.name);
  }
  TypeField field;
  field.name = definition.name;
  RETURN_IF_ERROR(SetFieldType(definition.type, &field, context));
  ASSIGN_OR_RETURN(field.type, CollatedType(definition.collation, field.type, context));
  return field;
}

Task<SqlResult<TypeDescriptor>> LockComposite(ast::QualifiedName name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(TypeDescriptor type, co_await LockType(std::move(name), context));
  if (!type.composite) co_return errors::WrongObjectType(type.name, "a composite type");
  co_return type;
}

SqlError UsedByColumn(const TypeDescriptor& type, std::string_view table, std::string_view column) {
  return errors::FeatureNotSupported(fmt::format(
      "cannot alter type \"{}\" because column \"{}.{}\" uses it", type.name, table, column));
}

// 0A000 where a table has a column of the type: its rows would have to be written anew.
Task<SqlStatus> CheckNoColumns(const TypeDescriptor* type, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto dependents, co_await DependentsOf(context->txn, type->id));
  for (const DependencyEntry& entry : dependents) {
    const bool of_field =
        entry.kind == DependencyKind::kDomain || entry.kind == DependencyKind::kView;
    if (!StoresComputedValues(entry) && !of_field) continue;
    CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(entry.dependent, context));
    if (!HasValuesOfType(relation, entry)) {
      if (of_field || !type->composite) continue;
      co_return errors::FeatureNotSupported(fmt::format(
          "cannot alter type \"{}\" because table \"{}\" stores values computed with it",
          type->name, NameOf(relation)));
    }
    const TypePtr around =
        entry.kind == DependencyKind::kView ? RowTypeOf(relation) : AsType(relation);
    if (around != nullptr) {
      SqlStatus unused = co_await CheckNoColumns(around.get(), context);
      CO_RETURN_IF_ERROR(unused);
      continue;
    }
    co_return UsedByColumn(*type, NameOf(relation), ColumnName(relation, entry.dependent_part));
  }
  co_return SqlStatus();
}

void RemoveField(const std::string& name, TypeDescriptor* type) {
  const auto field = std::ranges::find(type->fields, name, &TypeField::name);
  if (field == type->fields.end()) return;
  EraseFieldAt(static_cast<size_t>(field - type->fields.begin()), type);
}

Task<SqlStatus> EraseField(std::string name, TypeDescriptor* type, SchemaContext* context) {
  TypePtr before = std::make_shared<const TypeDescriptor>(*type);
  CO_RETURN_IF_ERROR(co_await DropStoredField(std::move(before), name, context));
  RemoveField(name, type);
  co_return SqlStatus();
}

// 42P16 where values of `type` would have others of it inside.
SqlStatus CheckNotInside(const TypeDescriptor& type, TypeId field, const SchemaContext& context) {
  if (!IsOwnType(field)) return {};
  const auto id = static_cast<DescriptorId>(EnumOf(field));
  if (id == type.id) {
    return errors::Make(
        sqlstate::kInvalidTableDefinition,
        fmt::format("composite type {} cannot be made a member of itself", type.name));
  }
  ASSIGN_OR_RETURN(const TypePtr inner, context.view->FindType(id));
  if (inner == nullptr) return {};
  for (const TypeField& one : inner->fields) {
    RETURN_IF_ERROR(CheckNotInside(type, one.type.id, context));
  }
  return {};
}

SqlStatus AlterField(const AlterAction& action, TypeDescriptor* type, SchemaContext* context) {
  if (action.type == AlterAction::Type::kAddColumn) {
    ASSIGN_OR_RETURN(TypeField field, FieldOf(action.column, *type, /*is_new=*/false, *context));
    RETURN_IF_ERROR(CheckNotInside(*type, field.type.id, *context));
    type->fields.push_back(std::move(field));
    return {};
  }
  const auto field = std::ranges::find(type->fields, action.name, &TypeField::name);
  if (field == type->fields.end()) {
    return SkipOrFail(errors::UndefinedColumnOfRelation(action.name, type->name), action.if_exists,
                      context);
  }
  if (action.type == AlterAction::Type::kDropColumn) {
    RemoveField(action.name, type);
    return {};
  }
  RETURN_IF_ERROR(SetFieldType(action.column.type, &*field, *context));
  ASSIGN_OR_RETURN(field->type, CollatedType(action.column.collation, field->type, *context));
  return CheckNotInside(*type, field->type.id, *context);
}

}  // namespace

Task<SqlResult<std::string>> CreateComposite(const ast::CreateCompositeStatement* create,
                                             SchemaContext* context) {
  TypeDescriptor type;
  type.composite = true;
  SqlStatus placed = co_await Place(create->name, &type, context);
  CO_RETURN_IF_ERROR(placed);
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    type.fields.clear();
    for (const ast::ColumnDef& definition : create->fields) {
      ASSIGN_OR_RETURN(TypeField field, FieldOf(definition, type, /*is_new=*/true, *context));
      type.fields.push_back(std::move(field));
    }
    return {};
  };
  SqlStatus bound = co_await BindNames(std::move(bind), context);
  CO_RETURN_IF_ERROR(bound);
  SqlStatus put = co_await PutNewType(std::move(type), context);
  CO_RETURN_IF_ERROR(put);
  co_return std::string("CREATE TYPE");
}

Task<SqlStatus> DropField(TypeDescriptor type, std::string name, SchemaContext* context) {
  const TypePtr stored = std::make_shared<const TypeDescriptor>(type);
  CO_RETURN_IF_ERROR(co_await DropUsersOfField(stored, name, ast::DropBehavior::kCascade, context));
  CO_RETURN_IF_ERROR(co_await EraseField(std::move(name), &type, context));
  PutChanged(std::make_shared<const TypeDescriptor>(std::move(type)), context);
  co_return SqlStatus();
}

Task<SqlResult<std::string>> AlterComposite(const ast::AlterTableStatement* alter,
                                            SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(TypeDescriptor type, co_await LockComposite(alter->name, context));
  const TypeDescriptor before = type;
  const TypePtr stored = std::make_shared<const TypeDescriptor>(before);
  if (std::ranges::count(alter->actions, AlterAction::Type::kAddColumn, &AlterAction::type) > 0)
    CO_RETURN_IF_ERROR(co_await CheckNoLostMembers(stored, context));
  for (const AlterAction& action : alter->actions) {
    if (action.type == AlterAction::Type::kAddColumn) continue;
    const bool drops = action.type == AlterAction::Type::kDropColumn;
    if (drops) {
      CO_RETURN_IF_ERROR(co_await DropUsersOfField(stored, action.name, action.behavior, context));
    } else {
      CO_RETURN_IF_ERROR(co_await CheckNoColumns(&before, context));
    }
    CO_RETURN_IF_ERROR(co_await CheckFieldIsUnused(&before, action.name, drops, context));
    if (drops) CO_RETURN_IF_ERROR(co_await EraseField(action.name, &type, context));
  }
  std::function<SqlStatus()> change = [&]() -> SqlStatus {
    type = before;
    for (const AlterAction& action : alter->actions) {
      RETURN_IF_ERROR(AlterField(action, &type, context));
    }
    return {};
  };
  SqlStatus changed = co_await BindNames(std::move(change), context);
  CO_RETURN_IF_ERROR(changed);
  AskedTypes used;
  for (const TypeField& field : type.fields) {
    if (std::ranges::count(before.fields, field) == 0)
      AddAskedType(field.type, field.domain, &used);
  }
  CO_RETURN_IF_ERROR(co_await CheckMayUse(std::move(used), context));
  const bool cascade = std::ranges::all_of(alter->actions, [](const AlterAction& action) {
    return action.behavior == ast::DropBehavior::kCascade;
  });
  CO_ASSIGN_OR_RETURN(const auto tables, co_await TypedTablesToChange(&type, cascade, context));
  for (const DescriptorId id : tables) {
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(id, context));
    CO_RETURN_IF_ERROR(co_await ChangeTable(alter, std::move(table), context));
  }
  PutChanged(std::make_shared<const TypeDescriptor>(std::move(type)), context);
  co_return std::string("ALTER TYPE");
}

Task<SqlResult<std::string>> RenameField(const ast::RenameStatement* rename,
                                         SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(TypeDescriptor type, co_await LockComposite(rename->name, context));
  const auto field = std::ranges::find(type.fields, rename->sub_name, &TypeField::name);
  if (field == type.fields.end()) {
    co_return errors::UndefinedColumnOfRelation(rename->sub_name, type.name);
  }
  if (std::ranges::find(type.fields, rename->new_name, &TypeField::name) != type.fields.end()) {
    co_return errors::DuplicateColumnOfRelation(rename->new_name, type.name);
  }
  const Relation before = std::make_shared<const TypeDescriptor>(type);
  field->name = rename->new_name;
  CO_ASSIGN_OR_RETURN(const auto tables,
                      co_await TypedTablesToChange(&type, rename->cascade, context));
  for (const DescriptorId id : tables) {
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(id, context));
    CO_RETURN_IF_ERROR(co_await RenameInTable(rename, std::move(table), context));
  }
  CO_RETURN_IF_ERROR(co_await CheckMayRename(before, rename->sub_name, context));
  PutChanged(std::make_shared<const TypeDescriptor>(std::move(type)), context);
  co_return std::string("ALTER TYPE");
}

namespace {

std::string CheckName(const TypeDescriptor& domain, const std::string& given) {
  if (!given.empty()) return given;
  const NameParts parts = {domain.name, "", "check"};
  for (int number = 0;; ++number) {
    std::string name = ObjectName(parts, number);
    if (std::ranges::find(domain.checks, name, &TypeDescriptor::Check::name) ==
        domain.checks.end()) {
      return name;
    }
  }
}

SqlStatus AddCheck(const ast::Constraint& constraint, TypeDescriptor* domain,
                   const SchemaContext& context) {
  TypeDescriptor::Check check;
  check.name = CheckName(*domain, constraint.name);
  check.validated = !constraint.attributes.not_valid;
  RETURN_IF_ERROR(CheckConstraintNameIsFree(check.name, *domain));
  const Type value = TypeOfValueIn(*domain);
  RETURN_IF_ERROR(
      BindDomainCheck(*constraint.expr, value, *context.eval->settings, context.view, &check.expr));
  domain->checks.push_back(std::move(check));
  return {};
}

// `expr` null: none.
SqlStatus SetDefault(const ast::Expr* expr, TypeDescriptor* domain, const SchemaContext& context) {
  domain->default_expr.clear();
  if (expr == nullptr) return {};
  ColumnDescriptor column;
  column.name = domain->name;
  column.type = domain->base;
  RETURN_IF_ERROR(
      BindDefault(*expr, column, *context.eval->settings, context.view, &domain->default_expr));
  return {};
}

SqlStatus Define(const ast::ColumnDef& definition, TypeDescriptor* domain,
                 const SchemaContext& context) {
  TypePtr below;
  ASSIGN_OR_RETURN(domain->base, BindType(definition.type, context.view, &below));
  if (below != nullptr) {
    domain->base_domain = below->id;
    domain->default_expr = below->default_expr;
  }
  if (CategoryOf(domain->base.id) == TypeCategory::kPseudo) {
    return errors::DatatypeMismatch(
        fmt::format("\"{}\" is not a valid base type for a domain", FormatType(domain->base)));
  }
  ASSIGN_OR_RETURN(domain->base, CollatedType(definition.collation, domain->base, context));
  domain->not_null = false;
  domain->checks.clear();
  for (const ast::Constraint& constraint : definition.constraints) {
    switch (constraint.type) {
      case ast::Constraint::Type::kNotNull:
        domain->not_null = true;
        // Before PostgreSQL 18 the name means nothing.
        if (SeesNotNullNames(context)) domain->not_null_name = constraint.name;
        break;
      case ast::Constraint::Type::kNull:
        break;
      case ast::Constraint::Type::kDefault:
        RETURN_IF_ERROR(SetDefault(constraint.expr.get(), domain, context));
        break;
      case ast::Constraint::Type::kCheck:
        RETURN_IF_ERROR(AddCheck(constraint, domain, context));
        break;
      default:
        return errors::SyntaxError("this constraint is not possible for domains",
                                   constraint.position);
    }
  }
  return {};
}

// Fails where the condition, which is over one column, is false for a row's value of the domain.
Task<SqlStatus> TestValues(const TypeDescriptor* domain, const BindCondition* condition,
                           std::string_view failure, const char* sqlstate, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto dependents, co_await DependentsOf(context->txn, domain->id));
  for (const DependencyEntry& entry : dependents) {
    if (entry.kind == DependencyKind::kDomain) {
      CO_ASSIGN_OR_RETURN(const Relation above, co_await LockRelation(entry.dependent, context));
      if (!HasValuesOfType(above, entry)) continue;
      const TypePtr type = AsType(above);
      // Only whole values of columns are tested.
      const bool is_part = type->composite || IsDomainArray(type->base_domain);
      SqlStatus tested =
          co_await (is_part ? CheckNoColumns(type.get(), context)
                            : TestValues(type.get(), condition, failure, sqlstate, context));
      CO_RETURN_IF_ERROR(tested);
    }
    const bool of_view = entry.kind == DependencyKind::kView;
    if (entry.kind != DependencyKind::kColumnType && !of_view) continue;
    CO_ASSIGN_OR_RETURN(const Relation user, co_await LockRelation(entry.dependent, context));
    const TypePtr rows = RowTypeOf(user);
    if (rows == nullptr || !HasValuesOfType(user, entry)) continue;
    CO_RETURN_IF_ERROR(co_await CheckNoColumns(rows.get(), context));
    if (of_view) continue;
    CO_ASSIGN_OR_RETURN(const TableDescriptor table, co_await LockTable(entry.dependent, context));
    const int ordinal = table.OrdinalOf(entry.dependent_part);
    const ColumnDescriptor& column = table.columns[static_cast<size_t>(ordinal)];
    if (IsDomainArray(column.domain)) co_return UsedByColumn(*domain, table.name, column.name);
    BindCondition test = [&]() -> SqlResult<ExprPtr> {
      ASSIGN_OR_RETURN(const ExprPtr of_value, (*condition)());
      return RemapColumns(of_value, [&](int) { return ordinal; });
    };
    std::function<SqlError()> broken = [&] {
      return errors::Make(sqlstate, fmt::format("column \"{}\" of table \"{}\" contains {}",
                                                column.name, table.name, failure));
    };
    SqlStatus tested = co_await TestRows(&table, std::move(test), std::move(broken), context);
    CO_RETURN_IF_ERROR(tested);
  }
  co_return SqlStatus();
}

Task<SqlStatus> TestCheck(const TypeDescriptor* domain, const TypeDescriptor::Check* check,
                          SchemaContext* context) {
  const BindCondition condition = [&] { return DomainCheckOf(*domain, *check, 0, context->view); };
  co_return co_await TestValues(domain, &condition, "values that violate the new constraint",
                                sqlstate::kCheckViolation, context);
}

}  // namespace

Task<SqlResult<std::string>> CreateDomain(const ast::CreateDomainStatement* create,
                                          SchemaContext* context) {
  TypeDescriptor domain;
  SqlStatus placed = co_await Place(create->name, &domain, context);
  CO_RETURN_IF_ERROR(placed);
  std::function<SqlStatus()> bind = [&] { return Define(create->definition, &domain, *context); };
  SqlStatus bound = co_await BindNames(std::move(bind), context);
  CO_RETURN_IF_ERROR(bound);
  for (TypeDescriptor::Check& check : domain.checks) {
    CO_ASSIGN_OR_RETURN(check.oid, co_await AllocateDescriptorIds(context->db, 1));
  }
  SqlStatus put = co_await PutNewType(std::move(domain), context);
  CO_RETURN_IF_ERROR(put);
  co_return std::string("CREATE DOMAIN");
}

namespace {

Task<SqlStatus> AlterDomainBy(const AlterAction* action, TypeDescriptor* domain,
                              SchemaContext* context) {
  using Type = AlterAction::Type;
  const bool drops_not_null =
      action->type == Type::kDropConstraint && IsNotNullName(action->name, *domain, *context);
  switch (drops_not_null ? Type::kDropNotNull : action->type) {
    case Type::kSetDefault:
    case Type::kDropDefault: {
      std::function<SqlStatus()> bind = [&] {
        return SetDefault(action->expr.get(), domain, *context);
      };
      co_return co_await BindNames(std::move(bind), context);
    }
    case Type::kSetNotNull: {
      if (std::exchange(domain->not_null, true)) co_return SqlStatus();
      CO_RETURN_IF_ERROR(NameNotNull(action->text, domain));
      const BindCondition condition = [&] {
        return MakeIsNull(MakeColumn(0, domain->base), /*negated=*/true);
      };
      co_return co_await TestValues(domain, &condition, "null values", sqlstate::kNotNullViolation,
                                    context);
    }
    case Type::kDropNotNull:
      domain->not_null = false;
      domain->not_null_name.clear();
      co_return SqlStatus();
    case Type::kAddConstraint: {
      if (action->constraint.type != ast::Constraint::Type::kCheck) {
        co_return Unsupported("this constraint of a domain");
      }
      std::function<SqlStatus()> bind = [&] {
        return AddCheck(action->constraint, domain, *context);
      };
      SqlStatus bound = co_await BindNames(std::move(bind), context);
      CO_RETURN_IF_ERROR(bound);
      TypeDescriptor::Check& check = domain->checks.back();
      CO_ASSIGN_OR_RETURN(check.oid, co_await AllocateDescriptorIds(context->db, 1));
      if (!check.validated) co_return SqlStatus();
      co_return co_await TestCheck(domain, &check, context);
    }
    case Type::kDropConstraint:
    case Type::kValidateConstraint: {
      const auto check =
          std::ranges::find(domain->checks, action->name, &TypeDescriptor::Check::name);
      if (check == domain->checks.end()) {
        co_return SkipOrFail(
            errors::Make(sqlstate::kUndefinedObject,
                         fmt::format("constraint \"{}\" of domain \"{}\" does not exist",
                                     action->name, domain->name)),
            action->if_exists, context);
      }
      if (action->type == Type::kDropConstraint) {
        PutComment(context->txn, {domain->id, CommentedObject::Part::kConstraint, check->oid},
                   std::nullopt);
        domain->checks.erase(check);
        co_return SqlStatus();
      }
      SqlStatus tested = co_await TestCheck(domain, &*check, context);
      CO_RETURN_IF_ERROR(tested);
      check->validated = true;
      co_return SqlStatus();
    }
    default:
      co_return Unsupported("this form of ALTER DOMAIN");
  }
}

}  // namespace

Task<SqlResult<std::string>> AlterDomain(const ast::AlterTableStatement* alter,
                                         SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(TypeDescriptor domain, co_await LockType(alter->name, context));
  if (!domain.is_domain()) co_return errors::WrongObjectType(domain.name, "a domain");
  for (const AlterAction& action : alter->actions) {
    SqlStatus altered = co_await AlterDomainBy(&action, &domain, context);
    CO_RETURN_IF_ERROR(altered);
  }
  PutChanged(std::make_shared<const TypeDescriptor>(std::move(domain)), context);
  co_return std::string("ALTER DOMAIN");
}

}  // namespace steno::sql

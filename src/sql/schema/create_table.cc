// CREATE TABLE.
#include <fmt/format.h>

#include <algorithm>

#include "sql/schema/access/privileges.h"
#include "sql/schema/scoped_view.h"
#include "sql/schema/table/foreign_key.h"
#include "sql/schema/table/not_null_names.h"
#include "sql/schema/table/partitions.h"
#include "sql/schema/table/sequence.h"
#include "sql/schema/table/table_like.h"
#include "sql/schema/table/table_options.h"
#include "sql/schema/table/typed_tables.h"
#include "sql/schema/tablespace/resolve.h"
#include "sql/types/errors.h"
#include "sql/types/limits.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

using Constraint = ast::Constraint;

SqlStatus RefuseFeatures(const ast::CreateTableStatement& create, const SchemaContext& context) {
  if (!context.host->creates_temporary() &&
      create.on_commit != ast::CreateTableStatement::OnCommit::kDefault) {
    return errors::Make(sqlstate::kInvalidTableDefinition,
                        "ON COMMIT can only be used on temporary tables");
  }
  if (!create.inherits.empty()) return Unsupported("INHERITS");
  if (!create.access_method.empty() && create.access_method != "heap") {
    return errors::UndefinedObject("access method", create.access_method);
  }
  return {};
}

// A key of the table, or a foreign one: the constraint, with the column's name where it belongs to
// one.
struct Key {
  const Constraint* constraint;
  ast::Names columns;
};

class TableBuilder {
 public:
  // `patterns`: of LIKE.
  TableBuilder(const ast::CreateTableStatement& create, const std::vector<Pattern>* patterns,
               TableDescriptor* table)
      : create_(create), patterns_(*patterns), table_(*table) {}

  SqlStatus Columns(const SchemaContext& context) {
    table_.columns.clear();
    table_.next_column_id = 1;
    if (create_.partition_of.has_value() || create_.of_type.has_value()) {
      RETURN_IF_ERROR(CopyPatterns(0));
      return SetColumnOptions(create_, &table_, context);
    }
    if (create_.columns.size() > static_cast<size_t>(kColumnsMax)) {
      return errors::Make("54011", "tables can have at most 1600 columns");
    }
    for (size_t i = 0; i < create_.columns.size(); ++i) {
      RETURN_IF_ERROR(CopyPatterns(i));
      const ast::ColumnDef& definition = create_.columns[i];
      if (table_.FindColumn(definition.name) != nullptr) {
        return errors::DuplicateColumn(definition.name);
      }
      ASSIGN_OR_RETURN(ColumnDescriptor column,
                       ColumnOf(definition, table_.next_column_id++, create_.name.name, context));
      table_.columns.push_back(std::move(column));
    }
    RETURN_IF_ERROR(CopyPatterns(create_.columns.size()));
    for (const ast::ColumnDef& definition : create_.columns) {
      RETURN_IF_ERROR(BindGenerated(definition, &table_, context));
    }
    return {};
  }

  // Primary keys first, then the others in the order of the text.
  SqlStatus CollectKeys() {
    for (const ast::ColumnDef& definition : create_.columns) {
      for (const Constraint& constraint : definition.constraints) {
        RETURN_IF_ERROR(Collect(constraint, {definition.name}));
      }
    }
    for (const Constraint& constraint : create_.constraints) {
      RETURN_IF_ERROR(Collect(constraint, constraint.columns));
    }
    std::stable_partition(keys.begin(), keys.end(), [](const Key& key) {
      return key.constraint->type == Constraint::Type::kPrimaryKey;
    });
    const size_t primaries =
        static_cast<size_t>(std::count_if(keys.begin(), keys.end(), [](const Key& key) {
          return key.constraint->type == Constraint::Type::kPrimaryKey;
        }));
    if (primaries > 1) {
      return errors::Make(sqlstate::kInvalidTableDefinition,
                          fmt::format("multiple primary keys for table \"{}\" are not allowed",
                                      create_.name.name))
          .At(keys[1].constraint->position);
    }
    return {};
  }

  SqlStatus Checks(const SchemaContext& context) {
    table_.constraints.clear();
    NameNumbers numbers;
    for (const Constraint* check : checks) {
      RETURN_IF_ERROR(AddCheck(*check, &table_, &numbers, context));
    }
    for (const Pattern& pattern : patterns_) RETURN_IF_ERROR(CopyChecks(pattern, &table_));
    for (const ast::ColumnDef& definition : create_.columns) {
      RETURN_IF_ERROR(NameNotNull(definition, &table_, context));
    }
    return {};
  }

  std::vector<Key> keys;
  std::vector<Key> references;
  std::vector<const Constraint*> exclusions;
  std::vector<const Constraint*> checks;

 private:
  // Takes over the columns of patterns that stand before the statement's column of this number.
  SqlStatus CopyPatterns(size_t columns_before) {
    for (const Pattern& pattern : patterns_) {
      if (pattern.columns_before != columns_before) continue;
      RETURN_IF_ERROR(CopyColumns(pattern, &table_));
    }
    return {};
  }

  SqlStatus Collect(const Constraint& constraint, ast::Names columns) {
    switch (constraint.type) {
      case Constraint::Type::kPrimaryKey:
      case Constraint::Type::kUnique:
        if (!constraint.using_index.empty()) {
          return errors::FeatureNotSupported("cannot use an existing index in CREATE TABLE");
        }
        keys.push_back({&constraint, std::move(columns)});
        break;
      case Constraint::Type::kCheck:
        checks.push_back(&constraint);
        break;
      case Constraint::Type::kForeignKey:
        references.push_back({&constraint, std::move(columns)});
        break;
      case Constraint::Type::kExclude:
        exclusions.push_back(&constraint);
        break;
      default:
        break;
    }
    return {};
  }

  const ast::CreateTableStatement& create_;
  const std::vector<Pattern>& patterns_;
  TableDescriptor& table_;
};

// Names the index of a key and adds both to the table. Its OIDs are still to be given.
Task<SqlStatus> AddKey(const Key* key, TableDescriptor* table, std::vector<std::string>* names,
                       SchemaContext* context) {
  const bool primary = key->constraint->type == Constraint::Type::kPrimaryKey;
  CO_ASSIGN_OR_RETURN(IndexDescriptor index,
                      IndexOver(*table, key->columns, primary, key->constraint->position));
  CO_RETURN_IF_ERROR(Include(key->constraint->include, *table, &index));
  ConstraintDescriptor constraint = KeyConstraintOf(*key->constraint, &index);
  KeepIndexOptions(key->constraint->storage, context->format, &index);
  std::string columns;
  for (const std::string& name : key->columns) columns += (columns.empty() ? "" : "_") + name;
  if (!key->constraint->name.empty()) {
    index.name = key->constraint->name;
    auto taken = co_await Catalog::FindEntry(context->txn, table->schema_id, index.name,
                                             /*lock=*/true);
    CO_RETURN_IF_ERROR(taken);
    const bool own = std::find(names->begin(), names->end(), index.name) != names->end();
    if (taken->has_value() || own) co_return errors::DuplicateTable(index.name);
  } else {
    NameParts parts = {table->name, columns, "key"};
    if (primary) parts = {table->name, "", "pkey"};
    CO_ASSIGN_OR_RETURN(index.name,
                        co_await UnusedName(std::move(parts), table->schema_id, names, context));
  }
  names->push_back(index.name);
  index.id = table->next_index_id++;
  constraint.name = index.name;
  constraint.index_id = index.id;
  for (const IndexColumn& column : index.columns) {
    const auto ordinal = static_cast<size_t>(table->OrdinalOf(column.column_id));
    if (primary) table->columns[ordinal].not_null = true;
  }
  table->indexes.push_back(std::move(index));
  table->constraints.push_back(std::move(constraint));
  co_return SqlStatus();
}

Task<SqlStatus> AddKeys(const TableBuilder* builder, TableDescriptor* table,
                        std::vector<std::string>* names, SchemaContext* context) {
  for (const Key& key : builder->keys) {
    CO_RETURN_IF_ERROR(CheckIndexOptions(key.constraint->storage));
    CO_RETURN_IF_ERROR(
        co_await CheckTablespaceOfIndex(key.constraint->tablespace, table->tablespace, context));
    SqlStatus added = co_await AddKey(&key, table, names, context);
    CO_RETURN_IF_ERROR(added);
  }
  for (const Constraint* const exclusion : builder->exclusions) {
    SqlStatus added = co_await AddExclusion(exclusion, table, names, context);
    CO_RETURN_IF_ERROR(added);
  }
  co_return SqlStatus();
}

}  // namespace

void PutNewTable(TableDescriptor table, SchemaContext* context) {
  PutNamespaceEntry(context->txn, table.schema_id, table.name,
                    {NamespaceEntry::Kind::kTable, table.id, 0});
  for (const IndexDescriptor& index : table.indexes) {
    context->changes->AddIndex(table.key_id(), index.id);
    if (!table.IsNamed(index)) continue;
    PutNamespaceEntry(context->txn, table.schema_id, index.name,
                      {NamespaceEntry::Kind::kIndex, table.id, index.oid});
  }
  PutTable(std::move(table), context);
}

namespace {

// With the sequences that it owns.
Task<SqlStatus> PutAll(TableDescriptor table, std::vector<SequenceDescriptor> sequences,
                       SchemaContext* context) {
  PutNewTable(table, context);
  SqlStatus done =
      co_await PutNewAccess(std::make_shared<const TableDescriptor>(std::move(table)), context);
  CO_RETURN_IF_ERROR(done);
  for (SequenceDescriptor& sequence : sequences) {
    done = co_await AddSequence(std::move(sequence), context);
    CO_RETURN_IF_ERROR(done);
  }
  co_return SqlStatus();
}

// What has the name stays as it is; the statement fails, or says so.
Task<SqlResult<bool>> IsThere(const ast::CreateTableStatement* create, DescriptorId schema,
                              SchemaContext* context) {
  SqlStatus free = co_await CheckNameIsFree(schema, create->name.name, context);
  if (free.has_value()) co_return false;
  const bool skip = create->if_not_exists && free.error().sqlstate.starts_with("42");
  CO_RETURN_IF_ERROR(SkipOrFail(std::move(free).error(), skip, context));
  co_return true;
}

// Also adds the hidden key, if there is no other.
Task<SqlStatus> GiveIds(TableDescriptor* table, std::vector<SequenceDescriptor>* sequences,
                        SchemaContext* context) {
  const size_t count = 2 + table->indexes.size() + table->constraints.size() + sequences->size();
  CO_ASSIGN_OR_RETURN(DescriptorId next,
                      co_await AllocateDescriptorIds(context->db, static_cast<uint32_t>(count)));
  table->id = next++;
  for (IndexDescriptor& index : table->indexes) index.oid = next++;
  for (ConstraintDescriptor& constraint : table->constraints) constraint.oid = next++;
  for (SequenceDescriptor& sequence : *sequences) {
    sequence.id = next++;
    OwnSequence(context->format, &sequence, table);
  }
  if (table->indexes.empty() || !table->indexes[0].primary) AddHiddenKey(table, next);
  co_return SqlStatus();
}

Task<SqlResult<std::vector<SequenceDescriptor>>> SequencesOfColumns(
    const ast::CreateTableStatement* create, const TableDescriptor* table,
    std::vector<std::string>* names, SchemaContext* context) {
  std::vector<SequenceDescriptor> sequences;
  if (create->partition_of.has_value() || create->of_type.has_value()) co_return sequences;
  for (const ast::ColumnDef& definition : create->columns) {
    CO_ASSIGN_OR_RETURN(auto sequence, co_await SequenceFor(&definition, table, names, context));
    if (sequence.has_value()) sequences.push_back(*std::move(sequence));
  }
  co_return sequences;
}

// Whether a default or a check may have a regclass constant for the table, or for a sequence of it.
bool MayNameItself(const TableDescriptor& table) {
  const auto may_name = [&table](const StoredSql& sql) {
    const std::string text = sql.text();
    const auto is_name = [&](std::string_view before) {
      return text.find(std::string(before) + table.name) != std::string::npos;
    };
    return text.find("regclass") != std::string::npos &&
           (is_name("'") || is_name(".") || is_name("\""));
  };
  return std::ranges::any_of(table.columns, may_name, &ColumnDescriptor::default_expr) ||
         std::ranges::any_of(table.constraints, may_name, &ConstraintDescriptor::check_expr);
}

// Binds the defaults and checks again, now that the table has an id that they can store.
Task<SqlStatus> BindOwnName(const ast::CreateTableStatement* create, std::vector<Pattern>* patterns,
                            TableDescriptor draft, DescriptorId id, SchemaContext* context) {
  const ScopedView with_table(context);
  TableBuilder builder(*create, patterns, &draft);
  std::function<SqlStatus()> columns = [&] { return builder.Columns(*context); };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(columns), context));
  CO_RETURN_IF_ERROR(builder.CollectKeys());
  std::function<SqlStatus()> checks = [&] { return builder.Checks(*context); };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(checks), context));
  CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(id, context));
  for (ColumnDescriptor& column : table.columns) {
    const ColumnDescriptor* const again = column.hidden ? nullptr : draft.FindColumn(column.name);
    if (again != nullptr && !again->default_expr.empty()) column.default_expr = again->default_expr;
  }
  for (ConstraintDescriptor& check : table.constraints) {
    const auto again =
        std::ranges::find(draft.constraints, check.name, &ConstraintDescriptor::name);
    if (again != draft.constraints.end()) check.check_expr = again->check_expr;
  }
  PutTable(std::move(table), context);
  co_return SqlStatus();
}

// Returns the table's id; 0 if the name is taken and that is no error.
Task<SqlResult<DescriptorId>> MakeTable(const ast::CreateTableStatement* create,
                                        SchemaContext* context) {
  TableDescriptor table;
  table.name = create->name.name;
  table.database_id = context->scope.database_id;
  table.text_rules = CurrentTextRules();
  table.owner = context->scope.user;
  auto schema = co_await SchemaToCreateIn(create->name, context);
  if (!schema.has_value() && schema.error().sqlstate == sqlstate::kInvalidSchemaName) {
    co_return std::move(schema).error().At(create->name.position);
  }
  CO_RETURN_IF_ERROR(schema);
  table.schema_id = *schema;
  CO_ASSIGN_OR_RETURN(const bool there, co_await IsThere(create, table.schema_id, context));
  if (there) co_return DescriptorId{0};
  CO_ASSIGN_OR_RETURN(std::vector<Pattern> patterns, co_await PatternsOf(create, context));
  const TableDescriptor* parent = create->partition_of.has_value() ? &patterns[0].table : nullptr;
  CO_ASSIGN_OR_RETURN(table.tablespace,
                      co_await TablespaceOfNewTable(create->tablespace, parent, context));
  if (create->of_type.has_value()) {
    CO_ASSIGN_OR_RETURN(const TypePtr type,
                        co_await LockTypeOfTable(*create->of_type, table.schema_id, context));
    table.of_type = type->id;
    patterns.push_back(PatternOf(*type));
  }
  const TableDescriptor empty = table;
  TableBuilder builder(*create, &patterns, &table);
  std::function<SqlStatus()> columns = [&]() -> SqlStatus {
    RETURN_IF_ERROR(builder.Columns(*context));
    return SetPartitionKey(*create, &table, *context);
  };
  SqlStatus bound = co_await BindNames(std::move(columns), context);
  CO_RETURN_IF_ERROR(bound);
  CO_RETURN_IF_ERROR(builder.CollectKeys());
  std::function<SqlStatus()> checks = [&] { return builder.Checks(*context); };
  bound = co_await BindNames(std::move(checks), context);
  CO_RETURN_IF_ERROR(bound);
  std::vector<std::string> names = {table.name};
  CO_ASSIGN_OR_RETURN(auto sequences, co_await SequencesOfColumns(create, &table, &names, context));
  CO_RETURN_IF_ERROR(co_await AddKeys(&builder, &table, &names, context));
  for (const Pattern& pattern : patterns) {
    CO_RETURN_IF_ERROR(co_await CopyIndexes(&pattern, &table, &names, context));
    CO_RETURN_IF_ERROR(co_await CopyIdentities(&pattern, &table, &names, &sequences, context));
  }
  CO_RETURN_IF_ERROR(co_await SetTableOptions(&create->storage, &table, context));
  CO_RETURN_IF_ERROR(co_await GiveIds(&table, &sequences, context));
  CO_RETURN_IF_ERROR(CheckPartitionedKeys(table));
  for (const Key& key : builder.references) {
    auto added = co_await AddForeignKey(key.constraint, key.columns, &table, context);
    CO_RETURN_IF_ERROR(added);
    // There are no rows that could violate it.
    table.constraints[*added].validated = true;
  }
  SqlStatus indexed = co_await KeepReferenceIndexes(nullptr, &table, context);
  CO_RETURN_IF_ERROR(indexed);
  for (const Pattern& pattern : patterns) {
    SqlStatus copied = co_await CopyComments(&pattern, &table, context);
    CO_RETURN_IF_ERROR(copied);
  }
  if (context->host->creates_temporary()) context->host->SetOnCommit(table.id, create->on_commit);
  const DescriptorId id = table.id;
  CO_RETURN_IF_ERROR(co_await PutAll(table, std::move(sequences), context));
  if (!MayNameItself(table)) co_return id;
  CO_RETURN_IF_ERROR(co_await BindOwnName(create, &patterns, empty, id, context));
  co_return id;
}

}  // namespace

Task<SqlResult<std::string>> CreateTable(const ast::CreateTableStatement* create,
                                         SchemaContext* context) {
  CO_RETURN_IF_ERROR(RefuseFeatures(*create, *context));
  CO_ASSIGN_OR_RETURN(const DescriptorId id, co_await MakeTable(create, context));
  if (id != 0 && create->partition_of.has_value()) {
    SqlStatus attached = co_await AttachNewPartition(create, id, context);
    CO_RETURN_IF_ERROR(attached);
  }
  co_return std::string("CREATE TABLE");
}

}  // namespace steno::sql

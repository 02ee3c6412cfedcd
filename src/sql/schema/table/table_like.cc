#include "sql/schema/table/table_like.h"

#include <fmt/format.h>

#include <algorithm>

#include "sql/schema/access/privileges.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr std::string_view kParts[] = {"comments",  "constraints", "defaults",
                                       "generated", "identity",    "indexes"};

// The id in `table` of the column that `source` has under the id.
uint32_t IdIn(const TableDescriptor& table, const TableDescriptor& source, uint32_t id) {
  const std::string& name = source.columns[static_cast<size_t>(source.OrdinalOf(id))].name;
  const ColumnDescriptor* column = table.FindColumn(name);
  return column == nullptr ? 0 : column->id;
}

class IndexCopier {
 public:
  IndexCopier(const TableDescriptor& source, TableDescriptor* table)
      : source_(source), table_(*table) {}

  IndexDescriptor Copy(const IndexDescriptor& from) {
    IndexDescriptor index = from;
    index.inherited_from = 0;
    index.state = ElementState::kPublic;
    index.filled = index.stale = false;
    for (IndexColumn& part : index.columns) part.column_id = IdOf(part.column_id, true);
    for (uint32_t& id : index.included) id = IdOf(id, true);
    if (index.partial()) index.predicate_column = IdOf(index.predicate_column, false);
    return index;
  }

  // What the index's name is made of.
  std::string names;

 private:
  uint32_t IdOf(uint32_t id, bool named) {
    const ColumnDescriptor& column = source_.columns[static_cast<size_t>(source_.OrdinalOf(id))];
    if (named) names += (names.empty() ? "" : "_") + column.name;
    if (!column.only_in_indexes()) return IdIn(table_, source_, id);
    ColumnDescriptor computed = column;
    computed.has_old_patterns = false;
    computed.id = table_.next_column_id++;
    table_.columns.push_back(std::move(computed));
    return table_.columns.back().id;
  }

  const TableDescriptor& source_;
  TableDescriptor& table_;
};

}  // namespace

std::vector<uint32_t> IdsIn(const TableDescriptor& table, const TableDescriptor& source,
                            const std::vector<uint32_t>& ids) {
  std::vector<uint32_t> out;
  out.reserve(ids.size());
  for (const uint32_t id : ids) out.push_back(IdIn(table, source, id));
  return out;
}

IndexDescriptor CopyIndex(const TableDescriptor& source, const IndexDescriptor& index,
                          TableDescriptor* table, std::string* names) {
  IndexCopier copier(source, table);
  IndexDescriptor copy = copier.Copy(index);
  *names = std::move(copier.names);
  return copy;
}

Pattern PatternOf(const TypeDescriptor& composite) {
  Pattern pattern;
  for (const TypeField& from : composite.fields) {
    ColumnDescriptor& column = pattern.table.columns.emplace_back();
    column.id = pattern.table.next_column_id++;
    column.name = from.name;
    column.type = from.type;
    column.domain = from.domain;
  }
  return pattern;
}

Task<SqlResult<std::vector<Pattern>>> PatternsOf(const ast::CreateTableStatement* create,
                                                 SchemaContext* context) {
  std::vector<Pattern> patterns;
  if (create->partition_of.has_value()) {
    CO_ASSIGN_OR_RETURN(auto parent, co_await LockTable(*create->partition_of, context));
    if (!parent.has_value()) co_return errors::UndefinedTable(Dotted(*create->partition_of));
    patterns.push_back({0, *std::move(parent), {"defaults", "generated"}});
  }
  for (const ast::TableLike& like : create->likes) {
    Pattern& pattern = patterns.emplace_back();
    pattern.columns_before = like.columns_before;
    const auto has = [](const ast::Names& names, std::string_view what) {
      return std::ranges::count(names, what) > 0 || std::ranges::count(names, "all") > 0;
    };
    for (const std::string_view part : kParts) {
      if (has(like.including, part) && !has(like.excluding, part)) pattern.including.emplace(part);
    }
    CO_ASSIGN_OR_RETURN(const auto relation, co_await LockUnchecked(like.table, context));
    if (!relation.has_value()) {
      co_return errors::UndefinedTable(Dotted(like.table)).At(like.table.position);
    }
    const TypePtr type = AsType(*relation);
    CO_RETURN_IF_ERROR(co_await CheckMayChange(
        *relation, type != nullptr ? privilege::kUsage : privilege::kSelect, context));
    if (const TablePtr table = AsTable(*relation)) {
      pattern.table = *table;
    } else if (type != nullptr && type->composite) {
      pattern.table = PatternOf(*type).table;
    } else if (const ViewPtr view = AsView(*relation)) {
      for (const ViewDescriptor::Column& from : view->columns) {
        ColumnDescriptor& column = pattern.table.columns.emplace_back();
        column.id = pattern.table.next_column_id++;
        column.name = from.name;
        column.type = from.type;
        column.domain = from.domain;
      }
    } else {
      co_return errors::WrongObjectType(NameOf(*relation), "a table or view")
          .At(like.table.position);
    }
  }
  co_return patterns;
}

SqlStatus CopyColumns(const Pattern& pattern, TableDescriptor* table) {
  for (const ColumnDescriptor& from : pattern.table.columns) {
    if (from.hidden || from.state != ElementState::kPublic) continue;
    if (table->FindColumn(from.name) != nullptr) return errors::DuplicateColumn(from.name);
    ColumnDescriptor column = from;
    column.id = table->next_column_id++;
    if (!pattern.Includes("identity")) column.identity = 0;
    column.identity_sequence = 0;
    column.computed = from.computed && pattern.Includes("generated");
    column.is_virtual = column.computed && from.is_virtual;
    const bool has_default = from.computed ? column.computed : pattern.Includes("defaults");
    if (!has_default) column.default_expr.clear();
    column.has_old_patterns = false;
    column.missing_value.clear();
    table->columns.push_back(std::move(column));
  }
  return {};
}

SqlStatus CopyChecks(const Pattern& pattern, TableDescriptor* table) {
  if (!pattern.Includes("constraints")) return {};
  for (const ConstraintDescriptor& from : pattern.table.constraints) {
    if (from.kind != ConstraintDescriptor::Kind::kCheck) continue;
    const bool taken =
        std::ranges::any_of(table->constraints, [&](const auto& c) { return c.name == from.name; });
    if (taken) {
      return errors::Make(sqlstate::kDuplicateObject,
                          fmt::format("check constraint \"{}\" already exists", from.name));
    }
    ConstraintDescriptor check = from;
    check.column_ids = IdsIn(*table, pattern.table, from.column_ids);
    check.validated = true;
    check.inherited_from = 0;
    table->constraints.push_back(std::move(check));
  }
  return {};
}

Task<SqlStatus> CopyIndexes(const Pattern* pattern, TableDescriptor* table,
                            std::vector<std::string>* names, SchemaContext* context) {
  if (!pattern->Includes("indexes")) co_return SqlStatus();
  const TableDescriptor& source = pattern->table;
  for (const IndexDescriptor& from : source.indexes) {
    if (!source.IsNamed(from)) continue;
    if (from.primary && !table->indexes.empty() && table->indexes[0].primary) {
      co_return errors::Make(
          sqlstate::kInvalidTableDefinition,
          fmt::format("multiple primary keys for table \"{}\" are not allowed", table->name));
    }
    IndexCopier copier(source, table);
    IndexDescriptor index = copier.Copy(from);
    index.id = table->next_index_id++;
    const auto key = std::ranges::find_if(
        source.constraints, [&](const auto& constraint) { return constraint.index_id == from.id; });
    const bool constrained = key != source.constraints.end();
    const bool excludes = constrained && key->kind == ConstraintDescriptor::Kind::kExclusion;
    NameParts parts = {table->name, copier.names, excludes ? "excl" : constrained ? "key" : "idx"};
    if (constrained && key->kind == ConstraintDescriptor::Kind::kPrimaryKey)
      parts = {table->name, "", "pkey"};
    CO_ASSIGN_OR_RETURN(index.name,
                        co_await UnusedName(std::move(parts), table->schema_id, names, context));
    names->push_back(index.name);
    if (constrained) {
      ConstraintDescriptor constraint = *key;
      constraint.name = index.name;
      constraint.inherited_from = 0;
      constraint.index_id = index.id;
      constraint.column_ids = IdsIn(*table, source, key->column_ids);
      // Columns for expressions have no name.
      for (size_t i = 0; i < from.columns.size(); ++i) {
        const auto place = std::ranges::find(key->column_ids, from.columns[i].column_id);
        if (place == key->column_ids.end()) continue;
        constraint.column_ids[static_cast<size_t>(place - key->column_ids.begin())] =
            index.columns[i].column_id;
      }
      table->constraints.push_back(std::move(constraint));
    }
    const auto place = from.primary ? table->indexes.begin() : table->indexes.end();
    table->indexes.insert(place, std::move(index));
  }
  co_return SqlStatus();
}

Task<SqlStatus> CopyIdentities(const Pattern* pattern, const TableDescriptor* table,
                               std::vector<std::string>* names,
                               std::vector<SequenceDescriptor>* sequences, SchemaContext* context) {
  if (!pattern->Includes("identity")) co_return SqlStatus();
  for (const ColumnDescriptor& from : pattern->table.columns) {
    if (from.identity == 0 || from.state != ElementState::kPublic) continue;
    CO_ASSIGN_OR_RETURN(const Relation source,
                        co_await LockRelation(from.identity_sequence, context));
    SequenceDescriptor& sequence = sequences->emplace_back(*AsSequence(source));
    sequence.schema_id = table->schema_id;
    sequence.owner = table->owner;
    sequence.owner_column = table->FindColumn(from.name)->id;
    sequence.version = sequence.value_id = 1;
    sequence.first = sequence.start;
    NameParts parts = {table->name, from.name, "seq"};
    CO_ASSIGN_OR_RETURN(sequence.name,
                        co_await UnusedName(std::move(parts), table->schema_id, names, context));
    names->push_back(sequence.name);
  }
  co_return SqlStatus();
}

Task<SqlStatus> CopyComments(const Pattern* pattern, const TableDescriptor* table,
                             SchemaContext* context) {
  if (!pattern->Includes("comments")) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto comments, co_await ReadComments(context->txn, pattern->table.id));
  for (const auto& [about, text] : comments) {
    if (about.part != CommentedObject::Part::kColumn) continue;
    const uint32_t id = IdIn(*table, pattern->table, about.part_id);
    if (id != 0) PutComment(context->txn, {table->id, about.part, id}, text);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql

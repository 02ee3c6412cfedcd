#include "backup/table_definition.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "absl/strings/str_join.h"
#include "base/status_macros.h"
#include "base/utf8.h"
#include "kv/api/keys.h"
#include "sql/catalog/describe/definition_texts.h"
#include "sql/catalog/describe/no_session.h"
#include "sql/catalog/describe/relation_name.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/num_replicas.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/rows/partition_bounds.h"
#include "sql/catalog/snapshot/snapshot_of.h"
#include "sql/catalog/upgrade/pattern_users.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/deparse/view_texts.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/stored_relations.h"
#include "sql/parser/parser.h"
#include "sql/types/io.h"
#include "sql/types/own_types.h"
#include "sql/types/type.h"

namespace steno::backup {
namespace {

using sql::QuoteIdentifier;

std::string Literal(std::string_view text) {
  std::string out = "'";
  for (const char c : text) out += c == '\'' ? "''" : std::string(1, c);
  return out + "'";
}

// Returns the part of CREATE INDEX after the table. The quoted names before it may contain USING.
std::string_view FromUsingOn(std::string_view definition) {
  bool quoted = false;
  for (; !definition.empty(); definition.remove_prefix(1)) {
    if (!quoted && definition.starts_with(" USING ")) break;
    if (definition.front() == '"') quoted = !quoted;
  }
  return definition;
}

// No upgrade step has run on the catalog of a backup.
sql::TablePtr WithCurrentSpellings(sql::TablePtr table) {
  sql::WordBoundaryRespeller respeller;
  return sql::AsTable(sql::VisitReferences(sql::Relation(std::move(table)), &respeller));
}

void AppendCopyField(std::string_view text, std::string* out) {
  for (const char c : text) {
    switch (c) {
      case '\\':
        *out += "\\\\";
        break;
      case '\t':
        *out += "\\t";
        break;
      case '\n':
        *out += "\\n";
        break;
      case '\r':
        *out += "\\r";
        break;
      default:
        *out += c;
    }
  }
}

std::string SequenceOptions(const sql::SequenceDescriptor& s) {
  return fmt::format("INCREMENT {} MINVALUE {} MAXVALUE {} START {} CACHE {}{}", s.increment, s.min,
                     s.max, s.start, s.cache, s.cycle ? " CYCLE" : "");
}

bool OverridesCollationOfDomain(const sql::ColumnDescriptor& column,
                                const sql::CatalogSnapshot& catalog) {
  return !sql::IsCollated(column.type.id) &&
         std::ranges::any_of(catalog.types, [&column](const sql::TypePtr& type) {
           return type->id == column.domain && sql::IsCollated(type->base.id);
         });
}

// What went with the table, or may have, although it is not part of it.
std::vector<std::string> RemarksOnReferences(const sql::TableDescriptor& table,
                                             const sql::CatalogSnapshot& catalog,
                                             const sql::SystemCatalog& names) {
  std::vector<std::string> remarks;
  for (const sql::TablePtr& other : catalog.tables) {
    for (const sql::ConstraintDescriptor& constraint : other->constraints) {
      if (other->id == table.id || constraint.referenced_table != table.id) continue;
      remarks.push_back(
          fmt::format("a foreign key of the table {} is left out: {}", QuoteIdentifier(other->name),
                      names.ConstraintDefinition(constraint.oid, false).value_or("")));
    }
  }
  for (const sql::ColumnDescriptor& column : table.columns) {
    if (column.type.id != sql::TypeId::kOid || column.state != sql::ElementState::kPublic) continue;
    remarks.push_back(fmt::format("large objects that the column {} may refer to are left out",
                                  QuoteIdentifier(column.name)));
  }
  return remarks;
}

}  // namespace

// Names as the backup's catalog has them, but for sequences that get new ones.
class TableDefinition::Names final : public sql::RegNames {
 public:
  Names(const sql::CatalogSnapshot* catalog, sql::DescriptorId database, TypeChanges changes,
        std::set<std::string> in_use)
      : changes_(std::move(changes)),
        in_use_(std::move(in_use)),
        session_(database),
        catalog_(sql::MakeSystemCatalog(catalog, &session_)),
        texts_(catalog, this, &sql::MakeQueryTexts) {
    for (const sql::TablePtr& table : catalog->tables)
      row_types_[table->id] = sql::RowTypeOf(table);
    for (const sql::ViewPtr& view : catalog->views) row_types_[view->id] = sql::RowTypeOf(view);
  }

  // Returns false if a relation has the name already.
  bool Take(const std::string& schema, const std::string& name) {
    return in_use_.insert(schema + "." + name).second;
  }
  void Rename(uint32_t oid, std::string name) { renamed_[oid] = std::move(name); }
  const sql::SystemCatalog& catalog() const { return *catalog_; }
  const sql::DefinitionTexts& texts() const { return texts_; }
  // Returns the column as it is created.
  sql::ColumnDescriptor Retyped(sql::ColumnDescriptor column) const {
    const auto changed = changes_.columns.find(column.name);
    if (changed == changes_.columns.end()) return column;
    if (column.type != changed->second) {
      column.default_expr.clear();
      column.computed = false;
    }
    column.type = changed->second;
    column.domain = 0;
    return column;
  }

  std::optional<std::string> NameOf(sql::TypeId type, uint32_t oid) const override {
    const auto renamed = renamed_.find(oid);
    return renamed == renamed_.end() ? catalog_->NameOf(type, oid) : renamed->second;
  }
  sql::SqlResult<uint32_t> OidOf(sql::TypeId type, std::string_view name) const override {
    return catalog_->OidOf(type, name);
  }
  const std::vector<sql::EnumLabel>* LabelsOf(sql::TypeId type) const override {
    return catalog_->LabelsOf(type);
  }
  const std::vector<sql::TypeField>* FieldsOf(sql::TypeId type) const override {
    if (changes_.fields.contains(type)) return &changes_.fields.at(type);
    // A stored row lacks the columns that its table has gained since.
    const auto row_type = row_types_.find(sql::RelationOfRowType(static_cast<uint32_t>(type)));
    return row_type == row_types_.end() ? catalog_->FieldsOf(type) : &row_type->second->fields;
  }
  std::string OwnTypeName(sql::TypeId type) const override { return catalog_->OwnTypeName(type); }
  sql::ExtensionPlace PlaceOfExtension(std::string_view extension) const override {
    return catalog_->PlaceOfExtension(extension);
  }

 private:
  const TypeChanges changes_;
  std::set<std::string> in_use_;
  sql::NoSession session_;
  const std::unique_ptr<sql::SystemCatalog> catalog_;
  const sql::DefinitionTexts texts_;
  std::map<uint32_t, std::string> renamed_;
  std::map<sql::DescriptorId, sql::TypePtr> row_types_;  // by relation
};

TableDefinition::TableDefinition(std::shared_ptr<const sql::CatalogSnapshot> catalog,
                                 sql::TablePtr table, std::shared_ptr<Names> names)
    : catalog_(std::move(catalog)),
      table_(WithCurrentSpellings(std::move(table))),
      names_(std::move(names)) {
  format_.reg_names = names_.get();
  format_.own_types = names_.get();
}

TableDefinition::~TableDefinition() = default;

absl::StatusOr<TableDefinition::Tree> TableDefinition::Find(
    const CatalogEntries& catalog, const std::string& default_database, std::string_view table,
    std::string_view as, const TypeChanges& changes, std::set<std::string> in_use) {
  std::vector<std::string> from = sql::SplitRelationName(table);
  std::vector<std::string> to = sql::SplitRelationName(as.empty() ? table : as);
  const auto is_name = [](const std::vector<std::string>& parts, size_t most) {
    return !parts.empty() && parts.size() <= most && std::ranges::count(parts, "") == 0;
  };
  constexpr size_t kPartsMax = 3;
  if (!is_name(from, kPartsMax)) {
    return absl::InvalidArgumentError(fmt::format("\"{}\" is no name of a table", table));
  }
  if (!is_name(to, as.empty() ? kPartsMax : 2)) {
    return absl::InvalidArgumentError(fmt::format("\"{}\" is no new name of a table", as));
  }
  const bool has_schema = to.size() > 1;
  if (!as.empty() && has_schema && to[0].starts_with("pg_temp")) {
    return absl::InvalidArgumentError(
        fmt::format("\"{}\" would be a temporary table, which ends with this command", as));
  }
  if (from.size() < 2) from.insert(from.begin(), "public");
  if (from.size() < kPartsMax) from.insert(from.begin(), default_database);
  const auto snapshot = sql::SnapshotOf(catalog);
  if (!snapshot.has_value()) return absl::DataLossError(snapshot.error().message);
  for (const sql::TablePtr& one : (*snapshot)->tables) {
    const auto schema =
        std::ranges::find((*snapshot)->schemas, one->schema_id, &sql::SchemaDescriptor::id);
    const auto database =
        std::ranges::find((*snapshot)->databases, one->database_id, &sql::DatabaseDescriptor::id);
    const bool found = one->name == from[2] && schema != (*snapshot)->schemas.end() &&
                       schema->name == from[1] && database != (*snapshot)->databases.end() &&
                       database->name == from[0];
    if (!found) continue;
    Tree tree;
    tree.push_back(std::unique_ptr<TableDefinition>(new TableDefinition(
        *snapshot, one,
        std::make_shared<Names>(snapshot->get(), one->database_id, changes, std::move(in_use)))));
    tree[0]->database_ = from[0];
    const std::string new_schema = has_schema ? to[to.size() - 2] : from[1];
    const bool renamed = new_schema != from[1] || to.back() != from[2];
    tree[0]->Describe(new_schema, to.back(), renamed);
    RETURN_IF_ERROR(AddPartitions(new_schema, renamed ? to.back() : "", &tree));
    return tree;
  }
  return absl::NotFoundError(fmt::format(
      "the backup has no table {}.{} in database {} at that time", from[1], from[2], from[0]));
}

// A partition is created like any table and attached while it is empty, which keeps the order of
// its columns, and its own defaults, constraints and indexes.
absl::Status TableDefinition::AddPartitions(const std::string& schema, const std::string& prefix,
                                            Tree* tree) {
  for (size_t i = 0; i < tree->size(); ++i) {
    const TableDefinition& parent = *(*tree)[i];
    const sql::CatalogSnapshot& catalog = *parent.catalog_;
    for (const sql::Partition& partition : parent.table_->partitioning.partitions) {
      const auto table = std::ranges::find(catalog.tables, partition.id,
                                           [](const sql::TablePtr& t) { return t->id; });
      const auto own_schema =
          table == catalog.tables.end()
              ? catalog.schemas.end()
              : std::ranges::find(catalog.schemas, (*table)->schema_id, &sql::SchemaDescriptor::id);
      if (own_schema == catalog.schemas.end()) {
        return absl::DataLossError("the backup lacks a partition of " + parent.name_);
      }
      std::unique_ptr<TableDefinition> child(
          new TableDefinition(parent.catalog_, *table, parent.names_));
      child->database_ = parent.database_;
      child->has_parent_ = true;
      if (prefix.empty()) {
        child->Describe(own_schema->name, (*table)->name, /*renamed=*/false);
      } else {
        child->Describe(schema, prefix + "_" + (*table)->name, /*renamed=*/true);
      }
      child->before_.push_back(
          fmt::format("ALTER TABLE {} ATTACH PARTITION {} {}", parent.name_, child->name_,
                      sql::BoundText(*parent.table_, partition, parent.format_)));
      tree->push_back(std::move(child));
    }
  }
  return absl::OkStatus();
}

std::string TableDefinition::ColumnText(const sql::ColumnDescriptor& column) const {
  std::string out =
      QuoteIdentifier(column.name) + " " + TypeText(column.type, column.domain, *names_);
  // A domain brings its own.
  if (column.collation != 0 || (column.domain == 0 && sql::IsCollated(column.type.id)) ||
      OverridesCollationOfDomain(column, *catalog_)) {
    const sql::DescriptorId oid =
        column.collation != 0 ? column.collation
                              : sql::CollationOidOf(*catalog_, column.type.id, table_->database_id);
    if (const auto name = sql::CollationNameOf(*catalog_, oid)) {
      out += " COLLATE " + QuoteIdentifier(name->first) + "." + QuoteIdentifier(name->second);
    }
  }
  const std::string expression = names_->texts().Default(column, *table_);
  if (column.identity != 0) {
    const auto sequence = std::ranges::find(catalog_->sequences, column.identity_sequence,
                                            [](const sql::SequencePtr& s) { return s->id; });
    out +=
        fmt::format(" GENERATED {} AS IDENTITY", column.identity == 'a' ? "ALWAYS" : "BY DEFAULT");
    if (sequence != catalog_->sequences.end()) {
      const std::optional<std::string> name =
          names_->NameOf(sql::TypeId::kRegClass, (*sequence)->id);
      const bool is_own = (*sequence)->owner_table == table_->id && name.has_value();
      out += fmt::format(" ({}{})", is_own ? "SEQUENCE NAME " + *name + " " : "",
                         SequenceOptions(**sequence));
    }
  } else if (column.computed) {
    out += " GENERATED ALWAYS AS (" + expression + (column.is_virtual ? ") VIRTUAL" : ") STORED");
  } else if (!expression.empty()) {
    out += " DEFAULT " + expression;
  }
  if (column.not_null && !column.not_null_name.empty()) {
    out += " CONSTRAINT " + QuoteIdentifier(column.not_null_name);
  }
  return column.not_null ? out + " NOT NULL" : out;
}

// `stem` is the table's new name and the column's.
std::string TableDefinition::NameSequence(const sql::SequenceDescriptor& sequence,
                                          const std::string& schema, const std::string& stem,
                                          bool renamed) {
  // Other tables may use a sequence that is not an identity's, so a conflict is an error.
  if (!renamed && (names_->Take(schema, sequence.name) || !sequence.identity)) return sequence.name;
  for (int i = 0;; ++i) {
    const std::string suffix = i == 0 ? "_seq" : fmt::format("_seq{}", i);
    std::string name =
        std::string(utf8::Truncate(stem, sql::kNameLengthMax - suffix.size())) + suffix;
    if (!names_->Take(schema, name)) continue;
    if (!renamed) {
      remarks_.push_back(fmt::format("the sequence {} is called {}, because its name is in use",
                                     QuoteIdentifier(sequence.name), QuoteIdentifier(name)));
    }
    return name;
  }
}

void TableDefinition::AddSequences(const std::string& schema, const std::string& new_name,
                                   bool renamed) {
  names_->Take(schema, new_name);
  for (const sql::SequencePtr& s : catalog_->sequences) {
    if (s->owner_table != table_->id) continue;
    const auto column =
        std::ranges::find(table_->columns, s->owner_column, &sql::ColumnDescriptor::id);
    if (column == table_->columns.end()) continue;
    const std::string name =
        QuoteIdentifier(schema) + "." +
        QuoteIdentifier(NameSequence(*s, schema, new_name + "_" + column->name, renamed));
    names_->Rename(s->id, name);
    Sequence sequence{.key = sql::SequenceKey(*s),
                      .name = Literal(name),
                      .value = sql::FirstValueOf(*s),
                      .owner = {}};
    if (!s->identity) {
      before_.push_back(fmt::format("CREATE SEQUENCE {} AS {} {}", name, sql::FormatType(s->type),
                                    SequenceOptions(*s)));
      sequence.owner = fmt::format("ALTER SEQUENCE {} OWNED BY {}.{}", name, name_,
                                   QuoteIdentifier(column->name));
    }
    sequences_.push_back(std::move(sequence));
  }
}

bool TableDefinition::UsesOwnIdentity(std::string_view text) const {
  return std::ranges::any_of(sequences_, [text](const Sequence& one) {
    return one.owner.empty() && text.find(one.name + "::regclass") != text.npos;
  });
}

void TableDefinition::Describe(const std::string& schema, const std::string& new_name,
                               bool renamed) {
  name_ = QuoteIdentifier(schema) + "." + QuoteIdentifier(new_name);
  AddSequences(schema, new_name, renamed);
  std::vector<std::string> parts;
  std::vector<std::string> later;  // actions of ALTER TABLE that need an identity's sequence
  for (size_t i = 0; i < table_->columns.size(); ++i) {
    sql::ColumnDescriptor column = names_->Retyped(table_->columns[i]);
    if (column.hidden || column.state != sql::ElementState::kPublic) continue;
    const std::string value = names_->texts().Default(column, *table_);
    if (column.identity == 0 && !column.computed && UsesOwnIdentity(value)) {
      later.push_back(fmt::format("ALTER {} SET DEFAULT {}", QuoteIdentifier(column.name), value));
      column.default_expr.clear();
    }
    parts.push_back(ColumnText(column));
    if (!column.computed) ordinals_.push_back(static_cast<int>(i));
  }
  // Checks and indexes that use the whole row print it by the table's name.
  sql::TableDescriptor shown = *table_;
  shown.name = new_name;
  std::vector<uint32_t> with_constraint;
  for (const sql::ConstraintDescriptor& constraint : shown.constraints) {
    if (constraint.kind == sql::ConstraintDescriptor::Kind::kForeignKey) continue;
    with_constraint.push_back(constraint.index_id);
    const std::string text =
        sql::ConstraintDefinitionOf(*catalog_, shown, constraint, false, names_->texts());
    // Under a new name the indexes of constraints need new ones too, which the cluster chooses.
    // But a partition must have its parent's checks under the same names.
    const bool keeps_name =
        !renamed || (constraint.kind == sql::ConstraintDescriptor::Kind::kCheck &&
                     (has_parent_ || table_->is_partitioned()));
    const std::string name =
        keeps_name ? "CONSTRAINT " + QuoteIdentifier(constraint.name) + " " : "";
    // The parent's ALTER TABLE adds it, if it is NOT VALID there.
    if (has_parent_ && !constraint.validated && constraint.inherited_from != 0) continue;
    if (constraint.validated && UsesOwnIdentity(text)) {
      later.push_back(fmt::format("ADD {}{}", name, text));
    } else if (constraint.validated) {
      parts.push_back(name + text);
    } else {
      // The rows of the backup may violate it.
      unvalidated_.push_back(fmt::format("ALTER TABLE {} ADD {}{}", name_, name, text));
    }
  }
  create_table_ = before_.size();
  before_.push_back(fmt::format(
      "CREATE TABLE {} (\n  {}\n){}", name_, absl::StrJoin(parts, ",\n  "),
      table_->is_partitioned() ? " PARTITION BY " + names_->texts().PartitionKey(shown) : ""));
  for (const std::string& action : later) before_.push_back("ALTER TABLE " + name_ + " " + action);
  AddIndexes(shown, with_constraint, renamed);
  AddOptions();
  AddRemarks();
  reader_ = std::make_unique<sql::RowReader>(table_.get(), &table_->primary(), ordinals_);
  rows_ = kv::keys::IndexPrefix(table_->key_id(), table_->primary().id);
  end_ = kv::keys::TableSpan(table_->key_id()).end;
  for (const Sequence& sequence : sequences_) end_ = std::max(end_, sequence.key + '\0');
}

void TableDefinition::AddIndexes(const sql::TableDescriptor& shown,
                                 const std::vector<uint32_t>& with_constraint, bool renamed) {
  for (const sql::IndexDescriptor& index : shown.indexes) {
    const bool own = shown.IsNamed(index) && !index.primary &&
                     (index.state == sql::ElementState::kPublic || index.stale) &&
                     std::ranges::count(with_constraint, index.id) == 0;
    if (!own || !sql::IsShown(shown, index)) continue;
    const std::string text =
        sql::IndexDefinitionOf(*catalog_, shown, index, 0, false, names_->texts());
    before_.push_back(fmt::format("CREATE {}INDEX {}ON {}{}", index.unique ? "UNIQUE " : "",
                                  renamed ? "" : QuoteIdentifier(index.name) + " ", name_,
                                  FromUsingOn(text)));
  }
}

// The other options have no effect.
void TableDefinition::AddOptions() {
  for (const auto& [option, text] : table_->options) {
    const auto factor = option == sql::kNumReplicas ? sql::ParseNumReplicas(text) : std::nullopt;
    if (!factor.has_value()) continue;
    before_.push_back(fmt::format("ALTER TABLE {} SET ({} = {})", name_, option, *factor));
  }
  // Members of pg_read_all_data need no grant, and would see the rows that policies hid.
  if (catalog_->AccessOf(table_->id).row_security) {
    before_.push_back(fmt::format("ALTER TABLE {} ENABLE ROW LEVEL SECURITY", name_));
  }
  const char identity = table_->replica_identity;
  if (identity == 'f' || identity == 'n') {
    before_.push_back(fmt::format("ALTER TABLE {} REPLICA IDENTITY {}", name_,
                                  identity == 'f' ? "FULL" : "NOTHING"));
  } else if (identity == 'i') {
    remarks_.emplace_back("its REPLICA IDENTITY USING INDEX is left out");
  }
}

void TableDefinition::AddRemarks() {
  for (std::string& remark : RemarksOnReferences(*table_, *catalog_, names_->catalog())) {
    remarks_.push_back(std::move(remark));
  }
  if (table_->is_materialized_view())
    remarks_.emplace_back("it was a materialized view, and is a table now");
  if (table_->partition_of != 0 && !has_parent_) {
    remarks_.emplace_back("it was a partition, and is not attached");
  }
  for (const sql::Publication& publication : sql::PublicationsOf(*catalog_, table_->database_id)) {
    if (std::ranges::count(publication.tables, table_->id, &sql::Publication::Table::table) > 0) {
      remarks_.push_back("it is not added to the publication " + QuoteIdentifier(publication.name));
    }
  }
  if (std::ranges::any_of(catalog_->comments, [this](const auto& one) {
        return one.first.object == table_->id &&
               one.first.part != sql::CommentedObject::Part::kNameFormat;
      })) {
    remarks_.emplace_back("its comments are left out");
  }
  for (const sql::ConstraintDescriptor& constraint : table_->constraints) {
    if (constraint.kind != sql::ConstraintDescriptor::Kind::kForeignKey) continue;
    const auto text = names_->catalog().ConstraintDefinition(constraint.oid, false);
    remarks_.push_back(fmt::format("a foreign key is left out; to add it: ALTER TABLE {} ADD {}",
                                   name_, text.value_or("")));
  }
  for (const sql::TriggerDescriptor& trigger : table_->triggers) {
    remarks_.push_back(fmt::format("the trigger {} is left out", QuoteIdentifier(trigger.name)));
  }
  const sql::RelationAccess& access = catalog_->AccessOf(table_->id);
  if (access.row_security) {
    remarks_.emplace_back("its policies are left out, so row security hides all rows from others");
  } else if (!access.policies.empty()) {
    remarks_.push_back("row security is off, and its policies are left out");
  }
  const auto owner = names_->catalog().RoleName(table_->owner);
  const bool shared = access.acl.has_value() || !access.columns.empty();
  if (table_->owner != sql::kRootRoleId || shared) {
    remarks_.push_back(
        fmt::format("it belongs to root, and nobody else has rights on it; it was {}'s{}",
                    QuoteIdentifier(owner.value_or("nobody")),
                    shared ? ", and others had rights (GRANT)" : ""));
  }
}

std::optional<std::string> TableDefinition::FormerOwner() const {
  if (table_->owner == sql::kRootRoleId) return std::nullopt;
  return names_->catalog().RoleName(table_->owner).value_or("");
}

std::string TableDefinition::TablespaceName() const {
  const kv::TablespaceId usual = sql::TablespaceOfDatabase(*catalog_, table_->database_id);
  if (table_->tablespace == kv::kDefaultTablespace && usual == kv::kDefaultTablespace) return "";
  return sql::TablespaceName(*catalog_, table_->tablespace);
}

std::vector<std::string> TableDefinition::Before(bool with_tablespace) const {
  std::vector<std::string> statements = before_;
  if (const std::string name = TablespaceName(); with_tablespace && !name.empty()) {
    statements[create_table_] += " TABLESPACE " + QuoteIdentifier(name);
  }
  return statements;
}

std::string TableDefinition::Copy() const {
  std::vector<std::string> columns;
  columns.reserve(ordinals_.size());
  for (const int ordinal : ordinals_) {
    columns.push_back(QuoteIdentifier(table_->columns[static_cast<size_t>(ordinal)].name));
  }
  if (columns.empty()) return fmt::format("COPY {} FROM STDIN", name_);
  return fmt::format("COPY {} ({}) FROM STDIN", name_, absl::StrJoin(columns, ", "));
}

std::vector<std::string> TableDefinition::After() const {
  std::vector<std::string> statements = unvalidated_;
  for (const Sequence& sequence : sequences_) {
    // First, because it moves the sequence to the table's tablespace.
    if (!sequence.owner.empty()) statements.push_back(sequence.owner);
    statements.push_back(fmt::format("SELECT setval({}, {}, {})", sequence.name,
                                     sequence.value.last, sequence.value.is_called));
  }
  return statements;
}

bool TableDefinition::TakeSequence(std::string_view key, std::string_view value) {
  const auto sequence = std::ranges::find(sequences_, key, &Sequence::key);
  if (sequence == sequences_.end()) return false;
  if (const auto read = sql::DecodeSequenceValue(value)) sequence->value = *read;
  return true;
}

absl::StatusOr<std::string> TableDefinition::RowOf(std::string_view key,
                                                   std::string_view value) const {
  sql::Row row;
  if (!reader_->Decode(key, value, &row)) {
    return absl::DataLossError("the backup has a damaged row of " + name_);
  }
  std::string line;
  for (size_t i = 0; i < row.size(); ++i) {
    if (i > 0) line += '\t';
    if (row[i].is_null()) {
      line += "\\N";
      continue;
    }
    const sql::ColumnDescriptor& column = table_->columns[static_cast<size_t>(ordinals_[i])];
    const auto text = sql::TextOut(column.type, row[i], format_);
    if (!text.has_value()) return absl::DataLossError(text.error().message);
    AppendCopyField(*text, &line);
  }
  return line + "\n";
}

}  // namespace steno::backup

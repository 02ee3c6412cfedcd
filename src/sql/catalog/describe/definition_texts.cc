#include "sql/catalog/describe/definition_texts.h"

#include <map>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/synchronization/mutex.h"
#include "fmt/format.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/snapshot/snapshot_index.h"
#include "sql/catalog/snapshot/snapshot_memo.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/catalog/trees/tree_codec.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/stored_relations.h"
#include "sql/parser/parser.h"
#include "sql/stored/row_lists.h"

namespace steno::sql {

// Printed definitions, up to a size that the memo of the snapshot pays for at once. Thread-safe.
class PrintedTexts {
 public:
  explicit PrintedTexts(int64_t capacity) : capacity_(capacity) {}

  int64_t bytes() const { return capacity_; }

  std::optional<PrintedSql> Find(const std::string& key) const ABSL_LOCKS_EXCLUDED(mu_) {
    absl::ReaderMutexLock lock(&mu_);
    const auto found = texts_.find(key);
    if (found == texts_.end()) return std::nullopt;
    return found->second;
  }

  void Keep(std::string key, const PrintedSql& sql) const ABSL_LOCKS_EXCLUDED(mu_) {
    constexpr int64_t kEntryBytes = 128;
    const int64_t size = kEntryBytes + std::ssize(key) + std::ssize(sql.text);
    absl::MutexLock lock(&mu_);
    if (used_ + size <= capacity_ && texts_.emplace(std::move(key), sql).second) used_ += size;
  }

 private:
  const int64_t capacity_;
  mutable absl::Mutex mu_;
  mutable std::map<std::string, PrintedSql> texts_ ABSL_GUARDED_BY(mu_);
  mutable int64_t used_ ABSL_GUARDED_BY(mu_) = 0;
};

namespace {

constexpr std::string_view kNodeTreeBegin = "{DEFINITION ";

size_t FingerprintOfSql(const StoredSql& sql) {
  return std::hash<std::string>()(sql.bytes());
}

DefinitionPlace PlaceOfColumn(const ColumnDescriptor& column, const TableDescriptor& table) {
  return column.computed || column.hidden ? DefinitionPlace::In(table) : DefinitionPlace();
}

struct PlacedExpression {
  const StoredSql* sql = nullptr;
  DefinitionPlace place = {};
};

// Finds an expression of a table, view or domain by its fingerprint.
class ExpressionFinder {
 public:
  ExpressionFinder(const CatalogSnapshot* snapshot, size_t fingerprint)
      : snapshot_(*snapshot), fingerprint_(fingerprint) {}

  PlacedExpression In(const SnapshotIndex& index, DescriptorId owner) && {
    const auto relation = index.by_id.find(owner);
    if (const auto type = index.types.find(owner); type != index.types.end()) {
      InDomain(*type->second.type);
    } else if (relation != index.by_id.end() && AsView(relation->second) != nullptr) {
      const ViewDescriptor& view = *AsView(relation->second);
      for (const ViewDescriptor::Column& column : view.columns) Try(column.default_expr, {});
      InTriggers(view.triggers, relation->second);
    } else if (const TableDescriptor* const table = FindTableById(snapshot_, owner)) {
      InTable(*table);
    }
    return std::move(found_);
  }

 private:
  void Try(const StoredSql& sql, const DefinitionPlace& place) {
    if (found_.sql == nullptr && !sql.empty() && FingerprintOfSql(sql) == fingerprint_)
      found_ = {&sql, place};
  }

  void InDomain(const TypeDescriptor& domain) {
    Try(domain.default_expr, {});
    for (const TypeDescriptor::Check& check : domain.checks)
      Try(check.expr, DefinitionPlace::In(domain));
  }

  void InTriggers(const std::vector<TriggerDescriptor>& triggers, const Relation& relation) {
    for (const TriggerDescriptor& trigger : triggers)
      Try(trigger.condition, {DefinitionPlace::Kind::kOldAndNew, relation});
  }

  void InTable(const TableDescriptor& table) {
    const DefinitionPlace row = DefinitionPlace::In(table);
    for (const ColumnDescriptor& column : table.columns)
      Try(column.default_expr, PlaceOfColumn(column, table));
    for (const ConstraintDescriptor& constraint : table.constraints)
      Try(constraint.check_expr, row);
    if (found_.sql != nullptr) return;
    InTriggers(table.triggers, *row.owner);
    for (const Policy& policy : snapshot_.AccessOf(table.id).policies) {
      Try(policy.visible, row);
      Try(policy.allowed, row);
    }
    for (const Publication& publication : PublicationsOf(snapshot_, table.database_id)) {
      for (const Publication::Table& entry : publication.tables) {
        if (entry.table == table.id) Try(entry.filter, row);
      }
    }
  }

  const CatalogSnapshot& snapshot_;
  const size_t fingerprint_;
  PlacedExpression found_;
};

std::string ExpressionAsStored(const StoredSql& sql, const DefinitionPlace& place,
                               const CatalogSnapshot& snapshot, const RegNames& names) {
  const TablePtr table = place.owner.has_value() ? AsTable(*place.owner) : nullptr;
  const std::string name = table == nullptr ? "" : QuoteIdentifier(table->name);
  if (!sql.is_query()) {
    const StoredSql named = place.owner.has_value() ? WithColumnNames(sql, *place.owner) : sql;
    return ShownSql(WithWholeRowsShown(named.text(), name), names);
  }
  const std::string schema = names.NameOf(TypeId::kRegNamespace, table->schema_id).value_or("");
  const std::string query =
      DefinitionOf(snapshot, WithUses(sql), names, {table->id, schema + "." + name});
  const size_t begin = query.find(kPolicyQueryBegin) + kPolicyQueryBegin.size();
  return "(" + query.substr(begin, query.rfind(kPolicyQueryLabel) - begin) + ")";
}

// A tree has the names of the day of definition, which may mean other objects by now. No server
// restores this.
std::string BrokenTreeText(const StoredSql& tree) {
  return "<broken> " + TreeAsWritten(tree);
}

}  // namespace

std::string NodeTreeOf(DescriptorId owner, const std::vector<const StoredSql*>& expressions) {
  std::string tree = fmt::format("{}{}", kNodeTreeBegin, owner);
  for (const StoredSql* const sql : expressions) tree += fmt::format(" {}", FingerprintOfSql(*sql));
  return tree + "}";
}

void DefinitionTexts::Share(DescriptorId database, const std::string& viewpoint) {
  if (shared_ != nullptr && viewpoint == viewpoint_) return;
  viewpoint_ = viewpoint;
  std::string key = (always_qualifies_ ? "qualified texts" : "texts") + viewpoint;
  shared_ = Memoized<PrintedTexts>(snapshot_, database, std::move(key), [&] {
    constexpr int64_t kBaseBytes = 64 << 10;
    constexpr int64_t kBytesPerObject = 512;
    const auto index = SnapshotIndex::Of(snapshot_, database);
    const int64_t objects =
        std::ssize(index->relations) + std::ssize(index->constraints) + std::ssize(index->routines);
    return std::make_shared<PrintedTexts>(kBaseBytes + kBytesPerObject * objects);
  });
}

PrintedSql DefinitionTexts::Remembered(
    std::string key, const std::function<std::optional<PrintedSql>(QueryTexts&)>& print,
    const std::function<std::string()>& as_stored) const {
  std::optional<PrintedSql> sql = shared_ == nullptr ? std::nullopt : shared_->Find(key);
  if (sql.has_value()) return *std::move(sql);
  if (printer_ == nullptr && make_printer_ != nullptr) printer_ = make_printer_(&snapshot_);
  if (printer_ != nullptr) sql = print(*printer_);
  if (!sql.has_value()) sql = PrintedSql{as_stored()};
  if (shared_ != nullptr) shared_->Keep(std::move(key), *sql);
  return *std::move(sql);
}

PrintedSql DefinitionTexts::Print(const StoredSql& sql, const DefinitionPlace& place,
                                  DefinitionStyle style) const {
  if (sql.empty()) return {};
  std::string key =
      fmt::format("e{:d}{:d}{:d}{} {} {}", style.pretty, style.on_lines, style.as_key,
                  static_cast<int>(place.kind), place.owner ? IdOf(*place.owner) : 0, sql.bytes());
  return Remembered(
      std::move(key),
      [&](QueryTexts& printer) { return printer.TextOf(sql, place, style, names_); },
      [&] {
        const bool is_broken = sql.is_tree() && (make_printer_ != nullptr || sql.is_query());
        const std::string text =
            is_broken ? BrokenTreeText(sql) : ExpressionAsStored(sql, place, snapshot_, names_);
        return style.as_key ? "(" + text + ")" : text;
      });
}

std::string DefinitionTexts::Expression(const StoredSql& sql, const DefinitionPlace& place,
                                        DefinitionStyle style) const {
  return Print(sql, place, style).text;
}

std::string DefinitionTexts::Default(const ColumnDescriptor& column,
                                     const TableDescriptor& table) const {
  return Expression(column.default_expr, PlaceOfColumn(column, table));
}

PrintedSql DefinitionTexts::Key(const ColumnDescriptor& column, const TableDescriptor& table,
                                bool pretty) const {
  if (!column.hidden || column.default_expr.empty()) return {QuoteIdentifier(column.name)};
  return Print(column.default_expr, DefinitionPlace::In(table), {.pretty = pretty, .as_key = true});
}

std::string DefinitionTexts::PartitionKey(const TableDescriptor& table) const {
  std::vector<std::string> parts;
  for (const uint32_t id : table.partitioning.column_ids) {
    const PrintedSql key =
        Key(table.columns[static_cast<size_t>(table.OrdinalOf(id))], table, /*pretty=*/false);
    parts.push_back(key.text + key.collation);
  }
  const char strategy = table.partitioning.strategy;
  const char* const word = strategy == 'l' ? "LIST" : strategy == 'r' ? "RANGE" : "HASH";
  return fmt::format("{} ({})", word, absl::StrJoin(parts, ", "));
}

std::string DefinitionTexts::Query(DescriptorId id, const StoredQuery& query,
                                   const std::vector<std::string>& columns, bool pretty) const {
  const DefinitionStyle style{.pretty = pretty, .always_qualifies = always_qualifies_};
  return Remembered(
             fmt::format("q{:d} {}", pretty, id),
             [&](QueryTexts& printer) { return printer.TextOf(query, columns, style, names_); },
             [&] {
               return query.text.is_tree() ? " " + BrokenTreeText(query.text) + ";"
                                           : DefinitionOf(snapshot_, query, names_);
             })
      .text;
}

std::string DefinitionTexts::Body(const RoutineDescriptor& all, const Routine& routine) const {
  return Remembered(
             fmt::format("b{}", routine.oid),
             [&](QueryTexts& printer) { return printer.TextOf(all, routine, names_); },
             [&] {
               return routine.body.is_tree()
                          ? BrokenTreeText(routine.body)
                          : WithPrintedBody(snapshot_, routine, names_).body.bytes();
             })
      .text;
}

std::optional<std::string> DefinitionTexts::NodeTree(std::string_view tree, DescriptorId database,
                                                     bool pretty) const {
  // A partition's bound has only literals.
  if (!tree.starts_with(kNodeTreeBegin)) return ShownSql(tree, names_);
  const std::vector<std::string> numbers = absl::StrSplit(
      std::string(tree.substr(kNodeTreeBegin.size())), absl::ByAnyChar(" }"), absl::SkipEmpty());
  DescriptorId owner = 0;
  if (numbers.size() < 2 || !absl::SimpleAtoi(numbers[0], &owner)) return std::nullopt;
  const auto index = SnapshotIndex::Of(snapshot_, database);
  std::vector<std::string> texts;
  for (size_t i = 1; i < numbers.size(); ++i) {
    size_t fingerprint = 0;
    if (!absl::SimpleAtoi(numbers[i], &fingerprint)) return std::nullopt;
    const PlacedExpression found = ExpressionFinder(&snapshot_, fingerprint).In(*index, owner);
    if (found.sql == nullptr) return std::nullopt;
    texts.push_back(Expression(*found.sql, found.place, {.pretty = pretty}));
  }
  return absl::StrJoin(texts, ", ");
}

}  // namespace steno::sql

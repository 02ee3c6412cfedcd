// CREATE INDEX: the index is filled within the transaction, through keys that nobody else can
// reach; the new descriptor makes it known at the commit. Writers that planned without it fail at
// their guard and plan again.
//
// An expression, and the predicate of a partial index, become hidden columns of the table: so keys,
// uniqueness and ON CONFLICT know of columns alone.
#include <fmt/format.h>

#include <algorithm>

#include "sql/binder/expr/collations.h"
#include "sql/binder/result_name.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/computed.h"
#include "sql/binder/stored/lookups.h"
#include "sql/catalog/rows/index_collation.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/rows/inverted_index.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/rows/vector_index.h"
#include "sql/catalog/temporary.h"
#include "sql/expr/routine_calls.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/parser.h"
#include "sql/schema/event/ddl_effects.h"
#include "sql/schema/index/inner_index.h"
#include "sql/schema/index/online_index.h"
#include "sql/schema/index/outdated_keys.h"
#include "sql/schema/index/vector_definition.h"
#include "sql/schema/statements.h"
#include "sql/schema/table/partitions.h"
#include "sql/schema/table/table_options.h"
#include "sql/schema/tablespace/resolve.h"
#include "sql/types/added_types.h"
#include "sql/types/errors.h"
#include "sql/types/network/network.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/range.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/current_rules.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

// The class as definitions show it: nothing for the type's own. Any index of a text serves LIKE,
// so the pattern classes change nothing.
SqlResult<std::string> ClassNameOf(const ast::Names& given, const ColumnDescriptor& column,
                                   std::string_view method) {
  if (given.empty()) return std::string();
  const std::string& name = given.back();
  const bool pattern =
      name == "text_pattern_ops" || name == "varchar_pattern_ops" || name == "bpchar_pattern_ops";
  if (pattern && IsStringType(column.type.id)) return name;
  // GiST has no default class for addresses, so PostgreSQL needs the name to restore a dump.
  if (name == "inet_ops" && (column.type.id == kInetType || column.type.id == kCidrType)) {
    return method == "gist" ? name : std::string();
  }
  // These have the order of the type's own class.
  const bool is_address = column.type.id == kInetType || column.type.id == kCidrType;
  const TypeId plain = Uncollated(column.type.id);
  const bool is_text = plain == TypeId::kText || plain == TypeId::kVarchar;
  if ((name == "cidr_ops" && is_address) || (name == "varchar_ops" && is_text)) {
    if (method.empty() || method == "btree" || method == "hash") return name;
  }
  const bool text = plain == TypeId::kVarchar && name == "text_ops";
  const TypeInfo* info = FindType(column.type.id);
  if (text || (info != nullptr && name == std::string(info->name) + "_ops")) return std::string();
  return errors::UndefinedObject("operator class", name);
}

class IndexBuilder {
 public:
  IndexBuilder(const ast::CreateIndexStatement& create, TableDescriptor* table,
               const SchemaContext& context)
      : create_(create), table_(*table), settings_(*context.eval->settings), view_(context.view) {
    index.unique = create.unique;
    index.method = FindIndexMethod(create.method).value_or(IndexMethodId::kBtree);
    index.nulls_not_distinct = create.unique && create.nulls_not_distinct;
  }

  SqlStatus Build() {
    if (IsVectorMethod(create_.method)) {
      ASSIGN_OR_RETURN(index.options, VectorIndexOptions(create_));
    }
    for (const ast::IndexElement& element : create_.elements) RETURN_IF_ERROR(Add(element));
    RETURN_IF_ERROR(Include(create_.include, table_, &index));
    names_.insert(names_.end(), create_.include.begin(), create_.include.end());
    ColumnDescriptor holds;
    holds.type = Type{TypeId::kBool};
    if (create_.where != nullptr) {
      ASSIGN_OR_RETURN(index.predicate_column,
                       AddComputed(*create_.where, Computation::kIndexPredicate, std::move(holds)));
    }
    return {};
  }

  // What the name of the index is made of, if it has none.
  std::string Names() const { return fmt::format("{}", fmt::join(names_, "_")); }

  IndexDescriptor index;
  // What the index will not do, although its definition asks for it.
  std::vector<std::pair<std::string, std::string>> limits;

 private:
  void Warn(std::string what, std::string why) {
    limits.emplace_back(std::move(what), std::move(why));
  }

  SqlStatus Add(const ast::IndexElement& element) {
    IndexColumn part;
    ASSIGN_OR_RETURN(const ast::ExprPtr collated, Collated(element));
    if (collated != nullptr) {
      ASSIGN_OR_RETURN(part.column_id, AddComputed(*collated, Computation::kIndexExpression, {}));
      names_.push_back(NameFor(*element.expr));
    } else if (element.expr->kind == ast::ExprKind::kColumnRef) {
      const std::string& name = ast::As<ast::ColumnRef>(*element.expr).names.back();
      const ColumnDescriptor* column = table_.FindColumn(name);
      if (column == nullptr) return errors::UndefinedColumn(name);
      part.column_id = column->id;
      names_.push_back(name);
    } else {
      ASSIGN_OR_RETURN(part.column_id,
                       AddComputed(*element.expr, Computation::kIndexExpression, {}));
      names_.push_back(NameFor(*element.expr));
    }
    const ColumnDescriptor& column =
        table_.columns[static_cast<size_t>(table_.OrdinalOf(part.column_id))];
    if (create_.method == "gist" && (IsRange(column.type.id) || IsMultirange(column.type.id))) {
      Warn("will not speed up searches for overlapping or contained ranges",
           "It is stored as an ordered index, which serves equality and order only.");
    }
    const std::string given = element.operator_class.empty() ? "" : element.operator_class.back();
    if (IsVectorMethod(create_.method)) {
      index.inverted = true;
      ASSIGN_OR_RETURN(part.operator_class, VectorIndexClass(create_.method, given, column.type));
      if (!MetricOfVectorClass(part.operator_class).has_value()) {
        Warn("will not speed up searches", "With operator class " + part.operator_class +
                                               ", queries give exact results, and read the table.");
      }
    } else if (NeedsInverted(create_.method, given, column.type.id)) {
      index.inverted = true;
      if (IsGeometric(column.type.id) || (create_.method == "gist" && IsOfLtree(column.type.id))) {
        Warn("will not speed up searches by the operators of type " + FormatType(column.type.id),
             "Queries give the same results, but read the table.");
      }
      ASSIGN_OR_RETURN(part.operator_class, InvertedClass(create_.method, given, column.type.id));
    } else {
      RETURN_IF_ERROR(CheckKeyType(column));
      ASSIGN_OR_RETURN(part.operator_class,
                       ClassNameOf(element.operator_class, column, create_.method));
    }
    if (!element.collation.empty() && collated == nullptr) {
      ASSIGN_OR_RETURN(const FoundCollation found, FindCollation(element.collation, view_));
      // "C" stands for a user's copy of it, so that the index does not depend on the copy.
      const bool is_copy =
          found.oid >= kFirstUserId && found.oid != column.collation && found.rules == kCCollation;
      const uint32_t oid = is_copy ? kCCollationOid : found.oid;
      if (EquivalentCollation(oid, column) != nullptr) part.collation = oid;
    }
    part.descending = element.direction == ast::SortItem::Direction::kDesc;
    const bool nulls_first = element.nulls == ast::SortItem::Nulls::kFirst;
    part.nulls_moved =
        element.nulls != ast::SortItem::Nulls::kDefault && nulls_first != part.descending;
    if (part.nulls_moved) {
      Warn(nulls_first ? "will not be used to sort with NULLS FIRST"
                       : "will not be used to sort with NULLS LAST",
           "Indexes store NULLs last if ascending and first if descending.");
    }
    index.columns.push_back(std::move(part));
    return {};
  }

  // The element with its COLLATE as a part of the expression; null: a column that has these rules
  // anyway, or none is written.
  SqlResult<ast::ExprPtr> Collated(const ast::IndexElement& element) const {
    if (element.collation.empty()) return ast::ExprPtr();
    ASSIGN_OR_RETURN(const FoundCollation found, FindCollation(element.collation, view_));
    const auto* const ref = element.expr->kind == ast::ExprKind::kColumnRef
                                ? &ast::As<ast::ColumnRef>(*element.expr)
                                : nullptr;
    const ColumnDescriptor* const column =
        ref == nullptr ? nullptr : table_.FindColumn(ref->names.back());
    if (column != nullptr && RulesOfValues(column->type.id) == RulesOfKeys(found.rules))
      return ast::ExprPtr();
    // The same values are equal under "C", and no query can ask for that order of a citext.
    if (column != nullptr && IsCitext(column->type.id) && found.rules == kCCollation)
      return ast::ExprPtr();
    auto collate = std::make_unique<ast::CollateExpr>();
    collate->collation = element.collation;
    ASSIGN_OR_RETURN(collate->operand,
                     ParseExpression(ToSql(*element.expr), TextOrigin::kInternal));
    return ast::ExprPtr(std::move(collate));
  }

  SqlResult<uint32_t> AddComputed(const ast::Expr& expr, Computation what,
                                  ColumnDescriptor column) {
    column.id = table_.next_column_id;
    column.name = what == Computation::kIndexPredicate ? "predicate" : NameFor(expr);
    column.hidden = true;
    RETURN_IF_ERROR(BindComputation(expr, what, table_, settings_, &column, view_));
    ASSIGN_OR_RETURN(const ExprPtr inlined, ComputationOf(column, table_, view_));
    // A tool inlines fewer functions than the sessions that will use the index.
    if (CallsRoutines(*inlined) && !index.unique && !view_->scope().run_as_owner) {
      Warn("will not be used for conditions that call a user-defined function",
           "Only functions that are inlined, such as a single SQL expression, match an index.");
    }
    ++table_.next_column_id;
    table_.columns.push_back(std::move(column));
    return table_.columns.back().id;
  }

  std::string NameFor(const ast::Expr& expr) const {
    std::string name = ResultName(expr);
    if (name == "?column?") name = "expr";
    const auto taken = [&](const std::string& one) { return std::ranges::count(names_, one) > 0; };
    if (!taken(name)) return name;
    int number = 1;
    while (taken(name + std::to_string(number))) ++number;
    return name + std::to_string(number);
  }

  const ast::CreateIndexStatement& create_;
  TableDescriptor& table_;
  const FormatSettings& settings_;
  CatalogView* const view_;
  std::vector<std::string> names_;
};

}  // namespace

SqlStatus CheckMethod(const ast::CreateIndexStatement& create) {
  if (!create.method.empty() && !FindIndexMethod(create.method).has_value()) {
    return errors::UndefinedObject("access method", create.method);
  }
  const bool ordered = create.method.empty() || create.method == "btree";
  if (create.unique && !ordered) {
    return errors::FeatureNotSupported("access method \"" + create.method +
                                       "\" does not support unique indexes");
  }
  if (create.elements.size() > 1 && (create.method == "hash" || create.method == "spgist")) {
    return errors::FeatureNotSupported("access method \"" + create.method +
                                       "\" does not support multicolumn indexes");
  }

  return {};
}

SqlResult<IndexDescriptor> BuildIndex(const ast::CreateIndexStatement& create,
                                      TableDescriptor* table, std::string* names,
                                      const SchemaContext& context) {
  IndexBuilder builder(create, table, context);
  RETURN_IF_ERROR(builder.Build());
  *names = builder.Names();
  return std::move(builder.index);
}

namespace {

void ReportIndexLimits(const IndexBuilder& builder, SchemaContext* context) {
  const IndexDescriptor& index = builder.index;
  for (const auto& [what, why] : builder.limits) {
    context->notice(
        "WARNING",
        errors::Make("01000", fmt::format("index \"{}\" {}", index.name, what)).WithDetail(why));
  }
  for (const auto& [name, value] : index.options) {
    if (name != "m" && name != "ef_construction") continue;
    context->notice("NOTICE",
                    errors::Make("00000", "option \"" + name + "\" has no effect")
                        .WithDetail("Steno groups vectors into cells, not into a graph."));
  }
}

// `online`: it is to be filled later. Index 0: there is one of the name, which is no error.
Task<SqlResult<IndexBuild>> AddIndex(const ast::CreateIndexStatement* create, bool online,
                                     SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(std::optional<TableDescriptor> table,
                      co_await LockTable(create->table, context));
  if (!table.has_value()) co_return errors::UndefinedTable(Dotted(create->table));
  CO_RETURN_IF_ERROR(CheckNotInUse(*table, "CREATE INDEX", *context));
  if (create->concurrently && table->is_partitioned()) {
    co_return errors::FeatureNotSupported(
        fmt::format("cannot create index on partitioned table \"{}\" concurrently", table->name));
  }
  const TableDescriptor before = *table;
  std::optional<IndexBuilder> builder;
  std::function<SqlStatus()> build = [&] {
    *table = before;
    return builder.emplace(*create, &*table, *context).Build();
  };
  SqlStatus built = co_await BindNames(std::move(build), context);
  CO_RETURN_IF_ERROR(built);
  IndexDescriptor& index = builder->index;
  index.name = create->name;
  const std::vector<std::string> none;
  if (index.name.empty()) {
    NameParts parts = {table->name, builder->Names(), "idx"};
    CO_ASSIGN_OR_RETURN(index.name,
                        co_await UnusedName(std::move(parts), table->schema_id, &none, context));
  }
  auto taken =
      co_await Catalog::FindEntry(context->txn, table->schema_id, index.name, /*lock=*/true);
  CO_RETURN_IF_ERROR(taken);
  if (taken->has_value()) {
    SqlError exists = errors::DuplicateTable(index.name);
    if (!create->if_not_exists) co_return exists;
    exists.message += ", skipping";
    context->notice("NOTICE", exists);
    co_return IndexBuild();
  }
  CO_RETURN_IF_ERROR(
      co_await CheckTablespaceOfIndex(create->tablespace, table->tablespace, context));
  ReportIndexLimits(*builder, context);
  KeepIndexOptions(create->storage, context->format, &index);
  CO_ASSIGN_OR_RETURN(index.oid, co_await AllocateDescriptorIds(context->db, 1));
  index.id = index.oid;
  const IndexBuild made = {
      .table = table->id, .index = index.oid, .concurrently = create->concurrently};
  PutNamespaceEntry(context->txn, table->schema_id, index.name,
                    {NamespaceEntry::Kind::kIndex, table->id, index.oid});
  // ON ONLY a partitioned table it is invalid until the partitions' indexes are attached.
  const bool alone = create->only && !table->partitioning.partitions.empty();
  if (online || alone) index.state = ElementState::kWriteOnly;
  table->indexes.push_back(std::move(index));
  if (online) {
    CO_RETURN_IF_ERROR(CheckCurrentIndex(WithKeyVersions(*table, *context), made.index));
    PutTable(*std::move(table), context);
    co_return made;
  }
  context->changes->AddIndex(table->key_id(), made.index);
  std::vector<uint32_t> ids = {made.index};
  std::function<SqlStatus(Row*)> same = [](Row*) { return SqlStatus(); };
  SqlStatus filled =
      co_await FillIndexes(&before, &*table, std::move(ids), std::move(same), context);
  CO_RETURN_IF_ERROR(filled);
  PutTable(*std::move(table), context);
  co_return made;
}

// Whether the name stands for a temporary table, which the session's transaction alone knows.
Task<SqlResult<bool>> IsTemporaryTable(const ast::QualifiedName* name, SchemaContext* context) {
  const bool possible = context->scope.path.has_temporary() &&
                        (name->schema.empty() || name->schema == kTemporarySchema);
  if (!possible) co_return false;
  auto entry = co_await Catalog::FindEntry(context->txn, kTemporarySchemaId, name->name,
                                           /*lock=*/false);
  CO_RETURN_IF_ERROR(entry);
  co_return entry->has_value();
}

}  // namespace

Task<SqlResult<std::string>> CreateIndex(const ast::CreateIndexStatement* create,
                                         SchemaContext* context) {
  CO_RETURN_IF_ERROR(CheckMethod(*create));
  CO_RETURN_IF_ERROR(CheckIndexOptions(create->storage));
  if (create->concurrently && !context->alone) {
    context->notice("NOTICE", errors::Make("00000",
                                           "CONCURRENTLY has no effect inside a transaction block; "
                                           "the index is built as part of the transaction"));
  }
  const bool alone =
      context->alone && !context->changes->changed && context->txn->buffered_bytes() == 0;
  bool online = false;
  if (alone) {
    CO_ASSIGN_OR_RETURN(const bool temporary, co_await IsTemporaryTable(&create->table, context));
    online = create->concurrently && !temporary;
    if (!online && !temporary && context->last) {
      CO_ASSIGN_OR_RETURN(online, co_await IsLarge(&create->table, context));
    }
  }
  if (online) {
    std::function<Task<SqlResult<IndexBuild>>()> add = [&] {
      return AddIndex(create, /*online=*/true, context);
    };
    SqlStatus built = co_await BuildOnline(std::move(add), context);
    // For the session's caches.
    context->changes->changed = true;
    CO_RETURN_IF_ERROR(built);
    co_return std::string("CREATE INDEX");
  }
  CO_ASSIGN_OR_RETURN(const IndexBuild added, co_await AddIndex(create, /*online=*/false, context));
  if (added.index != 0) {
    NoteObjects({{{ObjectKind::kIndex, added.table, added.index}, ""}}, /*dropped=*/false, context);
    SqlStatus synced = co_await SyncPartitions(added.table, context);
    CO_RETURN_IF_ERROR(synced);
  }
  co_return std::string("CREATE INDEX");
}

}  // namespace steno::sql

// SPLIT AT, UNSPLIT and SHOW RANGES: where the ranges of tables begin and end, and which nodes hold
// them. A split moves no rows and is not part of a transaction.
#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <utility>

#include "kv/api/keys.h"
#include "kv/api/placement_records.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/describe/border_names.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/temporary.h"
#include "sql/session/utility/handlers.h"
#include "sql/types/errors.h"
#include "sql/types/row_codec.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// What one statement may ask for. Each costs a round of consensus.
constexpr size_t kSplitPointsMax = 1000;
// A boundary is copied into descriptors, the range map and many messages.
constexpr size_t kSplitKeyBytesMax = 8192;

// An index, and whether its table as a whole was named.
struct Place {
  TablePtr table;
  const IndexDescriptor* index = nullptr;
  bool whole_table = false;

  kv::Span span() const {
    return whole_table ? kv::keys::TableSpan(table->key_id())
                       : kv::keys::IndexSpan(table->key_id(), index->id);
  }
};

SqlError IsInNoRange(const std::string& table) {
  return errors::Make(sqlstate::kWrongObjectType,
                      "\"" + table + "\" is a temporary table, which is in no range");
}

SqlResult<Place> LookUpPlace(const ast::QualifiedName& name, ast::ObjectType object,
                             const std::string& database, const LoadedCatalog& catalog) {
  const bool index_wanted = object == ast::ObjectType::kIndex;
  if (!name.catalog.empty() && name.catalog != database) {
    return errors::FeatureNotSupported("cross-database references are not implemented: \"" +
                                       name.catalog + "." + name.schema + "." + name.name + "\"");
  }
  std::string path = QuoteIdentifier(name.name);
  if (!name.schema.empty()) path = QuoteIdentifier(name.schema) + "." + path;
  ASSIGN_OR_RETURN(const uint32_t oid, catalog.functions->OidOf(TypeId::kRegClass, path));
  for (const TablePtr& table : catalog.snapshot->tables) {
    if (table->id == oid) {
      if (index_wanted) return errors::WrongObjectType(name.name, "an index");
      if (IsTemporary(table->id)) return IsInNoRange(table->name);
      return Place{.table = table, .index = &table->primary(), .whole_table = true};
    }
    for (const IndexDescriptor& index : table->indexes) {
      if (index.oid != oid) continue;
      if (!index_wanted) return errors::WrongObjectType(name.name, "a table");
      if (IsTemporary(table->id)) return IsInNoRange(table->name);
      return Place{.table = table, .index = &index};
    }
  }
  if (oid >= kFirstUserId) {
    return errors::WrongObjectType(name.name, index_wanted ? "an index" : "a table");
  }
  return errors::InsufficientPrivilege("permission denied: \"" + name.name +
                                       "\" is a system catalog");
}

// The lookup of a regclass does not check USAGE on the schema.
SqlResult<Place> FindPlace(const ast::QualifiedName& name, ast::ObjectType object,
                           SessionState* state, const LoadedCatalog& catalog) {
  ASSIGN_OR_RETURN(Place place, LookUpPlace(name, object, state->database().name, catalog));
  const DescriptorId schema = place.table->schema_id;
  if (catalog.snapshot->roles->MayUse(state->settings().user().id, schema, privilege::kUsage))
    return place;
  return errors::InsufficientPrivilege(
      "permission denied for schema " +
      catalog.functions->NameOf(TypeId::kRegNamespace, schema).value_or(name.schema));
}

// Whether a point can be one of the index: how many columns it may have.
SqlStatus CheckPoints(const ast::SplitAtStatement& split, const Place& place) {
  const TableDescriptor& table = *place.table;
  const IndexDescriptor& index = *place.index;
  if (index.primary && table.HasHiddenKey() && !split.points.empty()) {
    return errors::FeatureNotSupported("table \"" + table.name +
                                       "\" has no primary key to be split by")
        .WithHint("Add one, or split an index of the table.");
  }
  if (split.points.size() > kSplitPointsMax) {
    return errors::ProgramLimitExceeded("SPLIT AT takes no more than " +
                                        std::to_string(kSplitPointsMax) + " points");
  }
  for (const ast::ExprList& point : split.points) {
    if (point.size() <= index.columns.size()) continue;
    return errors::SyntaxError(
        "SPLIT AT has more values than index \"" + index.name + "\" has columns",
        point[index.columns.size()]->position);
  }
  return {};
}

const ColumnDescriptor& ColumnAt(const Place& place, size_t part) {
  const int ordinal = place.table->OrdinalOf(place.index->columns[part].column_id);
  return place.table->columns[static_cast<size_t>(ordinal)];
}

// Also marks the boundaries as kept.
Task<SqlStatus> SplitAtAll(kv::Db* db, std::vector<kv::Key> keys,
                           const std::function<SqlStatus()>* go_on) {
  // The planner makes a recorded boundary that is missing, so a cancelled statement must not have
  // recorded many.
  constexpr size_t kRecordedTogether = 16;
  for (size_t i = 0; i < keys.size(); ++i) {
    CO_RETURN_IF_ERROR((*go_on)());
    if (i % kRecordedTogether == 0) {
      const auto next = std::span(keys).subspan(i, std::min(kRecordedTogether, keys.size() - i));
      std::vector<kv::Key> batch(next.begin(), next.end());
      const auto written = co_await kv::WriteBoundaryRecords(db, std::move(batch), /*kept=*/true);
      if (!written.has_value()) co_return FromKvError(written.error());
    }
    const auto done = co_await db->SplitAt(keys[i]);
    if (!done.has_value()) co_return FromKvError(done.error());
  }
  co_return SqlStatus();
}

// Lets the planner merge at these keys; if there are none, at all boundaries inside `span`.
Task<SqlStatus> Unsplit(kv::Db* db, kv::Span span, std::vector<kv::Key> keys) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "range boundaries", .read_only = true});
  const auto records = co_await kv::ReadBoundaryRecords(txn.get());
  co_await txn->Rollback();
  if (!records.has_value()) co_return FromKvError(records.error());
  // The planner may have yet to make some of these.
  std::set<kv::Key> boundaries;
  for (const auto& [key, record] : *records) {
    if (record.kept && span.Contains(key)) boundaries.insert(key);
  }
  const auto is_unknown = [&boundaries](const kv::Key& key) { return !boundaries.contains(key); };
  if (keys.empty() || std::ranges::any_of(keys, is_unknown)) {
    const auto ranges = co_await db->Ranges(span);
    if (!ranges.has_value()) co_return FromKvError(ranges.error());
    for (const kv::RangeInfo& range : *ranges) {
      if (range.span.start >= span.start) boundaries.insert(range.span.start);
    }
  }
  if (keys.empty()) keys.assign(boundaries.begin(), boundaries.end());
  // The planner holds all records in memory, so other keys must not get one.
  std::erase_if(keys, is_unknown);
  const auto written = co_await kv::WriteBoundaryRecords(db, std::move(keys), /*kept=*/false);
  if (!written.has_value()) co_return FromKvError(written.error());
  co_return SqlStatus();
}

Datum Number(uint64_t value) {
  return Datum::Int(static_cast<int64_t>(value));
}

// The first key of the range that the point begins.
Task<SqlResult<kv::Key>> SplitKey(const ast::ExprList* point, Place place, SessionState* state,
                                  SessionCatalog* catalog) {
  EvalContext eval = state->NewEval();
  kv::Key key = kv::keys::IndexPrefix(place.table->key_id(), place.index->id);
  for (size_t i = 0; i < point->size(); ++i) {
    const ColumnDescriptor& column = ColumnAt(place, i);
    ExprPtr expr;
    std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
      ASSIGN_OR_RETURN(expr, BindConstantExpr(*(*point)[i], column.type, state->format(), view));
      return {};
    };
    SqlStatus bound = co_await catalog->Bind(std::move(bind));
    CO_RETURN_IF_ERROR(bound);
    CO_ASSIGN_OR_RETURN(const Datum value, EvaluateConstant(*expr, eval));
    if (value.is_null() && column.not_null) {
      co_return errors::NullNotAllowed("column \"" + column.name + "\" is never null")
          .At((*point)[i]->position);
    }
    EncodeKeyColumn(place.table->KeyTypeOf(column), value, place.index->columns[i].descending,
                    &key);
  }
  co_return key;
}

using ShownTables = std::map<DescriptorId, TablePtr>;

// The spans that store its rows or entries, sorted. Without any partition, its own empty span.
std::vector<kv::Span> StoredSpansOf(const Place& root, const ShownTables& tables) {
  std::vector<kv::Span> spans;
  for (std::vector<Place> open = {root}; !open.empty();) {
    const Place place = std::move(open.back());
    open.pop_back();
    if (!place.table->is_partitioned()) spans.push_back(place.span());
    for (const Partition& partition : place.table->partitioning.partitions) {
      const auto child = tables.find(partition.id);
      if (child == tables.end()) continue;
      for (const IndexDescriptor& index : child->second->indexes) {
        if (place.whole_table ? &index == &child->second->primary()
                              : index.inherited_from == place.index->oid) {
          open.push_back(
              {.table = child->second, .index = &index, .whole_table = place.whole_table});
        }
      }
    }
  }
  if (spans.empty()) spans.push_back(root.span());
  std::ranges::sort(spans, {}, &kv::Span::start);
  return spans;
}

struct ShownRange {
  kv::RangeInfo range;
  // From the start of the first span that it overlaps to the end of the last.
  kv::Span asked;
};

// A range that holds several of the sorted spans is returned once.
Task<SqlResult<std::vector<ShownRange>>> RangesToShow(std::vector<kv::Span> spans,
                                                      SessionState* state) {
  std::vector<ShownRange> shown;
  for (const kv::Span& span : spans) {
    kv::Span rest = span;
    if (!shown.empty() && shown.back().range.span.end > span.start) {
      shown.back().asked.end = span.end;
      rest.start = shown.back().range.span.end;
      if (rest.start >= rest.end) continue;
    }
    CO_RETURN_IF_ERROR(state->CheckGoOn());
    const auto ranges = co_await state->services().db->Ranges(rest);
    if (!ranges.has_value()) {
      SqlError error = FromKvError(ranges.error());
      if (ranges.error().kind == kv::ErrorKind::kUnavailable) {
        error.hint = "The view steno.ranges also lists ranges that are unavailable.";
      }
      co_return error;
    }
    for (const kv::RangeInfo& range : *ranges) shown.push_back({range, span});
  }
  co_return shown;
}

// The keys that the statement asks for, if the user may know what is in them. As in a query, the
// privileges on a partitioned table cover its partitions.
Task<SqlResult<std::vector<kv::Span>>> SpansToShow(const ast::ShowRangesStatement* show,
                                                   const ShownTables* tables,
                                                   const LoadedCatalog* loaded,
                                                   SessionState* state) {
  if (show->name.name.empty()) {
    SqlStatus allowed = co_await state->identity().CheckSuperuser(
        "must be superuser or have privileges of pg_monitor to see all ranges", kMonitorRole);
    CO_RETURN_IF_ERROR(allowed);
    co_return std::vector<kv::Span>(1, kv::Span{kv::keys::kGlobalMin, kv::keys::kGlobalMax});
  }
  CO_ASSIGN_OR_RETURN(const Place place, FindPlace(show->name, show->object, state, *loaded));
  // Borders are values of rows.
  CO_ASSIGN_OR_RETURN(
      const std::optional<bool> may_read,
      loaded->functions->HasPrivilege({.oid = place.table->id, .privileges = "SELECT"}));
  if (!may_read.value_or(false)) {
    co_return errors::InsufficientPrivilege("permission denied for table " + place.table->name);
  }
  // Policies may hide some of those.
  const CatalogSnapshot& catalog = *loaded->snapshot;
  if (catalog.AccessOf(place.table->id).row_security &&
      !InheritsInDatabase(*catalog.roles, place.table->database_id, state->settings().user().id,
                          place.table->owner)) {
    SqlStatus allowed = co_await state->identity().CheckSuperuser(
        "must be superuser or have privileges of pg_monitor to see ranges of a table with "
        "row-level security",
        kMonitorRole);
    CO_RETURN_IF_ERROR(allowed);
  }
  co_return StoredSpansOf(place, *tables);
}

Datum NodeArray(std::vector<kv::NodeId> nodes) {
  std::ranges::sort(nodes);
  std::vector<Datum> ids;
  ids.reserve(nodes.size());
  for (const kv::NodeId node : nodes) ids.push_back(Number(node.value()));
  return Datum::FromArray(ArrayValue::Of(TypeId::kInt4, std::move(ids)));
}

// The columns that VERBOSE adds.
struct PlacementColumns {
  Tablespaces tablespaces;
  kv::NodeLocations locations;
  // The reason for a violation can name any node and zone, which only monitoring roles may list.
  bool shows_reasons = false;

  // `first_key`: the first one of the range that was asked for.
  void Append(const kv::RangeInfo& range, kv::KeyView first_key, Row* row) const {
    const kv::TablespaceId id = kv::keys::TablespaceOf(first_key);
    // The keys between tablespaces, and those of a dropped one, belong to none.
    const bool exists = tablespaces.contains(id);
    row->push_back(exists ? Datum::String(tablespaces.at(id).name) : Datum::Null());
    std::vector<Datum> regions;
    for (const kv::NodeId node : std::set(range.replicas.begin(), range.replicas.end())) {
      const std::string region(locations.RegionOfNode(node));
      regions.push_back(region.empty() ? Datum::Null() : Datum::String(region));
    }
    row->push_back(Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(regions))));
    row->push_back(NodeArray(range.non_voters));
    const std::optional<kv::PlacementViolation> violation =
        locations.Check(exists ? EffectiveGoal(tablespaces, id) : range.goal, range);
    if (!violation.has_value()) return row->push_back(Datum::Null());
    row->push_back(Datum::String(shows_reasons ? violation->ToString()
                                               : std::string(kv::NameOf(violation->kind))));
  }
};

Task<SqlResult<PlacementColumns>> LoadPlacementColumns(const CatalogSnapshot* catalog,
                                                       SessionState* state) {
  auto records = co_await kv::ReadNodeRecords(state->services().db);
  if (!records.has_value()) co_return FromKvError(records.error());
  co_return PlacementColumns{
      .tablespaces = TablespacesOf(*catalog),
      .locations = kv::NodeLocations(*std::move(records)),
      .shows_reasons = catalog->roles->Inherits(state->settings().user().id, kReadAllStatsRole)};
}

}  // namespace

// Scripts take the last column for the replicas, so only VERBOSE has more.
std::vector<ResultColumn> RangeColumns(const ast::ShowRangesStatement& show) {
  std::vector<ResultColumn> columns = {{.name = "range_id", .type = Type{TypeId::kInt8}},
                                       {.name = "start_key", .type = Type{TypeId::kText}},
                                       {.name = "end_key", .type = Type{TypeId::kText}},
                                       {.name = "size_bytes", .type = Type{TypeId::kInt8}},
                                       {.name = "leaseholder", .type = Type{TypeId::kInt4}},
                                       {.name = "replicas", .type = Type{TypeId::kInt4Array}}};
  if (!show.verbose) return columns;
  columns.insert(columns.end(), {{.name = "tablespace", .type = Type{TypeId::kText}},
                                 {.name = "voter_regions", .type = Type{TypeId::kTextArray}},
                                 {.name = "non_voters", .type = Type{TypeId::kInt4Array}},
                                 {.name = "violation", .type = Type{TypeId::kText}}});
  return columns;
}

Task<SqlStatus> RunSplitAt(const ast::SplitAtStatement* split, const StatementCall* call,
                           SessionState* state, SessionCatalog* catalog) {
  const bool of_index = split->object == ast::ObjectType::kIndex;
  CO_ASSIGN_OR_RETURN(const LoadedCatalogPtr loaded, co_await catalog->LoadNames());
  SqlResult<Place> place = FindPlace(split->name, split->object, state, *loaded);
  const bool skips =
      split->if_exists && !place.has_value() && place.error().sqlstate == sqlstate::kUndefinedTable;
  if (skips) {
    SqlError notice = place.error();
    notice.message += ", skipping";
    notice.sqlstate = "00000";
    state->notices().Send(call->out, "NOTICE", notice);
    co_return SqlStatus();
  }
  CO_RETURN_IF_ERROR(place);
  if (!InheritsInDatabase(*loaded->snapshot->roles, place->table->database_id,
                          state->settings().user().id, place->table->owner)) {
    co_return errors::InsufficientPrivilege(
        "must be owner of " +
        (of_index ? "index " + place->index->name : "table " + place->table->name));
  }
  CO_RETURN_IF_ERROR(CheckPoints(*split, *place));
  std::vector<kv::Key> keys;
  for (const ast::ExprList& point : split->points) {
    CO_ASSIGN_OR_RETURN(keys.emplace_back(), co_await SplitKey(&point, *place, state, catalog));
    if (!split->unsplit && keys.back().size() > kSplitKeyBytesMax) {
      co_return errors::ProgramLimitExceeded(
          "SPLIT AT value takes " + std::to_string(keys.back().size()) + " bytes, maximum is " +
          std::to_string(kSplitKeyBytesMax))
          .WithHint("Split at a prefix of the value.");
    }
  }
  if (place->table->is_partitioned()) {
    state->notices().Send(
        call->out, "WARNING",
        errors::Make("01000", "the partitions of \"" + place->table->name + "\" are not affected")
            .WithHint("Split or unsplit each partition, or its index."));
  }
  const kv::Span span = place->span();
  const std::function<SqlStatus()> go_on = [state] { return state->CheckGoOn(); };
  if (split->unsplit) {
    CO_RETURN_IF_ERROR(co_await Unsplit(state->services().db, span, std::move(keys)));
  } else {
    CO_RETURN_IF_ERROR(co_await SplitAtAll(state->services().db, std::move(keys), &go_on));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RunShowRanges(const ast::ShowRangesStatement* show, const StatementCall* call,
                              SessionState* state, SessionCatalog* catalog) {
  CO_ASSIGN_OR_RETURN(const LoadedCatalogPtr loaded, co_await catalog->LoadNames());
  ShownTables tables;
  for (const TablePtr& table : loaded->snapshot->tables) tables[table->id] = table;
  CO_ASSIGN_OR_RETURN(auto spans, co_await SpansToShow(show, &tables, loaded.get(), state));
  CO_ASSIGN_OR_RETURN(const auto ranges, co_await RangesToShow(std::move(spans), state));
  PlacementColumns placement;
  if (show->verbose) {
    CO_ASSIGN_OR_RETURN(placement, co_await LoadPlacementColumns(loaded->snapshot.get(), state));
  }
  const NamedTableById find = [&](DescriptorId id) -> std::optional<NamedTable> {
    const auto it = tables.find(id);
    if (it == tables.end()) return std::nullopt;
    const std::optional<std::string> name = loaded->functions->NameOf(TypeId::kRegClass, id);
    return NamedTable{it->second, name.value_or(it->second->name)};
  };
  // NULL where the range goes on beyond what was asked for: its border is a value of another
  // table's rows, which the user may not be allowed to read.
  const auto border = [&](const kv::Key& key, const kv::Span& span) {
    const bool none = key <= span.start || key >= span.end;
    return none ? Datum::Null() : Datum::String(BorderName(key, find, state->format()));
  };
  const std::vector<ResultColumn> columns = RangeColumns(*show);
  std::vector<Type> types;
  types.reserve(columns.size());
  for (const ResultColumn& column : columns) types.push_back(column.type);
  call->out->OnColumns(columns);
  Batch batch(types);
  for (const auto& [range, span] : ranges) {
    Row row = {Number(range.id.value()),
               border(range.span.start, span),
               border(range.span.end, span),
               Datum::Int(range.bytes),
               range.leaseholder.valid() ? Number(range.leaseholder.value()) : Datum::Null(),
               NodeArray(range.replicas)};
    if (show->verbose) placement.Append(range, std::max(range.span.start, span.start), &row);
    batch.AppendRow(std::move(row));
    if (!batch.full()) continue;
    if (!co_await call->out->OnRows(batch)) break;
    batch.Clear();
  }
  if (!batch.empty()) co_await call->out->OnRows(batch);
  co_return SqlStatus();
}

}  // namespace steno::sql

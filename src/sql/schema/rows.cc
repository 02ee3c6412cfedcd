// Rows of a table for changes of its schema: reading them all, filling new indexes, checking what
// is to hold from now on.
#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "base/scoped_value.h"
#include "kv/api/keys.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr/object_names.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/table_codec.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/exec/write/bulk_writer.h"
#include "sql/exec/write/open_writers.h"
#include "sql/expr/function.h"
#include "sql/expr/function_host.h"
#include "sql/expr/routine_calls.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/index/index_expressions.h"
#include "sql/schema/index/outdated_keys.h"
#include "sql/schema/index/vector_build.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// So many rows are mapped at once; their values stay in the processor's cache.
constexpr size_t kRowsTogether = 256;

// One page of rows; cuts *span to what is left, or clears it.
Task<SqlResult<kv::ScanReply>> ReadPage(std::optional<kv::Span>* span, SchemaContext* context) {
  CO_RETURN_IF_ERROR(context->host->CheckCancel());
  kv::Span from = **span;
  auto page = co_await context->txn->Scan(std::move(from), kv::ScanOptions());
  if (!page.has_value()) co_return FromKvError(page.error());
  if (page->resume.has_value()) {
    (*span)->start = *page->resume;
    context->txn->PrefetchScan({**span}, {});
  } else {
    span->reset();
  }
  co_return std::move(page->rows);
}

SqlStatus Decode(const TableDescriptor& table, const RowReader& reader, const kv::ScanReply& page,
                 size_t i, Row* row) {
  if (reader.Decode(page.key(i), page.value(i), row)) return {};
  return errors::DataCorrupted("a row of table \"" + table.name + "\" cannot be read");
}

// 55006 if the functions that `scan` calls alter the table. The statement would overwrite their
// descriptor with its own copy, and keep the names and dependencies that they wrote.
Task<SqlStatus> RunWithoutNestedDdl(const TableDescriptor* table, Task<SqlStatus> scan,
                                    kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const auto before,
                      co_await Catalog::ReadDescriptor(txn, table->id, /*lock=*/false));
  CO_RETURN_IF_ERROR(co_await scan);
  CO_ASSIGN_OR_RETURN(const auto after,
                      co_await Catalog::ReadDescriptor(txn, table->id, /*lock=*/false));
  if (before == after) co_return SqlStatus();
  co_return AlteredDuringRewrite(*table);
}

bool IndexesCallRoutines(const TableDescriptor& table) {
  return std::ranges::any_of(table.columns, [](const ColumnDescriptor& column) {
    return column.only_in_indexes() &&
           column.default_expr.Find(Reference::Kind::kRoutine).has_value();
  });
}

// `waits`: leaves no chunk on its way, because DDL in a function could catch that chunk's error.
Task<SqlStatus> ComputeAndFill(std::span<Row> rows, IndexExpressions* expressions, bool waits,
                               BulkWriter* filler) {
  while (!rows.empty()) {
    CO_ASSIGN_OR_RETURN(const size_t count, co_await expressions->ComputeSome(rows));
    for (Row& row : rows.first(count)) {
      CO_RETURN_IF_ERROR(filler->Add(row));
      // Its values make room for those of the next rows.
      if (count < rows.size()) row.clear();
      if (!filler->full()) continue;
      Task<SqlStatus> send = waits ? filler->Finish() : filler->Send();
      CO_RETURN_IF_ERROR(co_await send);
    }
    rows = rows.subspan(count);
  }
  co_return SqlStatus();
}

}  // namespace

SqlError AlteredDuringRewrite(const TableDescriptor& table) {
  return errors::Make(
      sqlstate::kObjectInUse,
      fmt::format("a function cannot alter \"{}\" while its rows are being rewritten or checked",
                  table.name));
}

SqlError WrittenDuringRewrite(const TableDescriptor& table) {
  return errors::Make(
      sqlstate::kObjectInUse,
      fmt::format(
          "a function cannot change rows of \"{}\" while they are being rewritten or indexed",
          table.name));
}

SqlError CannotCreateUnique(const TableDescriptor& table, const IndexDescriptor& index,
                            const Row& row, bool shows_key) {
  const KeyDescription key = DescribeKey(table, index, row);
  SqlError error = errors::Make(sqlstate::kUniqueViolation,
                                fmt::format("could not create unique index \"{}\"", index.name));
  error.detail = shows_key ? fmt::format("Key ({})=({}) is duplicated.", key.columns, key.values)
                           : "Duplicate keys exist.";
  error.constraint = index.name;
  return AtTable(std::move(error), table);
}

std::vector<int> AllOrdinals(const TableDescriptor& table) {
  std::vector<int> ordinals(table.columns.size());
  std::iota(ordinals.begin(), ordinals.end(), 0);
  return ordinals;
}

Task<SqlStatus> ForEachPage(const TableDescriptor* table, SchemaContext* context,
                            std::function<Task<SqlStatus>(std::vector<Row>)> visit) {
  const RowReader reader(table, &table->primary(), AllOrdinals(*table));
  std::optional<kv::Span> span = kv::keys::IndexSpan(table->key_id(), table->primary().id);
  while (span.has_value()) {
    auto page = co_await ReadPage(&span, context);
    CO_RETURN_IF_ERROR(page);
    std::vector<Row> rows(page->rows.size());
    for (size_t i = 0; i < rows.size(); ++i) {
      CO_RETURN_IF_ERROR(Decode(*table, reader, *page, i, &rows[i]));
    }
    SqlStatus visited = co_await visit(std::move(rows));
    CO_RETURN_IF_ERROR(visited);
  }
  co_return SqlStatus();
}

Task<SqlStatus> ForEachRow(const TableDescriptor* table, SchemaContext* context,
                           std::function<SqlStatus(Row)> visit) {
  std::function<Task<SqlStatus>(std::vector<Row>)> visit_all =
      [&](std::vector<Row> rows) -> Task<SqlStatus> {
    for (Row& row : rows) CO_RETURN_IF_ERROR(visit(std::move(row)));
    co_return SqlStatus();
  };
  co_return co_await ForEachPage(table, context, std::move(visit_all));
}

static Task<SqlStatus> ScanIntoIndexes(const TableDescriptor* from, const TableDescriptor* to,
                                       std::vector<uint32_t> index_ids,
                                       std::function<SqlStatus(Row*)> map, SchemaContext* context,
                                       bool calls) {
  const RowReader reader(from, &from->primary(), AllOrdinals(*from));
  const TableDescriptor noted = WithKeyVersions(*to, *context);
  for (const uint32_t id : index_ids) CO_RETURN_IF_ERROR(CheckCurrentIndex(noted, id));
  std::vector<const IndexDescriptor*> indexes;
  for (uint32_t id : index_ids) indexes.push_back(to->FindIndex(id));
  // A rewrite cannot map its rows twice, so it leaves finding the cells to their upkeep.
  if (indexes.size() == 1 && from->primary().id == to->primary().id) {
    const std::optional<VectorIndex> vectors = VectorIndex::Of(*to, *indexes[0]);
    if (vectors.has_value()) co_return co_await FillVectorIndex(from, &*vectors, context);
  }
  MemoryAccount memory;
  memory.DrawOn(context->memory);
  CO_ASSIGN_OR_RETURN(const bool shows_key, co_await MayShowValues(to, context));
  BulkWriter filler(
      to, indexes, RowVersionFor(*to, context->eval == nullptr ? nullptr : context->eval->session),
      context->txn,
      [to, shows_key](const IndexDescriptor& index, const Row& row) {
        return CannotCreateUnique(*to, index, row, shows_key);
      },
      &memory);
  IndexExpressions expressions(to, context);
  // Functions would write to the old indexes alone, which a rewrite discards.
  const OpenWriters::Watch writes(context->writers, from->id);
  // Where functions are called, no more than a row is done again.
  const size_t step = calls ? 1 : kRowsTogether;
  const bool waits = calls || IndexesCallRoutines(*to);
  std::vector<Row> mapped;
  std::optional<kv::Span> span = kv::keys::IndexSpan(from->key_id(), from->primary().id);
  while (span.has_value()) {
    auto page = co_await ReadPage(&span, context);
    CO_RETURN_IF_ERROR(page);
    const size_t count = page->rows.size();
    if (to->HasHiddenKey() && !from->HasHiddenKey()) {
      SqlStatus reserved = co_await context->host->ReserveRowIds(static_cast<int64_t>(count));
      CO_RETURN_IF_ERROR(reserved);
    }
    for (size_t first = 0; first < count; first += step) {
      mapped.resize(std::min(step, count - first));
      // Mapping may ask sequences, and then is done again with the same rows.
      std::function<SqlStatus()> compute = [&]() -> SqlStatus {
        for (size_t i = 0; i < mapped.size(); ++i) {
          Row& row = mapped[i];
          RETURN_IF_ERROR(Decode(*from, reader, *page, first + i, &row));
          RETURN_IF_ERROR(map(&row));
          row.resize(to->columns.size());
        }
        return {};
      };
      SqlStatus computed =
          co_await EvaluateWithHostCalls(context->sequences, context->eval, nullptr,
                                         std::move(compute), calls ? context->routines : nullptr);
      CO_RETURN_IF_ERROR(computed);
      CO_RETURN_IF_ERROR(co_await ComputeAndFill(mapped, &expressions, waits, &filler));
      if (writes.saw_write()) co_return WrittenDuringRewrite(*from);
    }
  }
  co_return co_await filler.Finish();
}

Task<SqlStatus> FillIndexes(const TableDescriptor* from, const TableDescriptor* to,
                            std::vector<uint32_t> index_ids, std::function<SqlStatus(Row*)> map,
                            SchemaContext* context, bool calls) {
  Task<SqlStatus> scan =
      ScanIntoIndexes(from, to, std::move(index_ids), std::move(map), context, calls);
  if (!calls && std::ranges::none_of(to->columns, &ColumnDescriptor::only_in_indexes)) return scan;
  return RunWithoutNestedDdl(from, std::move(scan), context->txn);
}

SqlError ContainsNulls(const TableDescriptor& table, const ColumnDescriptor& column) {
  SqlError error = errors::Make(sqlstate::kNotNullViolation,
                                fmt::format("column \"{}\" of relation \"{}\" contains null values",
                                            column.name, table.name));
  error.column = column.name;
  return AtTable(std::move(error), table);
}

SqlError ViolatedBySomeRow(const std::string& check, const TableDescriptor& table) {
  SqlError error =
      errors::Make(sqlstate::kCheckViolation,
                   fmt::format("check constraint \"{}\" of relation \"{}\" is violated by some row",
                               check, table.name));
  error.constraint = check;
  return AtTable(std::move(error), table);
}

// Runs `scan` with the present names of objects, if `exprs` print or read a regclass or its kin.
static Task<SqlStatus> WithCurrentNames(ExprList exprs, Task<SqlStatus> scan,
                                        SchemaContext* context) {
  FormatSettings settings = *context->eval->settings;
  const auto holds_ids = [&](const ExprPtr& e) {
    return e != nullptr && HoldsObjectIds(e->type.id, settings.own_types);
  };
  const auto uses_names = [&](const Expr& node) {
    // Neither nextval() nor a comparison is worth reading the whole catalog.
    if (IsInteger(node.type.id) || node.type.id == TypeId::kBool) return false;
    return std::ranges::any_of(node.args, holds_ids) ||
           (node.kind == ExprKind::kCast && node.args[0]->kind != ExprKind::kConstant &&
            HoldsObjectIds(node.type.id, settings.own_types));
  };
  if (std::ranges::none_of(exprs, [&](const ExprPtr& e) { return AnyNode(*e, uses_names); }))
    co_return co_await scan;
  std::function<SqlStatus()> load = [&]() -> SqlStatus {
    if (context->view->Snapshot() == nullptr) return NeedsLoading();
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(load), context));
  const auto names = MakeSystemCatalog(context->view->Snapshot(), context->eval->session);
  settings.reg_names = names.get();
  const ScopedValue with_names(&context->eval->settings, &settings);
  // A parameter would outlive the settings that it uses.
  Task<SqlStatus> running = std::move(scan);
  co_return co_await running;
}

Task<SqlStatus> WithLookups(ExprList exprs, Task<SqlStatus> scan, SchemaContext* context) {
  LookupNeeds needs;
  for (const ExprPtr& e : exprs) needs.Add(LookupsOf(*e));
  EvalContext* const eval = context->eval;
  if (needs.catalog && eval->catalog == nullptr) {
    CO_ASSIGN_OR_RETURN(auto snapshot, co_await context->catalog->LoadSnapshot(
                                           context->txn, Catalog::Dependence::kNone));
    eval->catalog = context->host->KeepCatalog(std::move(snapshot));
  }
  std::shared_ptr<const ServerView> server;
  if (needs.topics != 0) {
    CO_ASSIGN_OR_RETURN(server, co_await context->host->LoadServerView(needs.topics));
  }
  const ScopedValue with_server(&eval->server, server.get());
  co_return co_await WithCurrentNames(std::move(exprs), std::move(scan), context);
}

Task<SqlStatus> TestEachRow(const TableDescriptor* table, ExprList exprs,
                            std::function<SqlStatus(Row*)> test, SchemaContext* context) {
  const auto calls_host = [](const Expr& e) { return e.function && e.function->calls_host; };
  const bool calls = CallsRoutines(exprs) || std::ranges::any_of(exprs, [&](const ExprPtr& e) {
                       return AnyNode(*e, calls_host);
                     });
  std::function<Task<SqlStatus>(std::vector<Row>)> visit =
      [&](std::vector<Row> rows) -> Task<SqlStatus> {
    for (Row& row : rows) {
      if (!calls) {
        CO_RETURN_IF_ERROR(test(&row));
        continue;
      }
      std::function<SqlStatus()> repeatable = [&] { return test(&row); };
      CO_RETURN_IF_ERROR(co_await EvaluateWithHostCalls(context->sequences, context->eval, nullptr,
                                                        std::move(repeatable), context->routines));
    }
    co_return SqlStatus();
  };
  Task<SqlStatus> scan = ForEachPage(table, context, std::move(visit));
  if (!calls) co_return co_await scan;
  co_return co_await RunWithoutNestedDdl(table, std::move(scan), context->txn);
}

Task<SqlStatus> RunAsValidator(const TableDescriptor* table, std::function<Task<SqlStatus>()> work,
                               SchemaContext* context) {
  const FunctionHost* const session = context->eval == nullptr ? nullptr : context->eval->session;
  if (session != nullptr && session->setting("steno.run_as_owner") == "on") {
    CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
    if (roles->IsSuperuser(context->scope.user)) {
      co_return co_await RunAsOwner(table->owner, std::move(work), context);
    }
  }
  co_return co_await work();
}

Task<SqlStatus> TestRows(const TableDescriptor* table, BindCondition condition,
                         std::function<SqlError()> failure, SchemaContext* context) {
  std::function<Task<SqlStatus>()> work = [&]() -> Task<SqlStatus> {
    ExprPtr predicate;
    std::function<SqlStatus()> bind = [&]() -> SqlStatus {
      ASSIGN_OR_RETURN(predicate, condition());
      return {};
    };
    SqlStatus bound = co_await BindNames(std::move(bind), context);
    if (!bound.has_value() || predicate == nullptr) co_return bound;
    std::function<SqlStatus(Row*)> test = [&](Row* row) -> SqlStatus {
      ASSIGN_OR_RETURN(const Datum holds, EvaluateOn(*predicate, *row, *context->eval));
      if (!holds.is_null() && !holds.as_bool()) return failure();
      return {};
    };
    const ExprList exprs(1, predicate);
    Task<SqlStatus> scan = TestEachRow(table, exprs, std::move(test), context);
    co_return co_await WithLookups(exprs, std::move(scan), context);
  };
  co_return co_await RunAsValidator(table, std::move(work), context);
}

}  // namespace steno::sql

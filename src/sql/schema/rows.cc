// Rows of a table for changes of its schema: reading them all, filling new indexes, checking what
// is to hold from now on.
#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "kv/api/keys.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/table_codec.h"
#include "sql/exec/write/bulk_writer.h"
#include "sql/exec/write/open_writers.h"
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
  co_return errors::Make(
      sqlstate::kObjectInUse,
      fmt::format("a function cannot alter \"{}\" while its rows are being rewritten or checked",
                  table->name));
}

SqlError WrittenDuringRewrite(const TableDescriptor& table) {
  return errors::Make(
      sqlstate::kObjectInUse,
      fmt::format(
          "a function cannot change rows of \"{}\" while they are being rewritten or indexed",
          table.name));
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

Task<SqlStatus> CheckNoNulls(const TableDescriptor* table, int ordinal, SchemaContext* context) {
  const auto column = static_cast<size_t>(ordinal);
  std::function<SqlStatus(Row)> visit = [table, column](Row row) -> SqlStatus {
    if (!row[column].is_null()) return {};
    return ContainsNulls(*table, table->columns[column]);
  };
  co_return co_await ForEachRow(table, context, std::move(visit));
}

namespace {

Task<SqlStatus> TestEachRow(const TableDescriptor* table, ExprPtr condition,
                            std::function<SqlError()> failure, SchemaContext* context) {
  const bool calls = CallsRoutines(*condition);
  std::function<Task<SqlStatus>(std::vector<Row>)> visit =
      [&](std::vector<Row> rows) -> Task<SqlStatus> {
    for (const Row& row : rows) {
      Datum holds;
      std::function<SqlStatus()> test = [&]() -> SqlStatus {
        ASSIGN_OR_RETURN(holds, EvaluateOn(*condition, row, *context->eval));
        return {};
      };
      SqlStatus tested;
      if (calls) {
        tested = co_await EvaluateWithHostCalls(nullptr, context->eval, nullptr, std::move(test),
                                                context->routines);
      } else {
        tested = test();
      }
      CO_RETURN_IF_ERROR(tested);
      if (!holds.is_null() && !holds.as_bool()) co_return failure();
    }
    co_return SqlStatus();
  };
  Task<SqlStatus> scan =
      WithCurrentNames({condition}, ForEachPage(table, context, std::move(visit)), context);
  if (!calls) co_return co_await scan;
  co_return co_await RunWithoutNestedDdl(table, std::move(scan), context->txn);
}

Task<SqlStatus> BindAndTestRows(const TableDescriptor* table, BindCondition condition,
                                std::function<SqlError()> failure, SchemaContext* context) {
  ExprPtr predicate;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(predicate, condition());
    return {};
  };
  SqlStatus bound = co_await BindNames(std::move(bind), context);
  if (!bound.has_value() || predicate == nullptr) co_return bound;
  co_return co_await TestEachRow(table, std::move(predicate), std::move(failure), context);
}

// A superuser's session with steno.run_as_owner validates a table as its owner.
Task<SqlStatus> RunValidation(const TableDescriptor* table, std::function<Task<SqlStatus>()> work,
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

}  // namespace

Task<SqlStatus> CheckRows(const TableDescriptor* table, const ConstraintDescriptor* check,
                          SchemaContext* context) {
  BindCondition condition = [&] { return CheckOf(*check, *table, context->view); };
  std::function<SqlError()> failure = [&] { return ViolatedBySomeRow(check->name, *table); };
  co_return co_await TestRows(table, std::move(condition), std::move(failure), context);
}

Task<SqlStatus> TestRows(const TableDescriptor* table, BindCondition condition,
                         std::function<SqlError()> failure, SchemaContext* context) {
  std::function<Task<SqlStatus>()> work = [&] {
    return BindAndTestRows(table, condition, failure, context);
  };
  co_return co_await RunValidation(table, std::move(work), context);
}

}  // namespace steno::sql

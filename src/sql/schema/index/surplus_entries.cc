#include "sql/schema/index/surplus_entries.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/keys.h"
#include "sql/binder/change_binder.h"
#include "sql/catalog/table_codec.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/index/page_check.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

class SurplusSweep {
 public:
  SurplusSweep(DescriptorId table, DescriptorId index, SchemaStep after_page,
               SchemaContext* context)
      : table_id_(table),
        index_oid_(index),
        after_page_(std::move(after_page)),
        context_(*context) {}

  Task<SqlStatus> Run() {
    SchemaStep prepare = [this] { return Prepare(); };
    CO_RETURN_IF_ERROR(co_await Commit(std::move(prepare), TableLocking::kLast));
    if (!may_vary_) co_return SqlStatus();
    SchemaStep sweep = [this] { return Sweep(); };
    co_return co_await Commit(std::move(sweep), TableLocking::kLast);
  }

 private:
  // Each batch costs a scan of the index.
  static constexpr size_t kBatchRowsMax = 10'000;

  // Every step may be done twice.
  Task<SqlStatus> Commit(SchemaStep step, TableLocking locking) {
    const std::function<void()> shrink = [this] {
      batch_rows_ = std::max<size_t>(batch_rows_ / 4, 1);
    };
    for (;;) {
      SqlStatus done = co_await CommitAtLast(step, shrink, &context_, locking);
      if (done.has_value() || done.error().sqlstate != sqlstate::kStatementCompletionUnknown)
        co_return done;
    }
  }

  IndexDescriptor* IndexIn(std::optional<Descriptor>* descriptor) const {
    if (!descriptor->has_value()) return nullptr;
    std::vector<IndexDescriptor>& indexes = std::get<TableDescriptor>(**descriptor).indexes;
    const auto found = std::ranges::find(indexes, index_oid_, &IndexDescriptor::oid);
    return found == indexes.end() ? nullptr : &*found;
  }

  Task<SqlResult<std::optional<Descriptor>>> ReadTable() {
    co_return co_await Catalog::ReadDescriptor(context_.txn, table_id_, /*lock=*/false);
  }

  Task<SqlStatus> Prepare() {
    may_vary_ = false;
    CO_ASSIGN_OR_RETURN(std::optional<Descriptor> descriptor, co_await ReadTable());
    IndexDescriptor* const index = IndexIn(&descriptor);
    // Searches test the rows that an inverted index names.
    if (index == nullptr || index->inverted) co_return SqlStatus();
    const TableDescriptor& table = std::get<TableDescriptor>(*descriptor);
    if (std::ranges::none_of(table.columns, &ColumnDescriptor::only_in_indexes))
      co_return SqlStatus();
    index->filled = true;
    std::function<SqlStatus()> bind = [&]() -> SqlStatus {
      ASSIGN_OR_RETURN(const RowRules rules, IndexRulesOf(table, context_.view));
      may_vary_ = std::ranges::any_of(rules.rechecks, [&](const IndexRecheck& recheck) {
        return recheck.index_id == index->id && recheck.varies_any_time;
      });
      return {};
    };
    SchemaStep as_owner = [&] { return BindNames(bind, &context_); };
    CO_RETURN_IF_ERROR(co_await RunAsOwner(table.owner, std::move(as_owner), &context_));
    if (!may_vary_ || index->state == ElementState::kPublic) co_return SqlStatus();
    // The new version shuts out the writers that have not looked for their entries.
    CO_ASSIGN_OR_RETURN(TableDescriptor locked, co_await LockTable(table_id_, &context_));
    for (IndexDescriptor& one : locked.indexes) {
      if (one.oid == index_oid_) one.filled = one.state != ElementState::kPublic;
    }
    PutTable(std::move(locked), &context_);
    co_return SqlStatus();
  }

  Task<SqlResult<kv::ScanPage>> NextPage(std::optional<kv::Span>* rest) {
    CO_RETURN_IF_ERROR(context_.host->CheckCancel());
    if (after_page_) CO_RETURN_IF_ERROR(co_await after_page_());
    auto page = co_await context_.txn->Scan(**rest, kv::ScanOptions());
    if (!page.has_value()) co_return FromKvError(page.error());
    if (page->resume.has_value()) {
      (*rest)->start = *page->resume;
    } else {
      rest->reset();
    }
    co_return *std::move(page);
  }

  Task<SqlStatus> Sweep() {
    const auto fixed = co_await context_.txn->FixReadTime();
    if (!fixed.has_value()) co_return FromKvError(fixed.error());
    CO_ASSIGN_OR_RETURN(std::optional<Descriptor> descriptor, co_await ReadTable());
    const IndexDescriptor* const index = IndexIn(&descriptor);
    if (index == nullptr) co_return SqlStatus();
    const TableDescriptor& table = std::get<TableDescriptor>(*descriptor);
    PageCheck check(&table, /*repairs=*/false, &context_);
    std::set<kv::Key> doubtful;
    std::optional<kv::Span> rest = kv::keys::IndexSpan(table.key_id(), index->id);
    while (rest.has_value()) {
      CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await NextPage(&rest));
      CO_RETURN_IF_ERROR(co_await check.FindRowsOfStrays(index, &page.rows, &doubtful));
      if (rest.has_value() && doubtful.size() < kBatchRowsMax) continue;
      CO_RETURN_IF_ERROR(co_await RepairAll(std::exchange(doubtful, {})));
    }
    co_return SqlStatus();
  }

  Task<SqlStatus> RepairAll(std::set<kv::Key> rows) {
    while (!rows.empty()) {
      std::vector<kv::Key> batch;
      SchemaStep repair = [&] {
        const auto count = static_cast<ptrdiff_t>(std::min(rows.size(), batch_rows_));
        batch.assign(rows.begin(), std::next(rows.begin(), count));
        return Repair(&batch);
      };
      // At this isolation level, changes to the entries of other rows are no conflict.
      CO_RETURN_IF_ERROR(co_await Commit(std::move(repair), TableLocking::kOnline));
      for (const kv::Key& row : batch) rows.erase(row);
      batch_rows_ = std::min(batch_rows_ * 2, kBatchRowsMax);
    }
    co_return SqlStatus();
  }

  // `keys`: sorted primary keys. Writers may have moved their entries since the snapshot.
  Task<SqlStatus> Repair(const std::vector<kv::Key>* keys) {
    CO_ASSIGN_OR_RETURN(std::optional<Descriptor> descriptor, co_await ReadTable());
    const IndexDescriptor* const index = IndexIn(&descriptor);
    if (index == nullptr) co_return SqlStatus();
    const TableDescriptor& table = std::get<TableDescriptor>(*descriptor);
    PageCheck check(&table, /*repairs=*/true, &context_);
    CO_ASSIGN_OR_RETURN(const std::vector<Row> rows, co_await check.LockRows(*keys));
    const RowReader reader(&table, index, {});
    std::optional<kv::Span> rest = kv::keys::IndexSpan(table.key_id(), index->id);
    while (rest.has_value()) {
      CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await NextPage(&rest));
      for (size_t i = 0; i < page.rows.rows.size(); ++i) {
        kv::Key row;
        if (reader.PrimaryKey(page.rows.key(i), page.rows.value(i), &row) &&
            std::ranges::binary_search(*keys, row))
          context_.txn->Delete(kv::Key(page.rows.key(i)));
      }
    }
    co_return co_await check.FindMissing(index, &rows);
  }

  const DescriptorId table_id_;
  const DescriptorId index_oid_;
  const SchemaStep after_page_;
  SchemaContext& context_;
  bool may_vary_ = false;
  size_t batch_rows_ = kBatchRowsMax;
};

}  // namespace

Task<SqlStatus> RemoveSurplusEntries(DescriptorId table, DescriptorId index, SchemaStep after_page,
                                     SchemaContext* context) {
  SurplusSweep sweep(table, index, std::move(after_page), context);
  co_return co_await sweep.Run();
}

}  // namespace steno::sql

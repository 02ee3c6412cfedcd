#include "sql/schema/index/table_check.h"

#include <algorithm>

#include "kv/api/keys.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/index/surplus_entries.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {

namespace {

bool UpkeepRunsBeside(bool temporary, const SchemaContext& context) {
  // A repair that a node has taken up has no transaction between its steps.
  return context.txn == nullptr ||
         (context.alone && !temporary && context.txn->buffered_bytes() == 0);
}

}  // namespace

Task<SqlStatus> RunUpkeepStep(SchemaStep step, bool temporary, SchemaContext* context) {
  if (UpkeepRunsBeside(temporary, *context))
    co_return co_await CommitAtLast(std::move(step), {}, context);
  CO_RETURN_IF_ERROR(context->host->CheckCancel());
  co_return co_await step();
}

// REINDEX also completes an index that CREATE INDEX CONCURRENTLY has left invalid.
std::vector<const IndexDescriptor*> TableCheck::Indexes() const {
  std::vector<const IndexDescriptor*> indexes;
  for (const IndexDescriptor& index : table_.indexes) {
    const bool complete = index.state == ElementState::kPublic;
    // One of a partitioned table is completed by attaching the partitions' indexes.
    const bool completed =
        options_.repairs && index.state == ElementState::kWriteOnly && !table_.is_partitioned();
    const bool wanted = options_.index == 0 || options_.index == index.oid;
    if (!index.primary && wanted && (complete || completed)) indexes.push_back(&index);
  }
  return indexes;
}

Task<SqlResult<bool>> TableCheck::IsUnchanged() {
  CO_ASSIGN_OR_RETURN(std::optional<Descriptor> descriptor,
                      co_await Catalog::ReadDescriptor(context_.txn, table_.id, /*lock=*/false));
  dropped_ = !descriptor.has_value();
  if (dropped_) co_return false;
  TableDescriptor& now = std::get<TableDescriptor>(*descriptor);
  const bool same = now.columns == table_.columns && now.indexes == table_.indexes &&
                    now.constraints == table_.constraints && now.owner == table_.owner;
  if (!same) altered_ = std::move(now);
  co_return same;
}

void TableCheck::Record(std::vector<Damage> damage) {
  constexpr size_t kRememberedKeysMax = 100'000;
  for (Damage& one : damage) {
    if (!options_.repairs && !one.unique_key.empty()) {
      if (missing_unique_.contains(one.unique_key)) one.kind = Damage::Kind::kDuplicateKey;
      if (missing_unique_.size() < kRememberedKeysMax) missing_unique_.insert(one.unique_key);
    }
    Finding& finding = findings_[{one.object, one.kind}];
    if (finding.count++ == 0) finding.example = std::move(one.example);
  }
}

Task<SqlStatus> TableCheck::Walk(const IndexDescriptor* index) {
  constexpr int64_t kPageRowsMax = 1000;
  std::optional<kv::Span> rest = kv::keys::IndexSpan(table_.key_id(), index->id);
  int64_t page_rows = kPageRowsMax;
  while (rest.has_value() && !dropped_ && !altered_.has_value()) {
    std::vector<Damage> damage;
    std::optional<kv::Key> resume;
    size_t read = 0;
    SchemaStep step = [&]() -> Task<SqlStatus> {
      CO_ASSIGN_OR_RETURN(const bool unchanged, co_await IsUnchanged());
      if (!unchanged) co_return SqlStatus();
      // Should a repair conflict with writers, its next attempt is smaller.
      const kv::ScanOptions options{.max_rows = page_rows};
      page_rows = std::max<int64_t>(page_rows / 4, 1);
      const auto page = co_await context_.txn->Scan(*rest, options);
      if (!page.has_value()) co_return FromKvError(page.error());
      resume = page->resume;
      read = page->rows.rows.size();
      PageCheck check(&table_, options_.repairs, &context_);
      if (index->primary) {
        CO_ASSIGN_OR_RETURN(read, co_await check.Rows(Indexes(), &page->rows));
      } else {
        CO_RETURN_IF_ERROR(co_await check.Entries(index, &page->rows));
      }
      if (read < page->rows.rows.size()) {
        resume = kv::Key(page->rows.key(read));
        page_rows = std::min(page_rows, static_cast<int64_t>(read));
      }
      damage = check.TakeDamage();
      co_return SqlStatus();
    };
    SqlStatus done = co_await RunUpkeepStep(std::move(step), IsTemporary(table_.id), &context_);
    CO_RETURN_IF_ERROR(done);
    page_rows = std::min(page_rows * 8, kPageRowsMax);
    Record(std::move(damage));
    read_ += static_cast<int64_t>(read);
    done = co_await options_.progress(read_);
    CO_RETURN_IF_ERROR(done);
    if (!resume.has_value()) break;
    rest->start = *std::move(resume);
  }
  co_return SqlStatus();
}

Task<SqlStatus> TableCheck::MakeValid() {
  CO_ASSIGN_OR_RETURN(const bool unchanged, co_await IsUnchanged());
  if (!unchanged) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(table_.id, &context_));
  for (const IndexDescriptor* const index : Indexes()) {
    IndexDescriptor& valid = table.indexes[static_cast<size_t>(index - table_.indexes.data())];
    valid.state = ElementState::kPublic;
    valid.filled = valid.stale = false;
  }
  PutTable(std::move(table), &context_);
  co_return SqlStatus();
}

Task<SqlStatus> TableCheck::RunOnce() {
  CO_RETURN_IF_ERROR(CheckCurrentKeys(table_, /*writes=*/true));
  // Stray entries go first, because they may occupy unique keys.
  std::vector<const IndexDescriptor*> indexes = Indexes();
  indexes.push_back(&table_.primary());
  for (const IndexDescriptor* const index : indexes) {
    SqlStatus walked = co_await Walk(index);
    CO_RETURN_IF_ERROR(walked);
  }
  if (dropped_ || altered_.has_value()) co_return SqlStatus();
  // Writers may have missed the entries that were added, or had one elsewhere.
  for (const IndexDescriptor* const index : Indexes()) {
    const bool has_added = index->state != ElementState::kPublic ||
                           findings_.contains({index->name, Damage::Kind::kMissingEntry});
    if (!options_.repairs || !has_added || !UpkeepRunsBeside(IsTemporary(table_.id), context_))
      continue;
    CO_RETURN_IF_ERROR(
        co_await RemoveSurplusEntries(table_.id, index->oid, SchemaStep(), &context_));
  }
  const bool valid = std::ranges::all_of(
      indexes, [](const IndexDescriptor* index) { return index->state == ElementState::kPublic; });
  if (valid) co_return SqlStatus();
  // Other values may overlap. No writer adds to a stale index, so the answer stands.
  for (const ConstraintDescriptor& constraint : table_.constraints) {
    if (constraint.kind != ConstraintDescriptor::Kind::kExclusion) continue;
    const IndexDescriptor* const index = table_.FindIndex(constraint.index_id);
    if (!index->stale || std::ranges::count(indexes, index) == 0) continue;
    SchemaStep check = [&] { return CheckExclusion(&constraint, &table_, &context_); };
    CO_RETURN_IF_ERROR(co_await RunUpkeepStep(std::move(check), IsTemporary(table_.id), &context_));
  }
  SchemaStep step = [this] { return MakeValid(); };
  co_return co_await RunUpkeepStep(std::move(step), IsTemporary(table_.id), &context_);
}

Task<SqlResult<TableCheck::Findings>> TableCheck::Run() {
  constexpr int kAttemptsMax = 5;
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    SqlStatus done = co_await RunOnce();
    CO_RETURN_IF_ERROR(done);
    if (dropped_) co_return Findings();
    if (!altered_.has_value()) co_return std::move(findings_);
    table_ = *std::exchange(altered_, std::nullopt);
    // What was repaired stays so, and what was only found will be found again.
    if (!options_.repairs) findings_.clear();
    missing_unique_.clear();
  }
  co_return errors::SerializationFailure("table \"" + table_.name + "\" keeps being altered");
}

}  // namespace steno::sql

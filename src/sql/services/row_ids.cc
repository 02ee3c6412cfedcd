#include "sql/services/row_ids.h"

#include "absl/strings/numbers.h"
#include "kv/api/id_counters.h"
#include "sql/catalog/catalog.h"

namespace steno::sql {

Task<SqlResult<IdRun>> RowIds::Take(int64_t count) {
  int64_t wanted;
  {
    absl::MutexLock lock(&mu_);
    if (block_.size() > 0 && HasExpired(block_)) block_ = {};
    if (block_.size() > 0) {
      IdRun run{block_.next, std::min(block_.end, block_.next + count), block_.checked_at};
      block_.next = run.end;
      co_return run;
    }
    wanted = std::max(count, next_block_);
    next_block_ = std::min(2 * next_block_, kBlockMax);
  }
  std::string counter = kv::kRowIds.name;
  const kv::Timestamp asked_at = db_->Now();
  auto first = co_await db_->AllocateIds(std::move(counter), wanted);
  if (!first.has_value()) co_return FromKvError(first.error());
  // Zero is never an id, so that it can stand for none.
  const IdRun got{*first + 1, *first + 1 + wanted};
  const IdRun run{got.next, got.next + count, asked_at};
  absl::MutexLock lock(&mu_);
  // Another session may have brought a block meanwhile: the larger rest is kept.
  if (got.end - run.end > block_.size()) block_ = {run.end, got.end, asked_at};
  co_return run;
}

bool RowIds::OnFloorRead(const std::string& stored, kv::Timestamp read_at) {
  int64_t floor = 0;
  if (!stored.empty() && !absl::SimpleAtoi(stored, &floor)) return false;
  absl::MutexLock lock(&mu_);
  if (block_.next <= floor) {
    block_ = {};
  } else {
    block_.checked_at = std::max(block_.checked_at, read_at);
  }
  return true;
}

Task<SqlStatus> SessionRowIds::Reserve(int64_t count) {
  // Expired ids are replaced, because an enclosing statement may have reserved them.
  count = std::max(count, available_);
  std::erase_if(runs_, [this](const IdRun& run) {
    const bool expired = ids_->HasExpired(run);
    if (expired) available_ -= run.size();
    return expired;
  });
  while (available_ < count) {
    SqlResult<IdRun> run = co_await ids_->Take(count - available_);
    CO_RETURN_IF_ERROR(run);
    available_ += run->size();
    runs_.push_back(*run);
  }
  co_return SqlStatus();
}

int64_t SessionRowIds::Next() {
  CHECK(available_ > 0) << "row ids were not reserved";
  --available_;
  IdRun& run = runs_.front();
  const int64_t id = run.next++;
  if (run.size() == 0) runs_.pop_front();
  return id;
}

}  // namespace steno::sql

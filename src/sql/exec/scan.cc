// Scan: rows of a table through one of its indexes, filtered, and locked where the plan says so. A
// page is read as a whole, but filtered and locked only as far as rows are wanted. Where few are
// wanted the first page is small, and each one after it four times as large: what is read without
// need costs time, and what others write there costs them a conflict. Where the first row of each
// key is enough, the next page begins behind the last key. Where all rows are wanted, the first
// pages of many spans are one read. Entries that hold all that is wanted, and are not locked,
// become batches column by column. A long scan is pushed down (pushed_scan.h).
#include <algorithm>
#include <bit>
#include <deque>
#include <iterator>
#include <limits>
#include <numeric>
#include <utility>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "kv/api/limits.h"
#include "sql/catalog/catalog.h"
#include "sql/exec/batch_size.h"
#include "sql/exec/buffers/first_pages.h"
#include "sql/exec/measured.h"
#include "sql/exec/paced.h"
#include "sql/exec/pushdown/expr_codec.h"
#include "sql/exec/pushdown/pushed_scan.h"
#include "sql/exec/row_sieve.h"
#include "sql/exec/row_source.h"
#include "sql/exec/search/inverted_search.h"
#include "sql/exec/sliced_input.h"
#include "sql/exec/spare_rows.h"
#include "sql/expr/array_lookups.h"
#include "sql/plan/read_ordinals.h"
#include "sql/plan/scan_spans.h"
#include "sql/types/errors.h"
#include "sql/types/limits.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

// Spans of one MultiScan.
constexpr size_t kSpansPerScan = 128;

class ScanCursor : public Cursor {
 public:
  ScanCursor(const ScanNode& node, ExecContext* context, const std::set<kv::Key>* except)
      : node_(node),
        context_(context),
        except_(except),
        source_(node.table, node.index_id, OrdinalsRead(node), context, node.reader),
        queue_(&node.types),
        points_(node.points),
        by_column_(source_.direct() && !node.points && node.first_of == 0 &&
                   node.lock.strength == kv::LockStrength::kNone && except == nullptr),
        rows_at_once_(node.filter == nullptr ? static_cast<size_t>(kBatchRows)
                                             : RowsAtOnce({&node.filter, 1})) {
    if (by_column_) source_.LeaveEncoded();
  }

  Task<SqlResult<bool>> Next(Batch* out) override {
    CO_RETURN_IF_ERROR(CheckCancel(*context_));
    if (!opened_) {
      opened_ = true;
      SqlResult<std::vector<kv::Span>> spans = SpansOf(node_, *context_->eval);
      CO_RETURN_IF_ERROR(spans);
      spans_ = *std::move(spans);
      if (source_.has_to_skip()) CO_RETURN_IF_ERROR(co_await source_.Skip(&spans_, node_.reverse));
      BeginPageReadAhead();
      if (node_.search.has_value()) {
        CO_ASSIGN_OR_RETURN(auto candidates, co_await FindCandidates(&node_, context_));
        points_ = candidates.has_value();
        by_column_ = by_column_ && !points_;
        if (points_) spans_ = *std::move(candidates);
      }
    }
    while (queue_.empty() && (HasPage() || HasMore())) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      if (!HasPage()) {
        SqlStatus read = co_await ReadPage();
        CO_RETURN_IF_ERROR(read);
        continue;
      }
      if (by_column_) {
        CO_RETURN_IF_ERROR(TakeColumns(out));
        if (out->empty()) continue;
        co_return true;
      }
      std::vector<size_t> offered = RowsWithSpares();
      Task<SqlStatus> take = offered.empty() ? TakeFromPage() : TakeFirstFree(std::move(offered));
      SqlStatus taken = co_await take;
      CO_RETURN_IF_ERROR(taken);
    }
    if (queue_.empty()) LeavePage(/*to_end=*/true);
    co_return queue_.Pop(out);
  }
  void Want(int64_t rows) override { wanted_ = rows; }
  void Sift(const RowSieve* sieve) override {
    sieve_ = sieve;
    first_.reset();
  }
  void WantTop(const TopRows& top) override { top_ = top; }
  bool SkipFirst(int64_t rows) override {
    // Fetching fewer rows costs less than the request that skips them.
    constexpr int64_t kRowsMin = 100;
    const bool gives_each_entry =
        node_.filter == nullptr && ReadsRangesOnly(node_) && except_ == nullptr;
    if (rows < kRowsMin || opened_ || source_.direct() || !gives_each_entry) return false;
    if (context_->shared.first_pages.contains(&node_)) return false;
    source_.SkipFirst(rows);
    return true;
  }
  // Mirrors ReadPage.
  void ListFirstRead(std::vector<kv::ExpectedRead>* reads) override {
    if (opened_ || node_.search.has_value() || node_.lock.strength != kv::LockStrength::kNone)
      return;
    SqlResult<std::vector<kv::Span>> spans = SpansOf(node_, *context_->eval);
    if (!spans.has_value() || spans->empty()) return;
    opened_ = true;
    spans_ = *std::move(spans);
    if (BeginPageReadAhead()) return;
    if (!points_ && may_push_down_ && IsLongByNow()) PushDown();
    if (points_) {
      reads->push_back(source_.ReadOfGet(NextKeys()));
    } else if (pushed_ != nullptr) {
      reads->push_back(pushed_->FirstRead());
    } else if (ReadsAhead()) {
      const auto count = static_cast<std::ptrdiff_t>(std::min(spans_.size(), spans_per_scan_));
      reads->push_back(
          source_.ReadOfScan({spans_.begin(), spans_.begin() + count}, node_.reverse, 0));
    } else {
      reads->push_back(source_.ReadOfScan({spans_[0]}, node_.reverse, PageRows()));
    }
  }
  void Close() override { LeavePage(/*to_end=*/false); }

 private:
  bool HasPage() const {
    return page_row_ < (by_column_ ? page_.entries.rows.size() : page_.rows.size());
  }
  bool HasMore() const {
    if (pushed_ != nullptr) return !pushed_->done();
    return rest_.has_value() || !ahead_.empty() || next_span_ < spans_.size();
  }

  // `to_end`: that nothing comes behind the page's last row was of interest, too.
  void LeavePage(bool to_end) {
    // A page that nothing is told of counts as a whole.
    if (!to_end || !skipped_.empty()) source_.Use(page_, page_row_, to_end, skipped_);
    skipped_.clear();
    page_ = RowSource::Rows();
    page_row_ = 0;
  }

  Task<SqlStatus> ReadPage() {
    LeavePage(/*to_end=*/true);
    if (points_) return ReadPoints();
    if (may_push_down_ && IsLongByNow()) PushDown();
    return pushed_ != nullptr ? ReadPushed() : ReadSpans();
  }

  bool ReadsAll() const { return wanted_ == 0 && node_.limit_hint == 0; }
  // Many short spans are cheaper as one ordinary read, and so are the first rows of a LIMIT.
  bool IsLongByNow() const {
    if (!ahead_.empty() || next_span_ + 1 < spans_.size() || !source_.direct()) return false;
    if (ReadsAll()) return IsLongScan(node_, *context_) || rest_.has_value();
    return rest_.has_value() && page_rows_ >= kBatchRows;
  }

  void PushDown() {
    may_push_down_ = false;
    std::optional<ScanProgram> program = ProgramOf(node_, context_, &pushes_whole_filter_);
    if (!program.has_value()) return;
    if (pushes_whole_filter_ && node_.lock.strength == kv::LockStrength::kNone) {
      for (AggregateOrder& key : top_.keys) key.expr = MakePortable(key.expr, context_->eval);
      if (std::ranges::count(top_.keys, nullptr, &AggregateOrder::expr) == 0) program->top = top_;
    }
    std::vector<kv::Span> spans;
    if (rest_.has_value()) spans.push_back(*std::move(rest_));
    if (next_span_ < spans_.size()) spans.push_back(std::move(spans_[next_span_]));
    pushed_ = std::make_unique<PushedScan>(*program, std::move(spans), node_.reverse,
                                           MayReadEarly(), context_);
  }

  Task<SqlStatus> ReadPushed() {
    CO_ASSIGN_OR_RETURN(PushedScan::Page page, co_await pushed_->Next());
    if (context_->actuals != nullptr && !page.reply.computed.empty()) {
      const std::optional<ScanSummary> summary = DecodeScanSummary(page.reply.computed, 0);
      if (!summary.has_value()) co_return errors::Internal("malformed result of a scan");
      NoteRemoved(node_, summary->rows_removed, context_);
      context_->actuals->parts[&node_].rows += summary->rows_passed - std::ssize(page.reply.rows);
    }
    const bool is_filtered = pushes_whole_filter_ && !page.reply.computed.empty();
    CO_ASSIGN_OR_RETURN(RowSource::Rows rows, source_.Adopt(std::move(page.reply), page.read));
    BeginPage({.rows = std::move(rows), .rest = std::nullopt}, /*to_lock=*/true);
    filter_ = is_filtered ? nullptr : node_.filter.get();
    co_return SqlStatus();
  }

  std::vector<kv::Key> NextKeys() {
    const auto page_rows = node_.points ? size_t{0} : static_cast<size_t>(PageRows());
    const size_t most = std::min(page_rows == 0 ? SIZE_MAX : page_rows, source_.keys_per_get());
    std::vector<kv::Key> keys;
    for (size_t i = next_span_; i < spans_.size() && keys.size() < most; ++i) {
      keys.push_back(spans_[i].start);
    }
    return keys;
  }

  Task<SqlStatus> ReadPoints() {
    // FOR KEY SHARE has to check the row's other unique keys; see LockStoredRows.
    const bool shares_keys =
        node_.lock.strength == kv::LockStrength::kKeyShare && node_.table->indexes.size() > 1;
    // Not where some of many may not be wanted.
    const bool lock_in_get = node_.points && !shares_keys && source_.is_primary() &&
                             (wanted_ == 0 || spans_.size() == 1);
    std::vector<kv::Key> keys = NextKeys();
    AnnounceLocks(std::ssize(keys));
    const LockMode lock = lock_in_get ? node_.lock : LockMode();
    CO_ASSIGN_OR_RETURN(RowSource::Found found, co_await source_.Get(std::move(keys), lock));
    next_span_ += found.keys_read;
    BeginPage({.rows = std::move(found.rows), .rest = std::nullopt},
              !lock_in_get && !source_.has_locked());
    co_return SqlStatus();
  }

  Task<SqlStatus> ReadSpans() {
    if (!rest_.has_value() && ahead_.empty() && ReadsAhead()) {
      const size_t count = std::min(spans_.size() - next_span_, spans_per_scan_);
      const auto begin = spans_.begin() + static_cast<std::ptrdiff_t>(next_span_);
      std::vector<kv::Span> spans(std::move_iterator(begin),
                                  std::move_iterator(begin + static_cast<std::ptrdiff_t>(count)));
      next_span_ += count;
      source_.WillLockAll(kv::LockStrength::kNone);
      SqlResult<std::vector<RowSource::Page>> pages =
          co_await source_.Scan(std::move(spans), node_.reverse, 0);
      CO_RETURN_IF_ERROR(pages);
      // Each span returns a row, however large.
      spans_per_scan_ = std::min(kSpansPerScan, RowsPerBatch(count, BytesOf(*pages)));
      std::move(pages->begin(), pages->end(), std::back_inserter(ahead_));
    }
    if (!rest_.has_value() && !ahead_.empty()) {
      BeginPage(std::move(ahead_.front()), /*to_lock=*/true);
      ahead_.pop_front();
      co_return SqlStatus();
    }
    // The first page keeps the size that ListFirstRead has chosen, even if fewer rows are wanted.
    const bool is_listed = next_span_ == 0 && page_rows_ > 0;
    kv::Span span = rest_.has_value() ? *std::move(rest_) : std::move(spans_[next_span_++]);
    rest_.reset();
    if (!LeaveOutKey(&span)) co_return SqlStatus();
    const int64_t page_rows = is_listed ? page_rows_ : PageRows();
    AnnounceLocks(page_rows);
    SqlResult<RowSource::Page> page =
        co_await source_.Scan(std::move(span), node_.reverse, page_rows);
    CO_RETURN_IF_ERROR(page);
    BeginPage(*std::move(page), /*to_lock=*/!source_.has_locked());
    PrefetchRest();
    co_return SqlStatus();
  }

  // Saves the round trip for the locks if all rows of the next page are sure to be locked.
  // `page_rows`: its limit; 0: none.
  void AnnounceLocks(int64_t page_rows) {
    const kv::LockStrength strength = node_.lock.strength;
    const bool is_exclusive =
        strength == kv::LockStrength::kExclusive || strength == kv::LockStrength::kKeyExclusive;
    const bool takes_all = wanted_ == 0 || (page_rows > 0 && page_rows <= wanted_);
    const bool locks_all = is_exclusive && node_.lock.wait == kv::WaitPolicy::kBlock &&
                           node_.filter == nullptr && node_.first_of == 0 && takes_all;
    source_.WillLockAll(locks_all ? strength : kv::LockStrength::kNone);
  }

  // A row that is locked later must not be read long before.
  bool MayReadEarly() const { return ReadsAll() && node_.lock.strength == kv::LockStrength::kNone; }

  void PrefetchRest() {
    if (!rest_.has_value() || !MayReadEarly() || page_rows_ != 0 || source_.shortens_pages())
      return;
    if (may_push_down_ && IsLongByNow()) return;  // the next request will be another
    if (IsPaced(*context_)) return;
    context_->TxnFor(*node_.table)->PrefetchScan({*rest_}, {.reverse = node_.reverse});
  }

  // Whether there are several spans, and all of their rows are wanted. How much of a page was used
  // is told for one page alone, and matters where rows are skipped.
  bool ReadsAhead() const {
    return next_span_ + 1 < spans_.size() && wanted_ == 0 && node_.limit_hint == 0 &&
           node_.first_of == 0 && node_.lock.wait != kv::WaitPolicy::kSkip;
  }

  // Returns whether an Apply above has read the first page already.
  bool BeginPageReadAhead() {
    if (except_ != nullptr) return false;
    std::optional<RowSource::Page> page = FirstPages::Take(node_, spans_, *context_);
    if (!page.has_value()) return false;
    next_span_ = 1;
    BeginPage(*std::move(page), /*to_lock=*/false);
    return true;
  }

  // `to_lock`: its rows were not locked as they were read.
  void BeginPage(RowSource::Page page, bool to_lock) {
    page_ = std::move(page.rows);
    rest_ = std::move(page.rest);
    page_row_ = 0;
    lock_page_ = to_lock && node_.lock.strength != kv::LockStrength::kNone;
  }

  // The page's next rows that pass the filter; maybe fewer than are wanted, or none.
  SqlStatus TakeColumns(Batch* out) {
    constexpr size_t kFewRows = 64;
    size_t rows = std::min(page_.entries.rows.size() - page_row_, rows_at_once_);
    const auto wanted = static_cast<size_t>(wanted_);
    if (wanted > 0) rows = std::min(rows, filter_ == nullptr ? wanted : wanted + kFewRows);
    *out = Batch(node_.types);
    const bool selects = filter_ != nullptr || (sieve_ != nullptr && wanted == 0);
    if (wanted == 0 && selects && rows >= kFewRows && refuses_most_) return TakePassing(rows, out);
    RETURN_IF_ERROR(source_.DecodeSome(page_.entries, page_row_, rows, out));
    if (!selects) {
      page_row_ += rows;
      return {};
    }
    std::vector<uint32_t> selection;
    if (wanted == 0) {
      ASSIGN_OR_RETURN(selection, SelectAll(*out));
    } else {
      ASSIGN_OR_RETURN(rows, SelectWanted(*out, wanted, &selection));
      NoteRemoved(node_, static_cast<int64_t>(rows - selection.size()), context_);
    }
    page_row_ += rows;
    if (selection.size() < out->rows()) *out = Select(*out, selection);
    return {};
  }

  // The rows that pass the filter and that the reader has a use for.
  SqlResult<std::vector<uint32_t>> SelectAll(const Batch& batch) {
    std::vector<uint32_t> selection;
    if (filter_ == nullptr) {
      selection.resize(batch.rows());
      std::iota(selection.begin(), selection.end(), 0);
    } else {
      ASSIGN_OR_RETURN(selection, EvaluateFilter(*filter_, batch, *context_->eval, &lookups_));
      NoteRemoved(node_, static_cast<int64_t>(batch.rows() - selection.size()), context_);
    }
    if (sieve_ != nullptr) sieve_->Sift(batch, &selection);
    refuses_most_ = selection.size() * 2 < batch.rows();
    return selection;
  }

  // The same where few pass: of all rows what decides about them, and the rest of those.
  SqlStatus TakePassing(size_t rows, Batch* out) {
    if (first_ == nullptr) SplitColumns();
    if (!first_->Decode(page_.entries, page_row_, rows, out)) return source_.Damaged();
    for (size_t c = 0; c < out->columns(); ++c) out->mutable_column(c).Resize(rows);
    out->SetRows(rows);
    ASSIGN_OR_RETURN(const std::vector<uint32_t> selection, SelectAll(*out));
    Batch passing(node_.types);
    for (size_t c = 0; c < out->columns(); ++c) {
      if (!is_first_[c]) continue;
      passing.mutable_column(c).Reserve(selection.size());
      for (uint32_t row : selection) {
        passing.mutable_column(c).Append(out->mutable_column(c).Take(row));
      }
    }
    if (!others_->Decode(page_.entries, page_row_, selection, &passing)) return source_.Damaged();
    for (size_t c = 0; c < passing.columns(); ++c) {
      passing.mutable_column(c).Resize(selection.size());
    }
    passing.SetRows(selection.size());
    *out = std::move(passing);
    page_row_ += rows;
    return {};
  }

  void SplitColumns() {
    is_first_.assign(node_.ordinals.size(), false);
    if (node_.filter != nullptr) {
      AnyNode(*node_.filter, [this](const Expr& e) {
        if (e.kind == ExprKind::kColumn) is_first_[static_cast<size_t>(e.index)] = true;
        return false;
      });
    }
    if (sieve_ != nullptr) {
      for (size_t slot : sieve_->slots()) is_first_[slot] = true;
    }
    std::vector<int> first = OrdinalsRead(node_);
    std::vector<int> others = first;
    for (size_t c = 0; c < others.size(); ++c) (is_first_[c] ? others : first)[c] = -1;
    const IndexDescriptor* const index = node_.table->FindIndex(node_.index_id);
    first_ = std::make_unique<const RowReader>(node_.table.get(), index, std::move(first));
    others_ = std::make_unique<const RowReader>(node_.table.get(), index, std::move(others));
  }

  // Rows behind the last one that is wanted are not looked at. Gives how many were.
  SqlResult<size_t> SelectWanted(const Batch& batch, size_t wanted,
                                 std::vector<uint32_t>* selection) {
    size_t row = 0;
    for (; row < batch.rows() && selection->size() < wanted; ++row) {
      ASSIGN_OR_RETURN(const Datum passes,
                       EvaluateRow(*filter_, batch, row, *context_->eval, &lookups_));
      if (!passes.is_null() && passes.as_bool()) selection->push_back(static_cast<uint32_t>(row));
    }
    return row;
  }

  // The page's next rows that pass the filter: as many as are wanted.
  Task<SqlStatus> TakeFromPage() {
    const size_t most =
        wanted_ == 0 ? std::numeric_limits<size_t>::max() : static_cast<size_t>(wanted_);
    RowSource::Rows to_lock;
    const size_t begin = page_row_;
    size_t taken = 0;
    for (; HasPage() && taken < most; ++page_row_) {
      if (page_row_ % rows_at_once_ == 0) CO_RETURN_IF_ERROR(CheckCancel(*context_));
      if (node_.first_of > 0 && IsOfLastKey(page_row_)) continue;
      if (except_ != nullptr && except_->contains(page_.keys[page_row_])) continue;
      Row& row = page_.rows[page_row_];
      CO_ASSIGN_OR_RETURN(const bool passes, Passes(row));
      if (!passes) continue;
      ++taken;
      if (node_.first_of > 0) {
        last_key_ = KeyOf(page_row_);
        ++page_keys_;
      }
      if (lock_page_) {
        to_lock.rows.push_back(std::move(row));
        to_lock.keys.push_back(std::move(page_.keys[page_row_]));
      } else {
        queue_.Push(std::move(row));
      }
    }
    NoteRemoved(node_, static_cast<int64_t>(page_row_ - begin - taken), context_);
    if (!lock_page_) co_return SqlStatus();
    SqlStatus locked = co_await source_.Lock(&to_lock, node_.lock, &skipped_);
    CO_RETURN_IF_ERROR(locked);
    if (taken > 0) spares_.NoteLocks(to_lock.rows.size() < taken);
    for (Row& row : to_lock.rows) queue_.Push(std::move(row));
    co_return SqlStatus();
  }

  // Returns the places of the page's next rows that pass the filter, if they are to be locked with
  // spares. A spare may never be wanted, so its filter must have no effect and raise no error.
  std::vector<size_t> RowsWithSpares() {
    std::vector<size_t> places;
    const uint32_t locks_max = spares_.LocksMax(wanted_);
    if (locks_max == 0 || !lock_page_ || node_.first_of > 0 || except_ != nullptr) return places;
    if (filter_ != nullptr && VolatilityOf(*filter_) == Volatility::kVolatile) return places;
    const size_t end = std::min(page_.rows.size(), page_row_ + rows_at_once_);
    for (size_t i = page_row_; i < end && places.size() < locks_max + spares_.count(); ++i) {
      const SqlResult<bool> passes = Passes(page_.rows[i]);
      if (!passes.has_value()) break;  // TakeFromPage reports it, if it gets there
      if (*passes) places.push_back(i);
    }
    return places;
  }

  Task<SqlStatus> TakeFirstFree(std::vector<size_t> places) {
    std::vector<kv::Key> keys;
    keys.reserve(places.size());
    for (const size_t place : places) keys.push_back(page_.keys[place]);
    auto tried = co_await source_.LockKeys(std::move(keys), node_.lock, spares_.LocksMax(wanted_));
    if (!tried.has_value()) co_return FromKvError(tried.error());
    spares_.NoteLocks(std::ranges::any_of(*tried, &kv::GetResult::skipped));
    for (size_t i = 0; i < tried->size(); ++i) {
      NoteRemoved(node_, static_cast<int64_t>(places[i] - page_row_), context_);
      page_row_ = places[i] + 1;
      if ((*tried)[i].skipped) {
        skipped_.push_back(std::move(page_.keys[places[i]]));
      } else {
        queue_.Push(std::move(page_.rows[places[i]]));
      }
    }
    co_return SqlStatus();
  }

  // The part of an entry's key that the first rows of keys are told by.
  std::string_view KeyOf(size_t page_row) const {
    const std::string_view key = page_.entries.key(page_row);
    const IndexDescriptor& index = *node_.table->FindIndex(node_.index_id);
    std::string_view rest = key.substr(kv::keys::IndexPrefixOf(key).size());
    for (size_t i = 0; i < node_.first_of; ++i) {
      const IndexColumn& part = index.columns[i];
      const int ordinal = node_.table->OrdinalOf(part.column_id);
      SkipKeyColumn(node_.table->KeyTypeAt(ordinal), part.descending, &rest);
    }
    return key.substr(0, key.size() - rest.size());
  }
  bool IsOfLastKey(size_t page_row) const {
    return !last_key_.empty() && page_.entries.key(page_row).starts_with(last_key_);
  }

  // Takes the rest of the last key's rows out of a span that is read next. False: nothing is left.
  bool LeaveOutKey(kv::Span* span) {
    if (last_key_.empty()) return true;
    if (node_.reverse) {
      span->end = std::min(span->end, last_key_);
    } else {
      span->start = std::max(span->start, PrefixEnd(last_key_));
    }
    return span->start < span->end;
  }

  SqlResult<bool> Passes(const Row& row) {
    if (filter_ == nullptr) return true;
    ASSIGN_OR_RETURN(const Datum passes, EvaluateOn(*filter_, row, *context_->eval, &lookups_));
    return !passes.is_null() && passes.as_bool();
  }

  // 0: as many as fit.
  int64_t PageRows() {
    constexpr int64_t kGrowth = 4;
    // Some of the rows will be refused.
    constexpr int64_t kFilteredRows = 16;
    // Pages grow as long as they have several keys.
    constexpr int64_t kKeysMin = 4;
    constexpr uint64_t kSmallPagesMin = 16;
    if (node_.first_of > 0) {
      const bool grows = page_rows_ > 0 && std::exchange(page_keys_, 0) >= kKeysMin;
      page_rows_ = grows ? std::min(page_rows_ * kGrowth, kScanPageRows) : kFilteredRows;
      // A small page cannot tell keys of twenty rows from keys of millions, so it tries a larger
      // one, ever more rarely.
      if (!grows && ++small_pages_ >= kSmallPagesMin && std::has_single_bit(small_pages_))
        page_rows_ = kBatchRows;
      return page_rows_;
    }
    if (page_rows_ == 0) {
      page_rows_ = wanted_ > 0 && wanted_ < kBatchRows ? wanted_ : node_.limit_hint;
      if (page_rows_ > 0 && node_.filter != nullptr) page_rows_ += kFilteredRows;
    } else if (page_rows_ < kBatchRows * kGrowth) {
      page_rows_ = std::max(page_rows_ * kGrowth, static_cast<int64_t>(spares_.count()));
    } else {
      return 0;
    }
    return page_rows_;
  }

  const ScanNode& node_;
  ExecContext* const context_;
  const std::set<kv::Key>* const except_;
  RowSource source_;
  ArrayLookups lookups_;
  RowQueue queue_;
  bool points_;  // spans_ are keys to get
  bool by_column_;
  const RowSieve* sieve_ = nullptr;
  // Readers of the columns that the filter and the sieve ask for, and of the others.
  std::unique_ptr<const RowReader> first_;
  std::unique_ptr<const RowReader> others_;
  std::vector<bool> is_first_;
  bool refuses_most_ = node_.filter != nullptr;
  const size_t rows_at_once_;  // between two looks at whether the statement is cancelled
  bool opened_ = false;
  int64_t page_rows_ = 0;  // of the last page; 0: there was none, or all rows are wanted
  // Where the first row of each key is enough: the last one given, and how many the page had.
  kv::Key last_key_;
  int64_t page_keys_ = 0;
  std::vector<kv::Span> spans_;
  size_t next_span_ = 0;
  size_t spans_per_scan_ = kSpansPerScan;
  std::optional<kv::Span> rest_;       // of the span being read
  std::deque<RowSource::Page> ahead_;  // of the spans behind it
  RowSource::Rows page_;
  size_t page_row_ = 0;           // of page_: the first that was not taken
  bool lock_page_ = false;        // its rows are to be locked when they are taken
  std::vector<kv::Key> skipped_;  // of the page: primary keys of rows that others hold
  int64_t wanted_ = 0;
  SpareRows spares_;
  uint64_t small_pages_ = 0;  // see PageRows
  TopRows top_;
  bool may_push_down_ = except_ == nullptr;
  bool pushes_whole_filter_ = false;
  const Expr* filter_ = node_.filter.get();  // of the page; null if its node has applied it
  std::unique_ptr<PushedScan> pushed_;       // if set, it has all spans that are left
};

}  // namespace

CursorPtr MakeScan(const ScanNode& node, ExecContext* context, const std::set<kv::Key>* except) {
  return std::make_unique<ScanCursor>(node, context, except);
}

}  // namespace steno::sql

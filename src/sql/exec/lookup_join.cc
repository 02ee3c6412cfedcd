// LookupJoin: for each row of the input, the rows of an index that its values lead to. What many
// input rows lead to is one read; of ranges, that is the first page of each.
//
// Once the lookups have cost as much as a scan is estimated to, the other side is read as a whole
// beside them, for as much time as they take. When it is complete, it answers the rest.
#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "kv/api/limits.h"
#include "sql/exec/batch_size.h"
#include "sql/exec/buffers/join_table.h"
#include "sql/exec/measured.h"
#include "sql/exec/paced.h"
#include "sql/exec/partition_probes.h"
#include "sql/exec/row_source.h"
#include "sql/exec/sliced_input.h"
#include "sql/optimizer/cost.h"
#include "sql/plan/scan_spans.h"
#include "sql/types/limits.h"

namespace steno::sql {
namespace {

// Lookups before the other side is read, too: that would cost other transactions conflicts.
constexpr int64_t kLookupsAlone = 4096;
// Ranges of the first MultiScan. Later ones have more if each range has few rows.
constexpr size_t kRangesPerScanMin = 128;
// What a lookup costs, in rows that are read and put into a table.
constexpr int64_t kRowsPerLookup = 2;

class LookupJoinCursor : public Cursor {
 public:
  LookupJoinCursor(const LookupJoinNode& node, ExecContext* context)
      : node_(node),
        context_(context),
        input_(OpenNode(*node.inputs[0], context)),
        source_(node.table, node.index_id, node.ordinals, context),
        queue_(&node.types),
        table_(node.right_keys, node.ordinals.size(), context, &node),
        probe_(node.type, node.left_keys, node.residual.get(), node, node.ordinals.size(), &table_,
               context) {
    if (node.partitions != nullptr) partitions_.emplace(node, context);
  }

  void Want(int64_t rows) override {
    wanted_ = rows;
    input_.Want(rows);
  }
  void Close() override {
    input_.Close();
    if (whole_ != nullptr) whole_->Close();
  }

  Task<SqlResult<bool>> Next(Batch* out) override {
    while (queue_.empty() || CanFillBatch()) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      if (probe_.busy()) {
        CO_RETURN_IF_ERROR(probe_.Continue(out));
        if (!out->empty()) co_return true;
        continue;
      }
      if (next_ >= batch_.rows() && !scanning_) {
        SqlStatus read = co_await ReadWhole();
        CO_RETURN_IF_ERROR(read);
        SqlResult<bool> more = co_await NextInput();
        CO_RETURN_IF_ERROR(more);
        if (!*more) break;
        next_ = 0;
        ahead_end_ = 0;
      }
      if (whole_ready_ && !scanning_) {
        probe_.Start(&batch_, std::exchange(next_, batch_.rows()));
        continue;
      }
      SqlStatus joined = co_await JoinSome();
      CO_RETURN_IF_ERROR(joined);
    }
    co_return queue_.Pop(out);
  }

 private:
  // Whether the next rows can probably be joined without another read. Small batches would cost the
  // operators above a round trip each.
  bool CanFillBatch() const {
    if (!node_.gathers_input || wanted_ != 0 || queue_.full() || whole_ready_) return false;
    return scanning_ ? partitions_.has_value() : next_ < ahead_end_;
  }

  // A selective filter leaves small batches, and the lookups of each cost a round trip.
  Task<SqlResult<bool>> NextInput() {
    if (input_ended_) co_return false;
    CO_ASSIGN_OR_RETURN(const bool more, co_await input_.Next(RowsAtATime(), &batch_));
    const auto all = static_cast<size_t>(kBatchRows);
    const bool gathers = node_.gathers_input && wanted_ == 0 && !whole_ready_;
    if (!more || !gathers || batch_.rows() >= all / 4) co_return more;
    int64_t bytes = WideBytesOf(batch_);
    while (!input_ended_ && batch_.rows() < all / 4 && bytes < kComputedBytesPerBatch) {
      Batch next;
      CO_ASSIGN_OR_RETURN(const bool goes_on, co_await input_.Next(all - batch_.rows(), &next));
      input_ended_ = !goes_on;
      bytes += WideBytesOf(next);
      for (size_t i = 0; goes_on && i < next.rows(); ++i) batch_.AppendRow(next.GetRow(i));
    }
    co_return more;
  }

  // Where few rows are wanted, looking up many would be for nothing.
  size_t RowsAtATime() {
    constexpr size_t kGrowth = 4;
    const auto all = static_cast<size_t>(kBatchRows);
    if (wanted_ == 0) return all;
    rows_at_a_time_ =
        rows_at_a_time_ == 0 ? static_cast<size_t>(wanted_) : rows_at_a_time_ * kGrowth;
    rows_at_a_time_ = std::min(rows_at_a_time_, all);
    return rows_at_a_time_;
  }

  Task<SqlStatus> JoinSome() {
    if (partitions_.has_value()) co_return co_await JoinPartitions();
    if (node_.point) co_return co_await JoinPoints();
    if (!scanning_) {
      if (next_ >= ahead_end_) {
        SqlStatus read = co_await ReadAhead();
        CO_RETURN_IF_ERROR(read);
      }
      const std::optional<size_t> place = place_[place_.size() - (ahead_end_ - next_)];
      left_ = batch_.GetRow(next_++);
      matched_ = false;
      scanning_ = true;
      rest_.reset();
      if (place.has_value()) {
        rest_ = pages_[*place].rest;
        CO_RETURN_IF_ERROR(MatchPage(pages_[*place].rows));
        if (rest_.has_value()) co_return SqlStatus();
      }
    }
    co_return co_await JoinRest();
  }

  // Joins one page of what the left row at hand, or the next one, leads to.
  Task<SqlStatus> JoinPartitions() {
    if (!scanning_) {
      if (next_ >= ahead_end_) {
        CO_ASSIGN_OR_RETURN(ahead_end_, partitions_->List(batch_, next_));
      }
      left_ = batch_.GetRow(next_++);
      matched_ = false;
      scanning_ = true;
    }
    CO_ASSIGN_OR_RETURN(const auto page, co_await partitions_->NextPage(next_ - 1));
    NoteLookups(partitions_->TakeLookups());
    const auto is_decided = [this] { return matched_ && FirstMatchDecides(); };
    for (size_t i = 0; page.has_value() && i < page->rows->size() && !is_decided(); ++i) {
      if (context_->actuals != nullptr) ++context_->actuals->parts[&page->leaf->range].rows;
      CO_RETURN_IF_ERROR(Match((*page->rows)[i], page->leaf->filter.get()));
    }
    if (page.has_value() && !is_decided() && partitions_->HasMore(next_ - 1)) co_return SqlStatus();
    EndRow();
    scanning_ = false;
    co_return SqlStatus();
  }

  // The first page of what each of the next input rows leads to; equal ranges are read once.
  Task<SqlStatus> ReadAhead() {
    pages_.clear();
    place_.clear();
    const size_t end = std::min(batch_.rows(), next_ + LookupsPerRead(*context_, ranges_per_scan_));
    std::map<std::pair<kv::Key, kv::Key>, size_t> places;
    std::vector<kv::Span> spans;
    std::vector<size_t> shared;
    for (size_t i = next_; i < end; ++i) {
      CO_ASSIGN_OR_RETURN(std::optional<kv::Span> span,
                          SpanOf(node_, batch_.GetRow(i), *context_->eval));
      place_.emplace_back();
      if (!span.has_value()) continue;
      const auto [it, is_new] = places.emplace(std::pair(span->start, span->end), spans.size());
      if (is_new) {
        spans.push_back(*std::move(span));
      } else {
        shared.push_back(it->second);
      }
      place_.back() = it->second;
    }
    ahead_end_ = end;
    if (spans.empty()) co_return SqlStatus();
    NoteLookups(static_cast<int64_t>(spans.size()));
    const int64_t max_rows = FirstMatchDecides() && node_.residual == nullptr ? 1 : 0;
    SqlResult<std::vector<RowSource::Page>> pages =
        co_await source_.Scan(std::move(spans), /*reverse=*/false, max_rows);
    CO_RETURN_IF_ERROR(pages);
    pages_ = *std::move(pages);
    size_t most = 0;
    for (const RowSource::Page& page : pages_) most = std::max(most, page.rows.rows.size());
    // The ranges share one page, and one that is cut short costs a round trip of its own.
    ranges_per_scan_ =
        std::max(kRangesPerScanMin, static_cast<size_t>(kScanPageRows) / (2 * most + 1));
    // Each range returns a row, however large.
    ranges_per_scan_ = std::min(ranges_per_scan_, RowsPerBatch(pages_.size(), BytesOf(pages_)));
    // How much of a page was used can be told by one reader alone.
    for (const size_t place : shared) pages_[place].rows.entries_read = 0;
    co_return SqlStatus();
  }

  // As much of the batch as fits in memory; equal keys are read once.
  Task<SqlStatus> JoinPoints() {
    std::vector<std::optional<size_t>> wanted;  // by each input row, among the keys
    std::map<kv::Key, size_t> places;
    std::vector<kv::Key> keys;
    const size_t keys_max = source_.keys_per_get();
    for (size_t i = next_; i < batch_.rows() && keys.size() <= keys_max; ++i) {
      CO_ASSIGN_OR_RETURN(std::optional<kv::Span> span,
                          SpanOf(node_, batch_.GetRow(i), *context_->eval));
      wanted.emplace_back();
      if (!span.has_value()) continue;
      const auto [it, is_new] = places.emplace(std::move(span->start), keys.size());
      if (is_new) keys.push_back(it->first);
      wanted.back() = it->second;
    }
    CO_ASSIGN_OR_RETURN(const RowSource::Found found,
                        co_await source_.Get(std::move(keys), LockMode()));
    NoteLookups(static_cast<int64_t>(found.keys_read));
    std::vector<const Row*> rows(found.keys_read);
    for (size_t i = 0; i < found.places.size(); ++i) rows[found.places[i]] = &found.rows.rows[i];
    for (const std::optional<size_t> place : wanted) {
      if (place.has_value() && *place >= rows.size()) break;
      left_ = batch_.GetRow(next_++);
      matched_ = false;
      if (place.has_value() && rows[*place] != nullptr) CO_RETURN_IF_ERROR(Match(*rows[*place]));
      EndRow();
    }
    co_return SqlStatus();
  }

  // Reads on in what the left row at hand leads to: a page of it at a time.
  Task<SqlStatus> JoinRest() {
    if (rest_.has_value()) {
      SqlResult<RowSource::Page> page =
          co_await source_.Scan(*std::move(rest_), /*reverse=*/false, 0);
      CO_RETURN_IF_ERROR(page);
      rest_ = std::move(page->rest);
      CO_RETURN_IF_ERROR(MatchPage(page->rows));
    }
    if (rest_.has_value()) co_return SqlStatus();
    EndRow();
    scanning_ = false;
    co_return SqlStatus();
  }

  SqlStatus MatchPage(const RowSource::Rows& page) {
    for (size_t i = 0; i < page.rows.size(); ++i) {
      RETURN_IF_ERROR(Match(page.rows[i]));
      if (!matched_ || !FirstMatchDecides()) continue;
      source_.Use(page, i + 1, /*to_end=*/false, {});
      rest_.reset();
      break;
    }
    return {};
  }

  bool FirstMatchDecides() const {
    return node_.type == JoinType::kSemi || node_.type == JoinType::kAnti;
  }

  void NoteLookups(int64_t count) {
    lookups_ += count;
    if (context_->actuals != nullptr) context_->actuals->parts[&node_.range].loops += count;
  }

  SqlStatus Match(const Row& right, const Expr* filter = nullptr) {
    if (context_->actuals != nullptr) ++context_->actuals->parts[&node_.range].rows;
    Row joined = Concat(left_, right);
    for (const Expr* const condition : {filter, node_.residual.get()}) {
      if (condition == nullptr) continue;
      ASSIGN_OR_RETURN(const Datum passes, EvaluateOn(*condition, joined, *context_->eval));
      if (passes.is_null() || !passes.as_bool()) return {};
    }
    matched_ = true;
    if (!FirstMatchDecides()) queue_.Push(std::move(joined));
    return {};
  }

  void EndRow() {
    if (!matched_) {
      PushUnmatched(node_.type, std::move(left_), node_.ordinals.size(), &queue_);
    } else if (node_.type == JoinType::kSemi) {
      queue_.Push(std::move(left_));
    }
  }

  // Reads on in the other side until that has cost as much as the lookups so far.
  Task<SqlStatus> ReadWhole() {
    if (node_.whole == nullptr || whole_ready_ || given_up_ || lookups_ < kLookupsAlone) {
      co_return SqlStatus();
    }
    // A scan that is pushed down does much of its work before it returns a row.
    if (static_cast<double>(lookups_) * kRequestCost < node_.whole->cost) co_return SqlStatus();
    if (whole_ == nullptr) whole_ = OpenNode(*node_.whole, context_);
    Batch batch;
    while (whole_rows_ < lookups_ * kRowsPerLookup) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      SqlResult<bool> more = co_await whole_->Next(&batch);
      CO_RETURN_IF_ERROR(more);
      if (!*more) {
        table_.Seal();
        whole_ready_ = true;
        break;
      }
      whole_rows_ += static_cast<int64_t>(batch.rows());
      if (table_.Add(batch, /*may_spill=*/false).has_value()) continue;
      // There is no memory for it: lookups go on without.
      GiveUpWhole();
      co_return SqlStatus();
    }
    co_return SqlStatus();
  }

  void GiveUpWhole() {
    given_up_ = true;
    table_.Clear();
    whole_->Close();
    whole_ = nullptr;
  }

  const LookupJoinNode& node_;
  ExecContext* const context_;
  SlicedInput input_;
  RowSource source_;
  std::optional<PartitionProbes> partitions_;  // if set, it reads instead of source_
  RowQueue queue_;
  int64_t wanted_ = 0;
  size_t rows_at_a_time_ = 0;
  Batch batch_;
  size_t next_ = 0;  // of batch_
  int64_t lookups_ = 0;

  // First pages of what input rows lead to: `place_` has one for each row up to ahead_end_.
  std::vector<RowSource::Page> pages_;
  std::vector<std::optional<size_t>> place_;
  size_t ahead_end_ = 0;  // of batch_
  size_t ranges_per_scan_ = kRangesPerScanMin;

  // The left row at hand, and what is left to read for it.
  Row left_;
  bool matched_ = false;
  bool input_ended_ = false;
  bool scanning_ = false;
  std::optional<kv::Span> rest_;

  // The other side as a whole.
  CursorPtr whole_;
  int64_t whole_rows_ = 0;
  bool whole_ready_ = false;
  bool given_up_ = false;
  JoinTable table_;
  JoinProbe probe_;
};

}  // namespace

CursorPtr MakeLookupJoin(const LookupJoinNode& node, ExecContext* context) {
  return std::make_unique<LookupJoinCursor>(node, context);
}

}  // namespace steno::sql

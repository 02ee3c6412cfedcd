#include "sql/exec/pushdown/pushed_scan.h"

#include <algorithm>
#include <utility>

#include "base/status_macros.h"
#include "kv/api/limits.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/temporary.h"
#include "sql/exec/paced.h"
#include "sql/exec/pushdown/expr_codec.h"
#include "sql/exec/pushdown/program_codec.h"
#include "sql/plan/read_ordinals.h"

namespace steno::sql {
namespace {

constexpr size_t kRangesAtOnce = 4;
// In rows read. Below that, the program costs about as much as it saves.
constexpr double kLongScanCost = 2000;

}  // namespace

bool IsLongScan(const ScanNode& scan, const ExecContext& context) {
  return context.pushdown == Pushdown::kOn || scan.cost >= kLongScanCost;
}

std::optional<ScanProgram> ProgramOf(const ScanNode& scan, ExecContext* context, bool* is_whole) {
  const TableDescriptor& table = *scan.table;
  const IndexDescriptor& index = *table.FindIndex(scan.index_id);
  if (context->pushdown == Pushdown::kOff || scan.points || scan.first_of > 0 || index.inverted ||
      IsTemporary(table.id) || !HasPortableKey(table, index) ||
      !HasPortableKey(table, table.primary())) {
    return std::nullopt;
  }
  ScanProgram program;
  program.table = scan.table;
  program.index_id = scan.index_id;
  program.ordinals = OrdinalsRead(scan);
  *is_whole = true;
  // A volatile filter has to see every row.
  if (scan.filter == nullptr || VolatilityOf(*scan.filter) == Volatility::kVolatile) {
    *is_whole = scan.filter == nullptr;
    return program;
  }
  ExprList conjuncts;
  SplitConjuncts(scan.filter, &conjuncts);
  for (ExprPtr& conjunct : conjuncts) conjunct = MakePortable(conjunct, context->eval);
  *is_whole = std::erase(conjuncts, nullptr) == 0;
  if (!conjuncts.empty()) program.filter = MakeAnd(std::move(conjuncts));
  return program;
}

PushedScan::PushedScan(const ScanProgram& program, std::vector<kv::Span> spans, bool reverse,
                       bool reads_all, ExecContext* context)
    : txn_(context->TxnFor(*program.table)),
      options_{.reverse = reverse,
               .program = std::make_shared<const std::string>(EncodeScanProgram(program)),
               .runs_program_locally = context->pushdown == Pushdown::kOn},
      context_(*context),
      reads_all_(reads_all),
      width_(reads_all ? kRangesAtOnce : 1) {
  for (kv::Span& span : spans) pieces_.push_back({.rest = std::move(span)});
}

void PushedScan::CutPieces() {
  for (size_t i = 0; !options_.reverse && i + 1 < width_ && i < pieces_.size(); ++i) {
    std::optional<kv::Span>& rest = pieces_[i].rest;
    if (!rest.has_value()) continue;
    std::vector<kv::Span> parts = txn_->CutAtRanges(*rest, 2);
    if (parts.size() < 2) continue;
    rest = std::move(parts[0]);
    pieces_.insert(pieces_.begin() + static_cast<ptrdiff_t>(i + 1), {.rest = std::move(parts[1])});
  }
}

std::vector<PushedScan::Piece*> PushedScan::PiecesToRead() {
  CutPieces();
  std::vector<Piece*> asked;
  const size_t width = IsPaced(context_) ? 1 : width_;
  for (size_t i = 0; i < std::min(width, pieces_.size()); ++i) {
    Piece& piece = pieces_[i];
    if (!piece.rest.has_value() || std::cmp_greater_equal(piece.bytes, kScanPageBytes)) continue;
    asked.push_back(&piece);
  }
  return asked;
}

std::vector<kv::Span> PushedScan::RestsOf(const std::vector<Piece*>& pieces) {
  std::vector<kv::Span> spans;
  for (const Piece* piece : pieces) {
    if (piece->rest.has_value()) spans.push_back(*piece->rest);
  }
  return spans;
}

Task<SqlStatus> PushedScan::ReadRound() {
  const std::vector<Piece*> asked = PiecesToRead();
  std::vector<kv::Span> spans = RestsOf(asked);
  options_.snapshot = context_.ReadSnapshot();
  auto pages = co_await txn_->MultiScan(spans, options_);
  if (!pages.has_value()) co_return FromKvError(pages.error());
  const kv::ReadId last = txn_->last_read();
  for (size_t i = 0; i < asked.size(); ++i) {
    Piece* const piece = asked[i];
    kv::Span& rest = spans[i];
    kv::ScanPage& page = (*pages)[i];
    if (page.resume.has_value()) (options_.reverse ? rest.end : rest.start) = *page.resume;
    const bool goes_on = page.resume.has_value() && rest.start < rest.end;
    piece->rest = goes_on ? std::optional(std::move(rest)) : std::nullopt;
    piece->bytes += page.rows.arena.size() + page.rows.computed.size();
    piece->pages.push_back({std::move(page.rows), last == 0 ? 0 : last - (asked.size() - 1 - i)});
  }
  co_return SqlStatus();
}

Task<SqlResult<PushedScan::Page>> PushedScan::Next() {
  if (context_.low_priority) co_await context_.host->Pace();
  if (pieces_.front().pages.empty()) CO_RETURN_IF_ERROR(co_await ReadRound());
  Piece& first = pieces_.front();
  Page page = std::move(first.pages.front());
  first.pages.pop_front();
  first.bytes -= page.reply.arena.size() + page.reply.computed.size();
  if (first.pages.empty() && !first.rest.has_value()) pieces_.pop_front();
  if (reads_all_ && !done() && pieces_.front().pages.empty() && !IsPaced(context_)) {
    txn_->PrefetchScan(RestsOf(PiecesToRead()), options_);
  }
  co_return page;
}

}  // namespace steno::sql

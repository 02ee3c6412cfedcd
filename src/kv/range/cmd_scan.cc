// Scan: one page of a span at the read timestamp.
#include <algorithm>
#include <vector>

#include "base/status_macros.h"
#include "kv/api/limits.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/eval.h"

namespace steno::range {
namespace {

int64_t Limit(int64_t asked, int64_t max) {
  return asked <= 0 || asked > max ? max : asked;
}

// The part of the span that the page has read: only that was seen, only that is marked.
kv::Span PageSpan(const kv::ScanRequest& request, const kv::ScanReply& page) {
  kv::Span span = request.span;
  if (!page.resume.has_value()) return span;
  (request.reverse ? span.start : span.end) = *page.resume;
  return span;
}

struct CommittedIntent {
  kv::KeyView key;
  const IntentTable::Held* held;
};

// Returns those that the scan sees or is uncertain of, in its order.
std::vector<CommittedIntent> CommittedIntentsOf(const kv::ScanRequest& request,
                                                const EvalContext& context) {
  const kv::Timestamp limit = std::max(context.txn->read_ts, context.txn->uncertainty_limit);
  std::vector<CommittedIntent> intents;
  context.state->intents().VisitCommitted(request.span,
                                          [&](const kv::Key& key, const IntentTable::Held& held) {
                                            if (held.ts <= limit) intents.push_back({key, &held});
                                            return true;
                                          });
  if (request.reverse) std::ranges::reverse(intents);
  return intents;
}

// Each intent is the newest version of its key. REQUIRES: all lie in the span that `stored` covers.
absl::StatusOr<mvcc::ScanResult> MergeIntents(const kv::ScanReply& stored,
                                              const std::vector<CommittedIntent>& intents,
                                              const mvcc::ScanOptions& options,
                                              const EvalContext& context) {
  kv::ScanReply page;
  page.resume = stored.resume;
  page.arena.reserve(stored.arena.size());
  size_t row = 0;
  for (auto intent = intents.begin(); intent != intents.end() || row < stored.rows.size();) {
    const bool has_row = row < stored.rows.size();
    const bool is_intent =
        intent != intents.end() && (!has_row || (options.reverse ? intent->key >= stored.key(row)
                                                                 : intent->key <= stored.key(row)));
    const kv::KeyView key = is_intent ? intent->key : stored.key(row);
    if (std::ssize(page.rows) >= options.max_rows || std::ssize(page.arena) >= options.max_bytes) {
      page.resume = kv::Key(options.reverse ? page.key(page.rows.size() - 1) : key);
      break;
    }
    if (is_intent) {
      const IntentTable::Held& held = *(intent++)->held;
      if (held.ts > options.ts) return kv::ReadUncertain{kv::Key(key), held.ts};
      ASSIGN_OR_RETURN(const auto value, ReadIntentValue(key, held, context));
      if (value.has_value()) page.Append(key, *value, held.ts);
    } else {
      page.Append(key, stored.value(row), stored.rows[row].version);
    }
    if (has_row && stored.key(row) == key) ++row;
  }
  return page;
}

absl::StatusOr<mvcc::ScanResult> ScanWithIntents(const kv::ScanRequest& request,
                                                 const mvcc::ScanOptions& options,
                                                 const EvalContext& context) {
  std::vector<CommittedIntent> intents = CommittedIntentsOf(request, context);
  // Otherwise each row that was just deleted from the head of a queue would cost a round trip.
  mvcc::ScanOptions with_spares = options;
  for (const CommittedIntent& intent : intents) with_spares.max_rows += intent.held->live ? 0 : 1;
  ASSIGN_OR_RETURN(mvcc::ScanResult read,
                   context.cache->scans().Scan(*context.reader, request.span, with_spares));
  const auto* const stored = std::get_if<kv::ScanReply>(&read);
  if (stored == nullptr || intents.empty()) return read;
  const kv::Span covered = PageSpan(request, *stored);
  std::erase_if(intents, [&](const CommittedIntent& one) { return !covered.Contains(one.key); });
  if (intents.empty() && std::ssize(stored->rows) <= options.max_rows) return read;
  return MergeIntents(*stored, intents, options, context);
}

}  // namespace

EvalResult EvalScan(const kv::ScanRequest& request, const EvalContext& context) {
  const kv::TxnMeta& txn = *context.txn;
  if (auto refusal = WhyTooOld(request.span, context)) return *std::move(refusal);
  mvcc::ScanOptions options;
  options.ts = txn.read_ts;
  options.uncertainty_limit = txn.uncertainty_limit;
  options.deadline = context.deadline.Plus(PageGraceNsOf(txn));
  options.reverse = request.reverse;
  options.max_rows = Limit(request.max_rows, context.sizes.scan_rows);
  options.max_bytes = Limit(request.max_bytes, context.sizes.page_bytes);
  ASSIGN_OR_RETURN(mvcc::ScanResult read, ScanWithIntents(request, options, context));
  if (auto* uncertain = std::get_if<kv::ReadUncertain>(&read)) {
    return kv::Refusal(std::move(*uncertain));
  }
  auto& page = std::get<kv::ScanReply>(read);
  const kv::Span seen = PageSpan(request, page);
  context.timestamps->AddRead(concurrency::SpanView::Of(seen), txn.read_ts, txn.id);
  return kv::Reply(std::move(page));
}

}  // namespace steno::range

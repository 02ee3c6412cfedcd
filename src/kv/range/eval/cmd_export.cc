// Export: a page of versions for a backup or a change feed.
#include <utility>

#include "base/status_macros.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/eval.h"

namespace steno::range {

namespace {

// Seeks to the keys that were written lately, if these are known, instead of scanning the span.
absl::StatusOr<kv::ExportPage> ExportVersions(const kv::Span& span,
                                              const mvcc::ExportOptions& options,
                                              const EvalContext& context) {
  if (!options.with_previous) return mvcc::Export(*context.reader, span, options);
  kv::ExportPage page;
  if (IsQuietSince(span, options.after, context)) return page;
  const auto keys = context.cache->KeysWrittenIn(span, options.after, options.upto, SIZE_MAX);
  if (!keys.has_value()) return mvcc::Export(*context.reader, span, options);
  int64_t done = 0;
  for (const kv::KeyView key : *keys) {
    if (static_cast<int64_t>(page.versions.size()) >= options.max_bytes ||
        options.deadline.PassedAfter(done++)) {
      page.resume = kv::Key(key);
      break;
    }
    const kv::Span one{kv::Key(key), kv::Key(key) + '\0'};
    ASSIGN_OR_RETURN(const kv::ExportPage part, mvcc::Export(*context.reader, one, options));
    page.versions += part.versions;
    page.resume = part.resume;
    if (page.resume.has_value()) break;
  }
  return page;
}

}  // namespace

EvalResult EvalExport(const kv::ExportRequest& request, const EvalContext& context) {
  const kv::TxnMeta& txn = *context.txn;
  if (auto refusal = WhyTooOld(request.span, context)) return *std::move(refusal);
  const bool whole = request.after.empty();
  if (!whole) {
    // What was deleted since leaves no trace once it is collected.
    if (auto refusal = WhyBelowThreshold(request.after, context)) return *std::move(refusal);
  }
  ASSIGN_OR_RETURN(kv::ExportPage page,
                   ExportVersions(request.span,
                                  {.after = request.after,
                                   .upto = txn.read_ts,
                                   .with_previous = request.with_previous,
                                   .max_bytes = context.sizes.page_bytes,
                                   .deadline = context.deadline.Plus(PageGraceNsOf(txn))},
                                  context));
  // Every release reads this refusal, and does not retry it.
  if (page.resume == request.span.start) {
    return kv::Refusal(kv::CannotSplit{"a row has more versions than one page can hold"});
  }
  kv::Span seen = request.span;
  if (page.resume.has_value()) seen.end = *page.resume;
  context.timestamps->AddRead(concurrency::SpanView::Of(seen), txn.read_ts, txn.id);
  const kv::Timestamp cleared = whole ? kv::Timestamp() : context.state->cleared().NewestIn(seen);
  if (cleared > request.after) page.cleared = cleared;
  return kv::Reply(std::move(page));
}

}  // namespace steno::range

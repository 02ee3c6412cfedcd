// Export: a page of versions for a backup.
#include <utility>

#include "base/status_macros.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/eval.h"

namespace steno::range {

EvalResult EvalExport(const kv::ExportRequest& request, const EvalContext& context) {
  const kv::TxnMeta& txn = *context.txn;
  if (auto refusal = WhyTooOld(request.span, context)) return *std::move(refusal);
  const bool whole = request.after.empty();
  if (!whole) {
    // What was deleted since leaves no trace once it is collected.
    if (auto refusal = WhyBelowThreshold(request.after, context)) return *std::move(refusal);
  }
  ASSIGN_OR_RETURN(kv::ExportPage page,
                   mvcc::Export(*context.reader, request.span,
                                {.after = request.after,
                                 .upto = txn.read_ts,
                                 .with_previous = request.with_previous,
                                 .deadline = context.deadline.Plus(kPageGraceNs)}));
  kv::Span seen = request.span;
  if (page.resume.has_value()) seen.end = *page.resume;
  context.timestamps->AddRead(concurrency::SpanView::Of(seen), txn.read_ts, txn.id);
  const kv::Timestamp cleared = whole ? kv::Timestamp() : context.state->cleared().NewestIn(seen);
  if (cleared > request.after) page.cleared = cleared;
  return kv::Reply(std::move(page));
}

}  // namespace steno::range

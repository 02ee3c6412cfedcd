// SpanSearch: looks for a newer version in a list of spans, piece by piece. Thread-compatible.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/status_macros.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/eval.h"

namespace steno::range {

class SpanSearch {
 public:
  // `spans` outlive the search.
  explicit SpanSearch(const std::vector<kv::Span>* spans) : spans_(*spans) {}

  // The last span was looked at.
  bool done() const { return next_ == spans_.size(); }
  // The span that comes next, if nothing of it was looked at yet; else null.
  const kv::Span* next() const { return done() || rest_.has_value() ? nullptr : &spans_[next_]; }
  // REQUIRES: next() is not null.
  void Skip() { ++next_; }

  // Goes on in the span that comes next, for at most *steps keys, and takes them off *steps. A
  // version with a timestamp in (from, to], if that piece has one. REQUIRES: !done(), *steps > 0.
  absl::StatusOr<std::optional<mvcc::Version>> Go(kv::Timestamp from, kv::Timestamp to,
                                                  const EvalContext& context, int64_t* steps) {
    if (next() != nullptr && !next()->point()) {
      const auto written = context.cache->KeysWrittenIn(*next(), from, to, kRecentWritesMax);
      if (written.has_value() && written->empty()) {
        --*steps;
        Skip();
        return std::nullopt;
      }
      // The engine has the last word, but need not look at the keys before that one.
      if (written.has_value()) rest_ = kv::Span{kv::Key(written->front()), next()->end};
    }
    const std::optional<kv::Span> rest = std::exchange(rest_, std::nullopt);
    const kv::Span& span = rest.has_value() ? *rest : spans_[next_];
    ASSIGN_OR_RETURN(mvcc::PartSearched part,
                     mvcc::FindVersionIn(*context.reader, span, from, to, *steps));
    *steps -= std::max<int64_t>(part.keys, 1);
    if (part.resume.has_value()) {
      rest_ = kv::Span{*std::move(part.resume), span.end};
    } else {
      ++next_;
    }
    return std::move(part.found);
  }

 private:
  // Filtering so many takes about as long as a seek and a few dozen steps of the engine.
  static constexpr size_t kRecentWritesMax = 2048;

  const std::vector<kv::Span>& spans_;
  size_t next_ = 0;
  std::optional<kv::Span> rest_;  // of spans_[next_]
};

}  // namespace steno::range

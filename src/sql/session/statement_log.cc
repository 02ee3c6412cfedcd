#include "sql/session/statement_log.h"

#include "base/check.h"

namespace steno::sql {

void StatementLog::AddAnswered(StatementCall call, const AnswerChecksum& checksum) {
  constexpr size_t kAnsweredMax = 100;
  constexpr int64_t kAnsweredBytesMax = 256 << 10;
  bytes_ += static_cast<int64_t>(call.statement->source->size());
  for (const Datum& value : call.parameters) {
    bytes_ += static_cast<int64_t>(sizeof(Datum) + value.HeapBytes());
  }
  if (checksum.overflown() || entries_.size() == kAnsweredMax || bytes_ > kAnsweredBytesMax) {
    return Reset(LogCoverage::kNothing);
  }
  Add(std::move(call), checksum.value());
}

void StatementLog::Add(StatementCall call, std::optional<uint64_t> answer) {
  if (coverage_ == LogCoverage::kNothing) return;
  CHECK(empty() || is_answered() == answer.has_value());
  call.out = nullptr;
  call.totals = nullptr;
  call.portal = nullptr;
  call.max_rows = 0;
  entries_.push_back({std::move(call), answer});
}

}  // namespace steno::sql

#include "sql/session/utility/scroll.h"

#include <algorithm>

#include "sql/exec/operators.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Direction = ast::FetchStatement::Direction;

// The sum, or the greatest number where there is none.
int64_t Sum(int64_t a, int64_t b) {
  int64_t sum = 0;
  return __builtin_add_overflow(a, b, &sum) ? INT64_MAX : sum;
}

struct Passed {
  int64_t first = 0;
  int64_t count = 0;
  int64_t step = 1;
};

// Sees to it that so many rows are kept, or all.
Task<SqlStatus> ReadScrolled(Portal* cursor, int64_t count) {
  Portal::Scroll& scroll = *cursor->scroll;
  while (!scroll.complete && static_cast<int64_t>(scroll.rows.size()) < count) {
    // Further rows may fail, or take locks.
    const int64_t missing = count - static_cast<int64_t>(scroll.rows.size());
    const int64_t room = std::min<int64_t>(missing, kBatchRows);
    Batch batch;
    CO_ASSIGN_OR_RETURN(const bool more, co_await cursor->execution->Next(room, &batch));
    scroll.complete = !more;
    if (more) CO_RETURN_IF_ERROR(scroll.rows.Add(batch));
  }
  co_return SqlStatus();
}

// Moves the cursor. The rows that are passed, in their order, are first, first + step, ...
Task<SqlResult<Passed>> MoveScrolled(const ast::FetchStatement* fetch, Portal* cursor) {
  Portal::Scroll& scroll = *cursor->scroll;
  const auto size = [&] { return static_cast<int64_t>(scroll.rows.size()); };
  // Before the first row it is 0, behind the last one the number of rows and one.
  int64_t& at = scroll.at;
  const auto go_to = [&](int64_t target) -> Task<SqlResult<Passed>> {
    SqlStatus read = co_await ReadScrolled(cursor, target);
    CO_RETURN_IF_ERROR(read);
    at = std::clamp<int64_t>(target, 0, size() + 1);
    co_return Passed{.first = at, .count = at > 0 && at <= size() ? 1 : 0};
  };
  int64_t count = fetch->count;
  bool forward = fetch->direction == Direction::kForward;
  switch (fetch->direction) {
    case Direction::kAbsolute:
      if (count < 0) {
        SqlStatus read = co_await ReadScrolled(cursor, INT64_MAX);
        CO_RETURN_IF_ERROR(read);
        count = std::max<int64_t>(Sum(size() + 1, count), 0);
      }
      co_return co_await go_to(count);
    case Direction::kRelative:
      co_return co_await go_to(std::max<int64_t>(Sum(at, count), 0));
    case Direction::kForward:
    case Direction::kBackward:
      break;
  }
  if (count == 0) co_return co_await go_to(at);
  if (count < 0) {
    forward = !forward;
    count = -std::max<int64_t>(count, -INT64_MAX);
  }
  const int64_t before = at;
  if (!forward) {
    at = std::max<int64_t>(before - count, 0);
    const int64_t given = std::min(count, std::max<int64_t>(before - 1, 0));
    co_return Passed{.first = before - 1, .count = given, .step = -1};
  }
  const int64_t target = Sum(before, count);
  SqlStatus read = co_await ReadScrolled(cursor, target);
  CO_RETURN_IF_ERROR(read);
  at = std::min(target, size() + 1);
  co_return Passed{.first = before + 1,
                   .count = std::max<int64_t>(std::min(target, size()) - before, 0)};
}

}  // namespace

Task<SqlResult<int64_t>> FetchScrolled(const ast::FetchStatement* fetch, Portal* cursor,
                                       ResultBuffer* out) {
  CO_ASSIGN_OR_RETURN(const Passed passed, co_await MoveScrolled(fetch, cursor));
  const Portal::Scroll& scroll = *cursor->scroll;
  std::vector<Type> types;
  for (const ResultColumn& column : cursor->columns()) types.push_back(column.type);
  while (cursor->plan != nullptr && types.size() < cursor->plan->columns.size())
    types.push_back(cursor->plan->columns[types.size()].type);
  const auto row = [&](int64_t number) { return scroll.rows.Get(static_cast<size_t>(number - 1)); };
  cursor->current = Batch();
  if (scroll.at > 0 && scroll.at <= static_cast<int64_t>(scroll.rows.size())) {
    cursor->current = Batch(types);
    CO_ASSIGN_OR_RETURN(Row current, row(scroll.at));
    cursor->current.AppendRow(std::move(current));
  }
  for (int64_t i = 0; i < passed.count && !fetch->move;) {
    Batch batch(types);
    for (int64_t bytes = 0; i < passed.count && !batch.full() && bytes < kComputedBytesPerBatch;) {
      CO_ASSIGN_OR_RETURN(Row next, row(passed.first + (i++ * passed.step)));
      bytes += BytesOf(next);
      batch.AppendRow(std::move(next));
    }
    if (!co_await out->OnRows(cursor->WithoutKeys(std::move(batch)))) {
      co_return ClientGone();
    }
  }
  co_return passed.count;
}

}  // namespace steno::sql

// How the operators of a low-priority statement yield to transactions. Internal to this directory.
#pragma once

#include <cstddef>
#include <utility>

#include "sql/exec/exec.h"

namespace steno::sql {

// A paced statement makes one small read at a time. Pauses come only between reads, so a large one
// or several at once would keep the store and the workers busy for many slices. That holds on
// an idle gateway too, which cannot tell whether the nodes with the rows are busy.
inline bool IsPaced(const ExecContext& context) {
  return context.low_priority && !context.txn->costs().may_block_others;
}

// Returns how many keys or short spans the next read may have, which is at most `wanted`.
inline size_t LookupsPerRead(const ExecContext& context, size_t wanted) {
  constexpr size_t kPacedLookups = 128;
  return wanted > kPacedLookups && IsPaced(context) ? kPacedLookups : wanted;
}

// Paces the statement after each batch of the cursor inside. An operator calls ExecHost::Pace
// itself before it reads, and if it can compute for long without taking or returning a batch.
class PacedCursor final : public Cursor {
 public:
  // `host` outlives it.
  PacedCursor(CursorPtr inner, ExecHost* host) : inner_(std::move(inner)), host_(*host) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    SqlResult<bool> more = co_await inner_->Next(out);
    if (more.has_value()) co_await host_.Pace();
    co_return more;
  }
  void Want(int64_t rows) override { inner_->Want(rows); }
  void Sift(const RowSieve* sieve) override { inner_->Sift(sieve); }
  void WantTop(const TopRows& top) override { inner_->WantTop(top); }
  bool SkipFirst(int64_t rows) override { return inner_->SkipFirst(rows); }
  void ListFirstRead(std::vector<kv::ExpectedRead>* reads) override {
    inner_->ListFirstRead(reads);
  }
  void Close() override { inner_->Close(); }
  int64_t affected_rows() const override { return inner_->affected_rows(); }

 private:
  const CursorPtr inner_;
  ExecHost& host_;
};

}  // namespace steno::sql

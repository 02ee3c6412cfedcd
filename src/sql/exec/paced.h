// How the operators of a low-priority statement yield to transactions. Internal to this directory.
#pragma once

#include <utility>

#include "sql/exec/exec.h"

namespace steno::sql {

// Paces the statement after each batch of the cursor inside. An operator that can compute for long
// without taking or returning a batch calls ExecHost::Pace itself.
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
  void Close() override { inner_->Close(); }
  int64_t affected_rows() const override { return inner_->affected_rows(); }

 private:
  const CursorPtr inner_;
  ExecHost& host_;
};

}  // namespace steno::sql

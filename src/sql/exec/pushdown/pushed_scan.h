// PushedScan: the gateway's side of pushdown (scan_program.h). Reads spans with a program, up to
// four ranges at a time, and returns the pages in the order of the scan. If every page is wanted,
// the next round is in flight while the reader works. Internal to this directory.
// Thread-compatible.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sql/exec/pushdown/scan_program.h"

namespace steno::sql {

// Whether the planner expects the scan to read so much that its first page should be pushed down.
bool IsLongScan(const ScanNode& scan, const ExecContext& context);

// Returns a program with as much of the scan's filter as is portable, and sets `*is_whole` if that
// is all. Returns nothing if the scan cannot be pushed down. REQUIRES: the index has all columns.
std::optional<ScanProgram> ProgramOf(const ScanNode& scan, ExecContext* context, bool* is_whole);

class PushedScan {
 public:
  struct Page {
    kv::ScanReply reply;
    kv::ReadId read = 0;
  };

  // `spans` are in the order of the scan. `reads_all`: the reader is expected to want every page.
  PushedScan(const ScanProgram& program, std::vector<kv::Span> spans, bool reverse, bool reads_all,
             ExecContext* context);

  bool done() const { return pieces_.empty(); }
  // REQUIRES: !done().
  Task<SqlResult<Page>> Next();
  // Returns the read of the first Next.
  kv::ExpectedRead FirstRead() { return {.spans = RestsOf(PiecesToRead()), .scan = options_}; }

 private:
  struct Piece {
    std::optional<kv::Span> rest;  // none: all of it was read
    std::deque<Page> pages = {};
    size_t bytes = 0;  // of the pages
  };

  // Cuts the first pieces at range boundaries, as far as these are known by now.
  void CutPieces();
  // Returns the pieces that the next round reads on.
  std::vector<Piece*> PiecesToRead();
  static std::vector<kv::Span> RestsOf(const std::vector<Piece*>& pieces);
  Task<SqlStatus> ReadRound();

  kv::Txn* const txn_;
  kv::ScanOptions options_;
  const ExecContext& context_;
  const bool reads_all_;
  const size_t width_;  // pieces that are read together
  std::deque<Piece> pieces_;
};

}  // namespace steno::sql

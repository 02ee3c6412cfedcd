// Pushdown: the part of a query that runs on the node that has the rows (ADR 15).
//
//   pages ─► filter ─┬─► the entries that pass, with only the wanted columns
//                    ├─► the same, but only the first `top.rows` in some order
//                    └─► partial aggregates by group
//
// Entries come back as the scan's rows, and the gateway sorts them again. Partial aggregates come
// back in ScanReply::computed. A node may always return plain rows instead, and does if the program
// fails, so errors are raised only by the gateway. Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/memory_pool.h"
#include "sql/exec/exec.h"

namespace steno::sql {

// Its expressions are portable (expr_codec.h), and refer to positions in `ordinals`.
struct ScanProgram {
  TablePtr table;
  uint32_t index_id = 0;
  std::vector<int> ordinals;  // -1: not read
  ExprPtr filter;             // null: none
  TopRows top;
  bool aggregates = false;
  ExprList groups;
  std::vector<AggregateCall> calls;  // without DISTINCT and ORDER BY

  std::vector<Type> ColumnTypes() const;
  // A partial aggregate's row has the groups, then the calls.
  std::vector<Type> PartialTypes() const;
};

std::string EncodeScanProgram(const ScanProgram& program);
std::optional<ScanProgram> DecodeScanProgram(std::string_view bytes);

// What a run has computed, apart from entries.
struct ScanSummary {
  int64_t rows_removed = 0;  // by the filter
  int64_t rows_passed = 0;
  std::vector<Row> partials;
};
// `width`: of a partial aggregate's row.
std::optional<ScanSummary> DecodeScanSummary(std::string_view computed, size_t width);

// Runs a program over some consecutive pages.
class ScanProgramRun {
 public:
  static std::unique_ptr<ScanProgramRun> Make(ScanProgram program);
  // Returns null if the bytes are no program that this node knows.
  static std::unique_ptr<ScanProgramRun> Decode(std::string_view bytes);
  virtual ~ScanProgramRun() = default;

  virtual SqlStatus Add(const kv::ScanReply& page) = 0;
  // False if it only drops columns, which is not worth a copy within one node.
  virtual bool drops_rows() const = 0;
  // Returns the size of the output so far.
  virtual int64_t bytes() const = 0;
  // Call it once. Replaces `*entries` if the program returns any.
  virtual SqlResult<ScanSummary> Finish(kv::ScanReply* entries) = 0;

  // The same outside of a statement. They return false after any failure, also if `memory` is used
  // up or `is_late` returns true; the run is then of no further use.
  bool TryAdd(const kv::ScanReply& page, MemoryPool* memory, std::function<bool()> is_late);
  bool TryFinish(MemoryPool* memory, kv::ScanReply* reply);

 protected:
  explicit ScanProgramRun(TextRules rules) : rules_(rules) {}

 private:
  const TextRules rules_;
};

}  // namespace steno::sql

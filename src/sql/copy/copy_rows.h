// The options of COPY, and the way of rows between its lines and tables.
#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <vector>

#include "sql/copy/rejected_rows.h"
#include "sql/exec/copy_binary.h"
#include "sql/exec/copy_text.h"
#include "sql/exec/exec.h"
#include "sql/expr/eval.h"
#include "sql/optimizer/planner.h"
#include "sql/parser/ast.h"
#include "sql/results/result_sink.h"
#include "sql/types/batch.h"

namespace steno::sql {

// The format that the options ask for; 22023, 42601, 0A000.
SqlResult<CopyFormat> CopyFormatOf(const ast::CopyStatement& copy);
// Completes it with what options say of single columns: `names` are those that are copied. 42P10.
SqlStatus PlaceForced(const ast::CopyStatement& copy, const std::vector<std::string>& names,
                      CopyFormat* format);

// COPY FROM: full rows of the table out of the bytes that the client sends. The pointers
// outlive it.
class CopyRowReader {
 public:
  CopyRowReader(const PlannedCopy* plan, CopyFormat format, RejectedRows* rejected,
                EvalContext* eval);

  void Feed(std::string_view bytes);
  void Finish();
  // WHERE, over rows of the table; null: all are wanted.
  void set_condition(ExprPtr condition) { condition_ = std::move(condition); }
  // Appends the next row to `rows`, without the defaults, unless it is rejected. False: more bytes
  // are needed, or the end. Errors name the line.
  SqlResult<bool> Next(std::vector<Row>* rows);
  // What the defaults of a row wait for; and their values, for all of `rows`.
  const Awaited& awaited() const { return awaited_; }
  SqlStatus SetDefaults(std::span<Row> rows) const;
  // Leaves out what WHERE does not want. Each row passes SetDefaults and then Filter, in order.
  SqlStatus Filter(std::vector<Row>* rows);
  // What it was fed, and the rows that it has left out.
  int64_t bytes() const { return bytes_; }
  int64_t excluded() const { return excluded_; }

 private:
  SqlStatus CheckHeader() const;
  // Returns false if the row is skipped.
  SqlResult<bool> TakeFields(Row* row);
  SqlError AtLine(SqlError error, const std::string& column = {},
                  std::string_view value = {}) const;

  const PlannedCopy& plan_;
  const TableDescriptor& table_;
  const CopyFormat format_;
  bool header_;  // it is still to come
  ExprPtr condition_;
  Awaited awaited_;
  // CopyParser::defaulted of the rows that Filter has not seen, if the format has a marker.
  std::deque<std::vector<size_t>> defaulted_;
  RejectedRows& rejected_;
  EvalContext* const eval_;
  const TextEncoding* const encoding_;  // of the lines; null: they are not converted
  std::string undecoded_;               // the start of a character whose end is in the next message
  SqlStatus decoded_;                   // an error waits until the lines before it have been read
  CopyParser parser_;
  CopyBinaryParser binary_;
  CopyFields fields_;
  int64_t bytes_ = 0;
  int64_t excluded_ = 0;
};

// COPY TO: rows as lines. `format` outlives it.
class CopyRowWriter {
 public:
  CopyRowWriter(const CopyFormat* format, const FormatSettings& settings);

  // The line of the columns' names, if the format has one.
  SqlStatus AppendHeader(const std::vector<std::string>& names, CopyRows* out) const;
  // One row of the batch. 54000 where it is too long.
  SqlStatus Append(const Batch& batch, size_t row, const FormatSettings& settings, CopyRows* out);
  // What comes behind the last row.
  void AppendTrailer(CopyRows* out) const;

 private:
  SqlStatus AppendLine(const CopyFormat& format, const CopyFields& fields, CopyRows* out) const;

  const CopyFormat& format_;
  const TextEncoding* const encoding_;  // of the lines; null: they are not converted
  CopyFields fields_;                   // of the last row: for their memory
};

}  // namespace steno::sql

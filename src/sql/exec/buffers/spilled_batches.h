// SpilledBatches: batches on disk, to be read in any order; and Partitions, which deals rows out to
// several of them by the hash of their keys, so that rows with equal keys stay together and each
// part fits into memory. Internal to this directory. Thread-compatible.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "sql/exec/exec.h"
#include "sql/types/spill/spill_codec.h"

namespace steno::sql {

class SpilledBatches {
 public:
  // `node`: who spills, for EXPLAIN ANALYZE. `beside`: shares its file, and has batches; null: it
  // gets one of its own. REQUIRES: the context has a space for it.
  SpilledBatches(const PhysicalNode& node, ExecContext* context,
                 const SpilledBatches* beside = nullptr)
      : node_(node), context_(*context), file_(beside == nullptr ? nullptr : beside->file_) {}

  SqlStatus Add(const Batch& batch);
  size_t size() const { return blocks_.size(); }
  SqlResult<Batch> Read(size_t index) const;

 private:
  const PhysicalNode& node_;
  ExecContext& context_;
  std::shared_ptr<BlockFile> file_;  // null: there is none yet
  std::vector<Type> types_;
  std::vector<BlockFile::Block> blocks_;
};

// Rows that come from an operator's input, or from disk.
class RowsToRead {
 public:
  // `input` outlives it.
  explicit RowsToRead(Cursor* input) : input_(input) {}
  // Null: there are none.
  explicit RowsToRead(std::unique_ptr<SpilledBatches> spilled) : spilled_(std::move(spilled)) {}

  Task<SqlResult<bool>> Next(Batch* out);
  // REQUIRES: they come from disk.
  void Rewind() { next_ = 0; }

 private:
  Cursor* input_ = nullptr;
  std::unique_ptr<SpilledBatches> spilled_;
  size_t next_ = 0;
};

class Partitions {
 public:
  static constexpr size_t kCount = 16;
  // How often a part can be dealt out again. What does not fit even then has equal keys.
  static constexpr int kLevelsMax = 6;

  // `level`: how often the rows were dealt out before.
  Partitions(int level, const std::vector<Type>& types, const PhysicalNode& node,
             ExecContext* context);

  SqlStatus Add(const Batch& batch, size_t row, size_t hash);
  SqlStatus Add(std::span<const Datum> row, size_t hash);
  // Ends the parts; null: it has no rows.
  SqlResult<std::vector<std::unique_ptr<SpilledBatches>>> Finish();

 private:
  struct Part {
    std::unique_ptr<SpilledBatches> spilled;
    Batch pending;
    int64_t pending_bytes = 0;
  };
  Part& PartOf(size_t hash);
  SqlStatus AddedTo(Part* part, int64_t bytes);
  SqlStatus Flush(Part* part);

  const int level_;
  const PhysicalNode& node_;
  ExecContext* const context_;
  std::array<Part, kCount> parts_;
};

}  // namespace steno::sql

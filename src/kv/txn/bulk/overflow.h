// Overflow: writes of a transaction that have no place in memory any more, in a file.
//
//   Add ─► a run: writes by key, newer than those of the runs before it
//            in the file: blocks of kBlockBytes
//            in memory: where each block begins, and a filter of the keys
//   Find ◄── the newest run that has the key           Reader ◄── all runs at once, by key
//
// A run belongs to the savepoint after which its writes were made, and goes when that is rolled
// back to. Its bytes stay in the file, which goes with the transaction. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/messages.h"
#include "kv/api/txn.h"

namespace steno::txn {

// A file that is gone when it is destroyed. Thread-compatible.
class OverflowFile {
 public:
  virtual ~OverflowFile() = default;
  // Adds to its end. kDiskFull: there is no place for it.
  virtual kv::KvResult<bool> Append(std::string_view bytes) = 0;
  virtual kv::KvResult<std::string> Read(uint64_t offset, size_t bytes) const = 0;
};

// Thread-safe.
class OverflowSpace {
 public:
  virtual ~OverflowSpace() = default;
  virtual kv::KvResult<std::unique_ptr<OverflowFile>> NewFile() = 0;
};

class Overflow {
 public:
  static constexpr size_t kBlockBytes = 64 << 10;

  explicit Overflow(std::unique_ptr<OverflowFile> file);
  ~Overflow();

  struct WriteView {
    kv::KeyView key;
    const std::optional<std::string>* value;  // none: delete
  };
  // `writes`: by key, each key once. REQUIRES: savepoints ascend from run to run.
  kv::KvResult<bool> Add(kv::SavepointToken savepoint, const std::vector<WriteView>& writes);
  // What was written after the savepoint goes.
  void RollBackTo(kv::SavepointToken savepoint);
  // The same belongs to an earlier savepoint from now on.
  void Release(kv::SavepointToken savepoint, kv::SavepointToken earlier);

  bool empty() const { return runs_.empty(); }
  int64_t bytes() const { return static_cast<int64_t>(size_); }
  int64_t memory_bytes() const;

  // The newest write of the key, before the savepoint `snapshot` if set. False: there is none.
  kv::KvResult<bool> Find(kv::KeyView key, std::optional<std::string>* value,
                          kv::SavepointToken snapshot = 0) const;
  // Where it has writes: around all keys of each index, with short bounds; other keys by
  // themselves. By key.
  std::vector<kv::Span> Spans() const;

  class Reader;

 private:
  class Filter;
  struct Block {
    kv::Key first;
    uint64_t offset = 0;
    size_t bytes = 0;
  };
  struct Run;

  // Returns how many runs were written before the savepoint; all if it is 0.
  size_t RunsBefore(kv::SavepointToken snapshot) const;
  kv::KvResult<std::vector<kv::Write>> ReadBlock(const Run& run, size_t block) const;
  // The last block that may hold the key, or what is behind it.
  static size_t BlockOf(const Run& run, kv::KeyView key);

  const std::unique_ptr<OverflowFile> file_;
  uint64_t size_ = 0;  // of the file
  std::vector<std::unique_ptr<const Run>> runs_;
  std::vector<kv::SavepointToken> savepoints_;  // one a run
  // The block that Find has looked at last.
  mutable const Run* found_in_ = nullptr;
  mutable size_t found_block_ = 0;
  mutable std::vector<kv::Write> found_;
};

// The newest write of each key of a span, by key, or from the last to the first.
class Overflow::Reader {
 public:
  // `overflow` outlives it, and does not change. `snapshot`: as in Find.
  Reader(const Overflow* overflow, kv::Span span, bool reverse = false,
         kv::SavepointToken snapshot = 0);
  ~Reader();
  // False: there are no more.
  kv::KvResult<bool> Next(kv::Write* write);

 private:
  struct Cursor;
  kv::KvResult<bool> Start();
  // Whether the cursor has a write.
  kv::KvResult<bool> Seek(Cursor* cursor) const;
  kv::KvResult<bool> Advance(Cursor* cursor) const;
  bool Before(const Cursor& a, const Cursor& b) const;

  const Overflow& overflow_;
  const kv::Span span_;
  const bool reverse_;
  const size_t runs_;  // it reads the first so many
  bool started_ = false;
  std::vector<std::unique_ptr<Cursor>> cursors_;  // a heap: the next write is that of the first
};

}  // namespace steno::txn

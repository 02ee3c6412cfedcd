// The storage engine's seam: an ordered map per column family, read through iterators and
// snapshots, written in atomic batches. RocksEngine is the implementation, on disk or in memory.
//
// The engine keeps no write-ahead log. Write() puts a batch into memory; it becomes durable with
// the next flush, for all column families at one moment. What happened between the last flush and a
// crash is replayed from the Raft log, so the log may only be cut below what GetFlushed() shows as
// applied.
//
// Thread-safe: readers and writers may run concurrently. An Iterator belongs to one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "kv/hlc/timestamp.h"
#include "kv/storage/write_batch.h"

namespace steno::storage {

// An engine keeps the first and the last key of each file in memory, several times. For longer keys
// than this, that memory is limited: see Engine::TakesLongKeys.
inline constexpr size_t kPlainKeyBytesMax = 8 << 10;

struct IterOptions {
  // Bounds of what the iterator sees, in the keys of the column family: [lower, upper). Empty:
  // open.
  std::string lower;
  std::string upper;
  // Cf::kData only: the caller seeks to, and reads, versions of one user key per Seek. The iterator
  // may then answer from the filters that there is none, and is exhausted behind that key.
  bool single_key = false;
  // The iterator fails with NotCachedError() instead of reading a file.
  bool cached_only = false;
  // Cf::kData only: the iterator may skip files that have no version above this time. It then shows
  // every newer version, but also some that were deleted, and not all older ones.
  hlc::Timestamp newer_than = {};
};

inline absl::Status NotCachedError() {
  return absl::UnavailableError("not cached");
}

// A position in one column family, over the state at the time the iterator was made.
class Iterator {
 public:
  virtual ~Iterator() = default;
  // False at either end, and after an error: check status() where it matters.
  virtual bool Valid() const = 0;
  // Moves to the first key >= `key`.
  virtual void Seek(std::string_view key) = 0;
  // Moves to the last key <= `key`. REQUIRES: not single_key.
  virtual void SeekForPrev(std::string_view key) = 0;
  // REQUIRES: Valid().
  virtual void Next() = 0;
  virtual void Prev() = 0;
  // Views are good until the iterator moves. REQUIRES: Valid().
  virtual std::string_view key() const = 0;
  virtual std::string_view value() const = 0;
  virtual absl::Status status() const = 0;
};

class Reader {
 public:
  virtual ~Reader() = default;
  virtual absl::StatusOr<std::optional<std::string>> Get(Cf cf, std::string_view key) const = 0;
  virtual std::unique_ptr<Iterator> NewIterator(Cf cf, IterOptions options) const = 0;
};

// A reader whose iterators never wait for the disk.
class CachedOnlyReader final : public Reader {
 public:
  explicit CachedOnlyReader(const Reader* reader) : reader_(reader) {}
  absl::StatusOr<std::optional<std::string>> Get(Cf cf, std::string_view key) const override {
    return reader_->Get(cf, key);
  }
  std::unique_ptr<Iterator> NewIterator(Cf cf, IterOptions options) const override {
    options.cached_only = true;
    return reader_->NewIterator(cf, std::move(options));
  }

 private:
  const Reader* const reader_;
};

// Keys [start, end) of one column family; an empty end is the end of the column family.
struct EngineSpan {
  Cf cf = Cf::kLocal;
  std::string start;
  std::string end;
};

// Replaces the content of some spans by that of a snapshot; see snapshot.h for the sending half.
//
// Chunks are staged in files beside the data, where no reader sees them. Commit() swaps them in, in
// one atomic and durable step: afterwards the spans hold exactly what the chunks held. An ingester
// that is dropped, or left behind by a crash, changes nothing.
class SnapshotIngester {
 public:
  virtual ~SnapshotIngester() = default;
  // Takes the next chunk of SnapshotExporter, in order. InvalidArgument for a damaged, repeated,
  // missing or foreign one; the ingester is then of no further use.
  virtual absl::Status Add(std::string_view chunk) = 0;
  // FailedPrecondition unless the last chunk was added.
  virtual absl::Status Commit() = 0;
};

// Makes an SST: entries of Cf::kData in the form in which the engine keeps them on disk. It is made
// once, travels, and every engine takes it in as it is (Engine::Ingest).
class SstWriter {
 public:
  virtual ~SstWriter() = default;
  // REQUIRES: `key` comes behind all that were added.
  virtual absl::Status Add(std::string_view key, std::string_view value) = 0;
  // The SST's bytes. REQUIRES: something was added. Not to be called again.
  virtual absl::StatusOr<std::string> Finish() = 0;
};

class Engine : public Reader {
 public:
  // The state now, unchanged by later writes. Must not outlive the engine.
  virtual std::unique_ptr<Reader> NewSnapshot() const = 0;
  // Applies the batch atomically: visible at once, durable with the next flush.
  virtual absl::Status Write(WriteBatch batch) = 0;
  // Whether flushes or compactions are so far behind that Write() may block. Never waits for I/O.
  virtual bool HasBacklog() const = 0;
  // Whether Write() may block, for a backlog or an ingestion. A thread that must not wait for the
  // disk asks this first.
  virtual bool MayStall() const = 0;
  // False while the long keys that its files keep in memory have used up their share. Write() takes
  // more all the same, as a replica must apply what is committed.
  virtual bool TakesLongKeys() const = 0;
  // Whether recent reads of files have taken longer than handing them to another thread would.
  virtual bool ReadsAreSlow() const { return false; }
  // Flushes and compactions slow down while `is_busy` returns true, unless they are falling behind.
  // It is called on their threads until it is replaced. Empty: they run at full speed.
  virtual void YieldWhile(std::function<bool()> /*is_busy*/) {}
  // Makes everything written before durable.
  virtual absl::Status Flush() = 0;
  // Like Get, but sees only what is durable: what would be found after a crash now.
  virtual absl::StatusOr<std::optional<std::string>> GetFlushed(Cf cf,
                                                                std::string_view key) const = 0;
  virtual std::unique_ptr<SstWriter> NewSst() const = 0;
  // Takes an SST in, usually durably at once: after a crash it may be there without what was
  // written before it. Its entries replace those under the same keys, so that to take it in again
  // changes nothing. It waits for the disk. The entries are written as by Write() if compactions
  // are behind, or if the engine's own files are corrupt, which shows in ReadError().
  virtual absl::Status Ingest(std::string_view sst) = 0;
  // `spans` must not overlap. See SnapshotIngester.
  virtual absl::StatusOr<std::unique_ptr<SnapshotIngester>> NewIngester(
      std::span<const EngineSpan> spans) = 0;
  // About what the keys of the span take. Where very many are in memory alone it is a guess, which
  // may be a small part of the truth, or many times as much, and stays so until they are flushed.
  virtual uint64_t ApproximateBytes(const EngineSpan& span) const = 0;
  // The same, with those in memory counted one by one: some tens of milliseconds at most.
  virtual uint64_t CountBytes(const EngineSpan& span) const = 0;
  // What all keys take that are in memory alone, at most.
  virtual uint64_t UnflushedBytes() const = 0;
  // The first read that failed, of anybody's: what it needed may be lost. Never waits.
  virtual absl::Status ReadError() const = 0;
  // Reads everything. OK: nothing is lost, and ReadError() is forgotten, as what caused it passed.
  virtual absl::Status VerifyChecksums() = 0;
  // Gives back the disk space that deleted keys of the span still take, and frees scans from going
  // past them. It may take minutes.
  virtual absl::Status Reclaim(const EngineSpan& span) = 0;
};

}  // namespace steno::storage

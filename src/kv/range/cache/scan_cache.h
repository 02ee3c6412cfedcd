// ScanCache: the newest versions of spans that were scanned lately, row after row as a reply holds
// them. To read on from row to row in the engine costs thirty times as much.
//
//   ScanRequest ─► known up to here? ─yes─► copied ──────────────────┐
//                        │no                                         ▼
//                        └─► the engine, up to what is known ─► kept ─► the page
//   applied command ─► OnApplied: the row changes in its place
//
// Pages of some hundred rows cover the key space in part, and never overlap. Of each key they have
// the newest version, or nothing where it is deleted; who reads at a time before that has to ask
// the engine for that page.
//
// Exact for whoever holds a latch of what is scanned, as NewestVersions is. Thread-compatible.
#pragma once

#include <cstddef>
#include <list>
#include <memory>
#include <string>
#include <string_view>

#include "absl/container/btree_map.h"
#include "absl/status/statusor.h"
#include "kv/api/messages.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/cache/newest_versions.h"
#include "kv/storage/engine.h"
#include "kv/storage/write_batch.h"

namespace steno::range {

class ScanCache final : private VersionMemory::User {
 public:
  static constexpr size_t kPageRows = 256;

  // `memory` outlives it; null: it has NewestVersions::kBytesMax for itself.
  explicit ScanCache(VersionMemory* memory = nullptr);
  ~ScanCache() override;
  ScanCache(const ScanCache&) = delete;

  // What mvcc::Scan gives; but a page may have a `resume` where nothing comes behind it.
  absl::StatusOr<mvcc::ScanResult> Scan(const storage::Reader& reader, const kv::Span& span,
                                        const mvcc::ScanOptions& options);
  // Before or after the command is written, but in the order of the log.
  void OnApplied(const storage::WriteBatch& command);
  // Anything may have been written there.
  void Forget(const kv::Span& span);
  void Clear();

  size_t bytes() const override { return bytes_; }

 private:
  struct Page {
    kv::Key start;
    kv::Key end;
    kv::ScanReply content;  // rows by ascending keys; its arena may have holes
    size_t live_bytes = 0;  // of the arena
    kv::Timestamp deleted;  // nothing was deleted there after that
    size_t charged = 0;     // to the memory
    bool used = false;      // since it was considered for leaving last
    size_t FirstFrom(kv::KeyView key) const;
    void Append(kv::KeyView key, std::string_view value, kv::Timestamp version);
    // False: what is newest now cannot be told.
    bool Apply(const storage::WriteBatch::Op& op);
    void Set(size_t row, std::string_view value, kv::Timestamp version);
    void Insert(size_t row, kv::KeyView key, std::string_view value, kv::Timestamp version);
    void FillHoles();
  };
  using Pages = std::list<Page>;
  class Limits;
  enum class Taken { kAll, kUpToLimit, kUpToNewer };

  // The page that has the first key of `rest`, or in reverse the last; null: it is not known.
  Page* Find(const kv::Span& rest, bool reverse);
  // The part of `rest` that comes first and of which nothing is known. REQUIRES: Find() is null.
  kv::Span Unknown(const kv::Span& rest, bool reverse) const;
  // Adds the page's rows in *rest, and takes them off that.
  static Taken Take(const Page& page, const mvcc::ScanOptions& options, kv::Span* rest,
                    kv::ScanReply* reply);
  // For the known pages of `rest`, in the reply.
  void MakeRoomFor(const kv::Span& rest, const Limits& limits, kv::ScanReply* reply) const;
  // Rows as a scan of the whole span gave them.
  void Keep(const kv::Span& span, const kv::ScanReply& rows, bool reverse, kv::Timestamp deleted);
  void Add(Page page);
  void Halve(Page* page);
  void Charge(Page* page);
  void Release(Page* page);
  void Erase(Pages::iterator page);
  void DropOne() override;

  const std::unique_ptr<VersionMemory> own_memory_;
  VersionMemory* const memory_;
  Pages pages_;  // the next to be considered for leaving first
  // By their first keys, which the pages hold.
  absl::btree_map<std::string_view, Pages::iterator> by_start_;
  size_t bytes_ = 0;
};

// From the first to the last key of which the command writes versions.
kv::Span SpanOfVersions(const storage::WriteBatch& command);

}  // namespace steno::range

// NewestVersions: the newest versions of keys that were read lately. A transaction asks for most of
// its keys more than once (to read them, to lock them, to commit), and every statement brings
// guards for the same few descriptors; without it each would cost a seek in the engine.
//
//   Get, guard ──── Find ────► known? ──no──► the engine ──► Insert ──.
//                                ▲                                   │ the oldest that was not
//   applied command ─ OnApplied ─┴───────────────────────────────────' asked for again makes room
//
// It also knows of a few spans without any version: where a table grows at its end, each new key
// would else be looked for in vain.
//
// Exact for whoever holds a latch of the key: a command that writes it holds a write latch until it
// is applied here. What replaces state without commands (a snapshot) is followed by Clear(), and
// nothing outlives a restart. Thread-compatible.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/node_hash_map.h"
#include "kv/api/types.h"
#include "kv/range/cache/recent_writes.h"
#include "kv/storage/write_batch.h"

namespace steno::range {

// What the tables of several ranges may take together. Where it is used up each gives a little in
// turn, so those that nobody reads any more go. Thread-compatible, with the tables.
//
// Several of them, on different threads, may share a budget. Each evicts only its own entries, and
// only while it holds more than an equal share, so one may use what the others leave.
class VersionMemory {
 public:
  class User {
   public:
    virtual ~User() = default;
    virtual size_t bytes() const = 0;
    // Gives something back. REQUIRES: bytes() > 0.
    virtual void DropOne() = 0;
  };

  struct Budget {
    Budget(size_t max, size_t shares) : bytes_max(max), share_bytes(max / shares) {}

    const size_t bytes_max;
    const size_t share_bytes;
    std::atomic<size_t> bytes = 0;
  };

  explicit VersionMemory(std::shared_ptr<Budget> budget) : budget_(std::move(budget)) {}
  explicit VersionMemory(size_t bytes_max) : budget_(std::make_shared<Budget>(bytes_max, 1)) {}
  VersionMemory(const VersionMemory&) = delete;

  void Add(User* user) { users_.push_back(user); }
  void Remove(User* user) { std::erase(users_, user); }
  void Charge(size_t bytes) { bytes_ += bytes; }
  void Release(size_t bytes) { bytes_ -= bytes; }
  void MakeRoom();
  RecentWrites::Budget* recent_writes() { return &recent_writes_; }

 private:
  size_t BytesOfAll();

  const std::shared_ptr<Budget> budget_;
  RecentWrites::Budget recent_writes_{std::max(RecentWrites::kBytesMax, budget_->share_bytes / 8)};
  size_t bytes_ = 0;
  size_t reported_bytes_ = 0;  // to the budget
  std::vector<User*> users_;
  size_t next_ = 0;  // of users_: who gives something next
};

class NewestVersions final : private VersionMemory::User {
 public:
  // Keys and values count, with what the tables take beside them.
  static constexpr size_t kBytesMax = 32 << 20;
  // Longer values are left to the engine; their timestamps are kept.
  static constexpr size_t kValueBytesMax = 1 << 10;

  // `memory` outlives it; null: it has kBytesMax for itself.
  explicit NewestVersions(VersionMemory* memory = nullptr);
  ~NewestVersions() override;
  NewestVersions(const NewestVersions&) = delete;

  struct Newest {
    kv::Timestamp ts;  // empty: the key has no version
    bool live = false;
    std::optional<std::string> value;  // of a live one, where it is kept

    // `value`: nothing for a tombstone, or where there is no version.
    template <typename Bytes>
    static Newest Of(kv::Timestamp ts, const std::optional<Bytes>& value) {
      Newest newest{.ts = ts, .live = value.has_value(), .value = std::nullopt};
      if (newest.live && value->size() <= kValueBytesMax) newest.value.emplace(*value);
      return newest;
    }
    // Whether this is all that a read which sees the version asks for.
    bool Answers() const { return !live || value.has_value(); }
  };

  // What is known of a key, or null. Good until the next call.
  const Newest* Find(kv::KeyView key);
  void Insert(kv::KeyView key, Newest newest);
  // The key was looked for, and has no version. Whether it is close behind the last one of which
  // this was said, so that it is worth to find out up to where there is nothing. Or they are
  // numbered, with other columns behind the number: (7, 'b') after (6, 'x') after (5, 'a').
  // Sorted batches of random keys look the same, so it backs off while the spans answer nothing.
  bool GrowsAt(kv::KeyView key);
  // No key from `start` on has a version, up to `end`.
  void InsertEmpty(kv::KeyView start, kv::KeyView end);
  // Before or after the command is written, but in the order of the log.
  void OnApplied(const storage::WriteBatch& command);
  // Takes no time, however much is known.
  void Clear() {
    cleared_at_ = ++epoch_;
    removed_.clear();
    empty_.clear();
  }

  size_t bytes() const override { return bytes_; }

 private:
  struct Entry {
    Newest newest;
    uint64_t epoch = 0;  // when it was seen to be known last; 0: it is not
    bool used = false;   // since it was considered last
  };
  using Entries = absl::node_hash_map<kv::Key, Entry>;
  struct Empty {
    kv::Key start;
    kv::Key end;
    uint64_t used = 0;  // the greater the later
  };
  // Nothing that was known before `epoch` is known of its keys.
  struct Removed {
    kv::Span span;
    uint64_t epoch = 0;
  };
  static constexpr size_t kRemovedMax = 16;
  // Enough for commits that come in another order than their keys.
  static constexpr size_t kEmptyMax = 16;

  Entry* FindKnown(kv::KeyView key);
  Empty* FindEmpty(kv::KeyView key);
  // The key gets a version.
  void CutEmpty(kv::KeyView key);
  // All versions of the span's keys go.
  void Remove(kv::Span span);
  void Set(Entry* entry, Newest newest);
  bool IsKnown(kv::KeyView key, Entry* entry) const;
  void Charge(size_t bytes);
  void Release(size_t bytes);
  // Forgets the oldest that was not asked for again.
  void DropOne() override;

  const std::unique_ptr<VersionMemory> own_memory_;
  VersionMemory* const memory_;
  Entries entries_;
  std::deque<const Entries::value_type*> order_;  // the next to be considered for leaving first
  std::vector<Empty> empty_;                      // apart from each other
  uint64_t uses_of_empty_ = 0;
  uint64_t guesses_ = 0;  // of GrowsAt, since an empty span last answered for another key
  kv::Key last_absent_;
  bool counts_ = false;  // it is numbered, and follows the one before it
  // Counts what happens to more than one key.
  uint64_t epoch_ = 1;
  uint64_t cleared_at_ = 1;
  std::vector<Removed> removed_;  // since then
  size_t bytes_ = 0;
};

}  // namespace steno::range

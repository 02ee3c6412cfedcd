#include "sql/schema/index/entry_sorter.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/status_macros.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Sizes are in units, of 64 KiB by default, which is also a block on disk.
constexpr int64_t kUnitsPerSpillBuffer = 64;
constexpr int64_t kDefaultUnitBytes = 64 << 10;
constexpr int64_t kShortRunUnits = 2;
// The smallest that a range ingests as a file.
constexpr int64_t kChunkUnits = 16;
constexpr int64_t kLongRunUnits = 512;
// Other statements need the spill space too.
constexpr int64_t kFileUnitsMax = 8192;
// The last merge keeps a block of each in memory.
constexpr size_t kLongRunsMax = 64;
constexpr int kEntriesPerPace = 1024;

}  // namespace

// Reads some runs in key order, and leaves them as they are.
class EntrySorter::Merger {
 public:
  // The runs and the file outlive it.
  explicit Merger(const SpillFile* file) : file_(file) {}

  SqlStatus Open(const std::vector<Run>& runs) {
    for (const Run& run : runs) {
      Position& position = positions_.emplace_back();
      position.run = &run;
      position.reader = kv::SortedRows::Reader(run.block);
      RETURN_IF_ERROR(Advance(&position));
    }
    return {};
  }

  bool done() const { return heap_.empty(); }
  // REQUIRES: !done(). The views last until Pop.
  kv::KeyView key() const { return heap_.front()->key; }
  std::string_view value() const { return heap_.front()->value; }
  SqlStatus Pop() {
    std::ranges::pop_heap(heap_, ComesLater);
    Position* const position = heap_.back();
    heap_.pop_back();
    return Advance(position);
  }

 private:
  struct Position {
    const Run* run = nullptr;
    size_t next_extent = 0;
    std::string block;
    kv::SortedRows::Reader reader{std::string_view()};
    kv::KeyView key;
    std::string_view value;
  };

  static bool ComesLater(const Position* a, const Position* b) { return a->key > b->key; }

  // Puts the position on the heap with its next entry, if it has one.
  SqlStatus Advance(Position* position) {
    while (!position->reader.Next(&position->key, &position->value)) {
      if (!position->reader.rest().empty()) {
        return errors::DataCorrupted("a temporary file of an index build is corrupt");
      }
      if (position->next_extent == position->run->on_disk.size()) return {};
      const Run::Extent& extent = position->run->on_disk[position->next_extent++];
      ASSIGN_OR_RETURN(position->block, file_->Read(extent.offset, extent.bytes));
      position->reader = kv::SortedRows::Reader(position->block);
    }
    heap_.push_back(position);
    std::ranges::push_heap(heap_, ComesLater);
    return {};
  }

  const SpillFile* const file_;
  std::deque<Position> positions_;
  std::vector<Position*> heap_;
};

EntrySorter::EntrySorter(MemoryPool* memory, SpillSpace* spill, Pace pace)
    : spill_(spill),
      pace_(std::move(pace)),
      unit_bytes_(spill == nullptr
                      ? kDefaultUnitBytes
                      : std::max<int64_t>(spill->buffer_bytes() / kUnitsPerSpillBuffer, 1)),
      memory_(memory == nullptr ? kStatementMemoryBytesMax : memory->limit_bytes() / 4) {
  memory_.DrawOn(memory);
}

EntrySorter::~EntrySorter() = default;

void EntrySorter::Add(kv::KeyView key, std::string_view value) {
  unsorted_.Add(key, value);
  if (unsorted_.bytes() >= kShortRunUnits * unit_bytes_) EndShortRun();
}

void EntrySorter::EndShortRun() {
  if (unsorted_.empty()) return;
  short_bytes_ += unsorted_.bytes();
  std::optional<kv::Key> duplicate;
  short_runs_.emplace_back().block = unsorted_.Sort(&duplicate).bytes();
  has_duplicate_ = has_duplicate_ || duplicate.has_value();
}

Task<SqlResult<bool>> EntrySorter::MakeRoom() {
  if (has_duplicate_) co_return false;
  if (short_runs_.empty()) co_return true;
  // Beside the runs: the chunk that is being made, and the one on its way.
  const int64_t needed = short_bytes_ + (std::ssize(long_runs_) * unit_bytes_) +
                         (2 * std::min(kChunkUnits * unit_bytes_, short_bytes_));
  const bool fits = memory_.Charge(std::max<int64_t>(needed - memory_.used_bytes(), 0)).has_value();
  if (fits && short_bytes_ < kLongRunUnits * unit_bytes_) co_return true;
  co_return co_await Spill();
}

Task<SqlResult<bool>> EntrySorter::Spill() {
  if (spill_ == nullptr || long_runs_.size() == kLongRunsMax ||
      static_cast<int64_t>(file_bytes_) >= kFileUnitsMax * unit_bytes_) {
    co_return false;
  }
  // Without the disk the build only takes a shorter step, so no failure to write is an error.
  if (file_ == nullptr) {
    SqlResult<std::unique_ptr<SpillFile>> file = spill_->NewFile();
    if (!file.has_value()) co_return false;
    file_ = *std::move(file);
  }
  Run run;
  Merger merger(file_.get());
  CO_RETURN_IF_ERROR(merger.Open(short_runs_));
  while (!merger.done()) {
    CO_ASSIGN_OR_RETURN(const kv::SortedRows block, co_await Take(&merger, unit_bytes_));
    if (has_duplicate_ || !file_->Append(block.bytes()).has_value()) co_return false;
    run.on_disk.push_back({.offset = file_bytes_, .bytes = block.bytes().size()});
    file_bytes_ += block.bytes().size();
  }
  long_runs_.push_back(std::move(run));
  short_runs_.clear();
  short_bytes_ = 0;
  memory_.Release(memory_.used_bytes());
  co_return true;
}

Task<SqlResult<kv::SortedRows>> EntrySorter::Take(Merger* merger, int64_t bytes) {
  kv::SortedRows rows;
  while (!merger->done() && std::ssize(rows.bytes()) < bytes) {
    rows.Add(merger->key(), merger->value());
    CO_RETURN_IF_ERROR(merger->Pop());
    if (!merger->done() && merger->key() == rows.last()) {
      has_duplicate_ = true;
      co_return kv::SortedRows();
    }
    if (rows.count() % kEntriesPerPace == 1) CO_RETURN_IF_ERROR(co_await pace_());
  }
  co_return rows;
}

Task<SqlResult<kv::SortedRows>> EntrySorter::Next() {
  if (output_ == nullptr) {
    EndShortRun();
    output_ = std::make_unique<Merger>(file_.get());
    CO_RETURN_IF_ERROR(output_->Open(long_runs_));
    CO_RETURN_IF_ERROR(output_->Open(short_runs_));
  }
  if (has_duplicate_) co_return kv::SortedRows();
  co_return co_await Take(output_.get(), kChunkUnits * unit_bytes_);
}

}  // namespace steno::sql

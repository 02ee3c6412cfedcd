#include "kv/storage/rocks_span_compaction.h"

#include <rocksdb/comparator.h>
#include <rocksdb/metadata.h>
#include <rocksdb/system_clock.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace steno::storage {
namespace {

// The pause before a retry, while another compaction has a file that a step needs.
constexpr int kBusyFilePauseUs = 50'000;

// Each step merges one file into the next level that has files. A single compaction of all levels
// would include everything below a file of level 0, which is usually the whole store.
class SpanCompaction {
 public:
  SpanCompaction(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family, const rocksdb::Range& span)
      : db_(db), family_(family), span_(span), horizon_(db->GetLatestSequenceNumber()) {
    options_.compression = rocksdb::kDisableCompressionOption;  // that of the output level
    options_.output_file_size_limit = db->GetOptions(family).target_file_size_base;
  }

  rocksdb::Status Run(const std::function<void()>& on_compacted) {
    for (std::optional<Step> step = NextStep(); step.has_value(); step = NextStep()) {
      std::vector<std::string> outputs;
      rocksdb::Status status = db_->CompactFiles(options_, family_, {step->file}, step->to_level,
                                                 /*output_path_id=*/-1, &outputs);
      if (status.ok()) {
        // An output of an upper level can still move down with its tombstones.
        if (step->to_level + 1 < db_->NumberLevels(family_)) outputs.clear();
        for (const std::string& path : outputs) written_.insert(path.substr(path.rfind('/')));
        on_compacted();
      } else if (status.IsAborted()) {
        rocksdb::SystemClock::Default()->SleepForMicroseconds(kBusyFilePauseUs);
      } else if (!status.IsInvalidArgument() || NextStep() == step) {
        // InvalidArgument with another next step means that a compaction has just taken the file.
        return status;
      }
    }
    return rocksdb::Status::OK();
  }

 private:
  struct Step {
    std::string file;
    int to_level = 0;
    friend bool operator==(const Step&, const Step&) = default;
  };

  // Later writes do not count, so that the steps end although the span is written.
  bool HasOldKeys(const rocksdb::SstFileMetaData& file) const {
    const rocksdb::Comparator& order = *family_->GetComparator();
    return file.smallest_seqno <= horizon_ && order.Compare(file.largestkey, span_.start) >= 0 &&
           (span_.limit.empty() || order.Compare(file.smallestkey, span_.limit) <= 0);
  }

  std::optional<Step> NextStep() {
    rocksdb::ColumnFamilyMetaData tree;
    db_->GetColumnFamilyMetaData(family_, &tree);
    const auto last = tree.levels.end() - 1;
    const auto has_files = [](const rocksdb::LevelMetaData& one) { return !one.files.empty(); };
    for (auto level = tree.levels.begin(); level != last; ++level) {
      for (const rocksdb::SstFileMetaData& file : level->files) {
        if (HasOldKeys(file))
          return Step{file.name, std::find_if(level + 1, last, has_files)->level};
      }
    }
    // A file may have moved to the last level as it was, with its tombstones. A compaction there
    // sets the sequence numbers to zero, unless a snapshot is open.
    if (!newest_file_.has_value()) {
      newest_file_ = 0;
      for (const auto& file : last->files) newest_file_ = std::max(*newest_file_, file.file_number);
    }
    for (const rocksdb::SstFileMetaData& file : last->files) {
      if (file.largest_seqno > 0 && file.file_number <= *newest_file_ && HasOldKeys(file) &&
          !written_.contains(file.name)) {
        return Step{file.name, last->level};
      }
    }
    return std::nullopt;
  }

  rocksdb::DB* const db_;
  rocksdb::ColumnFamilyHandle* const family_;
  const rocksdb::Range span_;
  const rocksdb::SequenceNumber horizon_;
  rocksdb::CompactionOptions options_;
  std::set<std::string> written_;        // by steps into the last level
  std::optional<uint64_t> newest_file_;  // of the last level, when the steps reached it
};

}  // namespace

rocksdb::Status CompactSpan(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family,
                            const rocksdb::Range& span, const std::function<void()>& on_compacted) {
  return SpanCompaction(db, family, span).Run(on_compacted);
}

}  // namespace steno::storage

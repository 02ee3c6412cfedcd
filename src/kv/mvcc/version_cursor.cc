#include "kv/mvcc/version_cursor.h"

#include <utility>

#include "base/check.h"
#include "kv/storage/mvcc_key.h"

namespace steno::mvcc {

using hlc::Timestamp;

storage::IterOptions BoundsOf(const kv::Span& span) {
  storage::IterOptions options;
  options.lower = storage::MvccBound(span.start);
  // The key right behind a key is the key and a zero byte.
  options.upper = storage::MvccBound(span.point() ? span.start + '\0' : span.end);
  return options;
}

VersionCursor::VersionCursor(const storage::Reader& reader, const kv::Span& span,
                             Timestamp newer_than) {
  storage::IterOptions options = BoundsOf(span);
  options.newer_than = newer_than;
  iter_ = reader.NewIterator(storage::Cf::kData, std::move(options));
  iter_->Seek(storage::MvccBound(span.start));
  Load();
  EnterKey();
}

void VersionCursor::Load() {
  at_end_ = !iter_->Valid();
  on_version_ = false;
  if (at_end_) return;
  CHECK(storage::DecodeMvccKey(iter_->key(), &at_, &ts_));
  on_version_ = at_ == key_;
}

void VersionCursor::EnterKey() {
  valid_ = on_version_ = !at_end_;
  if (valid_) key_.assign(at_);
}

void VersionCursor::NextVersion() {
  iter_->Next();
  Load();
}

void VersionCursor::DescendTo(Timestamp ts) {
  for (int steps = 0; on_version_ && ts_ > ts; ++steps) {
    if (steps < kStepsBeforeSeek) {
      NextVersion();
      continue;
    }
    target_.clear();
    storage::AppendMvccKey(key_, ts, &target_);
    iter_->Seek(target_);
    Load();
  }
}

void VersionCursor::NextKey() {
  for (int steps = 0; on_version_; ++steps) {
    if (steps < kStepsBeforeSeek) {
      NextVersion();
      continue;
    }
    target_.assign(key_).push_back('\0');
    storage::AppendMvccKey("", Timestamp::Max(), &target_);
    iter_->Seek(target_);
    Load();
    break;
  }
  EnterKey();
}

void VersionCursor::SkipTo(kv::KeyView key) {
  if (valid_ && key_ < key) NextKey();
  if (!valid_ || key_ >= key) return;
  iter_->Seek(storage::MvccBound(key));
  Load();
  EnterKey();
}

}  // namespace steno::mvcc

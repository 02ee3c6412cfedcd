#include "sql/exec/key_set.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/checksum.h"
#include "base/status_macros.h"
#include "sql/types/spill_codec.h"
#include "sql/types/spill_policy.h"

namespace steno::sql {
namespace {

constexpr size_t kKeyPageBytes = 4 << 10;
constexpr int64_t kKeyOverheadBytes = 48;

// A Bloom filter whose bits for a key are all in one word. About 0.5 % of absent keys pass.
class KeyFilter {
 public:
  explicit KeyFilter(size_t keys) : words_((keys / kKeysPerWord) + 1) {}

  void Add(uint64_t hash) { words_[WordOf(hash)] |= BitsOf(hash); }
  bool MayHave(uint64_t hash) const { return (~words_[WordOf(hash)] & BitsOf(hash)) == 0; }

 private:
  static constexpr size_t kKeysPerWord = 4;

  size_t WordOf(uint64_t hash) const { return (hash >> 32) % words_.size(); }
  static uint64_t BitsOf(uint64_t hash) {
    uint64_t bits = 0;
    for (int i = 0; i < 5; ++i, hash >>= 6) bits |= uint64_t{1} << (hash % 64);
    return bits;
  }

  std::vector<uint64_t> words_;
};

struct KeyRun {
  struct Page {
    std::string first;
    BlockFile::Block place;
  };
  KeyFilter filter;
  std::string last;
  std::vector<Page> pages = {};
};

SqlResult<bool> PageHasKey(std::string_view page, std::string_view key) {
  ByteReader reader(page);
  while (!reader.empty()) {
    std::string_view stored;
    if (!reader.String(&stored)) return DamagedSpillFile();
    if (stored >= key) return stored == key;
  }
  return false;
}

}  // namespace

struct KeySet::Large {
  explicit Large(RowStorage storage) : policy(storage), file(storage.spill) {}

  SpillPolicy policy;
  BlockFile file;
  std::vector<KeyRun> runs;
};

KeySet::KeySet(RowStorage storage) : storage_(storage) {}
KeySet::~KeySet() = default;

SqlResult<bool> KeySet::Insert(std::string key) {
  ASSIGN_OR_RETURN(const bool is_spilled, IsSpilled(key));
  const int64_t bytes = std::ssize(key) + kKeyOverheadBytes;
  if (is_spilled || !recent_.insert(std::move(key)).second) return false;
  recent_bytes_ += bytes;
  RETURN_IF_ERROR(MakeRoom());
  return true;
}

SqlResult<bool> KeySet::Contains(const std::string& key) const {
  if (recent_.contains(key)) return true;
  return IsSpilled(key);
}

SqlStatus KeySet::MakeRoom() {
  const int64_t bytes_max = storage_.spill == nullptr ? INT64_MAX : storage_.spill->buffer_bytes();
  if (SpillPolicy::IsSmall(recent_bytes_, bytes_max)) return {};
  if (large_ == nullptr) large_ = std::make_unique<Large>(storage_);
  return large_->policy.Fit(recent_bytes_, bytes_max, [this] { return Spill(); });
}

SqlStatus KeySet::Spill() {
  KeyRun run{.filter = KeyFilter(recent_.size()), .last = *recent_.rbegin()};
  for (auto key = recent_.begin(); key != recent_.end();) {
    KeyRun::Page& page = run.pages.emplace_back();
    page.first = *key;
    ByteWriter writer;
    for (size_t bytes = 0; key != recent_.end() && bytes < kKeyPageBytes; ++key) {
      run.filter.Add(Checksum(*key));
      writer.String(*key);
      bytes += key->size();
    }
    ASSIGN_OR_RETURN(page.place, large_->file.Append(writer.Take()));
  }
  large_->runs.push_back(std::move(run));
  recent_.clear();
  recent_bytes_ = 0;
  return {};
}

SqlResult<bool> KeySet::IsSpilled(std::string_view key) const {
  if (large_ == nullptr || large_->runs.empty()) return false;
  const uint64_t hash = Checksum(key);
  for (const KeyRun& run : large_->runs) {
    if (key > run.last || key < run.pages.front().first || !run.filter.MayHave(hash)) continue;
    const auto after = std::ranges::upper_bound(run.pages, key, {}, &KeyRun::Page::first);
    ASSIGN_OR_RETURN(const std::string page, large_->file.Read(std::prev(after)->place));
    ASSIGN_OR_RETURN(const bool found, PageHasKey(page, key));
    if (found) return true;
  }
  return false;
}

}  // namespace steno::sql

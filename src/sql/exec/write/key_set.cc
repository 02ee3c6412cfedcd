#include "sql/exec/write/key_set.h"

#include <algorithm>
#include <optional>
#include <ranges>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/checksum.h"
#include "base/status_macros.h"
#include "sql/exec/buffers/key_filter.h"
#include "sql/types/spill/spill_codec.h"
#include "sql/types/spill/spill_policy.h"

namespace steno::sql {
namespace {

constexpr size_t kKeyPageBytes = 4 << 10;
constexpr int64_t kKeyOverheadBytes = 48;

struct KeyRun {
  struct Page {
    std::string first;
    BlockFile::Block place;
  };
  KeyFilter filter;
  std::string last;
  std::vector<Page> pages = {};
};

SqlResult<std::optional<uint8_t>> FindInPage(std::string_view page, std::string_view key) {
  ByteReader reader(page);
  while (!reader.empty()) {
    std::string_view stored;
    uint8_t tag = 0;
    if (!reader.String(&stored) || !reader.U8(&tag)) return DamagedSpillFile();
    if (stored == key) return std::optional(tag);
    if (stored > key) break;
  }
  return std::optional<uint8_t>();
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
  ASSIGN_OR_RETURN(const bool is_there, Contains(key));
  if (!is_there) RETURN_IF_ERROR(SetTag(std::move(key), 1));
  return !is_there;
}

SqlResult<bool> KeySet::Contains(const std::string& key) const {
  ASSIGN_OR_RETURN(const uint8_t tag, TagOf(key));
  return tag != 0;
}

SqlStatus KeySet::SetTag(std::string key, uint8_t tag) {
  recent_bytes_ += std::ssize(key) + kKeyOverheadBytes;
  // Keys mostly come in order.
  recent_.insert_or_assign(recent_.end(), std::move(key), tag);
  return MakeRoom();
}

SqlResult<uint8_t> KeySet::TagOf(const std::string& key) const {
  if (const auto found = recent_.find(key); found != recent_.end()) return found->second;
  return SpilledTagOf(key);
}

SqlStatus KeySet::MakeRoom() {
  const int64_t bytes_max = storage_.spill == nullptr ? INT64_MAX : storage_.spill->buffer_bytes();
  if (SpillPolicy::IsSmall(recent_bytes_, bytes_max)) return {};
  if (large_ == nullptr) large_ = std::make_unique<Large>(storage_);
  return large_->policy.Fit(recent_bytes_, bytes_max, [this] { return Spill(); });
}

SqlStatus KeySet::Spill() {
  KeyRun run{.filter = KeyFilter(recent_.size()), .last = recent_.rbegin()->first};
  for (auto key = recent_.begin(); key != recent_.end();) {
    KeyRun::Page& page = run.pages.emplace_back();
    page.first = key->first;
    ByteWriter writer;
    for (size_t bytes = 0; key != recent_.end() && bytes < kKeyPageBytes; ++key) {
      run.filter.Add(Checksum(key->first));
      writer.String(key->first);
      writer.U8(key->second);
      bytes += key->first.size();
    }
    ASSIGN_OR_RETURN(page.place, large_->file.Append(writer.Take()));
  }
  large_->runs.push_back(std::move(run));
  recent_.clear();
  recent_bytes_ = 0;
  return {};
}

SqlResult<uint8_t> KeySet::SpilledTagOf(std::string_view key) const {
  if (large_ == nullptr || large_->runs.empty()) return uint8_t{0};
  const uint64_t hash = Checksum(key);
  for (const KeyRun& run : std::views::reverse(large_->runs)) {
    if (key > run.last || key < run.pages.front().first || !run.filter.MayHave(hash)) continue;
    const auto after = std::ranges::upper_bound(run.pages, key, {}, &KeyRun::Page::first);
    ASSIGN_OR_RETURN(const std::string page, large_->file.Read(std::prev(after)->place));
    ASSIGN_OR_RETURN(const std::optional<uint8_t> tag, FindInPage(page, key));
    if (tag.has_value()) return *tag;
  }
  return uint8_t{0};
}

}  // namespace steno::sql

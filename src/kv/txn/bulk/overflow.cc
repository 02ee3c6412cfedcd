#include "kv/txn/bulk/overflow.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/bytes.h"
#include "base/checksum.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/txn/long_keys.h"

namespace steno::txn {
namespace {

using kv::Key;
using kv::KeyView;
using kv::KvResult;

// A lookup decodes all keys of a block.
constexpr size_t kBlockKeysMax = 256;

kv::Error Damaged() {
  return {.kind = kv::ErrorKind::kInternal, .message = "a temporary file is damaged"};
}

// What is written in one index is one span; it would take many to tell its keys apart.
KeyView Together(KeyView key) {
  return key.starts_with(kv::keys::kTablePrefix) ? kv::keys::IndexPrefixOf(key) : key;
}

// Requests, intents and the record all repeat the bounds. The spans of keys outside of tables stay
// exact, or they could overlap.
kv::Span SpanAround(KeyView first, KeyView last) {
  if (!first.starts_with(kv::keys::kTablePrefix)) return {Key(first), Key(last) + '\0'};
  return {ShortKeyAtOrBelow(first), ShortKeyAbove(last)};
}

}  // namespace

// Says of few keys that a run may have them where it has not.
class Overflow::Filter {
 public:
  explicit Filter(size_t keys) : bits_(keys * kBitsPerKey / 64 + 1) {}
  void Add(uint64_t hash) {
    for (int i = 0; i < kProbes; ++i) bits_[Place(hash, i) / 64] |= Mask(hash, i);
  }
  bool MayHold(uint64_t hash) const {
    for (int i = 0; i < kProbes; ++i) {
      if ((bits_[Place(hash, i) / 64] & Mask(hash, i)) == 0) return false;
    }
    return true;
  }
  size_t bytes() const { return bits_.size() * sizeof(uint64_t); }

 private:
  // A random key is looked for in hundreds of runs, and each false positive decodes a block.
  static constexpr size_t kBitsPerKey = 20;
  static constexpr int kProbes = 8;

  size_t Place(uint64_t hash, int probe) const {
    const uint64_t step = (hash >> 32) | 1;
    return (hash + static_cast<uint64_t>(probe) * step) % (bits_.size() * 64);
  }
  uint64_t Mask(uint64_t hash, int probe) const { return uint64_t{1} << (Place(hash, probe) % 64); }

  std::vector<uint64_t> bits_;
};

struct Overflow::Run {
  explicit Run(size_t keys) : filter(keys) {}
  std::vector<Block> blocks;
  std::vector<kv::Span> spans;
  Filter filter;
  // The first keys of the blocks, and the longest key for the block that a Reader holds.
  size_t key_bytes = 0;
};

Overflow::Overflow(std::unique_ptr<OverflowFile> file) : file_(std::move(file)) {}
Overflow::~Overflow() = default;

KvResult<bool> Overflow::Add(kv::SavepointToken savepoint, const std::vector<WriteView>& writes) {
  if (writes.empty()) return true;
  auto run = std::make_unique<Run>(writes.size());
  ByteWriter block;
  Key first(writes[0].key);
  const auto end_block = [&]() -> KvResult<bool> {
    const std::string bytes = std::exchange(block, ByteWriter()).Take();
    run->key_bytes += first.size();
    run->blocks.push_back({std::move(first), size_, bytes.size()});
    RETURN_IF_ERROR(file_->Append(bytes));
    size_ += bytes.size();
    return true;
  };
  size_t keys = 0;
  size_t longest = 0;
  KeyView span_first = writes[0].key;
  KeyView previous = span_first;
  for (const auto& [key, value] : writes) {
    if (++keys % kBlockKeysMax == 0 || block.size() >= kBlockBytes) {
      RETURN_IF_ERROR(end_block());
      first = Key(key);
    }
    run->filter.Add(Checksum(key));
    block.String(key);
    block.U8(value->has_value() ? 1 : 0);
    if (value->has_value()) block.String(**value);
    if (Together(span_first) != Together(key)) {
      run->spans.push_back(SpanAround(std::exchange(span_first, key), previous));
    }
    previous = key;
    longest = std::max(longest, key.size());
  }
  RETURN_IF_ERROR(end_block());
  run->spans.push_back(SpanAround(span_first, previous));
  run->key_bytes += longest;
  runs_.push_back(std::move(run));
  savepoints_.push_back(savepoint);
  return true;
}

void Overflow::RollBackTo(kv::SavepointToken savepoint) {
  while (!savepoints_.empty() && savepoints_.back() >= savepoint) {
    savepoints_.pop_back();
    runs_.pop_back();
  }
  found_in_ = nullptr;
}

void Overflow::Release(kv::SavepointToken savepoint, kv::SavepointToken earlier) {
  for (kv::SavepointToken& of : savepoints_) {
    if (of >= savepoint) of = earlier;
  }
}

int64_t Overflow::memory_bytes() const {
  size_t bytes = 0;
  for (const auto& run : runs_) {
    bytes += run->filter.bytes() + run->blocks.size() * sizeof(Block) + run->key_bytes;
  }
  return static_cast<int64_t>(bytes);
}

std::vector<kv::Span> Overflow::Spans() const {
  std::map<Key, kv::Span> all;
  for (const auto& run : runs_) {
    for (const kv::Span& span : run->spans) {
      const auto [it, is_new] = all.try_emplace(Key(Together(span.start)), span);
      if (is_new) continue;
      it->second.start = std::min(it->second.start, span.start);
      it->second.end = std::max(it->second.end, span.end);
    }
  }
  std::vector<kv::Span> spans;
  for (auto& [together, span] : all) spans.push_back(std::move(span));
  return spans;
}

KvResult<std::vector<kv::Write>> Overflow::ReadBlock(const Run& run, size_t block) const {
  const Block& at = run.blocks[block];
  ASSIGN_OR_RETURN(const std::string bytes, file_->Read(at.offset, at.bytes));
  std::vector<kv::Write> writes;
  ByteReader in(bytes);
  while (!in.empty()) {
    std::string_view key;
    std::string_view value;
    uint8_t has_value = 0;
    if (!in.String(&key) || !in.U8(&has_value)) return Damaged();
    if (has_value != 0 && !in.String(&value)) return Damaged();
    kv::Write& write = writes.emplace_back(kv::Write{Key(key), std::nullopt});
    if (has_value != 0) write.value.emplace(value);
  }
  if (writes.empty()) return Damaged();
  return writes;
}

size_t Overflow::BlockOf(const Run& run, KeyView key) {
  const auto behind = std::ranges::upper_bound(run.blocks, key, {}, &Block::first);
  return behind == run.blocks.begin() ? 0 : static_cast<size_t>(behind - run.blocks.begin()) - 1;
}

size_t Overflow::RunsBefore(kv::SavepointToken snapshot) const {
  if (snapshot == 0) return runs_.size();
  return static_cast<size_t>(std::ranges::lower_bound(savepoints_, snapshot) - savepoints_.begin());
}

KvResult<bool> Overflow::Find(KeyView key, std::optional<std::string>* value,
                              kv::SavepointToken snapshot) const {
  const uint64_t hash = Checksum(key);
  for (size_t i = RunsBefore(snapshot); i-- > 0;) {
    const Run& run = *runs_[i];
    const bool may_hold =
        key >= run.blocks[0].first && key < run.spans.back().end && run.filter.MayHold(hash);
    if (!may_hold) continue;
    const size_t block = BlockOf(run, key);
    if (found_in_ != &run || found_block_ != block) {
      found_in_ = nullptr;
      ASSIGN_OR_RETURN(found_, ReadBlock(run, block));
      found_in_ = &run;
      found_block_ = block;
    }
    const auto it = std::ranges::lower_bound(found_, key, {}, &kv::Write::key);
    if (it == found_.end() || it->key != key) continue;
    *value = it->value;
    return true;
  }
  return false;
}

struct Overflow::Reader::Cursor {
  const Run* run = nullptr;
  size_t age = 0;  // higher: newer
  size_t block = 0;
  std::vector<kv::Write> writes = {};
  size_t at = 0;
  const Key& key() const { return writes[at].key; }
};

Overflow::Reader::Reader(const Overflow* overflow, kv::Span span, bool reverse,
                         kv::SavepointToken snapshot)
    : overflow_(*overflow),
      span_(std::move(span)),
      reverse_(reverse),
      runs_(overflow->RunsBefore(snapshot)) {}
Overflow::Reader::~Reader() = default;

bool Overflow::Reader::Before(const Cursor& a, const Cursor& b) const {
  const int order = a.key().compare(b.key());
  if (order == 0) return a.age > b.age;
  return reverse_ ? order > 0 : order < 0;
}

KvResult<bool> Overflow::Reader::Seek(Cursor* cursor) const {
  const Run& run = *cursor->run;
  const auto overlaps = [this](const kv::Span& written) {
    return written.start < span_.end && span_.start < written.end;
  };
  // The spans may be wider than the keys.
  if (std::ranges::none_of(run.spans, overlaps) || span_.end <= run.blocks[0].first) return false;
  cursor->block = BlockOf(run, reverse_ ? span_.end : span_.start);
  // The end is exclusive.
  if (reverse_ && run.blocks[cursor->block].first == span_.end) --cursor->block;
  ASSIGN_OR_RETURN(cursor->writes, overflow_.ReadBlock(run, cursor->block));
  const auto place = std::ranges::lower_bound(cursor->writes, reverse_ ? span_.end : span_.start,
                                              {}, &kv::Write::key);
  cursor->at = static_cast<size_t>(place - cursor->writes.begin());
  if (reverse_) {
    --cursor->at;  // the block begins before the end
    return cursor->key() >= span_.start;
  }
  if (cursor->at < cursor->writes.size()) return cursor->key() < span_.end;
  --cursor->at;
  return Advance(cursor);
}

KvResult<bool> Overflow::Reader::Advance(Cursor* cursor) const {
  const bool ends = reverse_ ? cursor->at == 0 : cursor->at + 1 == cursor->writes.size();
  if (!ends) {
    cursor->at += reverse_ ? size_t(-1) : 1;
  } else {
    const size_t last = reverse_ ? 0 : cursor->run->blocks.size() - 1;
    if (cursor->block == last) return false;
    cursor->block += reverse_ ? size_t(-1) : 1;
    ASSIGN_OR_RETURN(cursor->writes, overflow_.ReadBlock(*cursor->run, cursor->block));
    cursor->at = reverse_ ? cursor->writes.size() - 1 : 0;
  }
  return span_.Contains(cursor->key());
}

KvResult<bool> Overflow::Reader::Start() {
  for (size_t i = 0; i < runs_; ++i) {
    auto cursor = std::make_unique<Cursor>(Cursor{.run = overflow_.runs_[i].get(), .age = i});
    ASSIGN_OR_RETURN(const bool has_one, Seek(cursor.get()));
    if (has_one) cursors_.push_back(std::move(cursor));
  }
  return true;
}

KvResult<bool> Overflow::Reader::Next(kv::Write* write) {
  const auto later = [this](const auto& a, const auto& b) { return Before(*b, *a); };
  if (!std::exchange(started_, true)) {
    RETURN_IF_ERROR(Start());
    std::ranges::make_heap(cursors_, later);
  }
  if (cursors_.empty()) return false;
  *write = cursors_.front()->writes[cursors_.front()->at];
  // Older writes of the same key are passed.
  while (!cursors_.empty() && cursors_.front()->key() == write->key) {
    std::ranges::pop_heap(cursors_, later);
    ASSIGN_OR_RETURN(const bool more, Advance(cursors_.back().get()));
    if (more) {
      std::ranges::push_heap(cursors_, later);
    } else {
      cursors_.pop_back();
    }
  }
  return true;
}

}  // namespace steno::txn

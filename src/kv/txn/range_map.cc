#include "kv/txn/range_map.h"

#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "kv/api/keys.h"

namespace steno::txn {

RangeMap::RangeMap(RangeEntry all) {
  pieces_.emplace(kv::Key(), Owner{all.range, all.generation});
  const kv::RangeId range = all.range;
  entries_.emplace(range, std::move(all));
}

RangeMap::Piece RangeMap::At(Pieces::const_iterator it) const {
  const auto next = std::next(it);
  return {it->second.range, it->first, next == pieces_.end() ? kv::KeyView() : next->first};
}

RangeMap::Piece RangeMap::Find(kv::KeyView key) const {
  if (has_one()) return At(pieces_.begin());
  return At(std::prev(pieces_.upper_bound(kv::Key(key))));
}

RangeMap::Piece RangeMap::FindBefore(kv::KeyView end) const {
  if (has_one()) return At(pieces_.begin());
  return At(std::prev(pieces_.lower_bound(kv::Key(end))));
}

RangeMap RangeMap::Around(absl::FunctionRef<void(Visit)> visit_keys) const {
  if (has_one()) return *this;
  RangeMap around;
  auto last = pieces_.end();
  visit_keys([&](kv::KeyView start, kv::KeyView end) {
    const bool known = last != pieces_.end() && At(last).Holds(start, end);
    if (known) return;
    auto it = std::prev(pieces_.upper_bound(kv::Key(start)));
    // What is behind a piece has to be told apart from it.
    for (bool more = true; more && it != pieces_.end(); ++it) {
      last = it;
      around.pieces_.emplace(it->first, it->second);
      const auto next = std::next(it);
      if (next != pieces_.end()) around.pieces_.emplace(next->first, next->second);
      more = !end.empty() && next != pieces_.end() && next->first < end;
    }
  });
  // Nobody asks for keys before the first.
  if (around.pieces_.empty()) return *this;
  around.pieces_.emplace(kv::Key(), pieces_.begin()->second);
  return around;
}

void RangeMap::Cut(const kv::Key& key) {
  const auto next = pieces_.lower_bound(key);
  if (next != pieces_.end() && next->first == key) return;
  const Owner owner = std::prev(next)->second;
  pieces_.emplace_hint(next, key, owner);
}

bool RangeMap::Learn(const kv::RangeInfo& info) {
  const kv::Key start = info.span.start <= kv::keys::kGlobalMin ? kv::Key() : info.span.start;
  const bool to_end = info.span.end >= kv::keys::kGlobalMax;
  if (!to_end && info.span.end <= start) return false;
  const Owner owner{info.id, info.generation};
  Cut(start);
  if (!to_end) Cut(info.span.end);
  bool told = false;
  auto it = pieces_.find(start);
  for (; it != pieces_.end() && (to_end || it->first < info.span.end); ++it) {
    if (it->second.generation > info.generation || it->second == owner) continue;
    // Two ranges of one generation have no key in common, unless one is a first guess.
    told = told || it->second.range != info.id;
    it->second = owner;
  }
  // Neighbours that belong to one another again, those around the span included.
  it = pieces_.find(start);
  if (it != pieces_.begin()) --it;
  while (std::next(it) != pieces_.end()) {
    const auto next = std::next(it);
    if (next->second == it->second) {
      const kv::Key first = it->first;
      pieces_.erase(next);
      it = pieces_.find(first);
      continue;
    }
    if (!to_end && it->first > info.span.end) break;
    ++it;
  }
  RangeEntry& entry = entries_[info.id];
  if (!entry.range.valid() || info.generation > entry.generation) {
    const kv::NodeId leaseholder = info.leaseholder.valid() ? info.leaseholder : entry.leaseholder;
    entry = {info.id, info.replicas, leaseholder, info.generation, info.non_voters};
  }
  return told;
}

RangeEntry* RangeMap::Entry(kv::RangeId range) {
  const auto it = entries_.find(range);
  return it == entries_.end() ? nullptr : &it->second;
}

std::string RangeMap::ToString() const {
  std::string out;
  for (auto it = pieces_.begin(); it != pieces_.end(); ++it) {
    const Piece piece = At(it);
    absl::StrAppend(&out, out.empty() ? "" : "; ", "r", piece.range.value(), " [",
                    kv::Printable(piece.start), ", ", kv::Printable(piece.end), ") g",
                    it->second.generation);
  }
  return out;
}

}  // namespace steno::txn

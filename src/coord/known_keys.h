// KnownKeys: all but the values of keys that were changed lately, so that the next change need not
// read them again. Right for as long as nobody else has changed any key: whoever uses it looks at
// the revisions first. Thread-compatible.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/string_view.h"
#include "coord/records.h"

namespace steno::coord {

class KnownKeys {
 public:
  // Null: nothing is known of it. A key that is known not to be there has revision 0.
  const KeyFacts* Find(std::string_view key) {
    const auto it = young_.find(absl::string_view(key.data(), key.size()));
    if (it != young_.end()) return &it->second;
    auto node = old_.extract(std::string(key));
    if (node.empty()) return nullptr;
    return &young_.insert(std::move(node)).position->second;
  }
  void Set(const std::string& key, const KeyFacts& facts) {
    if (key.size() > kKeyBytesMax) return;
    if (young_.size() >= kYoungMax) old_ = std::exchange(young_, {});
    young_[key] = facts;
  }
  void Clear() {
    young_.clear();
    old_.clear();
  }

 private:
  // What is not asked for while so many others are goes.
  static constexpr size_t kYoungMax = 1 << 15;
  static constexpr size_t kKeyBytesMax = 256;

  // What is known best is in `young_`; the same key may be in `old_`, too.
  absl::flat_hash_map<std::string, KeyFacts> young_;
  absl::flat_hash_map<std::string, KeyFacts> old_;
};

}  // namespace steno::coord

// Keeps long keys out of the indexes of SST files.
//
// The index and the filter of a file each have a separator key for every data block, and their top
// levels stay in memory. A long key fills a block by itself, so they would hold all such keys.
#pragma once

#include <rocksdb/flush_block_policy.h>

#include <memory>
#include <string>
#include <string_view>

namespace steno::storage {

// Replaces a long MVCC key `start` by a shorter one between it and `limit`, if there is one.
void ShortenLongSeparator(std::string* start, std::string_view limit);

// Replaces a long MVCC key, the last of its file, by a shorter one above it, if there is one.
void ShortenLongSuccessor(std::string* key);

// Ends blocks by size, but lets one grow while its end would need a long separator.
std::shared_ptr<rocksdb::FlushBlockPolicyFactory> NewLongKeyBlockPolicy();

}  // namespace steno::storage

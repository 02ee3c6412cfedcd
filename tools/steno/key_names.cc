#include "steno/key_names.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "absl/strings/ascii.h"
#include "kv/api/keys.h"
#include "kv/range/descriptor.h"
#include "sql/catalog/objects/tablespaces.h"
#include "steno/cluster_view.h"

namespace steno::tool {
namespace {

constexpr int64_t kNameKeysMsMax = 5000;

std::vector<kv::Key> BoundariesOf(const ClusterView& cluster) {
  std::set<kv::Key> keys;
  for (const NodeView& node : cluster.nodes) {
    if (!node.report.ok()) continue;
    for (const rpc::RangeReport& range : node.report->ranges) {
      const auto descriptor = range::RangeDescriptor::Decode(range.encoded_descriptor);
      if (descriptor.has_value()) keys.insert({descriptor->span.start, descriptor->span.end});
    }
  }
  return {keys.begin(), keys.end()};
}

bool HasCatalog(const NodeView& node) {
  return node.report.ok() &&
         std::ranges::count(node.report->ranges, uint64_t{1}, &rpc::RangeReport::range_id) > 0;
}

}  // namespace

KeyNames KeyNames::Ask(const ClusterView& cluster, const rpc::Certificates& certificates) {
  KeyNames known;
  std::vector<kv::Key> keys = BoundariesOf(cluster);
  std::erase_if(keys, [](const kv::Key& key) { return !key.starts_with(kv::keys::kTablePrefix); });
  std::map<kv::Key, kv::TablespaceId> records;
  for (const kv::TablespaceId id : health::TablespacesToName(cluster.Health())) {
    records[keys.emplace_back(kv::keys::Access(sql::kTablespaceKind, id))] = id;
  }
  for (const NodeView& node : cluster.nodes) {
    if (keys.empty() || !HasCatalog(node)) continue;
    const auto names = rpc::AdminClient(node.address, kNameKeysMsMax, certificates).NameKeys(keys);
    if (!names.ok() || names->size() != keys.size()) continue;
    for (size_t i = 0; i < keys.size(); ++i) {
      if (!(*names)[i].empty()) known.names_[keys[i]] = (*names)[i];
    }
    std::erase_if(keys, [&](const kv::Key& key) { return known.names_.contains(key); });
  }
  for (const auto& [key, id] : records) {
    if (known.names_.contains(key)) known.tablespaces_[id] = known.NameOf(key);
  }
  return known;
}

std::string KeyNames::NameOf(const kv::Key& key) const {
  if (key == kv::keys::kGlobalMin) return "/min";
  if (key == kv::keys::kGlobalMax) return "/max";
  const auto known = names_.find(key);
  if (known == names_.end()) return kv::keys::PrettyKey(key);
  // A value of a row must not begin a line of the output, or steer the terminal.
  std::string name = known->second;
  std::ranges::replace_if(name, &absl::ascii_iscntrl, ' ');
  return name;
}

std::string KeyNames::Describe(const kv::Span& span) const {
  return fmt::format("{} to {}",
                     span.start == kv::keys::kGlobalMin ? "the start" : NameOf(span.start),
                     span.end == kv::keys::kGlobalMax ? "the end" : NameOf(span.end));
}

std::string KeyNames::Describe(const rpc::RangeReport& range) const {
  std::string text = range.descriptor;
  const auto descriptor = range::RangeDescriptor::Decode(range.encoded_descriptor);
  if (!descriptor.has_value()) return text;
  // Scripts parse the rest of the line.
  const kv::Span& span = descriptor->span;
  const std::string bytes = span.ToString();
  const size_t at = text.find(bytes);
  if (at == std::string::npos) return text;
  return text.replace(at, bytes.size(),
                      fmt::format("[{}, {})", NameOf(span.start), NameOf(span.end)));
}

}  // namespace steno::tool

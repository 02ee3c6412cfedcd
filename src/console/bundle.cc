#include "console/bundle.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "absl/strings/ascii.h"

namespace steno::console {
namespace {

constexpr size_t kTarBlock = 512;

// Appends a file in the ustar format. REQUIRES: the name has less than 100 bytes.
void AppendToTar(const std::string& name, const std::string& contents, int64_t now_s,
                 std::string* tar) {
  std::string header(kTarBlock, '\0');
  const auto put = [&header](size_t offset, const std::string& text) {
    header.replace(offset, text.size(), text);
  };
  put(0, "steno-debug/" + name);
  put(100, "0000644");  // mode
  put(108, "0000000");  // owner
  put(116, "0000000");  // group
  put(124, fmt::format("{:011o}", contents.size()));
  put(136, fmt::format("{:011o}", now_s));
  put(148, "        ");  // the checksum counts as blanks
  put(156, "0");         // a regular file
  put(257, "ustar");
  put(263, "00");
  put(148, fmt::format("{:06o}", std::accumulate(header.begin(), header.end(), 0)) + '\0');
  *tar += header + contents;
  tar->append((kTarBlock - contents.size() % kTarBlock) % kTarBlock, '\0');
}

}  // namespace

std::vector<std::string> BundleTables() {
  return {"nodes", "node_problems", "settings", "metrics", "events", "range_states", "files"};
}

std::string MakeBundle(monitor::Tables tables, int64_t now_s) {
  // The rest of a DDL statement may have comments, or labels of an enum.
  for (monitor::TextRow& event : tables["events"]) {
    std::string& detail = event[3];
    if (event[2] == "ddl")
      detail.erase(std::ranges::find_if_not(detail, absl::ascii_isalpha), detail.end());
  }
  std::string tar;
  for (const std::string& name : BundleTables()) {
    if (name == "files") continue;
    std::string text =
        fmt::format("{}\n", fmt::join(monitor::FindTableSpec(name)->ColumnNames(), "\t"));
    for (const monitor::TextRow& row : tables[name])
      text += fmt::format("{}\n", fmt::join(row, "\t"));
    AppendToTar(name + ".tsv", text, now_s, &tar);
  }
  for (const monitor::TextRow& file : tables["files"]) {
    AppendToTar(fmt::format("node{:.10}/{:.32}", file[0], file[1]), file[2], now_s, &tar);
  }
  return tar.append(2 * kTarBlock, '\0');
}

}  // namespace steno::console

#include "base/time_zones.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <memory>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "absl/time/internal/cctz/include/cctz/zone_info_source.h"

namespace steno {
namespace {

namespace cctz = absl::time_internal::cctz;

void AddZoneFiles(const std::filesystem::path& directory, const std::string& prefix, int depth,
                  std::map<std::string, std::string>* names) {
  constexpr int kDepthMax = 4;  // symbolic links may form a cycle
  std::error_code error;
  for (std::filesystem::directory_iterator it(directory, error), end; !error && it != end;
       it.increment(error)) {
    const std::string name = prefix + it->path().filename().string();
    std::error_code unreadable;
    if (it->is_regular_file(unreadable)) {
      names->emplace(absl::AsciiStrToLower(name), name);
    } else if (depth < kDepthMax && it->is_directory(unreadable)) {
      AddZoneFiles(it->path(), name + "/", depth + 1, names);
    }
  }
}

struct ZoneIndex {
  std::map<std::string, std::string> names;  // by their spelling in lower case
  std::map<std::string, std::string> links;  // from a name without a file to its zone
};

// Some systems have no files for old names such as Asia/Calcutta, but still list them.
void AddZoneLinks(const std::filesystem::path& list, ZoneIndex* index) {
  std::ifstream file(list);
  for (std::string line; std::getline(file, line);) {
    if (!line.starts_with("L ")) continue;
    const std::vector<std::string> words = absl::StrSplit(line, ' ');
    if (words.size() != 3 || !index->names.contains(absl::AsciiStrToLower(words[1]))) continue;
    if (index->names.emplace(absl::AsciiStrToLower(words[2]), words[2]).second) {
      index->links.emplace(words[2], words[1]);
    }
  }
}

const ZoneIndex& AllZones() {
  static const auto* const all = [] {
    const char* const chosen = std::getenv("TZDIR");
    const std::filesystem::path directory =
        chosen != nullptr && *chosen != '\0' ? chosen : "/usr/share/zoneinfo";
    auto* const index = new ZoneIndex();
    AddZoneFiles(directory, "", 0, &index->names);
    AddZoneLinks(directory / "tzdata.zi", index);
    return index;
  }();
  return *all;
}

const std::map<std::string, std::string>& ZoneFiles() {
  return AllZones().names;
}

constexpr std::string_view kMoscowName = "abbreviation:MSK";

// A TZif file (RFC 8536) in memory.
class MemoryZoneFile final : public cctz::ZoneInfoSource {
 public:
  struct Transition {
    int64_t unix_seconds;
    int32_t east_seconds;
  };

  // The first offset also holds before its transition. `rule` holds after the last one.
  MemoryZoneFile(const std::vector<Transition>& transitions, std::string_view abbreviation,
                 std::string_view rule) {
    const auto count = static_cast<int64_t>(transitions.size());
    const auto letters = static_cast<int64_t>(abbreviation.size()) + 1;
    for (const int time_bytes : {4, 8}) {
      bytes_.append("TZif2").append(15 + 3 * 4, '\0');
      for (const int64_t number : {count, count, letters}) Append(number, 4);
      for (const Transition& one : transitions) Append(one.unix_seconds, time_bytes);
      for (int64_t type = 0; type < count; ++type) Append(type, 1);
      for (const Transition& one : transitions) {
        Append(one.east_seconds, 4);
        Append(0, 2);
      }
      bytes_.append(abbreviation).append(1, '\0');
    }
    bytes_.append("\n").append(rule).append("\n");
  }

  size_t Read(void* out, size_t size) override {
    size = std::min(size, bytes_.size() - read_);
    std::memcpy(out, bytes_.data() + read_, size);
    read_ += size;
    return size;
  }
  int Skip(size_t size) override {
    read_ += std::min(size, bytes_.size() - read_);
    return 0;
  }

 private:
  void Append(int64_t number, int size) {
    for (int i = size - 1; i >= 0; --i) bytes_ += static_cast<char>(number >> (8 * i));
  }

  std::string bytes_;
  size_t read_ = 0;
};

using ZoneFilePtr = std::unique_ptr<cctz::ZoneInfoSource>;

ZoneFilePtr OpenZoneFile(const std::string& name,
                         const std::function<ZoneFilePtr(const std::string&)>& from_disk) {
  using Transitions = std::vector<MemoryZoneFile::Transition>;
  constexpr int32_t kHour = 3600;
  if (name == kMoscowName) {
    return std::make_unique<MemoryZoneFile>(
        Transitions{{0, 3 * kHour}, {1301180400, 4 * kHour}, {1414274400, 3 * kHour}}, "MSK",
        "MSK-3");
  }
  const auto link = AllZones().links.find(name);
  return from_disk(link == AllZones().links.end() ? name : link->second);
}

std::optional<absl::TimeZone> LoadZone(const std::string& name) {
  absl::TimeZone zone;
  if (!absl::LoadTimeZone(name, &zone)) return std::nullopt;
  return zone;
}

}  // namespace

std::vector<std::string> TimeZoneNames() {
  std::vector<std::string> names;
  for (const auto& [lower, name] : ZoneFiles()) {
    const bool is_copy = name.starts_with("posix/") || name.starts_with("right/");
    if (!is_copy && LoadZone(name).has_value()) names.push_back(name);
  }
  std::ranges::sort(names);
  return names;
}

std::optional<absl::TimeZone> LoadNamedTimeZone(std::string_view name) {
  const auto found = ZoneFiles().find(absl::AsciiStrToLower(std::string(name)));
  return found == ZoneFiles().end() ? std::nullopt : LoadZone(found->second);
}

absl::TimeZone MoscowStandardTime() {
  return LoadZone(std::string(kMoscowName)).value();
}

}  // namespace steno

// Abseil's documented hook for other sources of zone data.
absl::time_internal::cctz_extension::ZoneInfoSourceFactory
    absl::time_internal::cctz_extension::zone_info_source_factory = steno::OpenZoneFile;

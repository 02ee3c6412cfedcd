#include "base/time_zones.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/synchronization/mutex.h"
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

// By their names in lower case.
const std::map<std::string, std::string>& ZoneFiles() {
  static const auto* const files = [] {
    const char* const directory = std::getenv("TZDIR");
    auto* const names = new std::map<std::string, std::string>();
    AddZoneFiles(directory != nullptr && *directory != '\0' ? directory : "/usr/share/zoneinfo", "",
                 0, names);
    return names;
  }();
  return *files;
}

constexpr std::string_view kRulePrefix = "posix-rule:";

// A TZif file (RFC 8536) in memory that consists of its footer, which is a POSIX rule.
class RuleZoneFile final : public cctz::ZoneInfoSource {
 public:
  explicit RuleZoneFile(std::string_view rule) {
    // A reader applies the footer after the last transition, so there is one, in 1901.
    for (const size_t time_bytes : {size_t{4}, size_t{8}}) {
      bytes_.append("TZif2").append(15, '\0');
      for (const int count : {0, 0, 0, 1, 1, 4})
        bytes_.append(3, '\0').append(1, static_cast<char>(count));
      bytes_.append(time_bytes - 4, '\xFF').append("\x80\0\0\0", 4).append(1, '\0');
      bytes_.append(6, '\0').append("UTC", 4);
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
  std::string bytes_;
  size_t read_ = 0;
};

using ZoneFilePtr = std::unique_ptr<cctz::ZoneInfoSource>;

ZoneFilePtr OpenZoneFile(const std::string& name,
                         const std::function<ZoneFilePtr(const std::string&)>& from_disk) {
  if (!name.starts_with(kRulePrefix)) return from_disk(name);
  return std::make_unique<RuleZoneFile>(std::string_view(name).substr(kRulePrefix.size()));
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

std::optional<absl::TimeZone> LoadPosixTimeZone(std::string_view rule) {
  constexpr size_t kRuleBytesMax = 64;
  constexpr size_t kRulesMax = 1000;
  if (rule.size() > kRuleBytesMax) return std::nullopt;
  const std::string name = std::string(kRulePrefix).append(rule);
  static absl::Mutex mu(absl::kConstInit);
  static auto* const seen = new std::set<std::string>();
  absl::MutexLock lock(&mu);
  if (seen->size() >= kRulesMax && !seen->contains(name)) return std::nullopt;
  seen->insert(name);
  return LoadZone(name);
}

}  // namespace steno

// Abseil's documented hook for other sources of zone data.
absl::time_internal::cctz_extension::ZoneInfoSourceFactory
    absl::time_internal::cctz_extension::zone_info_source_factory = steno::OpenZoneFile;

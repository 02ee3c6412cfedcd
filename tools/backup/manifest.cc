#include "backup/manifest.h"

#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "base/checksum.h"
#include "base/status_macros.h"

namespace steno::backup {
namespace {

constexpr std::string_view kFirstLine = "steno backup 1\n";
constexpr std::string_view kFirstLineWithTablespaces = "steno backup 2\n";
static_assert(kFirstLine.size() == kFirstLineWithTablespaces.size());
constexpr std::string_view kChecksum = "checksum ";

bool ReadHex(std::string_view text, uint64_t* out) {
  return absl::SimpleHexAtoi(absl::string_view(text.data(), text.size()), out);
}
bool ReadNumber(std::string_view text, uint64_t* out) {
  return absl::SimpleAtoi(absl::string_view(text.data(), text.size()), out);
}

bool ReadFile(const std::vector<std::string>& words, DataFile* file) {
  if (words.size() != 5) return false;
  file->name = words[1];
  return ReadNumber(words[2], &file->bytes) && ReadHex(words[3], &file->checksum) &&
         ReadNumber(words[4], &file->versions);
}

bool ReadLine(const std::vector<std::string>& words, Manifest* manifest) {
  if (words[0] == "file") return ReadFile(words, &manifest->files.emplace_back());
  if (words.size() != 2) return false;
  const std::string& value = words[1];
  uint64_t number = 0;
  if (words[0] == "cluster") {
    manifest->cluster = value;
  } else if (words[0] == "program") {
    manifest->program = value;
  } else if (words[0] == "resume") {
    manifest->resume = absl::HexStringToBytes(value);
  } else if (words[0] == "after" && ReadNumber(value, &number)) {
    manifest->after = kv::Timestamp(number);
  } else if (words[0] == "upto" && ReadNumber(value, &number)) {
    manifest->upto = kv::Timestamp(number);
  } else if (words[0] == "settled" && ReadNumber(value, &number)) {
    manifest->settled = kv::Timestamp(number);
  } else if (words[0] == "exact_from" && ReadNumber(value, &number)) {
    manifest->exact_from = kv::Timestamp(number);
  } else {
    return false;
  }
  return true;
}

}  // namespace

std::string Manifest::Name() const {
  return NameOfTime(upto);
}

std::string NameOfTime(kv::Timestamp time) {
  return absl::FormatTime("%Y%m%dT%H%M%E6SZ", absl::FromUnixMicros(time.wall_us()),
                          absl::UTCTimeZone());
}

int64_t Manifest::Bytes() const {
  int64_t bytes = 0;
  for (const DataFile& file : files) bytes += static_cast<int64_t>(file.bytes);
  return bytes;
}

std::string Manifest::Encode() const {
  std::string out(has_tablespaces ? kFirstLineWithTablespaces : kFirstLine);
  absl::StrAppend(&out, "cluster ", cluster, "\nprogram ", program, "\nafter ", after.raw(),
                  "\nupto ", upto.raw(), "\nsettled ", settled.raw(), "\nexact_from ",
                  exact_from.raw(), "\n");
  if (!resume.empty()) absl::StrAppend(&out, "resume ", absl::BytesToHexString(resume), "\n");
  for (const DataFile& file : files) {
    out += fmt::format("file {} {} {:x} {}\n", file.name, file.bytes, file.checksum, file.versions);
  }
  return out + fmt::format("{}{:x}\n", kChecksum, Checksum(out));
}

absl::StatusOr<Manifest> Manifest::Decode(std::string_view text) {
  const bool has_tablespaces = text.starts_with(kFirstLineWithTablespaces);
  if (!has_tablespaces && !text.starts_with(kFirstLine)) {
    const bool later = text.starts_with(kFirstLine.substr(0, kFirstLine.rfind(' ')));
    return later ? absl::UnimplementedError("a later release of Steno wrote it")
                 : absl::DataLossError("it is no manifest of a backup");
  }
  const size_t end = text.rfind(kChecksum);
  uint64_t checksum = 0;
  const bool whole =
      end != std::string_view::npos && text.ends_with('\n') &&
      ReadHex(text.substr(end + kChecksum.size(), text.size() - end - kChecksum.size() - 1),
              &checksum) &&
      checksum == Checksum(text.substr(0, end));
  if (!whole) return absl::DataLossError("the manifest is damaged");
  text = text.substr(kFirstLine.size(), end - kFirstLine.size());
  Manifest manifest;
  manifest.has_tablespaces = has_tablespaces;
  for (const auto line :
       absl::StrSplit(absl::string_view(text.data(), text.size()), '\n', absl::SkipEmpty())) {
    const std::vector<std::string> words = absl::StrSplit(line, ' ');
    if (!ReadLine(words, &manifest)) return absl::DataLossError("the manifest has a bad line");
  }
  return manifest;
}

bool IsLost(const absl::Status& status) {
  return absl::IsDataLoss(status) || absl::IsNotFound(status) || absl::IsFailedPrecondition(status);
}

absl::StatusOr<std::optional<Manifest>> ReadManifest(Place* place, const std::string& name,
                                                     std::vector<std::string>* damaged) {
  const absl::StatusOr<std::string> text = place->Read(name);
  absl::StatusOr<Manifest> manifest = text.ok() ? Manifest::Decode(*text) : text.status();
  if (manifest.ok()) return *std::move(manifest);
  const absl::Status& status = manifest.status();
  std::string why(status.message());
  if (!why.starts_with(name)) why = fmt::format("{}: {}", name, why);
  if (!IsLost(status)) return absl::Status(status.code(), why);
  damaged->push_back(std::move(why));
  return std::nullopt;
}

absl::StatusOr<std::vector<Manifest>> ReadManifests(Place* place, bool finished,
                                                    std::vector<std::string>* damaged) {
  const std::string wanted = std::string("/") + (finished ? kManifest : kUnfinishedManifest);
  ASSIGN_OR_RETURN(const std::vector<std::string> names, place->List());
  // Older manifests expire. If a later backup needs one of them, its chain shows that.
  for (auto name = names.rbegin(); finished && name != names.rend(); ++name) {
    if (name->ends_with(wanted)) break;
    if (!name->ends_with(std::string("/") + kFinished)) continue;
    damaged->push_back(name->substr(0, name->find('/')) + wanted + " is missing");
  }
  std::vector<Manifest> manifests;
  for (const std::string& name : names) {
    if (!name.ends_with(wanted)) continue;
    ASSIGN_OR_RETURN(std::optional<Manifest> manifest, ReadManifest(place, name, damaged));
    if (manifest.has_value()) manifests.push_back(*std::move(manifest));
  }
  std::ranges::sort(manifests, {}, &Manifest::upto);
  return manifests;
}

std::string FormatTime(kv::Timestamp time) {
  return absl::FormatTime("%Y-%m-%d %H:%M:%E*SZ", absl::FromUnixMicros(time.wall_us()),
                          absl::UTCTimeZone());
}

absl::StatusOr<kv::Timestamp> ParseTime(std::string_view text) {
  const absl::string_view value(text.data(), text.size());
  for (const char* format :
       {"%Y-%m-%d%ET%H:%M:%E*S%Ez", "%Y-%m-%d %H:%M:%E*S%Ez", "%Y-%m-%d %H:%M:%E*S",
        "%Y-%m-%d%ET%H:%M%Ez", "%Y-%m-%d %H:%M%Ez", "%Y-%m-%d %H:%M", "%Y-%m-%d"}) {
    absl::Time time;
    if (!absl::ParseTime(format, value, absl::UTCTimeZone(), &time, nullptr)) continue;
    // With every logical tick of that microsecond.
    return kv::Timestamp::FromWall(absl::ToUnixMicros(time) + 1).Prev();
  }
  return absl::InvalidArgumentError(
      fmt::format("\"{}\" is no time such as \"2001-02-03 04:05Z\"", text));
}

}  // namespace steno::backup

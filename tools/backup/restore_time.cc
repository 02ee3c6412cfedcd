#include "backup/restore_time.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

#include "backup/manifest.h"
#include "sql/types/datetime/epoch.h"
#include "sql/types/io.h"
#include "sql/types/values.h"

namespace steno::backup {
namespace {

// In SQL a minus applies to one field, so "-1h30m" would be 30 minutes ago.
std::optional<absl::Time> ReadTimeAgo(std::string_view text, absl::Time now) {
  const bool has_signs = text.find('-') != std::string_view::npos;
  if (text.find('+') != std::string_view::npos || (has_signs && text.ends_with(" ago"))) {
    return std::nullopt;
  }
  std::string ago(text);
  std::ranges::replace(ago, '-', ' ');
  if (has_signs) ago += " ago";
  const auto value = sql::TextIn(sql::Type{sql::TypeId::kInterval}, ago);
  if (!value.has_value()) return std::nullopt;
  const sql::Interval& interval = value->as_interval();
  // "-1m" is a minute. Months have no fixed length.
  if (interval.months != 0) return std::nullopt;
  const absl::Time time =
      now + absl::Hours(24) * interval.days + absl::Microseconds(interval.micros);
  return time < now ? std::optional(time) : std::nullopt;
}

std::optional<absl::Time> ReadSqlTime(std::string_view text, absl::Time now) {
  sql::FormatSettings settings = sql::FormatSettings::Default();
  settings.now_micros = absl::ToUnixMicros(now) - sql::kPostgresEpochUs;
  const auto value = sql::TextIn(sql::Type{sql::TypeId::kTimestampTz}, text, settings);
  if (!value.has_value()) return std::nullopt;
  return absl::FromUnixMicros(sql::kPostgresEpochUs) + absl::Microseconds(value->as_int());
}

}  // namespace

absl::StatusOr<kv::Timestamp> ParseRestoreTime(std::string_view text, absl::Time now) {
  if (auto listed = ParseTime(text); listed.ok()) return listed;
  const bool is_relative = text.starts_with('-') || text.ends_with(" ago");
  // Whether 03/04 is in March or April is not for a restore to guess.
  const bool is_iso = text.size() > 4 && text[4] == '-';
  const std::optional<absl::Time> time = is_relative ? ReadTimeAgo(text, now)
                                         : is_iso    ? ReadSqlTime(text, now)
                                                     : std::nullopt;
  constexpr int kDaysAheadMax = 365;  // timestamps end in the next century
  if (!time.has_value() || *time <= absl::UnixEpoch() ||
      *time > now + absl::Hours(24) * kDaysAheadMax) {
    return absl::InvalidArgumentError(fmt::format(
        "\"{}\" is not a past time such as \"2001-02-03 04:05 UTC\" or \"-5min\"", text));
  }
  return kv::Timestamp::FromWall(absl::ToUnixMicros(*time) + 1).Prev();
}

}  // namespace steno::backup

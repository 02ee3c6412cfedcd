#include "sql/session/plans/system_time.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "base/status_macros.h"
#include "kv/api/history_kept.h"
#include "sql/binder/standalone.h"
#include "sql/expr/eval.h"
#include "sql/expr/system/snapshot_id.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/datetime/epoch.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

// A time from another node may be ahead of this clock by the default maximum offset.
constexpr int64_t kAheadUsMax = 500'000;
constexpr size_t kLogicalDigits = 10;

// Microseconds since 1970, which need not fit into a kv::Timestamp.
struct Instant {
  double wall_us = 0;
  uint32_t logical = 0;
};

std::optional<Instant> ParseHybridTime(const std::string& text) {
  auto [whole, fraction] =
      std::pair<std::string, std::string>(absl::StrSplit(text, absl::MaxSplits('.', 1)));
  // Shorter numbers are intervals in seconds, or dates.
  constexpr size_t kDigitsMin = 15;
  uint64_t wall_us = 0;
  uint64_t logical = 0;
  fraction.resize(kLogicalDigits, '0');
  if (whole.size() < kDigitsMin || !absl::SimpleAtoi(whole, &wall_us) ||
      !absl::SimpleAtoi(fraction, &logical)) {
    return std::nullopt;
  }
  return Instant{static_cast<double>(wall_us),
                 static_cast<uint32_t>(std::min(logical, kv::Timestamp::kLogicalMask))};
}

SqlResult<Instant> ParseInstant(const std::string& text, PresentTime present,
                                const FormatSettings& format) {
  if (const std::optional<Instant> hybrid = ParseHybridTime(text)) return *hybrid;
  // A timestamp covers its whole microsecond.
  if (const SqlResult<Datum> at = TextIn(Type{TypeId::kTimestampTz}, text, format);
      at.has_value()) {
    return Instant{static_cast<double>(at->as_int()) + kPostgresEpochUs,
                   kv::Timestamp::kLogicalMask};
  }
  const SqlResult<Interval> ago = ParseInterval(text, -1);
  if (!ago.has_value()) {
    return errors::Make(sqlstate::kInvalidDatetimeFormat,
                        fmt::format("invalid value for AS OF SYSTEM TIME: \"{}\"", text))
        .WithHint("Give an interval such as '-10s', a timestamp, or a value of hlc_timestamp().");
  }
  if (present.is_in_doubt) {
    return errors::Make(sqlstate::kCannotConnectNow,
                        "cannot count an interval from a clock that has just stepped ahead")
        .WithHint("Try again in a few seconds.");
  }
  const kv::Timestamp now = present.now;
  constexpr double kDaysPerMonth = 30;
  const double days = ago->months * kDaysPerMonth + ago->days;
  return Instant{
      static_cast<double>(now.wall_us()) + static_cast<double>(ago->micros) + days * kMicrosPerDay,
      now.logical()};
}

}  // namespace

PresentTime ReadPresentTime(kv::Db* db) {
  // In this order, so that a thread that is suspended in between sees no step.
  const int64_t machine_us = db->TimeOfDayUs();
  const kv::Timestamp now = db->Now();
  return {.now = now, .is_in_doubt = machine_us - now.wall_us() > kAheadUsMax};
}

SqlResult<kv::Timestamp> ResolveSystemTime(const ast::Expr& time, PresentTime present,
                                           const FormatSettings& format, FunctionHost* session,
                                           kv::Db* db, const kv::ClusterSettings* cluster) {
  ASSIGN_OR_RETURN(const ExprPtr bound, BindSystemTime(time, format));
  EvalContext eval;
  eval.settings = &format;
  eval.session = session;
  ASSIGN_OR_RETURN(const Datum value, EvaluateConstant(*bound, eval));
  if (value.is_null()) return errors::InvalidParameterValue("AS OF SYSTEM TIME must not be null");
  const std::string text(value.as_string());
  ASSIGN_OR_RETURN(const Instant at, ParseInstant(text, present, format));
  const kv::Timestamp now = present.now;
  const double age_us = static_cast<double>(now.wall_us()) - at.wall_us;
  if (age_us < -kAheadUsMax) {
    return errors::InvalidParameterValue(
               fmt::format("AS OF SYSTEM TIME \"{}\" is in the future", text))
        .WithHint("An interval must be negative, such as '-10s'.");
  }
  // The horizon counts from a moment after `now`, and '-10min' has to work with a TTL of 10 min.
  const auto horizon = [&](int64_t us) {
    return std::min(db->RetentionHorizon(us), now.Plus(-us));
  };
  const kv::Timestamp kept_from = cluster != nullptr && cluster->known()
                                      ? kv::HistoryKeptFrom(*cluster, horizon)
                                      : now.Plus(-kv::kGcTtl.highest * 1000);
  const int64_t kept_us = now.wall_us() - kept_from.wall_us();
  if (age_us > static_cast<double>(kept_us)) {
    return errors::Make("72000", "snapshot too old")
        .WithDetail(fmt::format("\"{}\" is before the garbage collection threshold, {} s ago.",
                                text, kept_us / 1'000'000))
        .WithHint("Row versions are kept for steno.gc_ttl. ALTER SYSTEM can raise it.");
  }
  return kv::Timestamp::FromWall(static_cast<int64_t>(at.wall_us), at.logical);
}

SqlResult<kv::Timestamp> ResolveSnapshot(std::string_view id, kv::Timestamp now) {
  const kv::Timestamp at(ParseSnapshotId(id).value_or(0));
  // Nothing is kept for longer, and no clock is that far ahead.
  const int64_t age_us = now.wall_us() - at.wall_us();
  if (age_us > kv::kGcTtl.highest * 1000 || age_us < -kAheadUsMax) {
    return errors::InvalidParameterValue(fmt::format("invalid snapshot identifier: \"{}\"", id));
  }
  return at;
}

}  // namespace steno::sql

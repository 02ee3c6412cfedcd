#include "sql/schema/tablespace/placement_wait.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "kv/api/keys.h"
#include "kv/api/placement_records.h"
#include "kv/api/tablespace_records.h"
#include "sql/catalog/upgrade/steps.h"
#include "sql/expr/function_host.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

std::vector<std::string> ActiveLocalities(const kv::NodeRecords& records) {
  std::vector<std::string> localities;
  for (const auto& [node, record] : records) {
    if (record.status == kv::NodeStatus::kActive) localities.push_back(record.locality);
  }
  return localities;
}

// NodeLocations::Check gives no verdict on a node without a record, which must not pass as placed.
std::optional<kv::PlacementViolation> FindViolationToAwait(const kv::NodeLocations& locations,
                                                           const kv::PlacementGoal& goal,
                                                           const kv::RangeInfo& range) {
  if (goal.empty() && range.goal.empty()) return std::nullopt;
  for (const std::vector<kv::NodeId>* nodes :
       {&range.replicas, &range.non_voters, &range.learners}) {
    for (const kv::NodeId node : *nodes) {
      if (locations.records().contains(node)) continue;
      return kv::PlacementViolation{
          .text = fmt::format("the locality of node {} is not known yet", node.value())};
    }
  }
  return locations.Check(goal, range);
}

// Whether the nodes could meet the range's goal, but not with its number of voters.
bool FactorRulesOutGoal(const kv::NodeLocations& locations, const kv::RangeInfo& range) {
  if (range.replication_factor == 0) return false;
  const kv::PlacementGoal& goal = range.goal;
  const std::vector<std::string> localities = ActiveLocalities(locations.records());
  if (kv::WhyUnmeetable(goal, localities).has_value()) return false;
  const size_t voters = std::min<size_t>(range.replication_factor, localities.size());
  const bool of_zone = goal.survive == kv::Survive::kZone;
  std::map<std::string_view, size_t> in_domain;
  size_t usable = 0;
  for (const std::string& locality : localities) {
    const std::string_view region = kv::RegionOf(locality);
    if (!goal.Allows(region) || (of_zone && !goal.home.empty() && region != goal.home)) continue;
    const std::string_view domain = kv::FailureDomainOf(locality, goal.survive);
    const size_t lost_together = of_zone && domain.empty() ? 1 : ++in_domain[domain];
    if (goal.survive == kv::Survive::kUnset || 2 * lost_together < voters) ++usable;
  }
  return usable < voters;
}

bool IsFirstRange(const kv::RangeInfo& range) {
  return range.span.start == kv::keys::kGlobalMin;
}

Task<kv::KvResult<std::vector<kv::RangeInfo>>> ReadFirstRange(kv::Db* db) {
  return db->Ranges({kv::keys::kGlobalMin, kv::keys::kGlobalMin + '\0'});
}

// What the ranges are compared with.
struct PlacementFacts {
  kv::TablespaceRecords records;
  kv::PlacementGoal first_range_goal;
  kv::NodeLocations locations;

  // Whether a statement about the tablespace has to wait until range 1 survives a region.
  bool NeedsFirstRange(kv::TablespaceId id) const {
    return first_range_goal.survive == kv::Survive::kRegion &&
           kv::EffectiveGoal(records, id).survive == kv::Survive::kRegion;
  }
};

Task<kv::KvResult<PlacementFacts>> ReadPlacementFacts(kv::Db* db) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "tablespaces", .read_only = true});
  CO_ASSIGN_OR_RETURN(kv::TablespaceRecords records, co_await kv::ReadTablespaceRecords(txn.get()));
  CO_ASSIGN_OR_RETURN(const ClusterFormat format, co_await ReadStoredFormat(txn.get()));
  co_await txn->Rollback();
  CO_ASSIGN_OR_RETURN(kv::NodeRecords nodes, co_await kv::ReadNodeRecords(db));
  kv::PlacementGoal of_first = kv::FirstRangeGoal(records, format);
  co_return PlacementFacts{std::move(records), std::move(of_first),
                           kv::NodeLocations(std::move(nodes))};
}

// What a statement about tablespace `id` waits for in range 1.
std::optional<kv::PlacementViolation> FindViolationOfFirstRange(const PlacementFacts& facts,
                                                                kv::TablespaceId id,
                                                                const kv::RangeInfo& range) {
  using Kind = kv::PlacementViolation::Kind;
  if (facts.first_range_goal.survive == kv::Survive::kRegion &&
      range.goal.survive != kv::Survive::kRegion) {
    return kv::PlacementViolation{.text = "it has not been given its placement yet"};
  }
  // This also waits for the split of a range 1 that holds pg_default's tables.
  const kv::PlacementGoal goal =
      facts.first_range_goal.Or(kv::EffectiveGoal(facts.records, kv::kDefaultTablespace));
  auto violation = FindViolationToAwait(facts.locations, goal, range);
  const bool needs_survival = facts.NeedsFirstRange(id);
  if (violation.has_value()) {
    const bool is_of_default =
        id != kv::kDefaultTablespace && violation->kind > Kind::kNotSurvivable;
    // Another tablespace may ask for more regions than are left.
    const bool is_futile =
        violation->kind == Kind::kNotSurvivable && !needs_survival &&
        kv::WhyUnmeetable(range.goal, ActiveLocalities(facts.locations.records()));
    if (!is_of_default && !is_futile) return violation;
  }
  // A voter that is leaving is listed as a learner, and still counts for the joint quorum.
  if (!needs_survival || range.learners.empty()) return std::nullopt;
  return kv::PlacementViolation{.text = "it is still moving"};
}

// For pg_default, all ranges outside the tablespaces in `skipped`.
Task<kv::KvResult<std::vector<kv::RangeInfo>>> RangesToSurvey(kv::Db* db, kv::TablespaceId id,
                                                              std::set<kv::TablespaceId> skipped) {
  if (id != kv::kDefaultTablespace) co_return co_await db->Ranges(kv::keys::TablespaceSpan(id));
  std::vector<kv::Span> spans(1, kv::Span{kv::keys::kGlobalMin, kv::keys::kGlobalMax});
  for (const kv::TablespaceId other : skipped) {
    const kv::Span gap = kv::keys::TablespaceSpan(other);
    spans.back().end = gap.start;
    spans.push_back({gap.end, kv::keys::kGlobalMax});
  }
  std::vector<kv::RangeInfo> all;
  for (const kv::Span& span : spans) {
    if (span.start == span.end) continue;
    CO_ASSIGN_OR_RETURN(const std::vector<kv::RangeInfo> ranges, co_await db->Ranges(span));
    all.insert(all.end(), ranges.begin(), ranges.end());
  }
  co_return all;
}

struct PlacementSurvey {
  // Counts a range that has the goal of tablespace `of`.
  void AddOfTablespace(const PlacementFacts& facts, kv::TablespaceId of,
                       const kv::RangeInfo& range) {
    auto violation =
        FindViolationToAwait(facts.locations, kv::EffectiveGoal(facts.records, of), range);
    if (violation.has_value() && violation->kind > kv::PlacementViolation::Kind::kPending &&
        FactorRulesOutGoal(facts.locations, range)) {
      lasting = fmt::format("Range {}: {}.", range.id.value(), violation->text);
      violation.reset();
    }
    Add(range, std::move(violation), kv::GoalWrittenAt(facts.records, of));
  }
  // Counts range 1 for a statement about tablespace `id`.
  void AddFirst(const PlacementFacts& facts, kv::TablespaceId id, const kv::RangeInfo& range) {
    Add(range, FindViolationOfFirstRange(facts, id, range),
        kv::GoalWrittenAt(facts.records, kv::kDefaultTablespace));
  }

  bool is_dropped = false;
  size_t ranges = 0;
  // One text for each range that is not placed, which changes with each step of the planner.
  std::vector<std::string> pending;
  // The most serious violation, as a sentence; none if all ranges are placed.
  std::optional<std::string> reason;
  // A violation that no move can end, because of a table's num_replicas.
  std::optional<std::string> lasting;

 private:
  void Add(const kv::RangeInfo& range, std::optional<kv::PlacementViolation> violation,
           kv::Timestamp goal_written) {
    ++ranges;
    // An order with an earlier goal may still be on its way.
    if (!violation.has_value() && !range.goal.regions.empty() && range.goal_as_of < goal_written) {
      violation = kv::PlacementViolation{.text = "its regions are not confirmed yet"};
    }
    if (!violation.has_value()) return;
    std::string state = fmt::format("{} {} {} {}", range.id.value(), violation->text,
                                    range.non_voters.size(), range.learners.size());
    for (const kv::NodeId node : range.replicas) state += fmt::format(" {}", node.value());
    pending.push_back(std::move(state));
    if (reason.has_value() && violation->kind >= worst_) return;
    worst_ = violation->kind;
    reason = fmt::format("Range {}: {}.", range.id.value(), violation->text);
  }

  kv::PlacementViolation::Kind worst_ = kv::PlacementViolation::Kind::kOutsideRegions;
};

Task<kv::KvResult<PlacementSurvey>> SurveyRanges(kv::Db* db, kv::TablespaceId id,
                                                 std::set<kv::TablespaceId> skipped) {
  CO_ASSIGN_OR_RETURN(const PlacementFacts facts, co_await ReadPlacementFacts(db));
  const kv::TablespaceRecords& records = facts.records;
  for (const auto& [of, record] : records) {
    if (record.dropped) skipped.insert(of);
  }
  const bool of_all = id == kv::kDefaultTablespace;
  PlacementSurvey survey;
  survey.is_dropped = !of_all && (!records.contains(id) || records.at(id).dropped);
  if (survey.is_dropped) co_return survey;
  CO_ASSIGN_OR_RETURN(const auto ranges, co_await RangesToSurvey(db, id, skipped));
  for (const kv::RangeInfo& range : ranges) {
    const kv::TablespaceId of = of_all ? kv::keys::TablespaceOf(range.span.start) : id;
    if (skipped.contains(of) || kv::UnrecordedTablespaceOf(records, range.span).has_value())
      continue;
    // Range 1 may still hold the keys of a new tablespace, which then has to get its own range.
    if (of_all && IsFirstRange(range)) {
      survey.AddFirst(facts, id, range);
    } else {
      survey.AddOfTablespace(facts, of, range);
    }
  }
  if (!of_all && facts.NeedsFirstRange(id)) {
    CO_ASSIGN_OR_RETURN(const auto first, co_await ReadFirstRange(db));
    survey.AddFirst(facts, id, first.front());
  }
  co_return survey;
}

// Ranges that do not answer may come back, so that is only a reason to wait.
Task<SqlResult<PlacementSurvey>> SurveyPlacement(kv::Db* db, kv::TablespaceId id,
                                                 std::set<kv::TablespaceId> skipped) {
  kv::KvResult<PlacementSurvey> survey = co_await SurveyRanges(db, id, std::move(skipped));
  if (!survey.has_value()) {
    const kv::Error& error = survey.error();
    if (error.kind != kv::ErrorKind::kUnavailable && error.kind != kv::ErrorKind::kRetry) {
      co_return FromKvError(error);
    }
    PlacementSurvey unknown;
    unknown.reason = "The ranges cannot be inspected: " + error.message + ".";
    co_return unknown;
  }
  if (!survey->is_dropped) co_return *std::move(survey);
  co_return errors::Make(sqlstate::kUndefinedObject, "the tablespace was concurrently dropped");
}

// A move that fails and starts over comes back to earlier states, and is no progress.
class PlacementProgress {
 public:
  bool IsMadeIn(const PlacementSurvey& survey) {
    if (survey.pending.empty()) return false;
    const size_t known = seen_.size();
    seen_.insert(survey.pending.begin(), survey.pending.end());
    const bool has_fewer = survey.pending.size() < fewest_;
    fewest_ = std::min(fewest_, survey.pending.size());
    return has_fewer || seen_.size() > known;
  }

 private:
  std::set<std::string> seen_;
  size_t fewest_ = SIZE_MAX;
};

constexpr char kPlannerGoesOn[] =
    "The options have been stored, and the cluster keeps working toward them. To wait again, set "
    "them again with ALTER TABLESPACE.";

void WarnOfLastingViolation(const PlacementSurvey& survey, SchemaContext* context) {
  if (!survey.lasting.has_value()) return;
  context->notice("WARNING",
                  errors::Make("01000", "a table cannot meet the placement with its num_replicas")
                      .WithDetail(*survey.lasting)
                      .WithHint("Find it with SHOW RANGES VERBOSE, and reset its num_replicas."));
}

}  // namespace

Task<SqlResult<std::vector<std::string>>> AwaitLocalities(SchemaContext* context) {
  constexpr int kLooksMax = 50;
  // A node of release 0.5 reports its --region only once it has read the cluster's format.
  constexpr int kLooksForRegionsMax = 30;
  const bool expects_regions =
      !context->eval->session->setting("steno.region").value_or("").empty();
  constexpr int64_t kPauseUs = 100'000;
  const auto first = co_await ReadFirstRange(context->db);
  if (!first.has_value()) co_return FromKvError(first.error());
  for (int look = 1;; ++look) {
    const auto records = co_await kv::ReadNodeRecords(context->db);
    if (!records.has_value()) co_return FromKvError(records.error());
    const auto is_recorded = [&records](kv::NodeId node) { return records->contains(node); };
    std::vector<std::string> localities = ActiveLocalities(*records);
    const auto lacks_region = [](const std::string& tiers) { return kv::RegionOf(tiers).empty(); };
    const bool awaits_record =
        look < kLooksMax && !std::ranges::all_of(first->front().replicas, is_recorded);
    const bool awaits_region = expects_regions && look < kLooksForRegionsMax &&
                               std::ranges::any_of(localities, lacks_region);
    if (!awaits_record && !awaits_region) co_return localities;
    CO_RETURN_IF_ERROR(co_await context->host->Pause(kPauseUs));
  }
}

Task<SqlResult<std::optional<std::string>>> WhyNotPlaced(kv::Db* db, kv::TablespaceId id) {
  CO_ASSIGN_OR_RETURN(const PlacementSurvey survey,
                      co_await SurveyPlacement(db, id, /*skipped=*/{}));
  co_return survey.reason;
}

Task<SqlStatus> AwaitPlacement(kv::TablespaceId id, std::string name,
                               std::set<kv::TablespaceId> unaffected, SchemaContext* context) {
  constexpr int64_t kFirstPauseUs = 20'000;
  constexpr int64_t kPauseMaxUs = 1'000'000;
  constexpr int64_t kReportEveryUs = 5'000'000;
  const int64_t timeout_us = context->placement_timeout_ms * 1000;
  const int64_t began_us = context->db->Now().wall_us();
  int64_t progressed_us = began_us;
  int64_t reported_us = began_us;
  for (PlacementProgress progress;;) {
    CO_ASSIGN_OR_RETURN(const PlacementSurvey survey,
                        co_await SurveyPlacement(context->db, id, unaffected));
    if (!survey.reason.has_value()) {
      WarnOfLastingViolation(survey, context);
      co_return SqlStatus();
    }
    const std::string reason = *survey.reason;
    const int64_t now_us = context->db->Now().wall_us();
    if (progress.IsMadeIn(survey)) progressed_us = now_us;
    if (timeout_us > 0 && now_us - progressed_us >= timeout_us) {
      co_return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                             fmt::format("placing tablespace \"{}\" makes no progress", name))
          .WithDetail(reason)
          .WithHint(kPlannerGoesOn);
    }
    if (now_us - reported_us >= kReportEveryUs) {
      reported_us = now_us;
      std::string line = fmt::format("tablespace \"{}\": {} of {} ranges are placed. {}", name,
                                     survey.ranges - survey.pending.size(), survey.ranges, reason);
      if (survey.ranges == 0) line = reason;
      CO_RETURN_IF_ERROR(co_await context->host->Report(std::move(line)));
    }
    const int64_t pause_us = std::clamp((now_us - began_us) / 10, kFirstPauseUs, kPauseMaxUs);
    const SqlStatus paused = co_await context->host->Pause(pause_us);
    if (paused.has_value()) continue;
    context->notice("WARNING",
                    errors::Make("01000", fmt::format("tablespace \"{}\" is not placed yet", name))
                        .WithDetail(reason)
                        .WithHint(kPlannerGoesOn));
    co_return paused;
  }
}

}  // namespace steno::sql

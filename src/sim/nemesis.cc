#include "sim/nemesis.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <utility>

#include "base/log.h"
#include "kv/api/keys.h"

namespace steno::sim {
namespace {

// Clocks may be off by this much from true time: any two differ by less than half of the bound, so
// that each of them counts as good.
int64_t SkewMaxUs(const NemesisOptions& options) {
  // Half of a round trip counts as offset, and two clocks share that.
  return options.max_offset_us / 4 * 24 / 25 - options.round_trip_max_us / 4;
}

Task<bool> SplitAt(kv::Db* db, kv::Key key) {
  const auto done = co_await db->SplitAt(std::move(key));
  if (!done.has_value()) LOG_INFO("sim: not split: {}", done.error().message);
  co_return done.has_value();
}

// Nobody waits for the outcome.
Task<void> TrySplitAt(kv::Db* db, kv::Key key) {
  (void)co_await SplitAt(db, std::move(key));
}

// Few runs have regions, so their faults strike more often there.
std::vector<Fault> Weighted(const std::set<Fault>& faults) {
  std::vector<Fault> weighted;
  for (const Fault fault : faults)
    weighted.insert(weighted.end(), fault >= Fault::kRegion ? 3 : 1, fault);
  return weighted;
}

}  // namespace

const std::vector<std::string>& FaultNames() {
  static const auto& names = *new std::vector<std::string>{
      "crash",    "pause",    "partition",  "oneway",     "weather",      "skew",      "jump",
      "slowdisk", "diskfail", "strobe",     "stalldisk",  "cancel",       "swizzle",   "spread",
      "drain",    "split",    "lose",       "join",       "decommission", "zone",      "merge",
      "corrupt",  "fulldisk", "link",       "ahead",      "delay",        "offset",    "step",
      "region",   "isolate",  "regionlink", "regionskew", "alter",        "movetable", "dropspace"};
  return names;
}

Nemesis::Nemesis(SimScheduler* scheduler, SimNetwork* network, SimCluster* cluster,
                 NemesisOptions options, Rng rng, bool print)
    : scheduler_(scheduler),
      network_(network),
      cluster_(cluster),
      options_(std::move(options)),
      faults_(Weighted(options_.faults)),
      print_(print),
      rng_(rng),
      operator_(cluster, rng_.Fork()) {
  cluster_->SetOnFatal([this](int n) {
    cluster_->Crash(n, CrashKind::kPowerCut);
    RestartLater(n);
  });
}

bool Nemesis::SplitBetweenRows(int borders, Convergence* convergence, int64_t deadline_ns) {
  for (int i = 0; i < borders; ++i) {
    const std::vector<kv::Key> rows = RowsOf(cluster_->engine(i % cluster_->size()));
    if (rows.empty()) continue;
    const kv::Key& key = rows[rng_.Below(rows.size())];
    const auto split = [&key](Gateway gateway) { return SplitAt(gateway.db, key); };
    if (!convergence->RunUntilTrue(0, split, deadline_ns)) return false;
  }
  return true;
}

void Nemesis::SetOffsets() {
  if (!options_.faults.contains(Fault::kOffset)) return;
  Begin(Fault::kOffset, "clocks differ");
  // StopAll leaves these as they are.
  const int64_t max_us = SkewMaxUs(options_) / 2;
  for (int n = 0; n < cluster_->size(); ++n) SetSkew(n, rng_.Between(-max_us, max_us));
}

void Nemesis::Start() {
  if (!faults_.empty()) PlanNext();
}

void Nemesis::Later(int64_t delay_ns, std::function<void()> work) {
  scheduler_->After(delay_ns, kWorld, [this, work = std::move(work)] {
    if (!stopped_) work();
  });
}

void Nemesis::PlanNext() {
  Later(DurationNs(options_.pause_min_ms, options_.pause_max_ms), [this] {
    Strike();
    PlanNext();
  });
}

void Nemesis::Hold() {
  stopped_ = true;
  network_->SetWeather({});
  network_->EndDelays();
  for (int n = 0; n < cluster_->size(); ++n) SetDiskSpeed(n, DiskSpeed{});
}

void Nemesis::StopAll() {
  stopped_ = true;
  network_->MendAll();
  network_->UnclogAll();
  network_->SetWeather({});
  network_->EndDelays();
  CorrectClocks();
  for (int n = 0; n < cluster_->size(); ++n) {
    SetDiskSpeed(n, DiskSpeed{});
    cluster_->SetDiskLevel(n, DiskLevel::kRoomy);
    // What hangs still would hang on: the machine is started again.
    if (stalled_.contains(n) && cluster_->running(n)) cluster_->Crash(n, CrashKind::kPowerCut);
    // One that is about to end leaves all leading to others.
    if (Drains(n)) cluster_->Crash(n, CrashKind::kProcess);
    // The other half is for drift, which adds up over the run.
    const int64_t skew_max_us = SkewMaxUs(options_) / 2;
    if (std::abs(cluster_->clock(n).skew_us()) > skew_max_us) cluster_->clock(n).SetSkewUs(0);
    if (!cluster_->running(n)) cluster_->Restart(n);
    cluster_->Resume(n);
  }
  // A disk may still fail by what was set before: the node is simply started again.
  cluster_->SetOnFatal([this](int n) {
    cluster_->Crash(n, CrashKind::kPowerCut);
    cluster_->Restart(n);
  });
}

int Nemesis::Victim() {
  if (rng_.Chance(1, 2)) {
    std::vector<int> leaders;
    for (int n = 0; n < cluster_->size(); ++n) {
      for (const store::RangeStatus& status : cluster_->Statuses(n)) {
        if (status.leader) leaders.push_back(n);
      }
    }
    if (leaders.size() == 1) return leaders[0];
    if (!leaders.empty()) return leaders[rng_.Below(leaders.size())];
  }
  return static_cast<int>(rng_.Below(static_cast<uint64_t>(cluster_->size())));
}

void Nemesis::Begin(Fault fault, const std::string& what) {
  ++cluster_->counters()["faults: " + FaultNames()[static_cast<size_t>(fault)]];
  if (print_) {
    std::printf("%10.3f s  %s\n", static_cast<double>(scheduler_->now_ns()) / kNsPerSecond,
                what.c_str());
  }
}

void Nemesis::Strike() {
  const Fault fault = faults_[rng_.Below(faults_.size())];
  switch (fault) {
    case Fault::kCrash:
      return StrikeCrash();
    case Fault::kPause:
      return StrikePause();
    case Fault::kPartition:
      return StrikePartition();
    case Fault::kOneWay:
      return StrikeOneWay();
    case Fault::kWeather:
      return StrikeWeather();
    case Fault::kSkew:
      return StrikeSkew();
    case Fault::kJump:
      return StrikeJump();
    case Fault::kSlowDisk:
      return StrikeSlowDisk();
    case Fault::kDiskFailure:
      return StrikeDiskFailure();
    case Fault::kStrobe:
      return StrikeStrobe();
    case Fault::kStallDisk:
      return StrikeStallDisk();
    case Fault::kCancel:
      return StrikeCancel();
    case Fault::kSwizzle:
      return StrikeSwizzle();
    case Fault::kSpread:
      return StrikeSpread();
    case Fault::kDrain:
      return StrikeDrain();
    case Fault::kSplit:
      return StrikeSplit();
    case Fault::kLose:
      return StrikeLose();
    case Fault::kZone:
      return StrikeZone();
    case Fault::kFullDisk:
      return StrikeFullDisk();
    case Fault::kLink:
      return StrikeLink();
    case Fault::kAhead:
      return StrikeAhead();
    case Fault::kDelay:
      return StrikeDelay();
    case Fault::kStep:
      return StrikeStep();
    case Fault::kOffset:
      return;
    case Fault::kJoin:
    case Fault::kDecommission:
    case Fault::kMerge:
    case Fault::kCorrupt:
      return StrikeOperation(fault);
    case Fault::kRegion:
      return StrikeRegion();
    case Fault::kIsolate:
    case Fault::kRegionLink:
      return StrikeCutRegions(fault);
    case Fault::kRegionSkew:
      return StrikeRegionSkew();
    case Fault::kAlter:
    case Fault::kMoveTable:
    case Fault::kDropSpace:
      return StrikeTablespace(fault);
  }
}

void Nemesis::RestartLater(int n) {
  const int64_t down_ns = rng_.Chance(1, 3) ? DurationNs(1, 200) : DurationNs(200, 7'000);
  Later(down_ns, [this, n] {
    if (!cluster_->running(n)) cluster_->Restart(n);
  });
}

void Nemesis::StrikeCrash() {
  const CrashKind kind = rng_.Chance(1, 2) ? CrashKind::kProcess : CrashKind::kPowerCut;
  const bool all = rng_.Chance(1, 6);
  const int victim = Victim();
  // Writes are short, and seldom met otherwise.
  const bool in_write = rng_.Chance(1, 2);
  Begin(Fault::kCrash, fmt::format("crash {} {}{}", all ? "all" : fmt::format("n{}", victim + 1),
                                   kind == CrashKind::kProcess ? "process" : "power",
                                   in_write ? " in a write" : ""));
  for (int n = 0; n < cluster_->size(); ++n) {
    if ((n != victim && !all) || !cluster_->running(n)) continue;
    if (in_write) {
      cluster_->StrikeInNextWrite(n, [this, n, kind] {
        if (!stopped_ && cluster_->running(n)) CrashForAWhile(n, kind);
      });
    } else {
      CrashForAWhile(n, kind);
    }
  }
}

void Nemesis::CrashForAWhile(int n, CrashKind kind) {
  cluster_->Crash(n, kind);
  RestartLater(n);
}

void Nemesis::StrikePause() {
  const int victim = Victim();
  const int64_t pause_ns = DurationNs(50, 8'000);
  Begin(Fault::kPause, fmt::format("pause n{} for {} ms", victim + 1, pause_ns / kNsPerMs));
  cluster_->Pause(victim);
  Later(pause_ns, [this, victim] { cluster_->Resume(victim); });
}

void Nemesis::CutOneWay(int from, int to) {
  network_->Cut(SimCluster::id(from), SimCluster::id(to));
}

void Nemesis::CutBothWays(int a, int b) {
  CutOneWay(a, b);
  CutOneWay(b, a);
}

void Nemesis::StrikePartition() {
  const int victim = Victim();
  const int other = (victim + 1 + static_cast<int>(rng_.Below(2))) % cluster_->size();
  const bool isolate = rng_.Chance(2, 3);
  for (int n = 0; n < cluster_->size(); ++n) {
    if (n != victim && (isolate || n == other)) CutBothWays(victim, n);
  }
  Begin(Fault::kPartition, isolate ? fmt::format("isolate n{}", victim + 1)
                                   : fmt::format("cut n{} from n{}", victim + 1, other + 1));
  Later(DurationNs(200, 9'000), [this] { network_->MendAll(); });
}

void Nemesis::StrikeOneWay() {
  const int victim = Victim();
  const bool deaf = rng_.Chance(1, 2);
  const bool from_all = rng_.Chance(1, 2);
  const int other = (victim + 1 + static_cast<int>(rng_.Below(2))) % cluster_->size();
  for (int n = 0; n < cluster_->size(); ++n) {
    if (n == victim || (!from_all && n != other)) continue;
    deaf ? CutOneWay(n, victim) : CutOneWay(victim, n);
  }
  Begin(Fault::kOneWay, fmt::format("n{} is {} to {}", victim + 1, deaf ? "deaf" : "dumb",
                                    from_all ? "all" : fmt::format("n{}", other + 1)));
  Later(DurationNs(200, 9'000), [this] { network_->MendAll(); });
}

void Nemesis::StrikeWeather() {
  NetworkWeather weather;
  weather.delay_max_us = rng_.Chance(1, 2) ? 2'000 : rng_.Between(10'000, 150'000);
  if (rng_.Chance(1, 2)) weather.loss = rng_.Below(300);
  if (rng_.Chance(1, 2)) weather.repeat = rng_.Below(500);
  if (rng_.Chance(1, 2)) weather.reorder = rng_.Below(500);
  network_->SetWeather(weather);
  Begin(Fault::kWeather,
        fmt::format("weather: delay up to {} us, of 1000 frames {} lost, {} repeated, {} overtaken",
                    weather.delay_max_us, weather.loss, weather.repeat, weather.reorder));
  Later(DurationNs(500, 8'000), [this] { network_->SetWeather({}); });
}

// A clock that came back from far ahead before its node had looked at it would go unnoticed.
void Nemesis::SetSkew(int n, int64_t skew_us) {
  if (!far_off_.contains(n)) cluster_->clock(n).SetSkewUs(skew_us);
}

void Nemesis::StrikeSkew() {
  const int64_t max_us = SkewMaxUs(options_);
  const int victim = Victim();
  const int64_t skew_us = rng_.Between(-max_us, max_us);
  Begin(Fault::kSkew, fmt::format("clock of n{} off by {} us", victim + 1, skew_us));
  SetSkew(victim, skew_us);
}

void Nemesis::StrikeJump() {
  const int victim = Victim();
  const int64_t far_us = rng_.Between(options_.max_offset_us * 3 / 2, options_.max_offset_us * 20);
  const int64_t skew_us = rng_.Chance(1, 2) ? far_us : -far_us;
  Begin(Fault::kJump, fmt::format("clock of n{} jumps to {} us", victim + 1, skew_us));
  SetSkew(victim, skew_us);
  Later(DurationNs(500, 8'000), [this, victim] { SetSkew(victim, 0); });
}

// Each is within the bound of true time, and of clocks that have not moved; two need not be within
// it of each other. They move by more than half of it, which is noticed at once: what is not is
// only measured once a second.
void Nemesis::StrikeSpread() {
  Begin(Fault::kSpread, "clocks spread");
  for (int n = 0; n < cluster_->size(); ++n) {
    if (rng_.Chance(1, 3)) continue;
    const int64_t far_us =
        rng_.Between(options_.max_offset_us * 373 / 500, options_.max_offset_us * 379 / 500);
    SetSkew(n, rng_.Chance(1, 2) ? far_us : -far_us);
    Later(DurationNs(500, 8'000), [this, n] { SetSkew(n, 0); });
  }
}

void Nemesis::StrikeDrain() {
  const int victim = Victim();
  Begin(Fault::kDrain, fmt::format("drain n{}", victim + 1));
  if (!cluster_->running(victim)) return;
  cluster_->node(victim).AnnounceDrain();
  cluster_->node(victim).Drain([] {});
  draining_[victim] = cluster_->life(victim);
  Later(DurationNs(0, 2'000), [this, victim] {
    if (!Drains(victim)) return;
    cluster_->Crash(victim, CrashKind::kProcess);
    RestartLater(victim);
  });
}

bool Nemesis::Drains(int n) const {
  const auto it = draining_.find(n);
  return it != draining_.end() && cluster_->running(n) && cluster_->life(n) == it->second;
}

void Nemesis::StrikeSplit() {
  // Each costs every event of the rest of the run a little.
  const size_t ranges_max = cluster_->options().regions ? 10 : 6;
  const auto n = static_cast<int>(rng_.Below(static_cast<uint64_t>(cluster_->size())));
  if (!cluster_->running(n) || cluster_->Statuses(n).size() >= ranges_max) return;
  const std::vector<kv::Key> rows = RowsOf(cluster_->engine(n));
  if (rows.empty()) return;
  const kv::Key& key = rows[rng_.Below(rows.size())];
  Begin(Fault::kSplit, fmt::format("split at {}, through n{}", kv::keys::PrettyKey(key), n + 1));
  cluster_->SpawnClient(n, TrySplitAt(cluster_->node(n).db(), key));
}

// The first strike takes the node. Later ones restart the others, which then have never heard of
// it.
void Nemesis::StrikeLose() {
  const int victim = Victim();
  if (std::ssize(cluster_->members()) < cluster_->size()) {
    const bool all = rng_.Chance(1, 3);
    Begin(Fault::kLose, fmt::format("restart {}", all ? "all" : fmt::format("n{}", victim + 1)));
    for (const int n : cluster_->members()) {
      if ((n != victim && !all) || !cluster_->running(n)) continue;
      cluster_->Crash(n, CrashKind::kProcess);
      cluster_->Restart(n);
    }
    return;
  }
  if (!operator_.CanLose({victim})) return;
  Begin(Fault::kLose, fmt::format("n{} is lost", victim + 1));
  cluster_->Lose(victim);
  if (rng_.Chance(1, 2)) return;
  Later(DurationNs(0, 15'000), [this] { operator_.Join(); });
}

void Nemesis::StrikeZone() {
  if (cluster_->options().zones == 0) return;
  const int zone = cluster_->zone(Victim());
  std::set<int> nodes;
  for (const int n : cluster_->members()) {
    if (cluster_->zone(n) == zone) nodes.insert(n);
  }
  const bool for_good = rng_.Chance(1, 3) && operator_.CanLose(nodes);
  Begin(Fault::kZone, fmt::format("zone {} {}", zone, for_good ? "is lost" : "crashes"));
  for (const int n : nodes) {
    if (for_good) cluster_->Lose(n);
    if (cluster_->running(n)) CrashForAWhile(n, CrashKind::kPowerCut);
  }
}

std::set<int> Nemesis::RegionOf(int n) const {
  std::set<int> nodes;
  for (const int member : cluster_->members()) {
    if (SimCluster::region(member) == SimCluster::region(n)) nodes.insert(member);
  }
  return nodes;
}

void Nemesis::StrikeRegion() {
  const int victim = Victim();
  const std::set<int> nodes = RegionOf(victim);
  const bool for_good = rng_.Chance(1, 2) && operator_.CanLose(nodes);
  Begin(Fault::kRegion,
        fmt::format("region {} {}", SimCluster::region(victim), for_good ? "is lost" : "crashes"));
  if (for_good) ++cluster_->counters()["regions lost"];
  for (const int n : nodes) {
    if (for_good) cluster_->Lose(n);
    if (cluster_->running(n)) CrashForAWhile(n, CrashKind::kPowerCut);
  }
}

void Nemesis::StrikeCutRegions(Fault fault) {
  const int victim = Victim();
  // Consecutive nodes are in different regions.
  const int other = victim + 1 + static_cast<int>(rng_.Below(2));
  const std::set<int> inside = RegionOf(victim);
  const std::set<int> beyond = RegionOf(other);
  const bool isolates = fault == Fault::kIsolate;
  for (const int n : cluster_->members()) {
    if (isolates ? inside.contains(n) : !beyond.contains(n)) continue;
    for (const int from : inside) CutBothWays(from, n);
  }
  Begin(fault, fmt::format("cut region {} from {}", SimCluster::region(victim),
                           isolates ? std::string("all") : SimCluster::region(other)));
  Later(DurationNs(200, 15'000), [this] { network_->MendAll(); });
}

void Nemesis::StrikeRegionSkew() {
  const int64_t max_us = SkewMaxUs(options_);
  const int victim = Victim();
  const int64_t skew_us = rng_.Between(-max_us, max_us);
  Begin(Fault::kRegionSkew,
        fmt::format("clocks of region {} off by {} us", SimCluster::region(victim), skew_us));
  for (const int n : RegionOf(victim)) SetSkew(n, skew_us);
}

void Nemesis::StrikeTablespace(Fault fault) {
  TablespaceOperator& tablespaces = *options_.tablespaces;
  const std::string what = fault == Fault::kAlter       ? tablespaces.Alter()
                           : fault == Fault::kMoveTable ? tablespaces.MoveTable()
                                                        : tablespaces.CreateAndDrop();
  if (!what.empty()) Begin(fault, what);
}

void Nemesis::StrikeFullDisk() {
  static constexpr std::pair<DiskLevel, std::string_view> kLevels[] = {
      {DiskLevel::kShort, "short"},
      {DiskLevel::kFull, "full"},
      {DiskLevel::kExhausted, "exhausted"}};
  const auto [level, word] = kLevels[rng_.Below(std::size(kLevels))];
  const bool all = rng_.Chance(1, 3);
  const int victim = Victim();
  Begin(Fault::kFullDisk,
        fmt::format("disk of {} is {}", all ? "all" : fmt::format("n{}", victim + 1), word));
  for (int n = 0; n < cluster_->size(); ++n) {
    if (n != victim && !all) continue;
    cluster_->SetDiskLevel(n, level);
    Later(DurationNs(500, 9'000), [this, n] { cluster_->SetDiskLevel(n, DiskLevel::kRoomy); });
  }
}

std::pair<int, int> Nemesis::BreakLink() {
  const std::vector<int> members = cluster_->members();
  const size_t first = rng_.Below(members.size());
  const int from = members[first];
  const int to = members[(first + 1 + rng_.Below(2)) % members.size()];
  rng_.Chance(1, 3) ? CutOneWay(from, to) : CutBothWays(from, to);
  return {from, to};
}

void Nemesis::StrikeLink() {
  const std::pair<int, int> link = BreakLink();
  Begin(Fault::kLink,
        fmt::format("the link from n{} to n{} breaks", link.first + 1, link.second + 1));
  Later(DurationNs(10'000, 40'000), [this, link] {
    network_->Mend(SimCluster::id(link.first), SimCluster::id(link.second));
    network_->Mend(SimCluster::id(link.second), SimCluster::id(link.first));
  });
}

void Nemesis::StrikeDelay() {
  const int victim = Victim();
  const bool inbound = rng_.Chance(2, 3);
  const bool outbound = !inbound || rng_.Chance(1, 2);
  const auto set_delay = [this, victim, inbound, outbound](int64_t ns) {
    for (const int n : cluster_->members()) {
      if (n == victim) continue;
      if (inbound) network_->SetDelay(SimCluster::id(n), SimCluster::id(victim), ns);
      if (outbound) network_->SetDelay(SimCluster::id(victim), SimCluster::id(n), ns);
    }
  };
  const int64_t delay_ns = DurationNs(200, rng_.Chance(1, 2) ? 800 : 3'000);
  const char* const way = inbound ? (outbound ? "to and from" : "to") : "from";
  Begin(Fault::kDelay,
        fmt::format("frames {} n{} are {} ms late", way, victim + 1, delay_ns / kNsPerMs));
  set_delay(delay_ns);
  Later(DurationNs(3'000, 20'000), [set_delay] { set_delay(0); });
}

// The other nodes outvote this clock, so timestamps keep to true time.
void Nemesis::StrikeAhead() {
  const int victim = Victim();
  const std::optional<store::RangeStatus> first = cluster_->Status(victim);
  if (first.has_value() && first->voters >= 3) SetFarOff(Fault::kAhead, {victim});
}

void Nemesis::StrikeStep() {
  const std::vector<int> members = cluster_->members();
  std::set<int> nodes(members.begin(), members.end());
  if (rng_.Chance(1, 2)) nodes.erase(Victim());
  SetFarOff(Fault::kStep, nodes);
}

void Nemesis::SetFarOff(Fault fault, const std::set<int>& nodes) {
  static constexpr std::array<int64_t, 6> kSeconds = {1, 5, 20, 3'600, 86'400, 31'536'000};
  if (!far_off_.empty()) return;
  const int64_t far_s = kSeconds.at(rng_.Below(kSeconds.size()));
  const int64_t skew_s = rng_.Chance(2, 3) ? far_s : -far_s;
  far_off_ = nodes;
  std::string names;
  for (const int n : nodes) {
    cluster_->clock(n).SetSkewUs(skew_s * 1'000'000);
    names += fmt::format(" n{}", n + 1);
  }
  Begin(fault, fmt::format("clocks off by {} s:{}", skew_s, names));
  Later(DurationNs(500, 15'000), [this] { CorrectClocks(); });
}

void Nemesis::CorrectClocks() {
  for (const int n : std::exchange(far_off_, {})) cluster_->clock(n).SetSkewUs(0);
}

void Nemesis::StrikeOperation(Fault fault) {
  const std::string what = fault == Fault::kJoin           ? operator_.Join()
                           : fault == Fault::kDecommission ? operator_.Decommission()
                           : fault == Fault::kMerge        ? operator_.Unsplit()
                                                           : operator_.Corrupt();
  if (!what.empty()) Begin(fault, what);
}

void Nemesis::SetDiskSpeed(int n, DiskSpeed speed) {
  speed.may_fail = cluster_->disk_speed(n).may_fail;
  cluster_->disk_speed(n) = speed;
  cluster_->SimulateBacklog(n, speed.max_us > DiskSpeed().max_us && rng_.Chance(1, 2));
}

void Nemesis::StrikeSlowDisk() {
  const int victim = Victim();
  const int64_t slow_us =
      rng_.Chance(1, 3) ? rng_.Between(500'000, 4'000'000) : rng_.Between(5'000, 200'000);
  Begin(Fault::kSlowDisk, fmt::format("disk of n{} takes up to {} us", victim + 1, slow_us));
  SetDiskSpeed(victim, DiskSpeed{.min_us = slow_us / 4, .max_us = slow_us});
  Later(DurationNs(500, 6'000), [this, victim] { SetDiskSpeed(victim, DiskSpeed{}); });
}

void Nemesis::StrikeDiskFailure() {
  const int victim = Victim();
  const uint64_t nth = 1 + rng_.Below(8);
  const bool sync = rng_.Chance(1, 2);
  Begin(Fault::kDiskFailure,
        fmt::format("n{}: the {}th {} fails", victim + 1, nth, sync ? "fsync" : "write"));
  cluster_->FailDisk(victim, sync, nth);
}

// A clock that moves by more than half of the bound at once is taken for bad, and not relied on;
// this one moves by less.
void Nemesis::StrikeStrobe() {
  const int victim = Victim();
  const int64_t amplitude_us = rng_.Between(1'000, options_.max_offset_us / 2 * 24 / 50);
  const int64_t lasts_ns = DurationNs(200, 3'000);
  Begin(Fault::kStrobe, fmt::format("clock of n{} strobes by {} us", victim + 1, amplitude_us));
  Strobe(victim, amplitude_us, scheduler_->now_ns() + lasts_ns);
}

void Nemesis::Strobe(int victim, int64_t amplitude_us, int64_t end_ns) {
  SetSkew(victim, cluster_->clock(victim).skew_us() > 0 ? -amplitude_us : amplitude_us);
  if (scheduler_->now_ns() >= end_ns) return;
  const int64_t next_ns = rng_.Chance(3, 4) ? kNsPerMs : DurationNs(1, 50);
  Later(next_ns, [this, victim, amplitude_us, end_ns] { Strobe(victim, amplitude_us, end_ns); });
}

void Nemesis::StrikeStallDisk() {
  static constexpr int64_t kBeginsWithinNs = 100 * kNsPerMs;
  const int victim = Victim();
  const int64_t stall_us =
      rng_.Chance(1, 3) ? rng_.Between(25'000'000, 60'000'000) : rng_.Between(1'000'000, 8'000'000);
  Begin(Fault::kStallDisk, fmt::format("disk of n{} hangs for {} us", victim + 1, stall_us));
  stalled_.insert(victim);
  SetDiskSpeed(victim, DiskSpeed{.min_us = stall_us, .max_us = stall_us});
  Later(kBeginsWithinNs, [this, victim] { SetDiskSpeed(victim, DiskSpeed{}); });
}

void Nemesis::StrikeCancel() {
  const int victim = Victim();
  Begin(Fault::kCancel, fmt::format("statements through n{} are cancelled", victim + 1));
  CancelOften(victim, scheduler_->now_ns() + DurationNs(50, 2'000));
}

void Nemesis::CancelOften(int victim, int64_t end_ns) {
  cluster_->CancelStatements(victim);
  if (scheduler_->now_ns() >= end_ns) return;
  Later(rng_.Between(100'000, 20 * kNsPerMs),
        [this, victim, end_ns] { CancelOften(victim, end_ns); });
}

// After FoundationDB's "swizzle-clogging" (Zhou et al., SIGMOD 2021, section 4).
void Nemesis::StrikeSwizzle() {
  std::vector<int> victims;
  for (int n = 0; n < cluster_->size(); ++n) {
    if (rng_.Chance(2, 3)) victims.push_back(n);
  }
  Begin(Fault::kSwizzle, fmt::format("swizzle {} of the nodes", victims.size()));
  const int64_t all_clogged_ns = DurationNs(100, 2'000);
  for (const int n : victims) {
    const int64_t clog_ns = rng_.Between(0, all_clogged_ns);
    const int64_t unclog_ns = all_clogged_ns + DurationNs(0, 4'000);
    Later(clog_ns, [this, n] { network_->Clog(SimCluster::id(n)); });
    Later(unclog_ns, [this, n] { network_->Unclog(SimCluster::id(n)); });
  }
}

}  // namespace steno::sim

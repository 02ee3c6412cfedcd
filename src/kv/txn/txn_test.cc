// Runs testdata/*.td: transactions over a cluster of one range, or several. Commands, one a line:
//   split K ...                       ranges begin there, and the gateway has yet to hear of it
//   seed K=V ...                      versions written before everything else
//   begin T [read-only] [level=rc|rr]
//   get T K [lock=shared|exclusive] [wait=error|skip] [presence] [newest]
//   get and multiget [columns=x-]     it looks only at the letters of the value at an x
//   multiget T K ... [lock=exclusive] scan T FROM..TO [reverse] [max=N] [newest]
//   multiscan T FROM..TO ... [max=N]  prefetch T FROM..TO
//   view T [keep=V] (begins one)      to-view T V
//   use T [last=K | nothing] [unused=(K ...)]    how much of its last read it has looked at
//   put T K V | del T K | has T FROM..TO | hide T, show T (its reads)
//   savepoint T S | rollback-to T S | release T S | guard T K [stale] | rely T
//   bulk T K=V ... [absent] | clear-span T FROM..TO
//   ("still waiting": the operation goes on, as if its caller had given it up)
//   commit T | rollback T | drop T (destroys it) | ids NAME COUNT
//   other K=V ...                     another gateway commits; its clock is `ahead` of ours
//   lose-locks (the leases change) | node-batches (commits use them from now on)
//   format N                          of the cluster; at first the newest
//   ahead MS | fault KIND ... (for the next requests) | leaseholder N | advance MS
//   locks | heartbeats | log (the requests since the last log)
//   intents | records                 what transactions over ranges have left
#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "kv/txn/db.h"
#include "kv/txn/time_test_util.h"
#include "kv/txn/txn_test_util.h"
#include "testing/datadriven.h"

namespace steno::txn {
namespace {

using datadriven::Command;

constexpr int64_t kMaxOffsetUs = 500'000;

std::string Name(kv::ErrorKind kind) {
  switch (kind) {
    case kv::ErrorKind::kHistoryGone:
      return "history gone";
    case kv::ErrorKind::kReadOnly:
      return "read only";
    case kv::ErrorKind::kRetry:
      return "retry";
    case kv::ErrorKind::kOldView:
      return "old view";
    case kv::ErrorKind::kSnapshotTooOld:
      return "snapshot too old";
    case kv::ErrorKind::kDeadlock:
      return "deadlock";
    case kv::ErrorKind::kLockNotAvailable:
      return "lock not available";
    case kv::ErrorKind::kGuardFailed:
      return "guard failed";
    case kv::ErrorKind::kReliedGuardFailed:
      return "relied guard failed";
    case kv::ErrorKind::kDuplicateKey:
      return "duplicate key";
    case kv::ErrorKind::kUnavailable:
      return "unavailable";
    case kv::ErrorKind::kAmbiguous:
      return "ambiguous";
    case kv::ErrorKind::kDiskFull:
      return "disk full";
    case kv::ErrorKind::kTooLarge:
      return "too large";
    case kv::ErrorKind::kTooManyLongKeys:
    case kv::ErrorKind::kOutOfMemory:
      return "out of memory";
    case kv::ErrorKind::kLockTimeout:
    case kv::ErrorKind::kCancelled:
      return "cancelled";
    case kv::ErrorKind::kInternal:
      return "internal";
  }
  return "";
}

std::string Describe(const kv::Error& error) {
  std::string out = absl::StrCat("error: ", Name(error.kind));
  if (!error.key.empty()) absl::StrAppend(&out, " on ", kv::Printable(error.key));
  return absl::StrCat(out, ": ", error.message, "\n");
}

kv::Span ParseSpan(const std::string& text) {
  const size_t dots = text.find("..");
  return kv::Span{text.substr(0, dots), text.substr(dots + 2)};
}

kv::Write ParseWrite(const std::string& text) {
  const size_t equals = text.find('=');
  return {text.substr(0, equals), text.substr(equals + 1)};
}

struct DescribeRequest {
  std::string operator()(const kv::GetRequest& r) const {
    return absl::StrCat("get ", r.key, r.lock == kv::LockStrength::kNone ? "" : " locking");
  }
  std::string operator()(const kv::ScanRequest& r) const {
    return absl::StrCat("scan ", r.span.ToString());
  }
  static std::string Columns(const std::vector<kv::ColumnRead>& reads) {
    std::string out;
    for (const auto& [key, columns] : reads) {
      absl::StrAppend(&out, ", of ", key, " ");
      for (const int bit : {1, 2}) out += (columns >> bit & 1) != 0 ? 'x' : '-';
    }
    return out;
  }
  static std::string Held(const kv::HeldKeys& held) {
    std::string out = held.keys.empty() ? "" : held.since.empty() ? ", seen" : ", locked";
    for (const kv::Guard& key : held.keys) absl::StrAppend(&out, " ", key.key);
    return out;
  }
  std::string operator()(const kv::RefreshRequest& r) const {
    return "refresh" + Spans(r.spans) + Columns(r.column_reads) + Held(r.held);
  }
  std::string operator()(const kv::CommitRequest& r) const {
    std::string out = "commit";
    for (const kv::Write& write : r.writes) {
      absl::StrAppend(&out, " ", write.key, "=", write.value ? *write.value : "-");
    }
    if (r.exact) return out + ", exactly";
    out += ", reads" + (r.reads.empty() ? " none" : Spans(r.reads)) + Columns(r.column_reads);
    for (const kv::Key& key : r.present) absl::StrAppend(&out, ", with ", key);
    out += Held(r.held);
    return r.earliest.empty() ? out : out + ", from the floor";
  }
  std::string operator()(const kv::RollbackRequest&) const { return "rollback"; }
  std::string operator()(const kv::HeartbeatRequest&) const { return "heartbeat"; }
  std::string operator()(const kv::BulkWriteRequest& r) const {
    return absl::StrCat("bulk write of ", r.writes.size() + r.rows.count());
  }
  std::string operator()(const kv::ClearSpanRequest&) const { return "clear span"; }
  std::string operator()(const kv::StageRequest& r) const {
    std::string out = "stage";
    for (const kv::Write& write : r.writes) {
      absl::StrAppend(&out, " ", write.key, "=", write.value ? *write.value : "-");
    }
    return out + (r.record ? ", record of" + Spans(r.record->spans) : "");
  }
  std::string operator()(const kv::RecordRequest& r) const {
    constexpr const char* kActions[] = {"ask",   "commit",        "abort at",
                                        "abort", "abort if none", "forget"};
    return absl::StrCat(kActions[static_cast<int>(r.action)], " record at ", r.owner.anchor);
  }
  std::string operator()(const kv::ProbeRequest& r) const { return "probe" + Spans(r.spans); }
  std::string operator()(const kv::ResolveRequest& r) const {
    return absl::StrCat(r.commit ? "commit" : "remove", " intents", Spans(r.spans));
  }
  std::string operator()(const kv::HoldRequest& r) const {
    return absl::StrCat("hold of ", r.guards.size());
  }
  std::string operator()(const kv::StageSpansRequest& r) const {
    return "stage spans" + Spans(r.spans);
  }
  std::string operator()(const kv::SettleRequest& r) const {
    std::string out = "settle";
    for (const kv::Settlement& part : r.parts) {
      absl::StrAppend(&out, " [", std::visit(*this, part.request), "]");
    }
    return out;
  }
  std::string operator()(const kv::ReserveRequest& r) const { return "reserve" + Spans(r.spans); }
  std::string operator()(const kv::UnlockRequest&) const { return "unlock"; }
  std::string operator()(const kv::CommittedRequest& r) const {
    return "committed" + Spans(r.spans);
  }
  std::string operator()(const kv::WaitsRequest& r) const { return "waits at " + r.key; }
  std::string operator()(const kv::WantsRequest&) const { return "wants"; }
  std::string operator()(const kv::SplitRequest& r) const { return "split at " + r.key; }
  std::string operator()(const kv::DescribeRequest& r) const { return "describe " + r.key; }
  std::string operator()(const kv::ExportRequest& r) const { return "export " + r.span.ToString(); }
  static std::string Spans(const std::vector<kv::Span>& spans) {
    std::string out;
    for (const kv::Span& span : spans) absl::StrAppend(&out, " ", span.ToString());
    return out;
  }
};

class TxnRunner : public datadriven::Runner {
 public:
  TxnRunner() : gateway_clock_(&wall_, kMaxOffsetUs) {
    cluster_ = std::make_unique<FakeCluster>(&ahead_, kMaxOffsetUs);
    cluster_->observe = [this](kv::NodeId node, const kv::BatchRequest& batch) {
      absl::StrAppend(&log_, "n", node.value());
      if (cluster_->ranges.size() > 1 && batch.ranges.empty())
        absl::StrAppend(&log_, " r", batch.range.value());
      log_ += ":";
      for (const kv::Guard& guard : batch.guards) absl::StrAppend(&log_, " guard ", guard.key);
      for (const kv::Request& request : batch.requests) {
        absl::StrAppend(&log_, " ", std::visit(DescribeRequest(), request), ";");
      }
      log_ += "\n";
    };
    cluster_->delay_ns = [this] { return std::exchange(delay_ns_, 0); };
    cluster_->fault = [this](const kv::BatchRequest&) {
      if (faults_.empty()) return Fault::kNone;
      const Fault fault = faults_.front();
      if (fault != Fault::kNone) delay_ns_ = fault_after_ns_;
      if (faults_.size() > 1 || !last_fault_stays_) faults_.pop_front();
      return fault;
    };
    router_ = std::make_unique<Router>(
        RouterOptions{.nodes = cluster_.get(), .ranges = &ranges_, .clock = &wall_}, Rng(1));
    settings_.Set(kv::kFormat, kv::kFormat.highest);
    settings_.SetKnown();
    db_ =
        std::make_unique<GatewayDb>(router_.get(), &gateway_clock_, &executor_, &settings_, Rng(2));
  }
  ~TxnRunner() override {
    txns_.clear();
    executor_.Drop();
  }

  std::string Run(const Command& c) override {
    wall_.Advance(kNsPerMs);
    if (c.name == "seed" || c.name == "other") return Other(c);
    if (c.name == "begin") {
      const std::string level = c.Arg("level", "");
      const auto isolation = level == "rc"   ? kv::Isolation::kReadCommitted
                             : level == "rr" ? kv::Isolation::kRepeatableRead
                                             : kv::Isolation::kSerializable;
      txns_[c.Word(0)] = db_->Begin(
          {.label = c.Word(0), .read_only = c.Flag("read-only"), .isolation = isolation});
      return "";
    }
    if (c.name == "lose-locks") {
      cluster_->ranges.LoseLocks();
      return "";
    }
    if (c.name == "format") return settings_.Set(kv::kFormat, std::stoll(c.Word(0))), "";
    if (c.name == "node-batches") {
      cluster_->node_batches = true;
      return "";
    }
    if (c.name == "fault") return SetFaults(c);
    if (c.name == "ids") return Wait(Ids(c.Word(0), std::stoll(c.Word(1))));
    if (c.name == "ahead") {
      ahead_ms_ = std::stoll(c.Word(0));
      return "";
    }
    if (c.name == "advance") {
      time_.RunFor(std::stoll(c.Word(0)) * kNsPerMs);
      return "";
    }
    if (c.name == "leaseholder") {
      cluster_->leaseholder = kv::NodeId(static_cast<uint32_t>(std::stoul(c.Word(0))));
      return "";
    }
    if (c.name == "split") {
      for (const std::string& key : c.WordsFrom(0)) cluster_->ranges.Split(key, &ahead_);
      return "";
    }
    if (c.name == "intents") {
      std::string out;
      for (const auto& [key, intent] : cluster_->store.intents) absl::StrAppend(&out, key, " ");
      return out.empty() ? "none\n" : out + "\n";
    }
    if (c.name == "records") {
      std::string out;
      for (const auto& [txn, record] : cluster_->store.staged) {
        constexpr const char* kStates[] = {"none", "staged", "committed", "aborted", "expired"};
        absl::StrAppend(&out, kStates[static_cast<int>(record.state)],
                        record.writes.spans.empty() ? ", forgotten\n" : "\n");
      }
      return out.empty() ? "none\n" : out;
    }
    if (c.name == "heartbeats") return absl::StrCat(cluster_->store.heartbeats, "\n");
    if (c.name == "log") return std::exchange(log_, "");
    if (c.name == "locks") {
      std::string out;
      for (const auto& [key, txn] : cluster_->ranges.locks) {
        absl::StrAppend(&out, key, ": ", txn.label, "\n");
      }
      return out.empty() ? "none\n" : out;
    }
    return OnTxn(c, c.Word(0));
  }

 private:
  std::string OnTxn(const Command& c, const std::string& name) {
    kv::Txn* const txn = txns_[name].get();
    if (txn == nullptr) {
      c.Fail("no such transaction");
      return "";
    }
    if (c.name == "hide" || c.name == "show") {
      txn->HideReads(c.name == "hide");
      return "";
    }
    if (c.name == "get") return Wait(Get(txn, c.Word(1), ParseOptions(c)));
    if (c.name == "multiget") return Wait(MultiGet(txn, c.WordsFrom(1), ParseOptions(c)));
    if (c.name == "scan") {
      return Wait(Scan(txn, ParseSpan(c.Word(1)),
                       {.reverse = c.Flag("reverse"),
                        .max_rows = c.IntArg("max", 0),
                        .newest = c.Flag("newest")}));
    }
    if (c.name == "multiscan") {
      return Wait(MultiScan(txn, c.WordsFrom(1), {.max_rows = c.IntArg("max", 0)}));
    }
    if (c.name == "view") {
      kv::ViewPtr view = txn->BeginView(kv::ViewTime::kMovable);
      if (c.Has("keep")) views_[c.Arg("keep")] = std::move(view);
      return "";
    }
    if (c.name == "to-view") {
      txn->UseView(views_[c.Word(1)]);
      return "";
    }
    if (c.name == "commit") return Wait(Commit(txn));
    if (c.name == "rollback") return Wait(Rollback(txn));
    if (c.name == "bulk") {
      std::vector<kv::Write> writes;
      for (const std::string& text : c.ListArg("rows")) writes.push_back(ParseWrite(text));
      return Wait(Bulk(txn, std::move(writes), c.Flag("absent")));
    }
    if (c.name == "clear-span") return Wait(Clear(txn, ParseSpan(c.Word(1))));
    if (c.name == "put") {
      txn->Put(c.Word(1), c.Word(2));
    } else if (c.name == "prefetch") {
      txn->PrefetchScan({ParseSpan(c.Word(1))}, {});
      return Wait(Idle());
    } else if (c.name == "del") {
      txn->Delete(c.Word(1));
    } else if (c.name == "drop") {
      txns_.erase(name);
    } else if (c.name == "has") {
      return txn->HasBufferedWriteIn(ParseSpan(c.Word(1))) ? "yes\n" : "no\n";
    } else if (c.name == "savepoint") {
      savepoints_[c.Word(1)] = txn->CreateSavepoint();
    } else if (c.name == "rollback-to") {
      txn->RollbackTo(savepoints_[c.Word(1)]);
    } else if (c.name == "release") {
      txn->Release(savepoints_[c.Word(1)]);
    } else if (c.name == "use") {
      kv::UsedPart part;
      part.to_end = !c.Has("last") && !c.Flag("nothing");
      if (c.Has("last")) part.last = c.Arg("last");
      part.unused = c.ListArg("unused");
      txn->Use(txn->last_read(), std::move(part));
    } else if (c.name == "rely") {
      txn->RelyOnGuards();
    } else if (c.name == "guard") {
      const kv::Key key = c.Word(1);
      const auto& versions = cluster_->store.data[key];
      kv::Timestamp version = versions.empty() ? kv::Timestamp() : versions.rbegin()->first;
      if (c.Flag("stale")) version = version.Prev();
      txn->AddGuard({key, version});
    } else {
      return c.Unknown();
    }
    return "";
  }

  std::string Other(const Command& c) {
    const kv::Timestamp now = kv::Timestamp::FromWall(wall_.WallUs() + ahead_ms_ * 1000);
    for (const std::string& text : c.ListArg("rows")) {
      kv::Write write = ParseWrite(text);
      cluster_->store.data[write.key][now] = {write.value};
    }
    cluster_->hlc().Forward(now);
    return "";
  }

  std::string SetFaults(const Command& c) {
    static const std::map<std::string, Fault> kFaults = {
        {"none", Fault::kNone},
        {"lose-request", Fault::kLoseRequest},
        {"lose-answer", Fault::kLoseAnswer},
        {"unavailable", Fault::kUnavailable},
        {"overloaded", Fault::kOverloaded},
        {"ambiguous-lost", Fault::kAmbiguousLost},
        {"ambiguous-done", Fault::kAmbiguousDone},
        {"not-leaseholder", Fault::kNotLeaseholder},
        {"distrusted-clock", Fault::kDistrustedClock},
        {"late", Fault::kLate}};
    faults_.clear();
    fault_after_ns_ = c.IntArg("after-ms", 0) * kNsPerMs;
    for (const std::string& text : c.ListArg("next")) faults_.push_back(kFaults.at(text));
    last_fault_stays_ = c.Flag("for-ever");
    return "";
  }

  static kv::GetOptions ParseOptions(const Command& c) {
    kv::GetOptions options;
    const std::string lock = c.Arg("lock", "");
    if (lock == "shared") options.lock = kv::LockStrength::kShared;
    if (lock == "exclusive") options.lock = kv::LockStrength::kExclusive;
    const std::string wait = c.Arg("wait", "");
    if (wait == "error") options.wait = kv::WaitPolicy::kError;
    if (wait == "skip") options.wait = kv::WaitPolicy::kSkip;
    options.only_presence = c.Flag("presence");
    options.newest = c.Flag("newest");
    if (c.Has("columns")) options.columns = MaskOfLetters(c.Arg("columns"));
    return options;
  }

  // Runs the operation to its end, or for a minute of virtual time.
  std::string Wait(Task<std::string> task) {
    const auto out = std::make_shared<std::optional<std::string>>();
    const auto run = [](Task<std::string> inner,
                        std::shared_ptr<std::optional<std::string>> result) -> Task<void> {
      *result = co_await inner;
    };
    scope_.Spawn(&executor_, run(std::move(task), out));
    time_.RunFor(60'000 * kNsPerMs, [&out] { return out->has_value(); });
    return out->value_or("still waiting\n");
  }

  static std::string Value(const kv::GetResult& result) {
    if (result.skipped) return "skipped";
    return result.value ? *result.value : "-";
  }
  static Task<std::string> Get(kv::Txn* txn, kv::Key key, kv::GetOptions options) {
    const kv::KvResult<kv::GetResult> result = co_await txn->Get(std::move(key), options);
    if (!result.has_value()) co_return Describe(result.error());
    co_return Value(*result) + "\n";
  }
  static Task<std::string> MultiGet(kv::Txn* txn, std::vector<kv::Key> keys,
                                    kv::GetOptions options) {
    const auto results = co_await txn->MultiGet(std::move(keys), options);
    if (!results.has_value()) co_return Describe(results.error());
    std::string out;
    for (const kv::GetResult& result : *results) out += Value(result) + " ";
    out.back() = '\n';
    co_return out;
  }
  static std::string PageText(const kv::ScanPage& page) {
    std::string out;
    for (size_t i = 0; i < page.rows.rows.size(); ++i) {
      out.append(page.rows.key(i)).append("=").append(page.rows.value(i)).append(" ");
    }
    out += page.resume ? "... " + kv::Printable(*page.resume) : "end";
    return out + "\n";
  }
  static Task<std::string> Scan(kv::Txn* txn, kv::Span span, kv::ScanOptions options) {
    const kv::KvResult<kv::ScanPage> page = co_await txn->Scan(std::move(span), options);
    co_return page.has_value() ? PageText(*page) : Describe(page.error());
  }
  static Task<std::string> MultiScan(kv::Txn* txn, std::vector<std::string> texts,
                                     kv::ScanOptions options) {
    std::vector<kv::Span> spans;
    for (const std::string& text : texts) spans.push_back(ParseSpan(text));
    const auto pages = co_await txn->MultiScan(std::move(spans), options);
    if (!pages.has_value()) co_return Describe(pages.error());
    std::string out;
    for (const kv::ScanPage& page : *pages) out += PageText(page);
    co_return out;
  }
  static Task<std::string> Idle() {
    co_await Sleep(10 * kNsPerMs);
    co_return "";
  }
  static Task<std::string> Commit(kv::Txn* txn) {
    const kv::KvResult<kv::Timestamp> result = co_await txn->Commit();
    if (!result.has_value()) co_return Describe(result.error());
    co_return "committed\n";
  }
  static Task<std::string> Rollback(kv::Txn* txn) {
    co_await txn->Rollback();
    co_return "";
  }
  static Task<std::string> Bulk(kv::Txn* txn, std::vector<kv::Write> writes, bool absent) {
    kv::RowSorter sorter;
    for (const kv::Write& write : writes) sorter.Add(write.key, *write.value);
    std::optional<kv::Key> duplicate;
    kv::KvResult<bool> result = co_await txn->BulkWrite(sorter.Sort(&duplicate), absent);
    if (result.has_value()) result = co_await txn->BulkWrite({}, absent);  // it has arrived
    if (!result.has_value()) co_return Describe(result.error());
    co_return "written\n";
  }
  static Task<std::string> Clear(kv::Txn* txn, kv::Span span) {
    const kv::KvResult<bool> result = co_await txn->ClearSpan(std::move(span));
    if (!result.has_value()) co_return Describe(result.error());
    co_return "cleared\n";
  }
  Task<std::string> Ids(std::string counter, int64_t count) {
    const kv::KvResult<int64_t> first = co_await db_->AllocateIds(std::move(counter), count);
    if (!first.has_value()) co_return Describe(first.error());
    co_return absl::StrCat(*first, "\n");
  }

  VirtualTime time_{1'000'000};
  ManualClock& wall_ = time_.clock();
  SkewedClock ahead_{&wall_, 0};
  VirtualExecutor executor_{&time_};
  hlc::HybridClock gateway_clock_;
  std::unique_ptr<FakeCluster> cluster_;
  RangeCache ranges_{{.range = kv::RangeId(1),
                      .replicas = {kv::NodeId(1), kv::NodeId(2), kv::NodeId(3)},
                      .leaseholder = kv::NodeId()}};
  kv::ClusterSettings settings_;
  std::unique_ptr<Router> router_;
  std::unique_ptr<GatewayDb> db_;
  TaskScope scope_;
  std::map<std::string, std::unique_ptr<kv::Txn>> txns_;
  std::map<std::string, kv::ViewPtr> views_;
  std::map<std::string, kv::SavepointToken> savepoints_;
  std::deque<Fault> faults_;
  int64_t fault_after_ns_ = 0;
  int64_t delay_ns_ = 0;  // of the request that has just met a fault
  bool last_fault_stays_ = false;
  int64_t ahead_ms_ = 0;
  std::string log_;
};

STENO_REGISTER_DATA_TESTS(Txn, "testdata", TxnRunner);

}  // namespace
}  // namespace steno::txn

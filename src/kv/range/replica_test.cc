// Runs testdata/replica/*.td over a group of replicas (replica_group_test_util.h). Times are in
// milliseconds since the test began; 12+ stands for just above 12. N is a replica, by number, or
// `leader`: the one of the highest term.
//   group N [steps=K] [here=BYTES] [keys=K-K] N replicas, nobody leads; pieces of K keys; what is
//                                             larger is applied away from the strand
//   elect N                                   N campaigns
//   tick [N] [times=K]                        100 ms pass; all replicas, or only N, notice
//   pause MS                                  time passes, and nobody notices
//   cut N | mend N | hold N | release N       its messages; the writes of its log
//   hold N pieces | release N pieces          what it evaluates in pieces
//   hold N apply | release N apply            what it applies away from the strand
//   hold N applied | release N applied        that it hears of what was applied there
//   slow N ms=MS                              so long between two looks at its clock
//   restart N | truncate N | refuse N why=W | disk N [full=W]
//   leave N [not-to=(M)]                      N is about to end, and thinks little of M
//   clock N ms=MS                             the wall clock of N jumps
//   get ID at=N txn=X k=K [ts=MS] [lock]      ts: now by the clock of the replica if not given
//   scan ID at=N txn=X k=K end=K [ts=MS]
//   commit ID at=N txn=X [ts=MS] put=(K=V) [read=(K K-K)]
//   clear ID at=N txn=X k=K end=K
//   spans ID at=N txn=X ts=MS
//   stage ID at=N txn=X ts=MS put=(K=V) [record] | resolve ID at=N txn=X ts=MS k=K [commit]
//   record ID at=N txn=X ts=MS [commit | abort] [resolve=K]    its anchor is `a`
//   describe ID at=N txn=X k=K | split ID at=N txn=X k=K right=R
//   ranges                                    what each engine says of ranges, and what each
//                                             replica has told its store of splits
//   rollback ID at=N txn=X | heartbeat ID at=N txn=X | reserve ID at=N txn=X k=K
//   collect N below=MS                        it raises the GC threshold, if it leads
//   state                                     of every replica
// Each command prints the answers that have come by its end, as "ID: answer".
#include <gtest/gtest.h>
#include <pthread.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "kv/api/keys.h"
#include "kv/range/gc_threshold.h"
#include "kv/range/replica_group_test_util.h"
#include "kv/range/script_test_util.h"
#include "testing/datadriven.h"

namespace steno::range {
namespace {

using datadriven::Command;
using kv::Timestamp;

// Requests never reach the end of their patience here.
constexpr int64_t kExpiresMs = 3'600'000;

Timestamp AtMs(int64_t ms) {
  return Timestamp::FromWall(kTestEpochUs + ms * 1000);
}

std::string PrintTime(Timestamp ts) {
  const int64_t ms = (ts.wall_us() - kTestEpochUs) / 1000;
  return absl::StrCat(ms, ts > AtMs(ms) ? "+" : "");
}

// Refusals that carry times, with times as tests have them.
std::string PrintRefusal(const kv::Refusal& refusal) {
  if (const auto* r = std::get_if<kv::RefreshFailed>(&refusal)) {
    return absl::StrCat("refused: RefreshFailed(", r->key, " @", PrintTime(r->version), ")");
  }
  if (const auto* r = std::get_if<kv::WriteTooOld>(&refusal)) {
    return absl::StrCat("refused: WriteTooOld(", r->key, " @", PrintTime(r->version), ")");
  }
  if (const auto* r = std::get_if<kv::SnapshotTooOld>(&refusal)) {
    return absl::StrCat("refused: SnapshotTooOld(@", PrintTime(r->threshold), ")");
  }
  return "refused: " + kv::ToString(refusal);
}

class ReplicaRunner : public datadriven::Runner {
 public:
  std::string Run(const Command& command) override {
    const std::string& name = command.name;
    answers_.clear();
    if (name == "state") return State();
    if (name == "ranges") return Ranges(command);
    if (name == "records") {
      return Records(group_->member(Number(command.Word(0))),
                     kv::RangeId(static_cast<uint64_t>(command.IntArg("range", 1))));
    }
    if (name == "group") {
      int replicas = 0;
      EXPECT_TRUE(absl::SimpleAtoi(command.Word(0), &replicas));
      const std::vector<std::string> ends = absl::StrSplit(command.Arg("keys", "-"), '-');
      const kv::Span keys = {ends.at(0).empty() ? kv::keys::kGlobalMin : ends[0],
                             ends.at(1).empty() ? kv::keys::kGlobalMax : ends[1]};
      group_ = std::make_unique<TestGroup>(replicas, command.IntArg("steps", kEvaluationSteps),
                                           command.IntArg("here", kApplyHereBytesMax), keys);
    } else if (name == "tick") {
      Tick(command);
    } else if (name == "pause") {
      int64_t ms = 0;
      EXPECT_TRUE(absl::SimpleAtoi(command.Word(0), &ms));
      group_->Advance(ms);
    } else if (command.Has("at")) {
      Request(command);
    } else {
      Control(command);
    }
    group_->Pump();
    return answers_;
  }

 private:
  int Number(const std::string& word) {
    int n = 0;
    if (word == "leader") {
      uint64_t term = 0;
      for (int i = 1; i <= group_->size(); ++i) {
        const raft::Core& raft = group_->member(i).replica().raft();
        if (raft.role() != raft::Role::kLeader || raft.term() <= term) continue;
        n = i;
        term = raft.term();
      }
      EXPECT_NE(n, 0) << "nobody leads";
      return std::max(n, 1);
    }
    EXPECT_TRUE(absl::SimpleAtoi(word, &n)) << word;
    return n;
  }

  void Tick(const Command& command) {
    const int only = command.words() > 0 ? Number(command.Word(0)) : 0;
    const int64_t times = command.IntArg("times", 1);
    for (int64_t i = 0; i < times; ++i) {
      group_->Advance(kTestTickMs);
      for (int n = 1; n <= group_->size(); ++n) {
        if (only == 0 || only == n) group_->member(n).replica().Tick();
      }
      group_->Pump();
    }
  }

  void Control(const Command& command) {
    TestMember& member = group_->member(Number(command.Word(0)));
    const std::string& name = command.name;
    if (name == "elect") {
      member.replica().raft().Campaign(member.clock().MonotonicNs());
    } else if (name == "cut" || name == "mend") {
      member.cut = name == "cut";
    } else if (name == "hold" || name == "release") {
      Held(&member, command) = name == "hold";
    } else if (name == "slow") {
      member.slow_clock().look_ns = command.IntArg("ms") * 1'000'000;
    } else if (name == "restart") {
      member.Start();
    } else if (name == "collect") {
      const Timestamp threshold = AtMs(command.IntArg("below"));
      member.replica().ProposeCommand(RaiseGcThreshold(kTestRange, threshold));
    } else if (name == "truncate") {
      member.log().TruncateUpTo(member.replica().raft().applied());
    } else if (name == "refuse") {
      member.serving = Refusing(command.Arg("why"));
    } else if (name == "leave") {
      member.leaves = true;
      for (const std::string& node : command.ListArg("not-to")) {
        member.not_leading.insert(kv::NodeId(static_cast<uint32_t>(Number(node))));
      }
      member.replica().GiveLeadershipAway(TransferReason::kEvacuate);
    } else if (name == "clock") {
      member.clock().JumpWall(command.IntArg("ms") * 1000);
    } else if (name == "disk") {
      member.writing = Refusing(command.Arg("full", ""));
    } else {
      command.Fail("unknown command");
    }
  }

  static absl::Status Refusing(const std::string& why) {
    return why.empty() ? absl::OkStatus() : absl::UnavailableError(why);
  }

  static bool& Held(TestMember* member, const Command& command) {
    if (command.Flag("pieces")) return member->holds_pieces;
    if (command.Flag("apply")) return member->holds_apply;
    if (command.Flag("applied")) return member->holds_applied;
    return member->holds_log;
  }

  static kv::Request RequestOf(const Command& command) {
    if (command.name == "get") {
      kv::GetRequest get{.key = command.Arg("k")};
      if (command.Flag("lock")) get.lock = kv::LockStrength::kExclusive;
      return get;
    }
    if (command.name == "scan") {
      return kv::ScanRequest{.span = {command.Arg("k"), command.Arg("end")}};
    }
    if (command.name == "clear") {
      return kv::ClearSpanRequest{.span = {command.Arg("k"), command.Arg("end")}};
    }
    if (command.name == "split") {
      return kv::SplitRequest{command.Arg("k"),
                              kv::RangeId(static_cast<uint64_t>(command.IntArg("right")))};
    }
    if (command.name == "describe") return kv::DescribeRequest{command.Arg("k")};
    if (command.name == "rollback") return kv::RollbackRequest{};
    if (command.name == "heartbeat") return kv::HeartbeatRequest{};
    const kv::StagedTxn owner{"a", AtMs(command.IntArg("ts", 0)), AtMs(kExpiresMs)};
    if (command.name == "record") {
      kv::RecordRequest record{.owner = owner};
      if (command.Flag("commit")) record.action = kv::RecordAction::kCommit;
      if (command.Flag("abort")) record.action = kv::RecordAction::kAbort;
      if (command.Has("resolve")) record.resolve = {kv::Span::Point(command.Arg("resolve"))};
      return record;
    }
    if (command.name == "resolve") {
      return kv::ResolveRequest{{kv::Span::Point(command.Arg("k"))}, command.Flag("commit")};
    }
    if (command.name == "told") {
      return kv::CommittedRequest{{kv::Span::Point(command.Arg("k"))}};
    }
    if (command.name == "reserve") {
      return kv::ReserveRequest{{kv::Span::Point(command.Arg("k"))}, 1'000'000, 1'000'000};
    }
    if (command.name == "spans") return kv::StageSpansRequest{owner, {kv::Span{"a", "z"}}};
    if (command.name == "stage") {
      kv::StageRequest stage{.owner = owner, .writes = WritesOf(command)};
      if (command.Flag("record")) stage.record = kv::WriteSet{{kv::Span{"a", "z"}}, 1};
      return stage;
    }
    if (command.name != "commit") command.Fail("unknown command");
    kv::CommitRequest commit{.writes = WritesOf(command),
                             .expires_at = AtMs(command.IntArg("expires", kExpiresMs))};
    for (const std::string& read : command.ListArg("read")) commit.reads.push_back(SpanOf(read));
    return commit;
  }

  void Request(const Command& command) {
    TestMember& member = group_->member(Number(command.Arg("at")));
    const std::string id = command.Word(0);
    const std::string txn = command.Arg("txn");
    kv::BatchRequest batch;
    batch.range = kTestRange;
    batch.txn.id = {.high = static_cast<uint64_t>(txn[0]), .low = 1};
    batch.txn.label = txn;
    batch.txn.read_ts = command.Has("ts") ? AtMs(command.IntArg("ts")) : member.hlc().Now();
    batch.requests.push_back(RequestOf(command));
    member.replica().Execute(std::move(batch), [this, id](kv::BatchResponse response) {
      absl::StrAppend(&answers_, id, ": ",
                      response.ok() ? std::visit(PrintReply(&PrintTime), response.replies()[0])
                                    : PrintRefusal(response.refusal()),
                      "\n");
    });
  }

  // How many transactions it would know again.
  static std::string Records(TestMember& member, kv::RangeId range) {
    const kv::Span span = kv::keys::TxnRecords(range);
    const auto it =
        member.engine().NewIterator(storage::Cf::kLocal, {.lower = span.start, .upper = span.end});
    int count = 0;
    for (it->Seek(span.start); it->Valid(); it->Next()) ++count;
    return absl::StrCat(count, "\n");
  }

  std::string Ranges(const Command& command) {
    std::string out;
    for (int n = 1; n <= group_->size(); ++n) {
      TestMember& member = group_->member(n);
      for (const kv::RangeId range : RangesIn(member.engine())) {
        absl::StrAppend(&out, n, ": ", ReadDescriptor(member.engine(), range)->ToString(), "\n");
      }
      for (const Split& split : member.splits) {
        absl::StrAppend(&out, n, ": r", split.left.value(), " gave away r", split.right.id.value(),
                        ", served up to ", PrintTime(kv::Timestamp(split.lease_until)));
        if (split.served_until.has_value()) {
          absl::StrAppend(&out, ", by this one to ", PrintTime(*split.served_until));
        }
        out += "\n";
      }
    }
    return out;
  }

  std::string State() {
    std::string out;
    for (int n = 1; n <= group_->size(); ++n) {
      Replica& replica = group_->member(n).replica();
      const raft::Core& raft = replica.raft();
      absl::StrAppend(&out, n, ": ", raft.role() == raft::Role::kLeader ? "leads" : "follows");
      if (replica.ServesNow()) absl::StrAppend(&out, ", serves");
      absl::StrAppend(&out, ", applied ", raft.applied());
      if (replica.stats().snapshots_installed > 0) absl::StrAppend(&out, ", from a snapshot");
      absl::StrAppend(&out, "\n");
    }
    return out;
  }

  std::string answers_;
  std::unique_ptr<TestGroup> group_;
};

// Runs `work` where recursion ends soon.
void RunOnSmallStack(const std::function<void()>& work) {
  pthread_attr_t attributes;
  ASSERT_EQ(pthread_attr_init(&attributes), 0);
  ASSERT_EQ(pthread_attr_setstacksize(&attributes, 1 << 20), 0);
  pthread_t thread;
  const auto run = [](void* of) -> void* {
    (*static_cast<const std::function<void()>*>(of))();
    return nullptr;
  };
  ASSERT_EQ(
      pthread_create(&thread, &attributes, run, const_cast<void*>(static_cast<const void*>(&work))),
      0);
  pthread_join(thread, nullptr);
  pthread_attr_destroy(&attributes);
}

// Each has read what the others write: whoever is refused lets the next one in.
TEST(ReplicaStack, ManyRefusedCommitsDoNotNest) {
  constexpr int kCommits = 3'000;
  TestGroup group(1);
  TestMember& member = group.member(1);
  group.Advance(1600);
  member.replica().raft().Campaign(member.clock().MonotonicNs());
  group.Pump();
  group.Advance(kTestTickMs);
  member.replica().Tick();
  group.Pump();
  const Timestamp read_ts = member.hlc().Now();
  int committed = 0;
  int refreshes_failed = 0;
  const auto commit = [&](int n) {
    kv::BatchRequest batch;
    batch.range = kTestRange;
    batch.txn.id = {.high = 1, .low = static_cast<uint64_t>(n)};
    batch.txn.read_ts = n == 1 ? member.hlc().Now() : read_ts;
    kv::CommitRequest request{.expires_at = AtMs(kExpiresMs)};
    request.reads.push_back({"a", "z"});
    request.writes.push_back({absl::StrCat("k", n), "v"});
    batch.requests.push_back(std::move(request));
    member.replica().Execute(std::move(batch), [&](kv::BatchResponse response) {
      committed += response.ok();
      refreshes_failed +=
          !response.ok() && std::holds_alternative<kv::RefreshFailed>(response.refusal());
    });
  };
  member.holds_log = true;
  group.Advance(kTestTickMs);
  for (int n = 1; n <= kCommits; ++n) commit(n);
  group.Pump();
  EXPECT_EQ(committed + refreshes_failed, 0);
  member.holds_log = false;
  RunOnSmallStack([&] { group.Pump(); });
  EXPECT_EQ(committed, 1);
  EXPECT_EQ(refreshes_failed, kCommits - 1);
  EXPECT_EQ(member.replica().pending_requests(), 0);
}

STENO_REGISTER_DATA_TESTS(Replica, "testdata/replica", ReplicaRunner);

}  // namespace
}  // namespace steno::range

// Runs testdata/eval_*.td: commands evaluated against an engine in memory (T is WALL[,LOGICAL];
// transactions are named by one letter):
//   put k=K ts=T v=V | del k=K ts=T              versions as they are in the engine
//   now T | until T                              the range's time, what its lease reaches
//   lease T                                      it began above T, and locks before it are lost
//   collect below=T                              raises the GC threshold, and removes versions
//   get txn=N ts=T k=K [uncertain=T] [lock [skip]]
//   scan txn=N ts=T k=K end=K [rows=N] [order=desc]
//   export txn=N ts=T k=K end=K [after=T]
//   guard txn=N ts=T k=K [version=T]             no version: the key is to be absent
//   refresh txn=N from=T ts=T k=K [end=K] [pieces=N]
//   commit txn=N ts=T [put=(K=V ...)] [del=(K ...)] [read=(K K-K ...)] [expires=T] [lost]
//     [present=(K ...)]
//     [held=(K@VERSION K ...) [since=T]]         likewise of a refresh; no version: K is absent
//     [pieces=N]
//     [exact | earliest=T]
//   bulk ts=T put=(K=V ...) [absent] | clear k=K end=K
//   bulk ts=T put=(K=V ...) [absent] sorted [ssts]    as sorted rows; an SST may carry them
//   stage txn=N ts=T put=(K=V ...) [del=(K ...)] [record] [expires=T]    its anchor is `a`
//   record txn=N ts=T ask|commit|abort-at|abort|abort-if-none|forget [resolve=(K K-K ...)]
//     [expires=T]
//   stage-spans txn=N ts=T spans=(K-K ...) [expires=T] | bulk txn=N ts=T put=(K=V ...) staged
//   probe txn=N ts=T spans=(K K-K ...) | resolve txn=N ts=T spans=(K K-K ...) [commit]
//   get, refresh and commit [columns=x-]         of `k`, it reads only the letters at an x
//   intents
//   read k=K txn=N                               the highest read that others must respect
//   dump | records
// What a write gives to the log is applied at once; `lost`: never. Every command is evaluated once
// more without what is known of newest versions and rows, which must not change a thing.
#include "kv/range/eval.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "kv/api/keys.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/apply/sst_command.h"
#include "kv/range/gc_threshold.h"
#include "kv/range/range_state_test_util.h"
#include "kv/range/script_test_util.h"
#include "kv/range/state.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_engine.h"
#include "testing/datadriven.h"
#include "testing/letter_columns.h"

namespace steno::range {
namespace {

const OldestSnapshot kOldestSnapshot = [] { return kv::Timestamp::FromWall(15); };

using datadriven::Command;
using kv::Timestamp;
using storage::Cf;

constexpr kv::RangeId kRange(1);

Timestamp ParseTs(const std::string& text) {
  const std::vector<std::string> parts = absl::StrSplit(text, ',');
  int64_t wall = 0;
  uint32_t logical = 0;
  EXPECT_TRUE(absl::SimpleAtoi(parts[0], &wall)) << text;
  if (parts.size() > 1) EXPECT_TRUE(absl::SimpleAtoi(parts[1], &logical)) << text;
  return Timestamp::FromWall(wall, logical);
}

kv::TxnId TxnOf(const std::string& name) {
  return {.high = static_cast<uint64_t>(name[0]), .low = 1};
}

std::string Print(const EvalResult& result) {
  if (!result.ok()) return result.status().ToString() + "\n";
  if (const auto* refusal = std::get_if<kv::Refusal>(&*result)) {
    return "refused: " + kv::ToString(*refusal) + "\n";
  }
  const PrintReply print([](Timestamp ts) { return ts.ToString(); });
  return std::visit(print, std::get<kv::Reply>(*result)) + "\n";
}

class EvalRunner : public datadriven::Runner {
 public:
  EvalRunner() {
    auto engine =
        storage::RocksEngine::Open({.dir = "/s", .memory_disk = &disk_, .cache_bytes = 1 << 20});
    EXPECT_TRUE(engine.ok()) << engine.status();
    engine_ = *std::move(engine);
    range_ = std::make_unique<TestRange>(engine_.get());
  }

  std::string Run(const Command& command) override {
    const std::string& name = command.name;
    if (name == "now") return now_ = ParseTs(command.Word(0)), "";
    if (name == "until") return until_ = ParseTs(command.Word(0)), "";
    if (name == "lease") return lease_began_ = ParseTs(command.Word(0)), "";
    if (name == "collect") return Collect(ParseTs(command.Arg("below")));
    if (name == "dump") return Dump();
    if (name == "records") return Records();
    if (name == "put" || name == "del") return PutVersion(command);
    if (name == "read") {
      const std::string key = command.Arg("k");
      const Timestamp mark =
          timestamps_.GetMaxRead(concurrency::SpanView::Point(key), TxnOf(command.Arg("txn")));
      return mark.ToString() + "\n";
    }
    txn_ = {.id = TxnOf(command.Arg("txn", "-")),
            .read_ts = ParseTs(command.Arg("ts", "0")),
            .uncertainty_limit = ParseTs(command.Arg("uncertain", "0"))};
    if (name == "intents") return Intents();
    if (name == "told") return Learn(command);
    const bool writes = name == "commit" || name == "bulk" || name == "clear" || name == "stage" ||
                        name == "record" || name == "resolve" || name == "stage-spans";
    RowCache empty;
    cache_ = &empty;
    storage::WriteBatch expected_batch, batch;
    const std::string expected = Print(writes ? Write(command, &expected_batch) : Read(command));
    const std::string expected_sst = std::exchange(sst_, {});
    cache_ = &state().cache();
    std::string printed = Print(writes ? Write(command, &batch) : Read(command));
    EXPECT_EQ(printed, expected) << command.name;
    EXPECT_EQ(EncodeCommand(batch), EncodeCommand(expected_batch)) << command.name;
    EXPECT_EQ(sst_, expected_sst) << command.name;
    if (!sst_.empty()) return ApplySst(std::exchange(sst_, {}));
    if (writes && batch.empty() && !printed.starts_with("refused")) {
      printed.insert(printed.size() - 1, " (nothing to replicate)");
    }
    if (!command.Flag("lost")) Apply(batch);
    return printed;
  }

 private:
  std::string ApplySst(const std::string& payload) {
    const std::optional<SstCommand> command = SstCommand::Decode(payload);
    EXPECT_TRUE(command.has_value());
    range_->ApplyInBackground(payload);
    // As after a crash.
    EXPECT_TRUE(engine_->Ingest(command->sst).ok());
    return absl::StrCat("an SST of ", command->keys, " keys from ", command->first, " to ",
                        command->last, " @", command->ts.ToString(), "\n");
  }
  void Apply(const storage::WriteBatch& batch) {
    range_->Apply(EncodeCommand(batch));
    range_->ExpectSameAfterRestart();
  }
  RangeState& state() { return range_->state(); }

  EvalContext Context() {
    return {.reader = engine_.get(),
            .state = &state(),
            .cache = cache_,
            .ssts = ssts_ ? engine_.get() : nullptr,
            .txn = &txn_,
            .timestamps = &timestamps_,
            .lease_began = lease_began_,
            .now = now_,
            .until = until_,
            .compare_columns = ChangedLetters,
            .oldest_snapshot = &kOldestSnapshot};
  }

  // Evaluates one key a piece; `pieces=N` says how many pieces there should be at least.
  EvalResult InPieces(const Command& command, std::unique_ptr<Evaluation> evaluation) {
    for (int64_t pieces = 1;; ++pieces) {
      absl::StatusOr<std::optional<Answer>> answer = evaluation->Go(Context(), /*steps=*/1);
      if (!answer.ok()) return answer.status();
      if (!answer->has_value()) continue;
      if (cache_ != &state().cache()) EXPECT_GE(pieces, command.IntArg("pieces", 1));
      return **std::move(answer);
    }
  }

  static std::string PrintIntents(const IntentTable& intents) {
    std::string out;
    intents.VisitAll([&out](const kv::Key& key, const IntentTable::Held& held) {
      absl::StrAppend(&out, key, " @", held.ts.ToString(), " of ",
                      std::string(1, static_cast<char>(held.txn.high)), "\n");
      return true;
    });
    return out;
  }
  std::string Intents() {
    const std::string out = PrintIntents(state().intents());
    return out.empty() ? "none\n" : out;
  }

  // The range hears of a commit over several ranges.
  std::string Learn(const Command& command) {
    std::string learnt;
    for (const kv::Span& span : Spans(command, "spans")) {
      state().intents().Learn(txn_.id, txn_.read_ts, span, [&learnt](const kv::Key& key) {
        absl::StrAppend(&learnt, learnt.empty() ? "" : " ", key);
      });
    }
    return learnt.empty() ? "nothing new\n" : learnt + "\n";
  }

  static std::vector<kv::Span> Spans(const Command& command, const std::string& name) {
    std::vector<kv::Span> spans;
    for (const std::string& span : command.ListArg(name)) spans.push_back(SpanOf(span));
    return spans;
  }
  static kv::StagedTxn OwnerOf(const Command& command) {
    return {"a", Timestamp(), ParseTs(command.Arg("expires", "900"))};
  }
  static kv::RecordAction ActionOf(const Command& command) {
    const std::vector<std::string> names = {"ask",   "commit",        "abort-at",
                                            "abort", "abort-if-none", "forget"};
    for (size_t i = 0; i < names.size(); ++i) {
      if (command.Flag(names[i])) return static_cast<kv::RecordAction>(i);
    }
    command.Fail("which action?");
    return kv::RecordAction::kAsk;
  }

  EvalResult Read(const Command& command) {
    if (command.name == "probe") {
      const kv::ProbeRequest probe{Spans(command, "spans")};
      return EvalProbe(probe, Context());
    }
    if (command.name == "get") {
      kv::GetRequest get{.key = command.Arg("k")};
      if (command.Flag("lock")) get.lock = kv::LockStrength::kExclusive;
      if (command.Flag("skip")) get.wait = kv::WaitPolicy::kSkip;
      if (command.Has("columns")) get.columns = ColumnReadOf(command).columns;
      return EvalGet(get, Context());
    }
    if (command.name == "scan") {
      kv::ScanRequest scan{.span = {command.Arg("k"), command.Arg("end")}};
      scan.reverse = command.Arg("order", "") == "desc";
      scan.max_rows = command.IntArg("rows", 0);
      return EvalScan(scan, Context());
    }
    if (command.name == "export") {
      const kv::Span span{command.Arg("k"), command.Arg("end")};
      return EvalExport({span, ParseTs(command.Arg("after", "0"))}, Context());
    }
    if (command.name == "guard") {
      return EvalGuard({command.Arg("k"), ParseTs(command.Arg("version", "0"))}, Context());
    }
    if (command.name != "refresh") command.Fail("unknown command");
    const kv::Span span{command.Arg("k"), command.Arg("end", "")};
    kv::RefreshRequest refresh{
        .spans = {span}, .from = ParseTs(command.Arg("from", "0")), .held = HeldOf(command)};
    if (command.Has("columns")) {
      refresh.spans.clear();
      refresh.column_reads = {ColumnReadOf(command)};
    }
    return InPieces(command, EvaluateRefresh(&refresh));
  }

  EvalResult Write(const Command& command, storage::WriteBatch* batch) {
    if (command.name == "bulk" && command.Flag("sorted")) {
      kv::BulkWriteRequest bulk{.writes = {}, .must_be_absent = command.Flag("absent")};
      for (const kv::Write& write : WritesOf(command)) bulk.rows.Add(write.key, *write.value);
      ssts_ = command.Flag("ssts");
      return InPieces(command, EvaluateBulkRows(&bulk, batch, &sst_));
    }
    if (command.name == "bulk") {
      const kv::BulkWriteRequest bulk{.writes = WritesOf(command),
                                      .must_be_absent = command.Flag("absent"),
                                      .staged = command.Flag("staged")};
      return EvalBulkWrite(bulk, Context(), batch);
    }
    if (command.name == "stage-spans") {
      return EvalStageSpans({OwnerOf(command), Spans(command, "spans")}, Context(), batch);
    }
    if (command.name == "stage") {
      kv::StageRequest stage{.owner = OwnerOf(command), .writes = WritesOf(command)};
      if (command.Flag("record")) stage.record = kv::WriteSet{{kv::Span{"a", "z"}}, 2};
      return InPieces(command, EvaluateStage(&stage, batch));
    }
    if (command.name == "record") {
      const kv::RecordRequest record{OwnerOf(command), ActionOf(command),
                                     Spans(command, "resolve")};
      return EvalRecord(record, Context(), batch);
    }
    if (command.name == "resolve") {
      const kv::ResolveRequest resolve{Spans(command, "spans"), command.Flag("commit")};
      return EvalResolve(resolve, Context(), batch);
    }
    if (command.name == "clear") {
      const kv::Span span{command.Arg("k"), command.Arg("end", "")};
      return EvalClearSpan({span}, Context(), batch);
    }
    kv::CommitRequest commit{.writes = WritesOf(command)};
    for (const std::string& read : command.ListArg("read")) commit.reads.push_back(SpanOf(read));
    commit.present = command.ListArg("present");
    if (command.Has("columns")) commit.column_reads = {ColumnReadOf(command)};
    commit.exact = command.Flag("exact");
    commit.earliest = ParseTs(command.Arg("earliest", "0"));
    commit.held = HeldOf(command);
    commit.expires_at = ParseTs(command.Arg("expires", "900"));
    return InPieces(command, EvaluateCommit(&commit, batch));
  }

  static kv::ColumnRead ColumnReadOf(const Command& command) {
    return {command.Arg("k"), MaskOfLetters(command.Arg("columns"))};
  }

  static kv::HeldKeys HeldOf(const Command& command) {
    kv::HeldKeys held{.keys = {}, .since = ParseTs(command.Arg("since", "0"))};
    for (const std::string& text : command.ListArg("held")) {
      const std::vector<std::string> parts = absl::StrSplit(text, '@');
      held.keys.push_back({parts[0], parts.size() > 1 ? ParseTs(parts[1]) : Timestamp()});
    }
    return held;
  }

  std::string Collect(Timestamp threshold) {
    Apply(RaiseGcThreshold(kRange, threshold));
    storage::WriteBatch removal;
    const kv::Span all{"", "\xff"};
    const auto collected = mvcc::CollectGarbage(*engine_, &removal, all, {.threshold = threshold});
    EXPECT_TRUE(collected.ok()) << collected.status();
    Apply(removal);
    return absl::StrCat("removed ", collected->removed_versions, "\n");
  }

  std::string PutVersion(const Command& command) {
    storage::WriteBatch batch;
    const Timestamp ts = ParseTs(command.Arg("ts"));
    if (command.name == "put") {
      mvcc::Put(&batch, command.Arg("k"), ts, command.Arg("v"));
    } else {
      mvcc::Delete(&batch, command.Arg("k"), ts);
    }
    Apply(batch);
    return "";
  }

  std::string Dump() {
    std::string out;
    const auto iter = engine_->NewIterator(Cf::kData, {});
    for (iter->Seek(""); iter->Valid(); iter->Next()) {
      const std::string value(iter->value());
      absl::StrAppend(&out, std::string(storage::MvccUserKey(iter->key())), " @",
                      storage::MvccTimestamp(iter->key()).ToString(),
                      value[0] == 0 ? " deleted" : " = " + value.substr(1), "\n");
    }
    return out.empty() ? "nothing\n" : out;
  }

  std::string Records() {
    std::string out;
    const kv::Span records = kv::keys::TxnRecords(kRange);
    const auto iter =
        engine_->NewIterator(Cf::kLocal, {.lower = records.start, .upper = records.end});
    for (iter->Seek(""); iter->Valid(); iter->Next()) {
      const auto record = TxnRecord::Decode(iter->value());
      EXPECT_TRUE(record.has_value());
      absl::StrAppend(&out, "committed @", record->commit_ts.ToString(), " until ",
                      record->expires_at.ToString(), "\n");
    }
    return out.empty() ? "none\n" : out;
  }

  storage::MemoryDisk disk_;
  std::unique_ptr<storage::RocksEngine> engine_;
  bool ssts_ = false;
  std::string sst_;  // what the last write gives to the log in place of a batch
  std::unique_ptr<TestRange> range_;
  RowCache* cache_ = nullptr;
  Timestamp lease_began_;
  concurrency::TimestampCache timestamps_{1000};
  kv::TxnMeta txn_;
  Timestamp now_ = Timestamp::FromWall(100);
  Timestamp until_ = Timestamp::FromWall(1000);
};

STENO_REGISTER_DATA_TESTS(Eval, "testdata/eval", EvalRunner);

}  // namespace
}  // namespace steno::range

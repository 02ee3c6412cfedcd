#include "server/services/statement_history_service.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/synchronization/notification.h"
#include "base/bytes.h"
#include "base/log.h"
#include "monitor/monitor.h"
#include "server/disk/ring_file.h"
#include "server/node.h"
#include "sql/services/statement_stats.h"
#include "sql/session/state/services.h"

namespace steno::server {
namespace {

using monitor::BucketSpan;
using monitor::StatementHistory;

constexpr uint8_t kBucketsAnswerVersion = 1;
// Keeps an answer below 2 MB.
constexpr int64_t kBucketsPerQuestion = 48;

std::string QuestionFor(const BucketSpan& span) {
  ByteWriter out;
  out.U8(static_cast<uint8_t>(monitor::kStatementHistoryQuestion));
  for (const int64_t number : {span.interval_s, span.start_s, span.count}) out.SignedVarint(number);
  return out.Take();
}

std::vector<std::string> QuestionsFor(const std::vector<BucketSpan>& spans) {
  std::vector<std::string> questions;
  for (const BucketSpan& span : spans) {
    for (int64_t first = 0; first < span.count; first += kBucketsPerQuestion) {
      questions.push_back(QuestionFor({span.interval_s, span.start_s + first * span.interval_s,
                                       std::min(span.count - first, kBucketsPerQuestion)}));
    }
  }
  return questions;
}

// Returns false if there is no memory for the answer's buckets.
bool MergeAnswer(uint32_t node, std::string_view answer, StatementHistory* history) {
  ByteReader in(answer);
  uint8_t version = 0;
  if (!in.U8(&version) || version != kBucketsAnswerVersion) {
    history->NoteAbsent(node);
    return true;
  }
  for (std::string_view bytes; in.String(&bytes);) {
    std::optional<monitor::StatementBucket> bucket = monitor::DecodeBucket(bytes);
    if (bucket.has_value() && !history->Add(*std::move(bucket))) return false;
  }
  return true;
}

}  // namespace

StatementHistoryService::StatementHistoryService(const std::string& store_dir, const Clock* clock)
    : path_(store_dir + "/STATEMENTS"),
      clock_(*clock),
      rings_([this](size_t offset, size_t bytes) { return ReadRingFile(path_, offset, bytes); }) {}

void StatementHistoryService::Attach(sql::StatementStats* stats) {
  thread_.Run([this, stats] { stats_ = stats; }, [] {});
}

void StatementHistoryService::Record() {
  if (stats_ == nullptr) return;
  const int64_t now_s = clock_.WallUs() / 1'000'000;
  // The statements ran since the last recording, which may have been in the bucket before.
  const int64_t time_s =
      std::clamp(std::exchange(recorded_s_, now_s), now_s - monitor::kSampleEveryS, now_s);
  const std::vector<monitor::FileWrite> writes = rings_.Add(stats_->TakeTallies(), time_s);
  if (writes.empty()) return;
  const int error = WriteRingFile(path_, writes);
  if (!std::exchange(write_failed_, error != 0) && error != 0) {
    LOG_WARN("monitor: the statement history cannot be written errno={}", error);
  }
}

Task<void> StatementHistoryService::Run() {
  constexpr int64_t kIntervalUs = monitor::kSampleEveryS * 1'000'000;
  constexpr int64_t kSlackUs = 5000;
  for (;;) {
    const Promise<bool> recorded;
    thread_.Run([this] { Record(); }, [recorded] { recorded.Set(true); });
    co_await recorded.GetFuture();
    co_await Sleep((kIntervalUs - clock_.WallUs() % kIntervalUs + kSlackUs) * 1000);
  }
}

void StatementHistoryService::Stop() {
  absl::Notification stopped;
  thread_.Run(
      [this] {
        Record();
        stats_ = nullptr;
      },
      [&stopped] { stopped.Notify(); });
  stopped.WaitForNotification();
}

Task<std::string> StatementHistoryService::Answer(std::string question) {
  ByteReader in(std::string_view(question).substr(1));
  BucketSpan span;
  if (!in.SignedVarint(&span.interval_s) || !in.SignedVarint(&span.start_s) ||
      !in.SignedVarint(&span.count)) {
    co_return "";
  }
  const Promise<std::string> answer;
  thread_.Run(
      [this, span, answer] {
        // A reader's first question asks for no bucket, and makes the history current.
        if (span.count == 0) Record();
        ByteWriter out;
        out.U8(kBucketsAnswerVersion);
        for (const std::string& bucket : rings_.Read(span)) out.String(bucket);
        answer.Set(out.Take());
      },
      [] {});
  co_return co_await answer.GetFuture();
}

Task<std::shared_ptr<const StatementHistory>> StatementHistoryService::Read(
    Node* node, std::vector<BucketSpan> spans) {
  const auto history = std::make_shared<StatementHistory>(node->sql_services().memory);
  const std::string first_question = QuestionFor({});
  const std::vector<std::string> questions = QuestionsFor(spans);
  const auto peers = co_await node->access().AskOthers(first_question);
  co_await Answer(first_question);
  for (const std::string& question : questions) {
    const std::string answer = co_await Answer(question);
    if (!MergeAnswer(node->access().node(), answer, history.get())) co_return nullptr;
  }
  // One answer at a time, so that memory does not grow with the number of nodes.
  for (const sql::ClusterAccess::Answer& peer : peers) {
    if (!peer.text.has_value()) history->NoteAbsent(peer.node);
    for (const std::string& question : questions) {
      if (history->absent().contains(peer.node)) break;
      const std::optional<std::string> answer =
          co_await node->access().Ask(kv::NodeId(peer.node), question, Inquiries::kPatienceNs);
      if (!MergeAnswer(peer.node, answer.value_or(""), history.get())) co_return nullptr;
    }
  }
  co_return history;
}

}  // namespace steno::server

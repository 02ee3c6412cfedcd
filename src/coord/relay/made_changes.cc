#include "coord/relay/made_changes.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/status_macros.h"
#include "coord/relay/keys_codec.h"
#include "coord/round.h"
#include "kv/api/keys.h"
#include "kv/api/txn_retries.h"

namespace steno::coord {
namespace {

constexpr uint8_t kChangesVersion = 1;
constexpr int64_t kCloseBackoffNs = 5'000'000;

// The longest answer that is kept; that of a put is shorter, unless it gives the value of before.
constexpr size_t kAnswerBytesMax = 1024;

kv::Key Prefix() {
  return kv::Key{kv::keys::kSystemPrefix, 'k', 'm'};
}

kv::Error CorruptChanges() {
  return {.kind = kv::ErrorKind::kInternal, .message = "a damaged record of changes"};
}

KeysError NotKnown() {
  return {Problem::kUnknown, "what has become of the change is not known"};
}

KeysResult<TxnAnswer> AnswerIn(const std::string& text) {
  KeysResult<TxnAnswer> answer = NotKnown();
  ByteReader in(text);
  if (text.empty() || !Decode(&in, &answer)) return NotKnown();
  return answer;
}

}  // namespace

kv::Key MadeChangesKey(uint64_t process) {
  ByteWriter out;
  out.U64(process);
  return Prefix() + out.Take();
}

kv::Span AllMadeChanges() {
  kv::Key end = Prefix();
  ++end.back();
  return {Prefix(), std::move(end)};
}

std::string Encode(const MadeChanges& changes) {
  ByteWriter out;
  out.U8(kChangesVersion);
  out.Varint(changes.closed);
  out.SignedVarint(changes.written_at_us);
  out.Varint(changes.answers.size());
  uint64_t before = 0;
  for (const auto& [number, answer] : changes.answers) {
    out.Varint(number.first - before);
    out.Varint(number.second);
    out.String(answer);
    before = number.first;
  }
  return out.Take();
}

std::optional<MadeChanges> DecodeMadeChanges(std::string_view bytes) {
  ByteReader in(bytes);
  MadeChanges changes;
  uint8_t version = 0;
  uint64_t count = 0;
  bool good = in.U8(&version) && version == kChangesVersion && in.Varint(&changes.closed) &&
              in.SignedVarint(&changes.written_at_us) && in.Varint(&count);
  uint64_t message = 0;
  for (; good && count > 0; --count) {
    uint64_t step = 0;
    uint64_t place = 0;
    std::string_view answer;
    good = in.Varint(&step) && in.Varint(&place) && in.String(&answer);
    message += step;
    changes.answers[{message, place}] = answer;
  }
  return good && in.empty() ? std::optional(std::move(changes)) : std::nullopt;
}

// --- Keys ---

Task<kv::KvResult<bool>> Keys::LoadMade(kv::Txn* txn, const Orders* orders) {
  std::vector<uint64_t> processes;
  std::vector<kv::Key> rows;
  for (const Order& order : *orders) {
    const uint64_t process = order.origin.process;
    if (process == 0 || !made_.try_emplace(process).second) continue;
    processes.push_back(process);
    rows.push_back(MadeChangesKey(process));
  }
  if (rows.empty()) co_return true;
  CO_ASSIGN_OR_RETURN(const auto found, co_await txn->MultiGet(std::move(rows), {}));
  for (size_t i = 0; i < processes.size(); ++i) {
    if (!found[i].value.has_value()) continue;
    std::optional<MadeChanges> changes = DecodeMadeChanges(*found[i].value);
    if (!changes.has_value()) co_return CorruptChanges();
    made_[processes[i]] = *std::move(changes);
  }
  co_return true;
}

KeysResult<TxnAnswer> Keys::EvaluateOnce(const Order& order, Round* round) {
  const Origin& origin = order.origin;
  if (origin.process == 0) return Evaluate(order, round);
  MadeChanges& made = made_[origin.process];
  const std::pair place(origin.message, origin.place);
  const auto before = made.answers.find(place);
  if (before != made.answers.end()) return AnswerIn(before->second);
  // Who has asked about it may have made it himself since.
  if (origin.message <= made.closed) return NotKnown();
  const int64_t last = round->revisions.last;
  KeysResult<TxnAnswer> answer = Evaluate(order, round);
  // What has changed nothing can be made again.
  if (round->revisions.last == last) return answer;
  ByteWriter out;
  Encode(answer, &out);
  made.ForgetBefore(origin.waits_from);
  made.answers[place] = out.size() <= kAnswerBytesMax ? out.Take() : "";
  round->made_for.insert(origin.process);
  return answer;
}

void Keys::WriteMade(const Round& round) {
  for (const uint64_t process : round.made_for) {
    MadeChanges& made = made_[process];
    made.written_at_us = round.now_us;
    round.txn->Put(MadeChangesKey(process), Encode(made));
  }
}

Task<kv::KvResult<MadeChanges>> Keys::TryClose(uint64_t process, uint64_t message) {
  const std::shared_ptr<kv::Txn> txn = db_->Begin({.label = "keys"});
  kv::Timestamp version;
  CO_ASSIGN_OR_RETURN(const Revisions revisions, co_await TakeTurn(txn, &version));
  CO_ASSIGN_OR_RETURN(const kv::GetResult record, co_await txn->Get(MadeChangesKey(process), {}));
  std::optional<MadeChanges> made = MadeChanges();
  if (record.value.has_value()) made = DecodeMadeChanges(*record.value);
  if (!made.has_value()) co_return CorruptChanges();
  made->closed = std::max(made->closed, message);
  made->written_at_us = db_->Now().wall_us();
  txn->Put(MadeChangesKey(process), Encode(*made));
  // Whoever still makes some of them finds out by this that he has to look.
  txn->Put(RevisionsKey(), EncodeRevisions(revisions));
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  co_return *std::move(made);
}

Task<KeysResult<MadeChanges>> Keys::CloseUpTo(uint64_t process, uint64_t message) {
  const int64_t began_us = db_->Now().wall_us();
  for (;;) {
    kv::KvResult<MadeChanges> made = co_await TryClose(process, message);
    if (made.has_value()) co_return *std::move(made);
    if (!kv::IsConflict(made.error().kind) || db_->Now().wall_us() - began_us >= kKeysPatienceUs) {
      co_return FromKvError(made.error());
    }
    co_await Sleep(kCloseBackoffNs);
  }
}

// The messages that are lost with a node are lost at once: one transaction closes all of them.
Task<int64_t> Keys::Close(std::vector<Closing>* closings) {
  std::map<uint64_t, uint64_t> last;  // message of a process
  for (const Closing& one : *closings) {
    uint64_t& message = last[one.process];
    message = std::max(message, one.message);
  }
  for (const auto& [process, message] : last) {
    const int64_t began_us = db_->Now().wall_us();
    const KeysResult<MadeChanges> made = co_await CloseUpTo(process, message);
    if (!made.has_value()) {
      const int64_t took_us = db_->Now().wall_us() - began_us;
      for (const Closing& queued : closings_.TakeAfterOutage(made.error(), took_us)) {
        queued.closed.Set(made.error());
      }
    }
    for (const Closing& one : *closings) {
      if (one.process != process) continue;
      if (!made.has_value()) {
        one.closed.Set(made.error());
        continue;
      }
      AnswersByPlace answers;
      for (const auto& [place, answer] : made->answers) {
        if (place.first == one.message) answers.emplace(place.second, AnswerIn(answer));
      }
      one.closed.Set(std::move(answers));
    }
  }
  co_return 0;
}

Task<KeysResult<AnswersByPlace>> Keys::CloseMessage(uint64_t process, uint64_t message) {
  const Closing closing{process, message};
  closings_.Add(closing);
  co_return co_await closing.closed.GetFuture();
}

// Clears what was made for processes that have ended.
Task<KeysResult<bool>> Keys::DropMade(int64_t before_us) {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "keys"});
  const auto page = co_await txn->Scan(AllMadeChanges(), {});
  if (!page.has_value()) co_return FromKvError(page.error());
  for (size_t i = 0; i < page->rows.rows.size(); ++i) {
    const auto made = DecodeMadeChanges(page->rows.value(i));
    if (made.has_value() && made->written_at_us >= before_us) continue;
    txn->Delete(kv::Key(page->rows.key(i)));
  }
  const auto committed = co_await txn->Commit();
  if (!committed.has_value()) co_return FromKvError(committed.error());
  co_return true;
}

}  // namespace steno::coord

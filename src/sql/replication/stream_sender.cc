#include "sql/replication/stream_sender.h"

#include <algorithm>
#include <utility>

#include "sql/changes/replication_protocol.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Reading a window closes it, which makes the transactions that began in it refresh their reads.
// Most have committed after this time.
constexpr int64_t kStreamLagUs = 80'000;
constexpr int64_t kPollEveryUs = 50'000;
constexpr int64_t kKeepaliveEveryUs = 500'000;

}  // namespace

Task<SqlStatus> StreamSender::Run(FeedOptions options, std::unique_ptr<OutputPlugin> plugin) {
  stream_.running = true;
  confirmations_.NoteResolved(options.after.Next().raw());
  const bool skips = options.after.Next().raw() > slot_->slot().confirmed;
  ChangeFeed feed(env_, std::move(options), std::move(plugin), this);
  SqlStatus status = co_await feed.CheckOptions();
  if (status.has_value() && skips) status = co_await feed.CloseTables();
  CO_RETURN_IF_ERROR(status);
  client_->BeginStream();
  heard_us_ = env_.now_us();
  status = co_await Stream(&feed);
  // The last confirmation may have arrived together with the end of the connection.
  if (!done_) (void)co_await ReadFeedback();
  slot_->Report(confirmations_.confirmed(), {});
  if (!done_) co_return status;
  client_->EndStream();
  co_return SqlStatus();
}

// Ends only with an error, which stands for the client's end of the stream if done_ is set.
Task<SqlStatus> StreamSender::Stream(ChangeFeed* feed) {
  for (;;) {
    SqlStatus status = co_await Idle();
    const kv::Timestamp now = env_.db->Now();
    const kv::Timestamp target = now.Plus(-kStreamLagUs);
    while (status.has_value() && feed->resolved() < target) {
      status = co_await feed->Advance(target);
      if (status.has_value()) confirmations_.NoteResolved(feed->resolved().raw());
    }
    CO_RETURN_IF_ERROR(status);
    // Polling many idle tables must not keep a core busy.
    const bool idle = kv::Timestamp(confirmations_.last().end) < now.Plus(-kKeepaliveEveryUs);
    const int64_t took_us = env_.now_us() - now.wall_us();
    status = co_await pause_(idle ? std::clamp(4 * took_us, kPollEveryUs, kKeepaliveEveryUs)
                                  : std::max<int64_t>(kPollEveryUs - took_us, 0));
    CO_RETURN_IF_ERROR(status);
  }
}

Task<SqlStatus> StreamSender::Send(std::vector<StreamMessage> messages) {
  if (messages.empty()) co_return SqlStatus();
  CO_RETURN_IF_ERROR(slot_->Check());
  const int64_t now_us = env_.now_us();
  std::string bytes;
  std::vector<size_t> ends;
  for (const StreamMessage& message : messages) {
    // As in PostgreSQL, a description has no position that a consumer could confirm.
    const uint64_t lsn = message.describes ? 0 : message.lsn;
    AppendSenderMessage({.lsn = lsn, .data = message.data}, now_us, &bytes);
    ends.push_back(bytes.size());
    confirmations_.NoteSent(message);
  }
  const SqlStatus sent = co_await client_->SendStream(std::move(bytes), std::move(ends));
  CO_RETURN_IF_ERROR(sent);
  // A client that reads is alive, even if it is too busy to reply.
  heard_us_ = std::max(heard_us_, env_.now_us() - timeout_us_ / 2);
  co_return co_await Idle();
}

Task<SqlStatus> StreamSender::ReadFeedback() {
  for (;;) {
    CO_ASSIGN_OR_RETURN(const ReplicationClient::Input input, co_await client_->Poll());
    done_ = input.done;
    if (done_) co_return errors::QueryCanceled();
    if (!input.message.has_value()) co_return SqlStatus();
    heard_us_ = stream_.reply_us = env_.now_us();
    if (input.message->starts_with('h')) continue;  // hot standby feedback concerns no slot here
    const std::optional<StatusUpdate> update = ParseStatusUpdate(*input.message);
    if (!update.has_value()) {
      co_return errors::Make(sqlstate::kProtocolViolation, "invalid standby message");
    }
    stream_.written = update->written;
    stream_.applied = update->applied;
    confirmations_.Confirm(update->flushed);
    reply_wanted_ = reply_wanted_ || update->wants_reply;
  }
}

void StreamSender::ReportProgress() {
  stream_.sent = confirmations_.sent();
  slot_->Report(confirmations_.confirmed(), stream_);
  // The slot of a client that has been sent everything must not be lost while its tables are idle.
  const kv::Timestamp now = env_.db->Now();
  const int64_t retention_us = RetentionUs(env_, slot_->slot());
  const Confirmations::Transaction& last = confirmations_.last();
  Slot::Consumer consumer = slot_->slot().consumer;
  if (last.end > consumer.confirmed &&
      kv::Timestamp(last.end) < env_.db->RetentionHorizon(retention_us)) {
    consumer.released_change = last.last_change;
    consumer.released_end = last.end;
  }
  const kv::Timestamp long_ago = kv::Timestamp(stream_.sent).Plus(-retention_us / 4);
  const uint64_t needed = confirmations_.FirstNeeded(consumer.released_end);
  slot_->MoveOn(std::min({needed, long_ago.raw(), now.raw()}), consumer);
}

Task<SqlStatus> StreamSender::Idle() {
  SqlStatus status = co_await ReadFeedback();
  if (status.has_value()) status = co_await pause_(0);
  CO_RETURN_IF_ERROR(status);
  CO_RETURN_IF_ERROR(slot_->Check());
  ReportProgress();
  const int64_t now_us = env_.now_us();
  const int64_t silent_us = timeout_us_ > 0 ? now_us - heard_us_ : -1;
  if (silent_us > timeout_us_) {
    co_return errors::Make(sqlstate::kConnectionFailure,
                           "ending the stream because of wal_sender_timeout");
  }
  if (!std::exchange(reply_wanted_, false) && now_us - keepalive_us_ < kKeepaliveEveryUs) {
    co_return status;
  }
  keepalive_us_ = now_us;
  std::string bytes;
  AppendSenderMessage(
      {.keepalive = true, .lsn = stream_.sent, .wants_reply = silent_us > timeout_us_ / 2}, now_us,
      &bytes);
  std::vector<size_t> ends(1, bytes.size());
  co_return co_await client_->SendStream(std::move(bytes), std::move(ends));
}

}  // namespace steno::sql

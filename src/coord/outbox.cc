#include "coord/outbox.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/encoding.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "coord/finish.h"
#include "kv/api/txn_retries.h"

namespace steno::coord {
namespace {

// A smaller transaction commits about as fast as a batch is placed.
constexpr int64_t kOutboxTxnBytesMin = 256 << 10;
// A batch is placed by one Raft command.
constexpr size_t kOutboxBatchBytes = 3 << 20;
constexpr size_t kOutboxBatchRows = 4096;
// A commit has written its batches, or has expired, so long after its last step.
constexpr int64_t kAnnouncementLifeUs = 60'000'000;
constexpr int64_t kPlacingClaimNs = 10'000'000'000;
constexpr uint8_t kOutboxVersion = 1;

// The batches from `next` up to `count` are still to be placed.
struct Announcement {
  kv::TxnId txn;
  uint64_t next = 0;
  uint64_t count = 0;
};

kv::Key BatchKey(const kv::TxnId& txn, uint64_t number) {
  kv::Key key = OutboxBatchPrefix();
  for (const uint64_t part : {txn.high, txn.low, number}) EncodeUint64(part, &key);
  return key;
}

kv::Key AnnouncementKey(kv::Timestamp at, const kv::TxnId& txn) {
  kv::Key key = OutboxAnnouncementPrefix();
  for (const uint64_t part : {at.raw(), txn.high, txn.low}) EncodeUint64(part, &key);
  return key;
}

std::string EncodeAnnouncement(const Announcement& announcement) {
  ByteWriter out;
  out.U8(kOutboxVersion);
  out.U64(announcement.txn.high);
  out.U64(announcement.txn.low);
  out.Varint(announcement.next);
  out.Varint(announcement.count);
  return out.Take();
}

std::optional<Announcement> DecodeAnnouncement(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  Announcement read;
  const bool is_valid = in.U8(&version) && version == kOutboxVersion && in.U64(&read.txn.high) &&
                        in.U64(&read.txn.low) && in.Varint(&read.next) && in.Varint(&read.count);
  return is_valid && in.empty() ? std::optional(read) : std::nullopt;
}

// Takes rows from the front of `rest`.
std::string EncodeBatch(std::span<const NotificationRecord>* rest) {
  ByteWriter out;
  out.U8(kOutboxVersion);
  for (size_t rows = 0; !rest->empty() && rows < kOutboxBatchRows && out.size() < kOutboxBatchBytes;
       ++rows, *rest = rest->subspan(1)) {
    const NotificationRecord& one = rest->front();
    out.Varint(one.database);
    out.SignedVarint(one.process);
    out.String(one.channel);
    out.String(one.payload);
  }
  return out.Take();
}

std::optional<std::vector<NotificationRecord>> DecodeBatch(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  if (!in.U8(&version) || version != kOutboxVersion) return std::nullopt;
  std::vector<NotificationRecord> batch;
  while (!in.empty()) {
    uint64_t database = 0;
    int64_t process = 0;
    std::string_view channel;
    std::string_view payload;
    if (!in.Varint(&database) || !in.SignedVarint(&process) || !in.String(&channel) ||
        !in.String(&payload)) {
      return std::nullopt;
    }
    batch.push_back({.database = static_cast<uint32_t>(database),
                     .channel = std::string(channel),
                     .payload = std::string(payload),
                     .process = static_cast<int32_t>(process)});
  }
  return batch;
}

Task<kv::KvResult<bool>> WriteAnnouncement(kv::Db* db, Announcement announcement) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "notifications"});
  txn->Put(AnnouncementKey(db->Now(), announcement.txn), EncodeAnnouncement(announcement));
  const kv::KvResult<kv::Timestamp> committed = co_await txn->Commit();
  if (committed.has_value()) co_return true;
  kv::Error error = committed.error();
  // The announced transaction fails for certain.
  if (error.kind == kv::ErrorKind::kAmbiguous) error.kind = kv::ErrorKind::kUnavailable;
  co_return error;
}

// Leaves out the recent announcements without a batch, so that failed commits cost no lock each.
Task<kv::KvResult<std::vector<kv::Key>>> ListAnnouncements(kv::Db* db) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "notifications", .read_only = true});
  const kv::Key first_recent = AnnouncementKey(
      kv::Timestamp::FromWall(std::max<int64_t>(db->Now().wall_us() - kAnnouncementLifeUs, 0)), {});
  std::vector<kv::Key> due;
  kv::Span span{OutboxAnnouncementPrefix(), PrefixEnd(OutboxAnnouncementPrefix())};
  for (bool more = true; more;) {
    CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await txn->Scan(span, {}));
    std::vector<kv::Key> batches;
    for (size_t i = 0; i < page.rows.rows.size(); ++i) {
      const Announcement one = DecodeAnnouncement(page.rows.value(i)).value_or(Announcement());
      batches.push_back(BatchKey(one.txn, one.next));
    }
    const auto note = [&](size_t i, const std::optional<std::string>& batch) {
      if (batch.has_value() || page.rows.key(i) < first_recent) due.emplace_back(page.rows.key(i));
      return true;
    };
    CO_RETURN_IF_ERROR(co_await GetEach(txn.get(), &batches, note));
    more = page.resume.has_value();
    if (more) span.start = *page.resume;
  }
  co_await txn->Rollback();
  co_return due;
}

// Removes an announcement that leads to nothing, since it would delay every later notification.
Task<kv::KvResult<bool>> DropAnnouncement(kv::Txn* txn, kv::Key key) {
  txn->Delete(std::move(key));
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  co_return false;
}

}  // namespace

bool Outbox::TakeOver(kv::Txn* txn) {
  if (txn->buffered_bytes() < kOutboxTxnBytesMin || !Notifies(*txn) || ChangesKeys(*txn)) {
    return false;
  }
  const std::vector<NotificationRecord> sent = TakeNotifications(txn);
  Announcement announcement{.txn = txn->id()};
  for (std::span<const NotificationRecord> rest = sent; !rest.empty(); ++announcement.count) {
    txn->Put(BatchKey(announcement.txn, announcement.count), EncodeBatch(&rest));
  }
  if (!sent.empty()) {
    txn->SetLastStep([db = db_, announcement] { return WriteAnnouncement(db, announcement); });
  }
  return true;
}

Task<kv::KvResult<bool>> Outbox::PlaceNext(kv::Key announcement) {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "notifications"});
  constexpr kv::GetOptions kLock{.lock = kv::LockStrength::kExclusive};
  CO_ASSIGN_OR_RETURN(const kv::GetResult stored, co_await txn->Get(announcement, kLock));
  if (!stored.value.has_value()) co_return false;
  std::optional<Announcement> left = DecodeAnnouncement(*stored.value);
  std::optional<std::vector<NotificationRecord>> batch;
  if (left.has_value()) {
    kv::Key key = BatchKey(left->txn, left->next);
    CO_ASSIGN_OR_RETURN(const kv::GetResult bytes, co_await txn->Get(key, {}));
    if (!bytes.value.has_value()) {
      // The transaction has failed, or is about to commit.
      if (db_->Now() < stored.version.Plus(kAnnouncementLifeUs)) co_return false;
      co_return co_await DropAnnouncement(txn.get(), std::move(announcement));
    }
    batch = DecodeBatch(*bytes.value);
    txn->Delete(std::move(key));
  }
  if (!batch.has_value()) {
    LOG_ERROR("coord: dropping the notifications of a transaction, whose record is corrupt");
    co_return co_await DropAnnouncement(txn.get(), std::move(announcement));
  }
  CO_ASSIGN_OR_RETURN(Revisions revisions, co_await LockRevisions(keys_, txn.get()));
  const RevisionClaim claim = keys_->ClaimTurn(kPlacingClaimNs);
  PlaceNotifications(*std::move(batch), ++revisions.last, db_->Now().wall_us(), txn.get());
  txn->Put(RevisionsKey(), EncodeRevisions(revisions));
  const bool has_more = ++left->next < left->count;
  if (has_more) {
    txn->Put(std::move(announcement), EncodeAnnouncement(*left));
  } else {
    txn->Delete(std::move(announcement));
  }
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  hub_->NoteOwn(revisions.last);
  co_return has_more;
}

Task<kv::KvResult<bool>> Outbox::PlaceAll(kv::Key announcement) {
  const std::function<Task<kv::KvResult<bool>>()> place = [&] { return PlaceNext(announcement); };
  for (bool more = true; more;) {
    CO_ASSIGN_OR_RETURN(more, co_await kv::RetryTxn<bool>({.repeats_ambiguous = true}, place));
  }
  co_return true;
}

Task<kv::KvResult<bool>> Outbox::Drain() {
  using Announcements = std::vector<kv::Key>;
  const std::function<Task<kv::KvResult<Announcements>>()> list = [this] {
    return ListAnnouncements(db_);
  };
  CO_ASSIGN_OR_RETURN(const Announcements all, co_await kv::RetryTxn<Announcements>({}, list));
  for (const kv::Key& announcement : all) CO_RETURN_IF_ERROR(co_await PlaceAll(announcement));
  co_return true;
}

}  // namespace steno::coord

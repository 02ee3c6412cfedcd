// What coordination keeps in KV, and where: rows of the tables in
// sql/catalog/virtual/steno_tables.h, and records of their own.
//
//   \x04 k r    the last revision, and up to which the history is compacted
//   \x04 k c    the clock of the leases: see leases.h
//   \x04 k s    up to which revision what was compacted is removed, and up to which it will be, in
//               the form of the first
//   \x04 k n    notifications that wait for a revision, and \x04 k o, their announcements
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "kv/api/access.h"
#include "sql/types/batch.h"

namespace steno::coord {

// A key as it is. Revisions count the changes of all keys; the first one is 2.
struct KeyRecord {
  std::string key;
  std::string value;
  int64_t create_revision = 0;
  int64_t mod_revision = 0;
  int64_t version = 0;  // changes since it was made
  int64_t lease = 0;    // it goes with that; 0: with none
  friend bool operator==(const KeyRecord&, const KeyRecord&) = default;
};
// The same without key and value.
struct KeyFacts {
  int64_t create_revision = 0;
  int64_t mod_revision = 0;
  int64_t version = 0;
  int64_t lease = 0;
};

// One change of a key. Of a deletion `now` has the key and the revision alone.
struct Event {
  KeyRecord now;
  bool deleted = false;
  int64_t previous_revision = 0;  // of the change before it; 0: the key was not there
  int64_t changed_at_us = 0;      // since 1970
};

struct LeaseRecord {
  int64_t id = 0;
  int64_t ttl_ms = 0;
  int64_t deadline_us = 0;  // of the leases' own clock
};

struct LogRecord {
  std::string log;
  int64_t position = 0;
  std::string payload;
  int64_t appended_at_us = 0;  // since 1970
};

struct NotificationRecord {
  int64_t position = 0;
  int64_t number = 0;  // among those of its transaction
  uint32_t database = 0;
  std::string channel;
  std::string payload;
  int32_t process = 0;
  int64_t sent_at_us = 0;  // since 1970
};

struct Revisions {
  int64_t last = 1;
  int64_t compacted = 0;  // what was before this revision may be gone
};

struct LeaseClock {
  int64_t time_us = 0;
  uint64_t keeper = 0;  // the process that moves it on; 0: nobody does, as there are no leases
  uint64_t beats = 0;   // changes of this record
};

// --- Keys and what goes with them ---
kv::Write ToWrite(const KeyRecord& record);
kv::Write ToWrite(const Event& event);
// The same of a change that left the key as `now`.
kv::Write ChangeTo(const KeyRecord& now, bool deleted, int64_t previous_revision,
                   int64_t changed_at_us);
kv::Write ToWrite(const LeaseRecord& lease);
kv::Write ToWrite(const LogRecord& entry);
kv::Write ToWrite(const NotificationRecord& notification);

// nullopt: damaged.
std::optional<KeyRecord> DecodeKey(kv::KeyView key, std::string_view value);
std::optional<Event> DecodeEvent(kv::KeyView key, std::string_view value);
std::optional<LeaseRecord> DecodeLease(kv::KeyView key, std::string_view value);
std::optional<LogRecord> DecodeLogEntry(kv::KeyView key, std::string_view value);
std::optional<NotificationRecord> DecodeNotification(kv::KeyView key, std::string_view value);

kv::Key KeyRow(std::string_view key);
// The key of such a row; nullopt: damaged.
std::optional<std::string> DecodeKeyRow(kv::KeyView row);
// From `key` to `end`, which is not in it; an empty `end`: all from `key` on.
kv::Span KeyRows(std::string_view key, std::string_view end);
kv::Span AllKeyRows();
kv::Key EventRow(int64_t revision, std::string_view key);
// Revisions from `first` to `last`.
kv::Span EventRows(int64_t first, int64_t last);
kv::Key LeaseRow(int64_t lease);
kv::Span AllLeaseRows();
// Says that the key, as it was made at that revision, lives and goes with the lease.
kv::Write LeaseKey(int64_t lease, std::string_view key, int64_t create_revision);
kv::Span LeaseKeys(int64_t lease);
kv::Span AllLeaseKeys();
struct LeasedKey {
  std::string key;
  int64_t create_revision = 0;
};
std::optional<LeasedKey> DecodeLeaseKey(kv::KeyView key, std::string_view value);
// Entries behind that position.
kv::Span LogRows(std::string_view log, int64_t after);
kv::Span NotificationRows(int64_t after);
// Without a position are those of a transaction that has not committed yet.
kv::Span UnplacedNotifications();

kv::Key RevisionsKey();
kv::Key SweptKey();
// See outbox.h.
kv::Key OutboxBatchPrefix();
kv::Key OutboxAnnouncementPrefix();
std::string EncodeRevisions(const Revisions& revisions);
std::optional<Revisions> DecodeRevisions(std::string_view bytes);
kv::Key LeaseClockKey();
std::string EncodeLeaseClock(const LeaseClock& clock);
std::optional<LeaseClock> DecodeLeaseClock(std::string_view bytes);

// As SQL has them: microseconds since 2000.
sql::Datum ToTimestamp(int64_t us_since_1970);

}  // namespace steno::coord

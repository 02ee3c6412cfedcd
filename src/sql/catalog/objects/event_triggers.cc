#include "sql/catalog/objects/event_triggers.h"

#include <algorithm>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/record_bytes.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr uint8_t kEventTriggersVersion = 1;

std::string EncodeEventTriggers(const EventTriggers& triggers) {
  RecordWriter w;
  w.U8(kEventTriggersVersion);
  w.Varint(triggers.size());
  for (const EventTrigger& trigger : triggers) {
    w.Varint(trigger.oid);
    w.String(trigger.name);
    w.Varint(trigger.owner);
    w.String(trigger.event);
    w.Varint(trigger.tags.size());
    for (const std::string& tag : trigger.tags) w.String(tag);
    w.Varint(trigger.function);
    w.Varint(trigger.function_oid);
    w.U8(static_cast<uint8_t>(trigger.enabled));
  }
  return w.Take();
}

EventTrigger ReadEventTrigger(RecordReader& r) {
  EventTrigger trigger;
  trigger.oid = r.Id();
  trigger.name = r.String();
  trigger.owner = r.Id();
  trigger.event = r.String();
  trigger.tags = r.List([&] { return r.String(); });
  trigger.function = r.Id();
  trigger.function_oid = r.Id();
  trigger.enabled = static_cast<char>(r.U8());
  return trigger;
}

}  // namespace

bool EventTrigger::FiresFor(std::string_view tag, bool replica) const {
  return (enabled == 'A' || enabled == (replica ? 'R' : 'O')) &&
         (tags.empty() || std::ranges::count(tags, tag) > 0);
}

std::optional<EventTriggers> DecodeEventTriggers(std::string_view bytes) {
  RecordReader r(bytes);
  r.Require(r.U8() == kEventTriggersVersion);
  EventTriggers triggers = r.List([&] { return ReadEventTrigger(r); });
  if (!r.AtEnd()) return std::nullopt;
  return triggers;
}

const EventTriggers& EventTriggersOf(const CatalogSnapshot& snapshot, DescriptorId database) {
  static const auto* const none = new EventTriggers();
  const auto found = snapshot.event_triggers.find(database);
  return found == snapshot.event_triggers.end() ? *none : *found->second;
}

Task<SqlResult<EventTriggers>> ReadEventTriggers(kv::Txn* txn, DescriptorId database, bool lock) {
  kv::GetOptions options;
  if (lock) options.lock = kv::LockStrength::kExclusive;
  // A trigger also applies to transactions whose snapshot is older.
  options.newest = !lock;
  const auto got = co_await txn->Get(kv::keys::Access(kEventTriggersKind, database), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!got->value.has_value()) co_return EventTriggers();
  std::optional<EventTriggers> triggers = DecodeEventTriggers(*got->value);
  if (!triggers.has_value()) co_return errors::DataCorrupted("event triggers cannot be read");
  co_return *std::move(triggers);
}

void PutEventTriggers(kv::Txn* txn, DescriptorId database, const EventTriggers& before,
                      EventTriggers triggers) {
  PutEventTriggerDependencies(txn, database, before, triggers);
  for (const EventTrigger& one : before) {
    if (std::ranges::count(triggers, one.oid, &EventTrigger::oid) > 0) continue;
    PutComment(txn, {database, CommentedObject::Part::kEventTrigger, one.oid}, std::nullopt);
  }
  kv::Key key = kv::keys::Access(kEventTriggersKind, database);
  if (triggers.empty()) return txn->Delete(std::move(key));
  std::ranges::sort(triggers, {}, &EventTrigger::name);
  txn->Put(std::move(key), EncodeEventTriggers(triggers));
}

}  // namespace steno::sql

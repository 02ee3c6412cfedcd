#include "kv/range/intents/staged.h"

#include "base/bytes.h"
#include "base/check.h"
#include "base/encoding.h"

namespace steno::range {
namespace {

constexpr uint8_t kIntentVersion = 1;
constexpr uint8_t kSpanIntentVersion = 2;
constexpr uint8_t kRecordVersion = 1;

bool Read(ByteReader* in, kv::Timestamp* ts) {
  uint64_t raw = 0;
  if (!in->U64(&raw)) return false;
  *ts = kv::Timestamp(raw);
  return true;
}

bool Read(ByteReader* in, kv::Key* key) {
  std::string_view view;
  if (!in->String(&view)) return false;
  key->assign(view);
  return true;
}

}  // namespace

std::string Intent::Encode() const {
  ByteWriter w;
  w.U8(end.empty() ? kIntentVersion : kSpanIntentVersion);
  w.U64(txn.high);
  w.U64(txn.low);
  w.U64(ts.raw());
  w.String(owner.anchor);
  w.U64(owner.began.raw());
  w.U64(owner.expires_at.raw());
  if (!end.empty()) {
    w.String(end);
    return w.Take();
  }
  w.U8(value.has_value() ? 1 : 0);
  if (value.has_value()) w.Bytes(*value);
  return w.Take();
}

std::optional<Intent> Intent::Decode(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  uint8_t has_value = 0;
  Intent out;
  if (!in.U8(&version) || !in.U64(&out.txn.high) || !in.U64(&out.txn.low) || !Read(&in, &out.ts) ||
      !Read(&in, &out.owner.anchor) || !Read(&in, &out.owner.began) ||
      !Read(&in, &out.owner.expires_at)) {
    return std::nullopt;
  }
  if (version == kSpanIntentVersion) {
    if (!Read(&in, &out.end) || out.end.empty() || !in.empty()) return std::nullopt;
    return out;
  }
  if (version != kIntentVersion || !in.U8(&has_value) || has_value > 1 ||
      (has_value == 0 && !in.empty())) {
    return std::nullopt;
  }
  if (has_value == 1) out.value = in.rest();
  return out;
}

std::string StagedRecord::Encode() const {
  ByteWriter w;
  w.U8(kRecordVersion);
  w.U8(static_cast<uint8_t>(state));
  w.U64(ts.raw());
  w.U64(expires_at.raw());
  w.Varint(writes.keys);
  w.Varint(writes.spans.size());
  for (const kv::Span& span : writes.spans) {
    w.String(span.start);
    w.String(span.end);
  }
  return w.Take();
}

std::optional<StagedRecord> StagedRecord::Decode(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  uint8_t state = 0;
  uint64_t spans = 0;
  StagedRecord out;
  if (!in.U8(&version) || version != kRecordVersion || !in.U8(&state) || state == 0 ||
      state > static_cast<uint8_t>(kv::RecordState::kAborted) || !Read(&in, &out.ts) ||
      !Read(&in, &out.expires_at) || !in.Varint(&out.writes.keys) || !in.Varint(&spans)) {
    return std::nullopt;
  }
  out.state = static_cast<kv::RecordState>(state);
  for (uint64_t i = 0; i < spans; ++i) {
    kv::Span& span = out.writes.spans.emplace_back();
    if (!Read(&in, &span.start) || !Read(&in, &span.end)) return std::nullopt;
  }
  if (!in.empty()) return std::nullopt;
  return out;
}

kv::TxnId TxnOfKey(kv::KeyView key) {
  kv::KeyView id = key.substr(key.size() - 2 * sizeof(uint64_t));
  kv::TxnId txn;
  CHECK(DecodeUint64(&id, &txn.high) && DecodeUint64(&id, &txn.low));
  return txn;
}

StagedRecord After(const StagedRecord& record, kv::RecordAction action, kv::Timestamp ts) {
  using kv::RecordAction;
  using kv::RecordState;
  StagedRecord next = record;
  const bool at = record.state == RecordState::kStaged && record.ts == ts;
  switch (action) {
    case RecordAction::kAsk:
      break;
    case RecordAction::kCommit:
      if (at) next.state = RecordState::kCommitted;
      break;
    case RecordAction::kAbortAt:
      if (at) next.state = RecordState::kAborted;
      break;
    case RecordAction::kAbort:
      if (record.state == RecordState::kNone || record.state == RecordState::kStaged) {
        next.state = RecordState::kAborted;
      }
      break;
    case RecordAction::kAbortIfNone:
      if (record.state == RecordState::kNone) next.state = RecordState::kAborted;
      break;
    case RecordAction::kForget:
      if (record.state == RecordState::kCommitted) next.writes = {};
      break;
  }
  return next;
}

}  // namespace steno::range

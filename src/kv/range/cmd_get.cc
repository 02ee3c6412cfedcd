// Get: the newest version of one key at or below the read timestamp.
#include <utility>

#include "base/status_macros.h"
#include "kv/api/node_batch.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/eval.h"

namespace steno::range {
namespace {

// Why nobody can read below the key's newest version; otherwise nothing.
std::optional<mvcc::GetResult> WhyNotBelow(const kv::Key& key, kv::Timestamp newest,
                                           const mvcc::ReadOptions& options) {
  if (options.fail_on_more_recent) return kv::WriteTooOld{key, newest};
  if (newest <= options.uncertainty_limit) return kv::ReadUncertain{key, newest};
  return std::nullopt;
}

// Nearly all reads see the newest version of their key, and others will ask for it next.
absl::StatusOr<mvcc::GetResult> Read(const kv::Key& key, const mvcc::ReadOptions& options,
                                     const EvalContext& context) {
  if (!context.state->intents().empty()) {
    ASSIGN_OR_RETURN(std::optional<kv::GetReply> staged, ReadCommittedIntent(key, context));
    if (staged.has_value()) {
      if (staged->version <= options.ts) return *std::move(staged);
      if (auto why = WhyNotBelow(key, staged->version, options)) return *std::move(why);
    }
  }
  const NewestVersions::Newest* const known = context.cache->points().Find(key);
  kv::Timestamp newest;
  if (known != nullptr && (known->ts > options.ts || known->Answers())) {
    newest = known->ts;
    if (newest <= options.ts) {
      kv::GetReply reply{.value = known->value, .version = newest};
      // Who reads what is not there may be about to write it, and that stays known then.
      if (newest.empty()) context.cache->points().Insert(key, NewestVersions::Newest());
      return reply;
    }
  } else {
    ASSIGN_OR_RETURN(kv::GetReply read, ReadNewest(key, context));
    newest = read.version;
    if (newest <= options.ts) return read;
  }
  if (auto why = WhyNotBelow(key, newest, options)) return *std::move(why);
  return mvcc::Get(*context.reader, key, options);
}

// A key share lock is about the key's presence, so a newer value does not disturb its reader.
absl::StatusOr<mvcc::GetResult> ReadDespiteUpdate(const kv::Key& key, kv::WriteTooOld newer,
                                                  mvcc::ReadOptions options,
                                                  const EvalContext& context) {
  const auto is_absent = [](const mvcc::GetResult& read) {
    const auto* reply = std::get_if<kv::GetReply>(&read);
    return reply != nullptr && !reply->value.has_value();
  };
  ASSIGN_OR_RETURN(const mvcc::GetResult newest, Read(key, {.ts = kv::Timestamp::Max()}, context));
  if (is_absent(newest)) return newer;
  options.fail_on_more_recent = false;
  ASSIGN_OR_RETURN(mvcc::GetResult seen, Read(key, options, context));
  if (is_absent(seen)) return newer;
  return seen;
}

}  // namespace

absl::StatusOr<kv::GetReply> ReadNewest(kv::KeyView key, const EvalContext& context) {
  ASSIGN_OR_RETURN(mvcc::GetResult read,
                   mvcc::Get(*context.reader, key, {.ts = kv::Timestamp::Max()}));
  auto& reply = std::get<kv::GetReply>(read);
  context.cache->points().Insert(key, NewestVersions::Newest::Of(reply.version, reply.value));
  if (reply.version.empty()) RETURN_IF_ERROR(NoteAbsent(key, context));
  return std::move(reply);
}

EvalResult EvalGet(const kv::GetRequest& request, const EvalContext& context) {
  const kv::TxnMeta& txn = *context.txn;
  if (auto refusal = WhyTooOld(kv::Span{request.key, ""}, context)) return *std::move(refusal);
  mvcc::ReadOptions options;
  options.ts = txn.read_ts;
  options.uncertainty_limit = txn.uncertainty_limit;
  // A locking read precedes a write, which could not go below a newer version anyway.
  options.fail_on_more_recent = request.lock != kv::LockStrength::kNone;
  ASSIGN_OR_RETURN(mvcc::GetResult read, Read(request.key, options, context));
  if (const auto* newer = std::get_if<kv::WriteTooOld>(&read);
      newer != nullptr && request.lock == kv::LockStrength::kKeyShare) {
    ASSIGN_OR_RETURN(read, ReadDespiteUpdate(request.key, *newer, options, context));
  }
  if (auto* uncertain = std::get_if<kv::ReadUncertain>(&read)) {
    return kv::Refusal(std::move(*uncertain));
  }
  if (auto* newer = std::get_if<kv::WriteTooOld>(&read)) {
    // Its writer held the row after this transaction had begun, so SKIP LOCKED may leave it out.
    const bool skips = request.wait == kv::WaitPolicy::kSkip && !txn.can_forward_read_ts &&
                       newer->version > txn.uncertainty_limit;
    if (skips) return kv::Reply(kv::GetReply{.skipped = true});
    return kv::Refusal(std::move(*newer));
  }
  context.timestamps->AddRead(request.key, request.columns | kv::kPresence, txn.read_ts, txn.id);
  auto& reply = std::get<kv::GetReply>(read);
  if (request.columns == kv::kPresenceWithoutValue && reply.value) reply.value.emplace();
  return kv::Reply(std::move(reply));
}

}  // namespace steno::range

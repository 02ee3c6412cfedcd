#include "coord/evaluate.h"

#include <algorithm>
#include <utility>

#include "base/encoding.h"
#include "base/status_macros.h"
#include "coord/range_selector.h"

namespace steno::coord {
namespace {

using TxnPtr = std::shared_ptr<const TxnOp>;

template <typename T>
bool Holds(Compare::Result result, const T& have, const T& want) {
  switch (result) {
    case Compare::Result::kEqual:
      return have == want;
    case Compare::Result::kGreater:
      return have > want;
    case Compare::Result::kLess:
      return have < want;
    case Compare::Result::kNotEqual:
      return have != want;
  }
  return false;
}

bool Holds(const Compare& compare, const KeyRecord& record) {
  if (compare.field == Field::kValue) return Holds(compare.result, record.value, compare.value);
  return Holds(compare.result, NumberOf(record, compare.field), compare.number);
}

// A key that is not there has no value to compare; its numbers are 0.
bool Holds(const Compare& compare, const KeyState& state) {
  const std::vector<const KeyRecord*> records = state.In(compare.range);
  if (records.empty()) {
    return compare.field != Field::kValue && Holds(compare, KeyRecord());
  }
  return std::ranges::all_of(records, [&](const KeyRecord* r) { return Holds(compare, *r); });
}

class Evaluator {
 public:
  Evaluator(int64_t revision, KeyState* state, std::vector<KeyChange>* changes)
      : revision_(revision), state_(*state), changes_(*changes) {}

  // Which branches are taken is decided before anything is written, from the outermost on.
  KeysResult<bool> Prepare(const TxnOp& txn) {
    for (const Compare& compare : txn.compares) RETURN_IF_ERROR(CheckSound(compare.range));
    const bool holds = std::ranges::all_of(
        txn.compares, [&](const Compare& compare) { return Holds(compare, state_); });
    taken_.push_back(holds);
    for (const Op& op : holds ? txn.success : txn.failure) {
      if (const auto* put = std::get_if<PutOp>(&op)) {
        RETURN_IF_ERROR(CheckSound({put->key}));
        const bool needs_key = put->keeps_value || put->keeps_lease;
        if (needs_key && state_.Find(put->key) == nullptr) {
          return KeysError{Problem::kNoSuchKey, "the key to be changed is not there"};
        }
        if (put->lease != 0 && !state_.HasLease(put->lease)) {
          return KeysError{Problem::kNoSuchLease, "there is no such lease"};
        }
      } else if (const auto* erased = std::get_if<DeleteOp>(&op)) {
        RETURN_IF_ERROR(CheckSound(erased->range));
      } else if (const auto* range = std::get_if<RangeOp>(&op)) {
        RETURN_IF_ERROR(CheckSound(range->range));
        if (range->revision >= revision_) {
          return KeysError{Problem::kFutureRevision, "that revision is still to come"};
        }
        if (range->revision > 0 && range->revision < revision_ - 1) {
          return KeysError{Problem::kNotSupported,
                           "older revisions cannot be read inside of a transaction"};
        }
        // The requested revision precedes the transaction's own writes.
        if (range->revision > 0) state_.LoadSelection(range, state_.Select(*range));
      } else if (const auto* inner = std::get_if<TxnPtr>(&op)) {
        RETURN_IF_ERROR(Prepare(**inner));
      }
    }
    return holds;
  }

  TxnAnswer Run(const TxnOp& txn) {
    TxnAnswer answer;
    answer.succeeded = taken_[next_++];
    for (const Op& op : answer.succeeded ? txn.success : txn.failure) {
      answer.answers.push_back(std::visit(*this, op));
    }
    answer.revision = changes_.empty() ? revision_ - 1 : revision_;
    return answer;
  }

  Answer operator()(const RangeOp& op) { return state_.Select(op); }
  Answer operator()(const PutOp& op) {
    const KeyChange& change = changes_.emplace_back(state_.Put(op, revision_));
    PutAnswer answer;
    if (op.wants_previous && change.before != nullptr) answer.previous = *change.before;
    return answer;
  }
  Answer operator()(const DeleteOp& op) {
    std::vector<std::string> keys;
    for (const KeyRecord* record : state_.In(op.range)) keys.push_back(record->key);
    DeleteAnswer answer;
    for (const std::string& key : keys) {
      const KeyChange& change = changes_.emplace_back(state_.Delete(key));
      ++answer.deleted;
      if (op.wants_previous) answer.previous.push_back(*change.before);
    }
    return answer;
  }
  Answer operator()(const TxnPtr& op) { return std::make_shared<TxnAnswer>(Run(*op)); }

 private:
  KeysResult<bool> CheckSound(const KeyRange& range) const {
    if (!state_.IsDamaged(range)) return true;
    return KeysError{Problem::kDamaged, "a damaged record of a key"};
  }

  const int64_t revision_;
  KeyState& state_;
  std::vector<KeyChange>& changes_;
  std::vector<bool> taken_;  // in the order in which the transactions come
  size_t next_ = 0;          // of taken_
};

// --- Checks ---

struct Written {
  std::set<std::string_view> puts;
  std::vector<const KeyRange*> deletes;
};

bool DeletesPutOf(const Written& deleter, const Written& putter) {
  return std::ranges::any_of(deleter.deletes, [&](const KeyRange* range) {
    const auto first = putter.puts.lower_bound(range->key);
    return first != putter.puts.end() && range->Contains(*first);
  });
}

bool ChangeSameKey(const Written& earlier, const Written& next) {
  const auto is_put = [&](std::string_view key) { return earlier.puts.contains(key); };
  return std::ranges::any_of(next.puts, is_put) || DeletesPutOf(earlier, next) ||
         DeletesPutOf(next, earlier);
}

void AddWritten(Written part, Written* whole) {
  whole->puts.merge(part.puts);
  whole->deletes.insert(whole->deletes.end(), part.deletes.begin(), part.deletes.end());
}

size_t BytesOf(const TxnOp& txn) {
  size_t bytes = 0;
  for (const Compare& c : txn.compares) bytes += c.range.key.size() + c.value.size();
  for (const auto* ops : {&txn.success, &txn.failure}) {
    for (const Op& op : *ops) {
      if (const auto* put = std::get_if<PutOp>(&op)) bytes += put->key.size() + put->value.size();
      const auto* const inner = std::get_if<TxnPtr>(&op);
      if (inner != nullptr && *inner != nullptr) bytes += BytesOf(**inner);
    }
  }
  return bytes;
}

// `left`: how many operations an inner transaction may have.
std::optional<KeysError> CheckTxn(const TxnOp& txn, size_t left, Written* written);

std::optional<KeysError> CheckOp(const Op& op, size_t left, Written* written) {
  KeysError no_key{Problem::kNoKey, "a key is missing"};
  if (const auto* range = std::get_if<RangeOp>(&op)) {
    if (range->range.key.empty()) return no_key;
  } else if (const auto* put = std::get_if<PutOp>(&op)) {
    if (put->key.empty()) return no_key;
    if (put->keeps_value && !put->value.empty()) {
      return KeysError{Problem::kValueGiven, "a value is given, and is to be kept"};
    }
    if (put->keeps_lease && put->lease != 0) {
      return KeysError{Problem::kLeaseGiven, "a lease is given, and is to be kept"};
    }
    written->puts.insert(put->key);
  } else if (const auto* erased = std::get_if<DeleteOp>(&op)) {
    if (erased->range.key.empty()) return no_key;
    written->deletes.push_back(&erased->range);
  } else if (const TxnPtr& inner = std::get<TxnPtr>(op)) {
    return CheckTxn(*inner, left, written);
  } else {
    return KeysError{Problem::kNoSuchKey, "an operation says nothing"};
  }
  return std::nullopt;
}

std::optional<KeysError> CheckTxn(const TxnOp& txn, size_t left, Written* written) {
  const size_t used = std::max({txn.compares.size(), txn.success.size(), txn.failure.size()});
  if (used > left) {
    return KeysError{Problem::kTooManyOps, "a transaction of keys has 128 operations at most"};
  }
  for (const Compare& compare : txn.compares) {
    if (compare.range.key.empty()) return KeysError{Problem::kNoKey, "a key is missing"};
  }
  // One branch is taken, so each may write what the other does.
  for (const auto* ops : {&txn.success, &txn.failure}) {
    Written branch;
    for (const Op& op : *ops) {
      Written own;
      if (auto error = CheckOp(op, left - used, &own)) return error;
      if (ChangeSameKey(branch, own)) {
        return KeysError{Problem::kKeyTwice, "a key would be changed twice"};
      }
      AddWritten(std::move(own), &branch);
    }
    AddWritten(std::move(branch), written);
  }
  return std::nullopt;
}

}  // namespace

KeyRange KeyRange::Prefix(std::string_view prefix) {
  if (prefix.empty()) return {std::string(1, '\0'), std::string(1, '\0')};
  std::string end = PrefixEnd(prefix);
  return {std::string(prefix), end.empty() ? std::string(1, '\0') : std::move(end)};
}

std::optional<KeysError> Check(const TxnOp& txn) {
  if (BytesOf(txn) > kRequestBytesMax) {
    return KeysError{Problem::kTooLarge, "a request has 1.5 MiB at most"};
  }
  Written written;
  return CheckTxn(txn, kOpsMax, &written);
}

bool Writes(const TxnOp& txn) {
  const auto writes = [](const Op& op) {
    if (const auto* inner = std::get_if<TxnPtr>(&op)) return *inner == nullptr || Writes(**inner);
    return !std::holds_alternative<RangeOp>(op);
  };
  return std::ranges::any_of(txn.success, writes) || std::ranges::any_of(txn.failure, writes);
}

void Collect(const TxnOp& txn, Wanted* wanted) {
  const auto add = [wanted](const KeyRange& range, bool with_value) {
    if (range.point()) {
      wanted->Add(range.key, with_value);
    } else if (range.open() || range.end > range.key) {
      wanted->ranges.push_back({range, with_value});
    }
  };
  for (const Compare& compare : txn.compares) add(compare.range, compare.field == Field::kValue);
  for (const auto* ops : {&txn.success, &txn.failure}) {
    for (const Op& op : *ops) {
      if (const auto* range = std::get_if<RangeOp>(&op)) {
        const bool spans_keys =
            !range->range.point() && (range->range.open() || range->range.end > range->range.key);
        if (wanted->read_only && spans_keys) {
          wanted->selections.push_back(range);
        } else {
          add(range->range, NeedsValues(*range));
        }
      } else if (const auto* put = std::get_if<PutOp>(&op)) {
        wanted->Add(put->key, put->wants_previous || put->keeps_value);
        if (put->lease != 0) wanted->leases.insert(put->lease);
      } else if (const auto* erased = std::get_if<DeleteOp>(&op)) {
        add(erased->range, erased->wants_previous);
      } else {
        Collect(*std::get<TxnPtr>(op), wanted);
      }
    }
  }
}

void KeyState::Set(RecordPtr record) {
  RecordPtr& place = keys_[record->key];
  if (place != nullptr && place->lease != 0) leased_[place->lease].erase(place->key);
  if (record->lease != 0) leased_[record->lease].insert(record->key);
  place = std::move(record);
}

void KeyState::Load(KeyRecord record) {
  Set(std::make_shared<const KeyRecord>(std::move(record)));
}

const KeyRecord* KeyState::Find(std::string_view key) const {
  const auto found = keys_.find(key);
  return found == keys_.end() ? nullptr : found->second.get();
}

std::vector<const KeyRecord*> KeyState::In(const KeyRange& range) const {
  std::vector<const KeyRecord*> records;
  for (auto it = keys_.lower_bound(range.key); it != keys_.end() && range.Contains(it->first);
       ++it) {
    records.push_back(it->second.get());
  }
  return records;
}

bool KeyState::IsDamaged(const KeyRange& range) const {
  const auto first = damaged_.lower_bound(range.key);
  return first != damaged_.end() && range.Contains(*first);
}

std::vector<std::string> KeyState::KeysOf(int64_t lease) const {
  const auto found = leased_.find(lease);
  if (found == leased_.end()) return {};
  return {found->second.begin(), found->second.end()};
}

KeyChange KeyState::Put(const PutOp& put, int64_t revision) {
  const auto found = keys_.find(put.key);
  KeyChange change;
  if (found != keys_.end()) change.before = found->second;
  const KeyRecord* const before = change.before.get();
  auto after = std::make_shared<KeyRecord>();
  after->key = put.key;
  after->value = before != nullptr && put.keeps_value ? before->value : put.value;
  after->lease = before != nullptr && put.keeps_lease ? before->lease : put.lease;
  after->create_revision = before != nullptr ? before->create_revision : revision;
  after->mod_revision = revision;
  after->version = before != nullptr ? before->version + 1 : 1;
  change.after = std::move(after);
  Set(change.after);
  return change;
}

KeyChange KeyState::Delete(const std::string& key) {
  const auto found = keys_.find(key);
  KeyChange change{.before = std::move(found->second), .after = nullptr};
  if (change.before->lease != 0) leased_[change.before->lease].erase(key);
  keys_.erase(found);
  return change;
}

RangeAnswer KeyState::Select(const RangeOp& op) {
  if (auto selected = selected_.extract(&op)) return std::move(selected.mapped());
  RangeSelector selector(&op, &memory_);
  for (const KeyRecord* record : In(op.range)) selector.Add(*record);
  return std::move(selector).Finish();
}

KeysResult<TxnAnswer> Evaluate(const TxnOp& txn, int64_t revision, KeyState* state,
                               std::vector<KeyChange>* changes) {
  std::vector<KeyChange> own;
  Evaluator evaluator(revision, state, &own);
  RETURN_IF_ERROR(evaluator.Prepare(txn));
  TxnAnswer answer = evaluator.Run(txn);
  if (state->memory().exhausted()) {
    return KeysError{Problem::kTooLarge, RequestMemory::Exhausted().message};
  }
  for (KeyChange& change : own) changes->push_back(std::move(change));
  return answer;
}

}  // namespace steno::coord

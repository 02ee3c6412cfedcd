#include "coord/directory.h"

#include <functional>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "coord/keys.h"
#include "coord/records.h"
#include "kv/api/txn_retries.h"

namespace steno::coord {
namespace {

// Nodes of older releases answer it with nothing.
constexpr char kUrlQuestion[] = {kPeerMessage, 'u', '\0'};

Task<kv::KvResult<bool>> ReadEtcdServed(kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const kv::GetResult record, co_await txn->Get(EtcdServedKey(), {}));
  co_return record.value.has_value();
}

Task<kv::KvResult<bool>> WriteEtcdServed(kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const bool is_stored, co_await ReadEtcdServed(txn));
  if (!is_stored) txn->Put(EtcdServedKey(), "1");
  co_return true;
}

}  // namespace

std::string Directory::own_url() const {
  absl::MutexLock lock(&mu_);
  return url_;
}

void Directory::set_own_url(std::string url) {
  absl::MutexLock lock(&mu_);
  url_ = std::move(url);
}

bool Directory::IsFor(std::string_view message) {
  return message == kUrlQuestion;
}

Task<std::map<kv::NodeId, std::string>> Directory::OtherUrls() {
  std::map<kv::NodeId, std::string> urls;
  if (peers_ == nullptr) co_return urls;
  const std::vector<PeerAnswer> answers = co_await peers_->AskAll(kUrlQuestion);
  for (const PeerAnswer& answer : answers) {
    if (answer.text.has_value() && !answer.text->empty()) urls[answer.node] = *answer.text;
  }
  co_return urls;
}

Task<void> Directory::NoteServed() {
  constexpr int64_t kAgainNs = 200'000'000;
  const kv::TxnOptions options{.label = "keys"};
  const std::function<Task<kv::KvResult<bool>>(kv::Txn*)> write = WriteEtcdServed;
  for (;;) {
    const kv::KvResult<bool> stored = co_await kv::RunInTxn<bool>(db_, options, {}, write);
    if (stored.has_value()) co_return;
    co_await Sleep(kAgainNs);
  }
}

Task<KeysResult<bool>> Directory::WasServed() {
  if (was_served_) co_return true;
  const kv::TxnOptions options{.label = "keys", .read_only = true};
  const std::function<Task<kv::KvResult<bool>>(kv::Txn*)> read = ReadEtcdServed;
  const kv::KvResult<bool> stored = co_await kv::RunInTxn<bool>(db_, options, {}, read);
  if (!stored.has_value()) co_return FromKvError(stored.error());
  if (*stored) was_served_ = true;
  co_return *stored;
}

}  // namespace steno::coord

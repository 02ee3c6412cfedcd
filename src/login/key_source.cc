#include "login/key_source.h"

#include <utility>

#include "base/log.h"
#include "base/status_macros.h"
#include "login/read_source.h"

namespace steno::login {

KeySource::KeySource(auth::KeyLocation location, const Clock* clock)
    : location_(std::move(location)),
      clock_(*clock),
      cache_(location_.url.empty() ? kFileKeyTimes : kUrlKeyTimes) {
  thread_.Run(
      [this] {
        while (WaitUntilDue()) Refresh();
      },
      [] {});
}

KeySource::~KeySource() {
  absl::MutexLock lock(&mu_);
  stopped_.store(true);
  wake_.Signal();
}

Task<absl::StatusOr<std::string>> KeySource::Verify(std::string token,
                                                    const auth::TokenDemands* demands) {
  absl::StatusOr<std::string> identity = VerifyNow(token, *demands);
  if (!absl::IsNotFound(identity.status())) co_return identity;
  const Promise<bool> read = RequestRead();
  co_await read.GetFuture();
  co_return VerifyNow(token, *demands);
}

bool KeySource::IsFailing() {
  absl::MutexLock lock(&mu_);
  return !error_.empty();
}

absl::StatusOr<std::string> KeySource::VerifyNow(const std::string& token,
                                                 const auth::TokenDemands& demands) {
  std::shared_ptr<const auth::KeySet> keys;
  {
    absl::MutexLock lock(&mu_);
    keys = cache_.Keys(clock_.MonotonicNs());
    if (keys == nullptr) return absl::NotFoundError("the issuer's keys are unavailable: " + error_);
  }
  return keys->Verify(token, demands, clock_.WallUs() / 1'000'000);
}

Promise<bool> KeySource::RequestRead() {
  Promise<bool> read;
  absl::MutexLock lock(&mu_);
  const int64_t now_ns = clock_.MonotonicNs();
  cache_.Request(now_ns);
  if (cache_.IsDue(now_ns)) {
    waiters_.push_back(read);
    wake_.Signal();
  } else {
    read.Set(true);
  }
  return read;
}

bool KeySource::WaitUntilDue() {
  absl::MutexLock lock(&mu_);
  while (!stopped_.load() && !cache_.IsDue(clock_.MonotonicNs())) {
    wake_.WaitWithTimeout(&mu_, absl::Milliseconds(500));
  }
  return !stopped_.load();
}

absl::StatusOr<auth::KeySet> KeySource::ReadKeys() const {
  ASSIGN_OR_RETURN(const std::string json,
                   location_.url.empty() ? ReadSmallFile(location_.path)
                                         : FetchHttps(location_.url, location_.ca_path, &stopped_));
  return auth::KeySet::Parse(json);
}

void KeySource::Refresh() {
  absl::StatusOr<auth::KeySet> read = ReadKeys();
  std::string error(read.status().message());
  // An empty set is applied all the same: the issuer has withdrawn its keys.
  if (read.ok() && read->size() == 0) error = "it has no RS256, PS256 or ES256 key";
  std::vector<Promise<bool>> waiters;
  bool is_new_error = false;
  {
    absl::MutexLock lock(&mu_);
    cache_.EndRead(read.ok() ? std::make_shared<const auth::KeySet>(*std::move(read)) : nullptr,
                   clock_.MonotonicNs());
    is_new_error = std::exchange(error_, error) != error && !error.empty();
    waiters.swap(waiters_);
  }
  if (is_new_error && !stopped_.load()) {
    LOG_WARN("login: cannot read the keys of a token issuer source={} error={}",
             location_.path + location_.url, error);
  }
  for (const Promise<bool>& waiter : waiters) waiter.Set(true);
}

}  // namespace steno::login

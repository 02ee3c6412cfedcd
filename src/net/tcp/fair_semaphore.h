// FairSemaphore: limits the connections that a port serves at a time.
//
// Waiting connections get their places in turn by address, and for one address in the order of
// arrival. So thousands of clients of one machine delay another machine's client by only one turn.
// Thread-safe.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "runtime/task.h"

namespace steno::tcp {

class FairSemaphore {
 public:
  explicit FairSemaphore(size_t places) : free_(places) {}

  // Resolves to true once `peer`, a HOST:PORT, has a place, or to false if it is closed first.
  Future<bool> Acquire(const std::string& peer);
  void Release();
  // Fails all current and later calls of Acquire.
  void Close();
  size_t waiting() const;

 private:
  mutable absl::Mutex mu_;
  size_t free_ ABSL_GUARDED_BY(mu_);
  size_t waiting_ ABSL_GUARDED_BY(mu_) = 0;
  bool closed_ ABSL_GUARDED_BY(mu_) = false;
  std::map<std::string, std::deque<Promise<bool>>> by_host_ ABSL_GUARDED_BY(mu_);
  std::deque<std::string> turns_ ABSL_GUARDED_BY(mu_);  // the keys of by_host_
};

}  // namespace steno::tcp

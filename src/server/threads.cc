#include "server/threads.h"

#include <algorithm>

namespace steno::server {
namespace {

// A scrape reads the disk, and must not hold up probes if that is slow.
constexpr int kProbeThreadsMax = 4;
// A read of many keys must not hold up keep-alives either.
constexpr int kEtcdLentThreadsMax = 8;
// As many reads as a cloud volume needs in flight to reach its throughput.
constexpr size_t kReaderThreads = 16;

}  // namespace

ServerThreads::ServerThreads(int workers, int store_shards)
    : store(store_shards),
      control(1),
      probes(1, kProbeThreadsMax),
      logins(std::max(workers / 2, 2)),
      crowd_logins(std::max(workers / 2, 2)) {
  while (readers.size() < kReaderThreads) readers.push_back(std::make_unique<BlockingThread>());
}

AsioExecutor* ServerThreads::StartEtcd(int workers) {
  etcd = std::make_unique<AsioExecutor>(workers, workers + kEtcdLentThreadsMax);
  return etcd.get();
}

void ServerThreads::StopExecutors() {
  if (etcd != nullptr) etcd->Stop();
  for (AsioExecutor* const executor : {&logins, &crowd_logins, &probes, &control, &store})
    executor->Stop();
}

// A flush that ends may run what is left of the store's strand, which may ask for a write of the
// log. What ends on the applier only posts, to an executor that has stopped.
void ServerThreads::JoinBlockingThreads() {
  background.reset();
  log_writer.reset();
  applier.reset();
  readers.clear();
  collector.reset();
}

}  // namespace steno::server

#include "server/budget/pacer.h"

#include "runtime/work_timer.h"

namespace steno::server {
namespace {

// Even on a node that is not busy, background work keeps a worker for no longer than this.
constexpr int64_t kWorkerSliceNs = 1'000'000;

}  // namespace

void Pacer::Charge() {
  const int64_t took_ns = WorkTimer::TakeLapNs();
  if (IsBusy()) admission_.ChargeComputing(took_ns, clock_.MonotonicNs());
}

Task<void> Pacer::Pace() {
  Charge();
  if (IsBusy()) co_await Pause();
  if (WorkTimer::ElapsedNs() >= kWorkerSliceNs) co_await Yield();
}

Task<void> Pacer::Pause() {
  const int64_t began_ns = clock_.MonotonicNs();
  const int64_t pause_ns = admission_.PauseNs(began_ns);
  if (pause_ns == 0) co_return;
  co_await Sleep(pause_ns);
  admission_.NoteQueueing(clock_.MonotonicNs() - began_ns - pause_ns);
}

}  // namespace steno::server

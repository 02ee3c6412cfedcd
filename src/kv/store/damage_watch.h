// DamageWatch: finds out whether a read that failed means that data is lost.
//
//   sound ──a read of the engine fails──► suspect ──everything is read──► damaged
//     ▲                                      │                               │ until the store is
//     └──────── nothing is missing ──────────┘                               ▼ emptied: store.h
//
// What passes looks like damage at first: no more files may be open, a network disk is away. So a
// suspect store serves nothing where others can, and is judged by reading all of it, in the
// background. Thread-compatible: on the store's strand.
#pragma once

#include <cstdint>
#include <memory>

#include "absl/status/status.h"
#include "base/log.h"
#include "kv/storage/engine.h"
#include "runtime/executor.h"
#include "runtime/strand.h"

namespace steno::store {

class DamageWatch {
 public:
  // `runner` may block. `lost`: that data is lost was found before.
  DamageWatch(storage::Engine* engine, BlockingRunner* runner, Strand* strand, bool lost)
      : engine_(engine), runner_(runner), strand_(strand), suspect_(lost), damaged_(lost) {}

  // Now and then.
  void Poll(int64_t now_ns) {
    if (damaged_ || verifying_ || now_ns < next_ns_) return;
    const absl::Status error = engine_->ReadError();
    if (error.ok()) return;
    if (!suspect_) {
      LOG_ERROR("store: reading failed, all files are looked through error={}", error.ToString());
    }
    suspect_ = verifying_ = true;
    next_ns_ = now_ns + kPauseNs;
    auto verified = std::make_shared<absl::Status>();
    runner_->Run(
        [engine = engine_, verified] { *verified = engine->VerifyChecksums(); },
        [this, verified] { strand_->Dispatch([this, verified] { OnVerified(*verified); }); });
  }

  void OnDataLost(const absl::Status& status) {
    suspect_ = damaged_ = true;
    LOG_ERROR(
        "store: DAMAGED, data is lost on this disk. With other replicas the node gets it from them "
        "by itself. Without, save what can be read (pg_dump, table by table), or go back to a "
        "backup; and replace the disk if it happens again error={}",
        status.ToString());
  }

  // Not everything can be relied on, or it is not known.
  bool suspect() const { return suspect_; }
  // Data is lost.
  bool damaged() const { return damaged_; }

 private:
  // Errors that are no proof are asked about again.
  static constexpr int64_t kPauseNs = 5'000'000'000;
  static constexpr int kFailuresMax = 5;

  void OnVerified(const absl::Status& status) {
    verifying_ = false;
    if (damaged_) return;
    if (status.ok()) {
      LOG_WARN("store: all files can be read, what failed has passed");
      suspect_ = false;
      failures_ = 0;
      return;
    }
    if (absl::IsDataLoss(status) || ++failures_ >= kFailuresMax) OnDataLost(status);
  }

  storage::Engine* const engine_;
  BlockingRunner* const runner_;
  Strand* const strand_;
  int64_t next_ns_ = 0;
  int failures_ = 0;
  bool suspect_;
  bool damaged_;
  bool verifying_ = false;
};

}  // namespace steno::store

// SpaceReclaimer: gives back the disk space of spans that were cleared, one after another, in the
// background. A span that is forgotten, as the process ended, is left to the engine's own
// compactions. Thread-compatible: on the store's strand.
#pragma once

#include <deque>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "base/log.h"
#include "kv/storage/engine.h"
#include "runtime/executor.h"
#include "runtime/strand.h"

namespace steno::store {

class SpaceReclaimer {
 public:
  // `runner` may block.
  SpaceReclaimer(storage::Engine* engine, BlockingRunner* runner, Strand* strand)
      : engine_(engine), runner_(runner), strand_(strand) {}

  void Add(storage::EngineSpan span) {
    spans_.push_back(std::move(span));
    if (!running_) Next();
  }

 private:
  void Next() {
    running_ = !spans_.empty();
    if (!running_) return;
    const auto span = std::make_shared<storage::EngineSpan>(std::move(spans_.front()));
    spans_.pop_front();
    runner_->Run(
        [engine = engine_, span] {
          const absl::Status status = engine->Reclaim(*span);
          if (!status.ok()) LOG_WARN("store: no space was given back error={}", status.ToString());
        },
        [this] { strand_->Post([this] { Next(); }); });
  }

  storage::Engine* const engine_;
  BlockingRunner* const runner_;
  Strand* const strand_;
  std::deque<storage::EngineSpan> spans_;
  bool running_ = false;
};

}  // namespace steno::store

// StoreFront: passes requests to the node's store, whether they come from this node or another.
//
// Most go straight through; some take two steps (compound_requests.h). Background requests are
// paced (admission.h), and their bulk writes go in small pieces. For a long scan it reads page
// after page, runs the scan's program over them (sql/exec/pushdown/scan_program.h), and answers
// once: the store's strand is held for one short page at a time, and SQL runs on the worker pool.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "base/memory_pool.h"
#include "kv/store/store.h"
#include "runtime/task.h"
#include "server/budget/admission.h"
#include "server/budget/pacer.h"

namespace steno::server {

class StoreFront {
 public:
  using Done = absl::AnyInvocable<void(kv::BatchResponse)>;
  // All outlive it.
  struct Context {
    store::Store* store = nullptr;
    storage::Engine* engine = nullptr;
    const Clock* clock = nullptr;
    Executor* executor = nullptr;
    MemoryPool* memory = nullptr;
  };

  StoreFront(Context context, const store::Tuning& tuning);
  StoreFront(const StoreFront&) = delete;
  ~StoreFront();

  // `from`: the gateway, if it is another node.
  void Execute(kv::BatchRequest request, Done done, std::optional<kv::NodeId> from = {});

  // This node sends the request to another. A gateway is busy even if it leads no range.
  void NoteSent(const kv::BatchRequest& request);

  // While set, no ids are allocated from this store, because its counters may be behind.
  void set_refuses_ids(bool refuses) { refuses_ids_ = refuses; }

  Admission& admission() { return admission_; }
  Pacer& pacer() { return pacer_; }
  // Pages that a program has run over.
  int64_t pushed_down_pages() const { return pushed_down_pages_; }
  // Updates that gateways have asked this node to run, whether or not it committed them.
  int64_t forwarded_updates() const { return forwarded_updates_; }

 private:
  Task<void> ServeLong(kv::BatchRequest request, Done done, std::optional<kv::NodeId> from);
  Task<kv::BatchResponse> ExecutePaced(kv::BatchRequest request, std::optional<kv::NodeId> from);
  Task<kv::BatchResponse> ExecuteCharged(kv::BatchRequest request, std::optional<kv::NodeId> from);
  // Whether it is a bulk write that would keep the engine's other writers waiting.
  bool NeedsPieces(const kv::BatchRequest& request) const;
  Task<kv::BatchResponse> WriteInPieces(kv::BatchRequest request, std::optional<kv::NodeId> from);
  // Replaces `*page` by what it and the pages behind it come to. `next` has one ScanRequest.
  Task<void> Extend(kv::BatchRequest next, std::optional<kv::NodeId> from, kv::ScanReply* page);

  const Context context_;
  const store::Tuning tuning_;
  Admission admission_;
  Pacer pacer_;
  std::atomic<int64_t> pushed_down_pages_ = 0;
  std::atomic<int64_t> forwarded_updates_ = 0;
  std::atomic<bool> refuses_ids_ = false;
  TaskScope tasks_;
};

}  // namespace steno::server

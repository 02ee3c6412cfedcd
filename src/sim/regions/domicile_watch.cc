#include "sim/regions/domicile_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/check.h"
#include "kv/api/keys.h"
#include "kv/range/apply/command.h"
#include "kv/range/state.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/snapshot.h"
#include "kv/store/messenger.h"
#include "server/cluster/relay.h"

namespace steno::sim {
namespace {

// SimCluster::Corrupt writes wherever a range begins, also where a dropped tablespace was.
bool IsInjected(std::string_view engine_key) {
  return storage::MvccTimestamp(engine_key) == SimCluster::CorruptTime();
}

std::optional<kv::Key> FirstStoredKey(const storage::Engine& engine, const kv::Span& span) {
  const std::string lower = storage::MvccBound(span.start);
  const std::string upper = storage::MvccBound(span.end);
  const auto it = engine.NewIterator(storage::Cf::kData, {.lower = lower, .upper = upper});
  for (it->Seek(lower); it->Valid(); it->Next()) {
    if (!IsInjected(it->key())) return kv::Key(storage::MvccUserKey(it->key()));
  }
  return std::nullopt;
}

}  // namespace

void DomicileWatch::ObserveNetwork() {
  network_->Observe(
      [this](kv::NodeId to, std::string_view frame) { OnFrame(to, server::WithoutDetour(frame)); });
}

void DomicileWatch::Confine(kv::TablespaceId tablespace, Regions regions) {
  tablespaces_[tablespace] = std::move(regions);
  ObserveNetwork();
}

void DomicileWatch::ConfineText(std::string text, Regions regions) {
  texts_[std::move(text)] = std::move(regions);
  ObserveNetwork();
}

void DomicileWatch::OnFrame(kv::NodeId to, std::string_view frame) {
  const int node = SimCluster::machine(to);
  for (const store::RaftMessage& sent : store::RaftMessagesIn(frame)) {
    for (const raft::Entry& entry : sent.message.entries) CheckEntry({node, "log entry"}, entry);
  }
  const std::optional<store::SnapshotChunk> chunk = store::SnapshotChunkIn(frame);
  if (!chunk.has_value()) return;
  const Arrival arrival = {node, "snapshot"};
  CheckTexts(arrival, chunk->data);
  const auto check = [&](storage::Cf cf, std::string_view key, std::string_view /*value*/) {
    CheckPut(arrival, cf, key);
    return absl::OkStatus();
  };
  const absl::StatusOr<bool> read = storage::ReadSnapshotChunk(chunk->data, chunk->sequence, check);
  CHECK(read.ok()) << read.status();
}

void DomicileWatch::CheckEntry(const Arrival& arrival, const raft::Entry& entry) {
  if (raft::PayloadBytes(entry.data) == 0) return;
  CheckTexts(arrival, *entry.data);
  if (entry.type == raft::EntryType::kConfChange || range::IsSplit(entry) ||
      range::IsAdminCommand(entry)) {
    return;
  }
  if (range::IsSst(entry)) {
    const std::optional<range::SstCommand> sst = range::SstCommand::Decode(*entry.data);
    CHECK(sst.has_value());
    return CheckKey(arrival, sst->first);
  }
  const absl::StatusOr<storage::WriteBatch> batch = range::DecodeCommand(*entry.data);
  CHECK(batch.ok()) << batch.status();
  batch->ForEach([&](const storage::WriteBatch::Op& op) {
    if (op.kind == storage::WriteBatch::OpKind::kPut) CheckPut(arrival, op.cf, op.key);
  });
}

void DomicileWatch::CheckPut(const Arrival& arrival, storage::Cf cf, std::string_view engine_key) {
  if (cf == storage::Cf::kData) {
    if (!IsInjected(engine_key)) CheckKey(arrival, storage::MvccUserKey(engine_key));
    return;
  }
  kv::Key key;
  auto kind = kv::keys::ByKeyKind::kTrace;
  if (kv::keys::IsByKey(engine_key) && kv::keys::DecodeByKey(engine_key, &key, &kind) &&
      kind == kv::keys::ByKeyKind::kIntent) {
    CheckKey(arrival, key);
  }
}

void DomicileWatch::CheckKey(const Arrival& arrival, kv::KeyView key) {
  const auto found = tablespaces_.find(kv::keys::TablespaceOf(key));
  if (found != tablespaces_.end()) Judge(arrival, found->second, kv::keys::PrettyKey(key));
}

void DomicileWatch::CheckTexts(const Arrival& arrival, std::string_view bytes) {
  for (const auto& [text, regions] : texts_) {
    if (bytes.find(text) != std::string_view::npos) Judge(arrival, regions, text);
  }
}

void DomicileWatch::Judge(const Arrival& arrival, const Regions& regions, std::string_view what) {
  ++cluster_->counters()[fmt::format("confined rows seen in a {}", arrival.medium)];
  const std::string region = SimCluster::region(arrival.node);
  if (std::ranges::count(regions, region) > 0) return;
  ReportOnce(
      fmt::format("n{} in {} receives {} in a {}", arrival.node + 1, region, what, arrival.medium));
}

void DomicileWatch::ReportOnce(std::string what) {
  if (reported_.insert(what).second) on_violation_(std::move(what));
}

void DomicileWatch::LookAtEngines() {
  for (const auto& [tablespace, regions] : tablespaces_) {
    for (int n = 0; n < cluster_->size(); ++n) {
      const std::string region = SimCluster::region(n);
      if (!cluster_->running(n) || std::ranges::count(regions, region) > 0) continue;
      const auto key = FirstStoredKey(cluster_->engine(n), kv::keys::TablespaceSpan(tablespace));
      if (!key.has_value()) continue;
      ReportOnce(fmt::format("n{} in {} stores {}", n + 1, region, kv::keys::PrettyKey(*key)));
    }
  }
}

}  // namespace steno::sim

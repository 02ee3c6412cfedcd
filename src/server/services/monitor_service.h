// MonitorService: records a node's history, and reads monitor/tables.h from all nodes.
//
// Every ten seconds it reads the node's metrics and the state of its replicas, and writes a sample
// to the file HISTORY in the store. It then copies the samples of its peers. It sends no request to
// any range. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "base/metrics.h"
#include "console/node_report.h"
#include "kv/api/messages.h"
#include "monitor/monitor.h"
#include "monitor/peer_histories.h"
#include "monitor/recorder.h"
#include "net/rpc/rpc.h"
#include "runtime/asio_executor.h"
#include "runtime/clock.h"
#include "server/server.h"
#include "server/services/statement_history_service.h"

namespace steno::login {
class RuleFiles;
}

namespace steno::server {

class Node;

// Samples a request of this node's clients for the heat map. `monitor` may be null.
void SampleKeys(monitor::Monitor* monitor, const kv::BatchRequest& request);
void SampleKey(monitor::Monitor* monitor, kv::RangeId range, kv::KeyView key);

class MonitorService final : public monitor::Monitor {
 public:
  using Survey = std::function<Task<console::ClusterReport>()>;

  // All arguments outlive it. It adds metrics, so the caller must hold no lock that metrics take.
  MonitorService(const ServerOptions& options, const Clock* clock, metrics::Registry* registry,
                 const login::RuleFiles* login_rules, Survey survey);

  // Set before the node starts, because its peers may ask at once.
  void Attach(Node* node);
  // Records until the executor stops. REQUIRES: Attach was called.
  Task<void> Run();
  Task<void> RecordStatements() { return statements_.Run(); }
  // Writes the last statements to the history. Must be called before the node is destroyed.
  void Stop() { statements_.Stop(); }

  monitor::Recorder& recorder() override { return recorder_; }
  Task<monitor::Tables> Read(std::vector<std::string> names, int64_t window_s) override;
  monitor::Tables LoginViews() override;
  Task<std::shared_ptr<const monitor::StatementHistory>> ReadStatements(
      std::vector<monitor::BucketSpan> spans) override;
  Task<std::string> Answer(std::string question) override;

  // Returns `done`, wrapped so that it counts the backup's progress.
  rpc::AdminHandlers::Done<rpc::ExportAnswer> TrackBackup(
      const rpc::ExportQuery& query, rpc::AdminHandlers::Done<rpc::ExportAnswer> done);
  using RestoreDone = std::function<void(absl::Status)>;
  RestoreDone TrackRestore(size_t bytes, bool last, RestoreDone done);

 private:
  int64_t NowS() const { return clock_.WallUs() / 1'000'000; }
  // Returns the nodes that have answered.
  Task<std::set<uint32_t>> AskOthers(const std::vector<std::string>* names, int64_t window_s,
                                     monitor::Tables* tables);
  Task<void> CopyPeerHistories();
  void StorePeerSamples(const std::vector<monitor::TextRow>& rows) ABSL_LOCKS_EXCLUDED(mu_);
  void AddSamplesOfLostPeers(int64_t window_s, std::vector<monitor::TextRow>* rows)
      ABSL_LOCKS_EXCLUDED(mu_);
  Task<monitor::Tables> ReadHere(std::vector<std::string> names, int64_t window_s);
  std::vector<monitor::TextRow> RecordedRows(const std::string& name, const std::string& node,
                                             int64_t window_s) ABSL_LOCKS_EXCLUDED(mu_);
  std::vector<monitor::TextRow> Settings(const std::string& node) const;
  void Record(std::vector<monitor::Event> events) ABSL_LOCKS_EXCLUDED(mu_);

  const ServerOptions& options_;
  const std::string path_;
  const Clock& clock_;
  metrics::Registry* const registry_;
  const login::RuleFiles& login_rules_;
  const Survey survey_;
  std::atomic<Node*> node_ = nullptr;
  monitor::Recorder recorder_;
  StatementHistoryService statements_;
  metrics::Gauge* const lag_;
  metrics::Gauge* const disk_fill_;
  absl::Mutex mu_;
  monitor::History history_ ABSL_GUARDED_BY(mu_);
  monitor::PeerHistories peer_histories_ ABSL_GUARDED_BY(mu_);
  std::set<uint32_t> copied_peers_;  // those whose copies have no gap; only Run uses it
  bool write_failed_ = false;        // on `writer_`
  BlockingThread writer_;            // the last member: it uses the others
};

}  // namespace steno::server

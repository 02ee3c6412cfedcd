// RuleFiles: a node's --hba-file and --ident-file, and the issuers' keys that they refer to.
//
// A thread reads both files twice a second. It applies a change when two reads agree, so that a
// half-written line takes no effect. If a file is invalid, its previous version stays in use.
// Nothing here needs a quorum. Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "auth/rules/hba_file.h"
#include "auth/rules/ident_file.h"
#include "auth/rules/rule_rows.h"
#include "base/metrics.h"
#include "runtime/asio_executor.h"
#include "runtime/clock.h"

namespace steno::login {

class KeySource;

// What is in use at one moment.
struct RuleSet {
  auth::HbaFile hba;
  auth::IdentFile ident;
  std::map<auth::KeyLocation, std::shared_ptr<KeySource>> keys;  // for each rule with a token
};

struct RulePaths {
  std::string hba;    // empty: there are no rules
  std::string ident;  // may be empty
};

class RuleFiles {
 public:
  // InvalidArgument names the file and the line. `clock` and `registry` outlive the result.
  static absl::StatusOr<std::unique_ptr<RuleFiles>> Load(RulePaths paths, const Clock* clock,
                                                         metrics::Registry* registry);
  ~RuleFiles();

  // Returns null if the node has no --hba-file.
  std::shared_ptr<const RuleSet> Current() ABSL_LOCKS_EXCLUDED(mu_);
  // Returns the rows of the two views by their names. As in PostgreSQL, they show the files as
  // they are now, valid or not.
  std::map<std::string, auth::RuleRows> Views() const;

 private:
  struct Texts {
    absl::StatusOr<std::string> hba;
    absl::StatusOr<std::string> ident;
    friend bool operator==(const Texts&, const Texts&) = default;
  };

  RuleFiles(RulePaths paths, const Clock* clock, metrics::Registry* registry);
  Texts Read() const;
  auth::HbaFile ParseHba(const Texts& texts) const;
  // Puts the valid files to use. Returns the first error of the others.
  absl::Status Apply(const Texts& texts) ABSL_LOCKS_EXCLUDED(mu_);
  void Watch(Texts applied) ABSL_LOCKS_EXCLUDED(mu_);
  // Returns false when the node stops.
  bool Pause() ABSL_LOCKS_EXCLUDED(mu_);

  const RulePaths paths_;
  const Clock& clock_;
  metrics::Gauge* const checksum_;
  metrics::Gauge* const invalid_;
  metrics::Gauge* const failing_keys_;
  absl::Mutex mu_;
  std::shared_ptr<const RuleSet> current_ ABSL_GUARDED_BY(mu_);
  bool stopped_ ABSL_GUARDED_BY(mu_) = false;
  std::unique_ptr<BlockingThread> watcher_;  // the last member: it uses the others
};

}  // namespace steno::login

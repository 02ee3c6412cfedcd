// A fixture that backs up a map of versions, in place of a cluster, to a temporary directory.
#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "backup/chain.h"
#include "backup/restore.h"
#include "backup/take.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"

namespace steno::backup {

inline kv::Timestamp At(int64_t wall_us) {
  return kv::Timestamp::FromWall(wall_us);
}
inline kv::Key Row(uint64_t table, int number) {
  return kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(table), 1) +
         fmt::format("{:06}", number);
}

class FakeCluster {
 public:
  void Put(const kv::Key& key, int64_t at, std::string value) {
    versions_[key][At(at)] = std::move(value);
  }
  void Delete(const kv::Key& key, int64_t at) { versions_[key][At(at)] = std::nullopt; }

  // Pages of few keys. Fails once `fails_after` of them are given.
  absl::StatusOr<rpc::ExportAnswer> Export(const rpc::ExportQuery& query) {
    constexpr int kKeysInPage = 3;
    if (query.span.start == kv::keys::kGlobalMax) {
      ++completed;
      return rpc::ExportAnswer{.upto = query.upto, .settled = {}, .page = {}};
    }
    if (fails_after-- == 0) return absl::InternalError("cut off");
    const auto is_collected = [this](kv::Timestamp at) { return !at.empty() && at < collected; };
    if (is_collected(query.after) || is_collected(query.upto)) {
      return absl::FailedPreconditionError("collected");
    }
    rpc::ExportAnswer answer{.upto = query.upto, .settled = {}, .page = {}};
    if (query.upto.empty()) {
      answer.upto = now;
      answer.settled = open_from.value_or(now);
    }
    if (query.span.Contains(cleared_key)) answer.page.cleared = cleared;
    int keys = 0;
    for (auto it = versions_.lower_bound(query.span.start);
         it != versions_.lower_bound(query.span.end); ++it) {
      if (keys++ == kKeysInPage) {
        answer.page.resume = it->first;
        break;
      }
      for (auto version = it->second.rbegin(); version != it->second.rend(); ++version) {
        if (version->first > answer.upto || version->first <= query.after) continue;
        const bool full = query.after.empty();
        if (!full || version->second.has_value()) {
          kv::AppendVersion({it->first, version->first, version->second}, &answer.page.versions);
        }
        if (full) break;
      }
    }
    return answer;
  }

  std::map<kv::Key, std::string> StateAt(int64_t at) const {
    std::map<kv::Key, std::string> state;
    for (const auto& [key, versions] : versions_) {
      const auto later = versions.upper_bound(At(at));
      if (later == versions.begin()) continue;
      const std::optional<std::string>& value = std::prev(later)->second;
      if (value.has_value()) state[key] = *value;
    }
    return state;
  }

  kv::Timestamp now;
  kv::Timestamp collected;
  kv::Timestamp cleared;
  kv::Key cleared_key = Row(20001, 0);
  std::optional<kv::Timestamp> open_from;  // what the oldest open transaction reads
  int fails_after = -1;
  int completed = 0;  // backups that it was told of

 private:
  std::map<kv::Key, std::map<kv::Timestamp, std::optional<std::string>>> versions_;
};

// A place that fails, or lets something else happen, just before it changes an object.
class HookedPlace final : public Place {
 public:
  explicit HookedPlace(std::unique_ptr<Place> place) : place_(std::move(place)) {}
  absl::Status Write(const std::string& name, std::string_view bytes) override {
    RETURN_IF_ERROR(Hook("write " + name));
    return place_->Write(name, bytes);
  }
  absl::Status Create(const std::string& name, std::string_view bytes) override {
    RETURN_IF_ERROR(Hook("create " + name));
    return place_->Create(name, bytes);
  }
  absl::Status Remove(const std::string& name) override {
    RETURN_IF_ERROR(Hook("remove " + name));
    return place_->Remove(name);
  }
  absl::StatusOr<std::string> Read(const std::string& name) override {
    ++reads;
    return place_->Read(name);
  }
  absl::StatusOr<std::vector<std::string>> ListBetween(const std::string& after,
                                                       const std::string& before) override {
    return place_->ListBetween(after, before);
  }

  int reads = 0;
  std::function<absl::Status(const std::string& change)> hook;

 private:
  // Changes that the hook makes itself pass.
  absl::Status Hook(const std::string& change) {
    if (!hook || std::exchange(in_hook_, true)) return absl::OkStatus();
    absl::Status status = hook(change);
    in_hook_ = false;
    return status;
  }

  const std::unique_ptr<Place> place_;
  bool in_hook_ = false;
};

class BackupTest : public testing::Test {
 protected:
  BackupTest() {
    std::filesystem::remove_all(directory_);
    place_ = std::make_unique<HookedPlace>(*OpenPlace(directory_.string()));
    cluster_.Put(kv::keys::Descriptor(20000), 10, "table");
    for (int i = 0; i < 20; ++i) cluster_.Put(Row(20000, i), 10 + i, fmt::format("row {}", i));
  }
  ~BackupTest() override { std::filesystem::remove_all(directory_); }

  absl::StatusOr<Manifest> Take(int64_t now, bool incremental, std::string cluster = "c") {
    cluster_.now = At(now);
    TakeOptions options{.cluster = std::move(cluster), .program = "0", .incremental = incremental};
    options.file_bytes = file_bytes_;
    options.patience_ms = 0;
    options.workers = workers_;
    options.previous = previous_;
    absl::Mutex mu;
    return TakeBackup(place_.get(),
                      [&](const rpc::ExportQuery& query) {
                        absl::MutexLock lock(&mu);
                        return cluster_.Export(query);
                      },
                      options,
                      {.on_remark = [this](const std::string& text) { remarks_ += text + "\n"; }});
  }

  void Refuse(std::string what) {
    place_->hook = [what = std::move(what)](const std::string& change) {
      return change.find(what) == std::string::npos ? absl::OkStatus()
                                                    : absl::FailedPreconditionError("denied");
    };
  }

  void FlipBit(const Manifest& manifest) {
    const std::string name = manifest.Name() + "/" + manifest.files.back().name;
    std::string bytes = *place_->Read(name);
    bytes.back() = static_cast<char>(bytes.back() ^ 1);
    ASSERT_TRUE(place_->Write(name, bytes).ok());
  }

  void ExpectAllFinishedBackupsWhole() {
    const auto finished = ReadManifests(place_.get(), true, &damaged_);
    ASSERT_TRUE(finished.ok()) << finished.status();
    for (const Manifest& manifest : *finished) {
      const absl::Status status = VerifyBackup(place_.get(), manifest, [](int64_t) {});
      EXPECT_TRUE(status.ok()) << status;
    }
  }

  // What a new cluster would get.
  absl::StatusOr<std::map<kv::Key, std::string>> Restore(std::optional<int64_t> at,
                                                         const RestoreOptions& options = {}) {
    const auto finished = ReadManifests(place_.get(), true, &damaged_);
    if (!finished.ok()) return finished.status();
    std::optional<kv::Timestamp> time;
    if (at.has_value()) time = At(*at);
    const auto chain = FindIntactChain(place_.get(), *finished, time);
    if (!chain.ok()) return chain.status();
    std::map<kv::Key, std::string> state;
    bool ended = false;
    absl::Status status = RestoreBackup(
        place_.get(), *chain,
        [&](const std::string& versions, bool last) {
          EXPECT_FALSE(std::exchange(ended, last)) << "the catalog comes last";
          largest_message_ = std::max(largest_message_, versions.size());
          kv::VersionReader reader(versions);
          for (kv::KeyVersion version; reader.Next(&version);) {
            state[kv::Key(version.key)] = std::string(*version.value);
          }
          return absl::OkStatus();
        },
        [](int64_t) {}, options);
    if (!status.ok()) return status;
    EXPECT_TRUE(ended);
    return state;
  }

  const std::filesystem::path directory_ =
      std::filesystem::path(testing::TempDir()) /
      testing::UnitTest::GetInstance()->current_test_info()->name();
  std::unique_ptr<HookedPlace> place_;
  FakeCluster cluster_;
  int workers_ = 1;
  kv::Timestamp previous_;
  size_t file_bytes_ = 100;
  std::string remarks_;
  std::vector<std::string> damaged_;  // manifests that were read
  size_t largest_message_ = 0;        // of a restore
};

}  // namespace steno::backup

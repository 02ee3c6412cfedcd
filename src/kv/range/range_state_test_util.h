// TestRange: range 1 on an empty engine, without Raft. The test supplies the log's entries.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "kv/api/keys.h"
#include "kv/range/apply/command.h"
#include "kv/range/range_state.h"

namespace steno::range {

inline std::string DescribeIntents(const IntentTable& intents) {
  std::string out;
  intents.VisitAll([&out](const kv::Key& key, const IntentTable::Held& held) {
    absl::StrAppend(&out, key, " @", held.ts.ToString(), " of ", held.txn.high, " ",
                    held.value.value_or("-"), "\n");
    return true;
  });
  return out;
}

class TestRange {
 public:
  explicit TestRange(storage::Engine* engine) : engine_(engine) {
    const raft::ReplicaId replica(1);
    storage::WriteBatch batch;
    raft::ConfState conf;
    conf.voters = {replica};
    BeginRange({.id = state_.range(),
                .span = {kv::keys::kGlobalMin, kv::keys::kGlobalMax},
                .replicas = {{.node = kv::NodeId(1), .id = replica}}},
               conf, &batch);
    EXPECT_TRUE(engine_->Write(std::move(batch)).ok());
    EXPECT_TRUE(state_.Load(*engine_, 0));
    state_.cache().index_writes().Begin(kv::Timestamp());
  }

  RangeState& state() { return state_; }

  void Apply(std::string payload) {
    const auto command = Begin(std::move(payload));
    EXPECT_TRUE(state_.Write(command.get(), engine_, 0).ok());
    state_.Apply(*command, 0);
  }
  std::shared_ptr<DecodedCommand> ApplyInBackground(std::string payload) {
    auto command = Begin(std::move(payload));
    state_.HandOff(command.get());
    EXPECT_TRUE(command->WriteInBackground(engine_).ok());
    state_.Apply(*command, 0);
    return command;
  }

  void ExpectSameAfterRestart() {
    EXPECT_TRUE(state_.WriteDeferred(engine_).ok());
    RangeState loaded(state_.range());
    ASSERT_TRUE(loaded.Load(*engine_, 0));
    EXPECT_EQ(loaded.descriptor(), state_.descriptor());
    EXPECT_EQ(loaded.applied().Encode(), state_.applied().Encode());
    EXPECT_EQ(loaded.gc_threshold(), state_.gc_threshold());
    // oldest() is only a lower bound, which a restart makes exact.
    const auto spans = [](RangeState& state) {
      const std::string text = state.cleared().ToString();
      return text.substr(std::min(text.find('['), text.size()));
    };
    EXPECT_EQ(spans(loaded), spans(state_));
    EXPECT_LE(state_.cleared().oldest(), loaded.cleared().oldest());
    EXPECT_EQ(loaded.committed().size(), state_.committed().size());
    EXPECT_EQ(DescribeIntents(loaded.intents()), DescribeIntents(state_.intents()));
  }

 private:
  std::shared_ptr<DecodedCommand> Begin(std::string payload) {
    const raft::Entry entry{.index = state_.applied().index + 1,
                            .term = kBeginTerm,
                            .data = raft::MakePayload(std::move(payload))};
    return state_.Begin({entry}, [](const raft::Entry&) { return raft::ConfState(); });
  }

  storage::Engine* const engine_;
  RangeState state_{kv::RangeId(1)};
};

}  // namespace steno::range

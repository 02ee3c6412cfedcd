// Runs testdata/init/*.td: `join ADDRESS [machines=N] ANSWER...` adds what was answered there, and
// `decide [nodes=N]` says whether a cluster may be made. Each answer is NODE:new, NODE:busy (has
// promised itself to another one) or NODE:CLUSTER.
#include "server/cluster/init_vote.h"

#include <gtest/gtest.h>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "testing/datadriven.h"

namespace steno::server {
namespace {

class InitRunner : public datadriven::Runner {
 public:
  std::string Run(const datadriven::Command& command) override {
    if (command.name == "join") {
      JoinAnswers at{.address = command.Word(0),
                     .machines = static_cast<size_t>(command.IntArg("machines", 1))};
      for (const std::string& text : command.WordsFrom(1)) {
        const std::pair<std::string, std::string> parts = absl::StrSplit(text, ':');
        rpc::InitAnswer answer;
        if (!absl::SimpleAtoi(parts.first, &answer.instance)) command.Fail("no number of a node");
        answer.allowed = parts.second == "new";
        if (!answer.allowed && parts.second != "busy") answer.cluster_id = parts.second;
        at.answers.push_back(answer);
      }
      joined_.push_back(std::move(at));
      return "";
    }
    if (command.name != "decide") return command.Unknown();
    const auto cluster = FindCluster(joined_, static_cast<size_t>(command.IntArg("nodes", 0)));
    joined_.clear();
    if (!cluster.ok()) return absl::StrCat(std::string(cluster.status().message()), "\n");
    return cluster->empty() ? "make one\n" : absl::StrCat("there is ", *cluster, "\n");
  }

 private:
  std::vector<JoinAnswers> joined_;
};

STENO_REGISTER_DATA_TESTS(InitVote, "testdata/init", InitRunner);

TEST(InitPromise, HoldsForOneNodeUntilItIsGivenBackOrOld) {
  InitPromise promise;
  EXPECT_TRUE(promise.Give(1, 0));
  EXPECT_TRUE(promise.Give(1, 5));  // it asks again
  EXPECT_FALSE(promise.Give(2, 10));
  promise.TakeBack(2);
  EXPECT_FALSE(promise.Give(2, 10));
  promise.TakeBack(1);
  EXPECT_TRUE(promise.Give(2, 10));
  EXPECT_TRUE(promise.Give(1, 10 + InitPromise::kHoldsNs));
}

}  // namespace
}  // namespace steno::server

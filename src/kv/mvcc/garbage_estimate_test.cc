// Runs testdata/estimate/*.td (T is a number; a key's first two letters are its index):
//   write [put=(K ...)] [del=(K ...)] ts=T | remove k=(K ...) ts=T     commands that are applied
//   clear from=K to=K ts=T     so is this one
//   reset ts=T                 nothing is known up to then
//   due horizon=T              what to look through
//   collected k=K end=K threshold=T keys=N
//   estimate                   versions to collect, now or later, at most
//   compact                    where versions were removed, and no more come
// Enough are 4 versions, or half as many as there are keys; to compact, 3.
#include "kv/mvcc/garbage_estimate.h"

#include <gtest/gtest.h>

#include <string>

#include "absl/strings/str_cat.h"
#include "kv/mvcc/mvcc.h"
#include "kv/mvcc/removed_spans.h"
#include "kv/storage/mvcc_key.h"
#include "testing/datadriven.h"

namespace steno::mvcc {
namespace {

class EstimateRunner : public datadriven::Runner {
 public:
  std::string Run(const datadriven::Command& command) override {
    const std::string& name = command.name;
    if (name == "estimate") return absl::StrCat(estimate_.versions(), "\n");
    if (name == "compact") {
      const int64_t bytes = command.IntArg("span-bytes", 0);
      return Print(removed_.Take([bytes](const kv::Span&) { return bytes; }));
    }
    if (name == "due") return Print(estimate_.Due(At(command, "horizon")));
    if (name == "reset") {
      estimate_.Reset({"", "\xff"}, At(command, "ts"));
    } else if (name == "collected") {
      estimate_.OnCollected({command.Arg("k"), command.Arg("end")}, At(command, "threshold"),
                            command.IntArg("keys"));
    } else {
      Apply(command);
    }
    return "";
  }

 private:
  static Timestamp At(const datadriven::Command& command, const char* name) {
    return Timestamp(static_cast<uint64_t>(command.IntArg(name)));
  }

  static std::string Print(const std::optional<kv::Span>& span) {
    return span.has_value() ? span->ToString() + "\n" : "nothing\n";
  }

  void Apply(const datadriven::Command& command) {
    storage::WriteBatch batch;
    const Timestamp ts = At(command, "ts");
    const std::string value(command.Has("mb") ? command.IntArg("mb") << 20 : 1, 'v');
    for (const std::string& key : command.ListArg("put")) Put(&batch, key, ts, value);
    for (const std::string& key : command.ListArg("del")) Delete(&batch, key, ts);
    for (const std::string& key : command.ListArg("k")) {
      batch.Delete(storage::Cf::kData, storage::EncodeMvccKey(key, ts));
    }
    if (command.name == "clear") {
      batch.DeleteRange(storage::Cf::kData, storage::MvccBound(command.Arg("from")),
                        storage::MvccBound(command.Arg("to")));
    }
    // What is no version counts for nothing.
    batch.Put(storage::Cf::kLocal, "r", "record");
    VersionChanges changes;
    changes.Add(batch);
    estimate_.OnApplied(changes);
    removed_.OnApplied(changes, estimate_);
  }

  GarbageEstimate estimate_{{.versions = 4, .share = 0.5}};
  RemovedSpans removed_{3, 6};
};

STENO_REGISTER_DATA_TESTS(GarbageEstimate, "testdata/estimate", EstimateRunner);

}  // namespace
}  // namespace steno::mvcc

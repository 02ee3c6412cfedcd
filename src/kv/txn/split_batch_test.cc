// Runs testdata/split/*.td: what a gateway knows of ranges, and batches cut by it.
//   learn R FROM..TO gen=G      an end that is left out is that of the keyspace
//   map
//   cut [guard=(K ...)] [get=(K ...)] [lock=(K ...)] [scan=(FROM..TO ...)] [reverse]
//   cut refresh=(FROM..TO K ...) | bulk=(K ...) | clear=FROM..TO | probe=(FROM..TO K ...)
//   cut stage=(K ...)
//   "whole": one range has all keys. Otherwise a line for each part.
#include "kv/txn/split_batch.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "kv/api/keys.h"
#include "kv/api/request_info.h"
#include "testing/datadriven.h"

namespace steno::txn {
namespace {

using datadriven::Command;

kv::Span ParseBatchSpan(const std::string& text) {
  const size_t dots = text.find("..");
  if (dots == std::string::npos) return kv::Span::Point(text);
  return kv::Span{text.substr(0, dots), text.substr(dots + 2)};
}

std::vector<kv::Span> ParseSpans(const std::vector<std::string>& texts) {
  std::vector<kv::Span> spans;
  for (const std::string& text : texts) spans.push_back(ParseBatchSpan(text));
  return spans;
}

class SplitRunner : public datadriven::Runner {
 public:
  std::string Run(const Command& c) override {
    if (c.name == "learn") {
      kv::RangeInfo info{.id = kv::RangeId(std::stoull(c.Word(0))),
                         .span = ParseBatchSpan(c.Word(1)),
                         .generation = static_cast<uint64_t>(c.IntArg("gen"))};
      if (info.span.end.empty()) info.span.end = kv::keys::kGlobalMax;
      return map_.Learn(info) ? "new\n" : "nothing new\n";
    }
    if (c.name == "map") return map_.ToString() + "\n";
    if (c.name != "cut") return c.Unknown();
    const kv::BatchRequest batch = Parse(c);
    if (const auto range = WholeRange(batch, map_)) {
      return absl::StrCat("whole in r", range->value(), "\n");
    }
    std::string out;
    // As far as the batch goes.
    const RangeMap around =
        map_.Around([&batch](RangeMap::Visit visit) { kv::VisitSpans(batch, visit); });
    for (const BatchPart& part : SplitBatch(batch, around)) out += Print(part);
    return out;
  }

 private:
  static kv::BatchRequest Parse(const Command& c) {
    kv::BatchRequest batch;
    for (const std::string& key : c.ListArg("guard")) batch.guards.push_back({key, {}});
    for (const std::string& key : c.ListArg("get")) {
      batch.requests.emplace_back(kv::GetRequest{.key = key});
    }
    for (const std::string& key : c.ListArg("lock")) {
      batch.requests.emplace_back(kv::GetRequest{.key = key, .lock = kv::LockStrength::kExclusive});
    }
    const bool reverse = c.Flag("reverse");
    for (const std::string& span : c.ListArg("scan")) {
      batch.requests.emplace_back(
          kv::ScanRequest{.span = ParseBatchSpan(span), .reverse = reverse});
    }
    std::vector<kv::Write> writes;
    for (const std::string& key : c.ListArg("bulk")) writes.push_back({key, "v"});
    if (!writes.empty()) batch.requests.emplace_back(kv::BulkWriteRequest{std::move(writes)});
    writes.clear();
    for (const std::string& key : c.ListArg("stage")) writes.push_back({key, "v"});
    if (!writes.empty()) {
      const kv::Key anchor = writes[0].key;
      batch.requests.emplace_back(
          kv::StageRequest{{.anchor = anchor}, std::move(writes), kv::WriteSet{}});
    }
    if (c.Has("refresh")) {
      batch.requests.emplace_back(kv::RefreshRequest{.spans = ParseSpans(c.ListArg("refresh"))});
    }
    if (c.Has("probe")) {
      batch.requests.emplace_back(kv::ProbeRequest{ParseSpans(c.ListArg("probe"))});
    }
    if (c.Has("clear")) {
      batch.requests.emplace_back(kv::ClearSpanRequest{ParseBatchSpan(c.Arg("clear"))});
    }
    return batch;
  }

  static std::string Print(const BatchPart& part) {
    std::string out;
    for (const kv::Guard& guard : part.batch.guards)
      absl::StrAppend(&out, "guard ", guard.key, "; ");
    for (size_t i = 0; i < part.batch.requests.size(); ++i) {
      const kv::Request& request = part.batch.requests[i];
      absl::StrAppend(&out, i == 0 ? "" : "; ", kv::InfoOf(request).name);
      kv::VisitSpans(request, [&out](kv::KeyView start, kv::KeyView end) {
        absl::StrAppend(&out, " ", kv::Span{kv::Key(start), kv::Key(end)}.ToString());
      });
      if (i >= part.places.size()) {
        out += " (for the guard)";
        continue;
      }
      const BatchPart::Place& place = part.places[i];
      if (place.border.has_value()) absl::StrAppend(&out, ", then at ", *place.border);
      const auto* stage = std::get_if<kv::StageRequest>(&request);
      if (stage != nullptr && stage->record.has_value()) out += ", with the record";
    }
    return out + (part.waits ? " (in turn)\n" : "\n");
  }

  RangeMap map_{{.range = kv::RangeId(1), .replicas = {kv::NodeId(1)}, .leaseholder = {}}};
};

STENO_REGISTER_DATA_TESTS(SplitBatch, "testdata/split", SplitRunner);

}  // namespace
}  // namespace steno::txn

// Keys, writes and replies as the scripts of this module's tests have them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "kv/api/messages.h"
#include "kv/api/versions.h"
#include "testing/datadriven.h"

namespace steno::range {

// "a" is one key, "a-c" a span.
inline kv::Span SpanOf(const std::string& text) {
  const std::vector<std::string> ends = absl::StrSplit(text, '-');
  return {ends[0], ends.size() > 1 ? ends[1] : ""};
}

// put=(K=V ...) del=(K ...)
inline std::vector<kv::Write> WritesOf(const datadriven::Command& command) {
  std::vector<kv::Write> writes;
  for (const std::string& put : command.ListArg("put")) {
    const std::vector<std::string> parts = absl::StrSplit(put, '=');
    writes.push_back({parts.at(0), parts.at(1)});
  }
  for (const std::string& key : command.ListArg("del")) writes.push_back({key, std::nullopt});
  return writes;
}

// For std::visit.
class PrintReply {
 public:
  using PrintTime = std::string (*)(kv::Timestamp);
  explicit PrintReply(PrintTime print_time) : print_time_(print_time) {}

  std::string operator()(const kv::EmptyReply&) const { return "done"; }
  std::string operator()(const kv::GetReply& get) const {
    if (get.skipped) return "skipped";
    if (!get.value.has_value()) return "none";
    return absl::StrCat(*get.value, " @", print_time_(get.version));
  }
  std::string operator()(const kv::ScanReply& scan) const {
    std::string out = scan.rows.empty() ? "nothing" : "";
    for (size_t i = 0; i < scan.rows.size(); ++i) {
      absl::StrAppend(&out, i == 0 ? "" : " ", std::string(scan.key(i)), "=",
                      std::string(scan.value(i)));
    }
    if (scan.resume.has_value()) absl::StrAppend(&out, " resume=", *scan.resume);
    return out;
  }
  std::string operator()(const kv::CommitReply& commit) const {
    return "committed @" + print_time_(commit.commit_ts);
  }
  std::string operator()(const kv::DescribeReply& reply) const {
    return absl::StrCat("r", reply.range.id.value(), " ", reply.range.span.ToString());
  }
  std::string operator()(const kv::RecordReply& reply) const {
    constexpr const char* kStates[] = {"none", "staged", "committed", "aborted", "expired"};
    std::string out = kStates[static_cast<int>(reply.state)];
    if (!reply.ts.empty()) absl::StrAppend(&out, " @", print_time_(reply.ts));
    if (reply.resolved > 0) absl::StrAppend(&out, ", ", reply.resolved, " resolved");
    return out;
  }
  std::string operator()(const kv::CountReply& reply) const { return absl::StrCat(reply.count); }
  std::string operator()(const kv::WaitsReply& reply) const {
    std::string out = "waits:";
    for (const kv::LockWait& wait : reply.waits) {
      absl::StrAppend(&out, " ", wait.waiter_label, "->", wait.blocker_label);
    }
    return out;
  }
  std::string operator()(const kv::WantsReply&) const { return "wants"; }
  std::string operator()(const kv::SettleReply& reply) const {
    std::string out;
    for (const kv::SettledPart& part : reply.parts) {
      absl::StrAppend(&out, out.empty() ? "" : "; ", std::visit(*this, part));
    }
    return out;
  }
  std::string operator()(const kv::HoldReply& reply) const {
    return reply.until.empty() ? "not held" : "held up to " + print_time_(reply.until);
  }
  std::string operator()(const kv::ExportPage& page) const {
    std::string out;
    kv::VersionReader versions(page.versions);
    for (kv::KeyVersion version; versions.Next(&version);) {
      absl::StrAppend(&out, out.empty() ? "" : " ", std::string(version.key), "@",
                      print_time_(version.ts), version.value.has_value() ? "" : " deleted");
    }
    if (out.empty()) out = "nothing";
    if (!page.cleared.empty()) absl::StrAppend(&out, " cleared @", print_time_(page.cleared));
    return out;
  }

 private:
  const PrintTime print_time_;
};

}  // namespace steno::range

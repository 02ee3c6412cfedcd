#include "health/replica_report.h"

#include <utility>

#include "base/bytes.h"

namespace steno::health {
namespace {

constexpr uint8_t kReportsVersion = 1;
constexpr uint8_t kLeaderFlag = 1;
constexpr uint8_t kServesFlag = 2;

}  // namespace

std::string EncodeReplicaReports(const std::vector<ReplicaReport>& reports) {
  ByteWriter out;
  out.U8(kReportsVersion);
  for (const ReplicaReport& report : reports) {
    if (report.descriptor.replicas.empty()) continue;
    out.String(report.descriptor.Encode());
    out.U8((report.leader ? kLeaderFlag : 0) | (report.serves ? kServesFlag : 0));
    out.U32(report.voters_current);
    out.U32(report.voters_wanted);
  }
  return out.Take();
}

std::optional<std::vector<ReplicaReport>> DecodeReplicaReports(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  if (!in.U8(&version) || version != kReportsVersion) return std::nullopt;
  std::vector<ReplicaReport> reports;
  while (!in.empty()) {
    ReplicaReport& report = reports.emplace_back();
    std::string_view encoded;
    uint8_t flags = 0;
    if (!in.String(&encoded) || !in.U8(&flags) || !in.U32(&report.voters_current) ||
        !in.U32(&report.voters_wanted)) {
      return std::nullopt;
    }
    std::optional<range::RangeDescriptor> descriptor = range::RangeDescriptor::Decode(encoded);
    if (!descriptor.has_value()) return std::nullopt;
    report.descriptor = *std::move(descriptor);
    report.leader = (flags & kLeaderFlag) != 0;
    report.serves = (flags & kServesFlag) != 0;
  }
  return reports;
}

}  // namespace steno::health

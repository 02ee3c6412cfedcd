#include "kv/cluster/reports.h"

#include "kv/cluster/field_codec.h"

namespace steno::cluster {

// A later release may append fields to a request or a report, but not to what they contain.
template <>
struct FieldsOf<Order> {
  static auto Tie(auto& m) {
    return std::tie(m.kind, m.range, m.generation, m.replication_factor, m.node, m.replica, m.other,
                    m.audit);
  }
};
template <>
struct FieldsOf<Notice> {
  static auto Tie(auto& m) { return std::tie(m.range, m.proof); }
};
template <>
struct FieldsOf<PlannerRequest> {
  static auto Tie(auto& m) { return std::tie(m.life, m.version, m.orders, m.notices); }
};
template <>
struct FieldsOf<RangeReport> {
  static auto Tie(auto& m) {
    return std::tie(m.descriptor, m.term, m.bytes, m.load, m.gateway, m.lagging);
  }
};
template <>
struct FieldsOf<HeldReplica> {
  static auto Tie(auto& m) { return std::tie(m.range, m.id, m.generation, m.start); }
};
template <>
struct FieldsOf<StoreReport> {
  static auto Tie(auto& m) {
    return std::tie(m.life, m.version, m.locality, m.accepts, m.damaged, m.disk_percent, m.replicas,
                    m.led, m.held, m.frozen, m.audit, m.checksum);
  }
};

std::string PlannerRequest::Encode() const {
  return EncodeFields(*this);
}

std::optional<PlannerRequest> PlannerRequest::Decode(std::string_view bytes) {
  return DecodeFields<PlannerRequest>(bytes);
}

std::string StoreReport::Encode() const {
  return EncodeFields(*this);
}

std::optional<StoreReport> StoreReport::Decode(std::string_view bytes) {
  return DecodeFields<StoreReport>(bytes);
}

}  // namespace steno::cluster

#include "net/rpc/convert.h"

namespace steno::rpc {

void ToProto(const NodeAddress& from, v1::NodeAddress* to) {
  to->set_node_id(from.node.value());
  to->set_rpc_address(from.rpc);
  to->set_sql_address(from.sql);
  to->set_http_address(from.http);
  to->set_started_at_us(from.started_at_us);
  to->set_decommissioned(from.decommissioned);
}

NodeAddress FromProto(const v1::NodeAddress& from) {
  return {.node = kv::NodeId(from.node_id()),
          .rpc = from.rpc_address(),
          .sql = from.sql_address(),
          .http = from.http_address(),
          .started_at_us = from.started_at_us(),
          .decommissioned = from.decommissioned()};
}

void ToProto(const StatusReport& from, v1::StatusResponse* to) {
  to->set_cluster_id(from.cluster_id);
  ToProto(from.self, to->mutable_self());
  to->set_version(from.version);
  to->set_newest_format(from.newest_format);
  to->set_not_serving(from.not_serving);
  to->set_sessions(from.sessions);
  to->set_expected_nodes(from.expected_nodes);
  to->set_locality(from.locality);
  to->set_has_read_settings(from.has_read_settings);
  for (kv::NodeId node : from.decommissioning) to->add_decommissioning(node.value());
  for (const std::string& warning : from.warnings) to->add_warnings(warning);
  for (const PeerReport& peer : from.peers) {
    v1::PeerStatus* out = to->add_peers();
    ToProto(peer.address, out->mutable_address());
    out->set_alive(peer.alive);
    out->set_clock_offset_us(peer.clock_offset_us);
    out->set_rtt_us(peer.rtt_us);
    out->set_locality(peer.locality);
  }
  for (const RangeReport& range : from.ranges) {
    v1::RangeStatus* out = to->add_ranges();
    out->set_range_id(range.range_id);
    out->set_range(range.descriptor);
    out->set_leader(range.leader);
    out->set_serves(range.serves);
    out->set_term(range.term);
    out->set_commit(range.commit);
    out->set_applied(range.applied);
    out->set_log_bytes(range.log_bytes);
    out->set_leader_node_id(range.leader_node.value());
    out->set_voters(range.voters);
    out->set_voters_current(range.voters_current);
    out->set_voters_wanted(range.voters_wanted);
    out->set_encoded_descriptor(range.encoded_descriptor);
    out->set_last_index(range.last_index);
    for (kv::NodeId node : range.nodes) out->add_node_ids(node.value());
  }
}

StatusReport FromProto(const v1::StatusResponse& from) {
  StatusReport to;
  to.cluster_id = from.cluster_id();
  to.self = FromProto(from.self());
  to.version = from.version();
  to.newest_format = from.newest_format();
  to.not_serving = from.not_serving();
  to.sessions = from.sessions();
  to.expected_nodes = from.expected_nodes();
  to.locality = from.locality();
  to.has_read_settings = from.has_read_settings();
  for (uint32_t node : from.decommissioning()) to.decommissioning.emplace_back(node);
  to.warnings.assign(from.warnings().begin(), from.warnings().end());
  for (const v1::PeerStatus& peer : from.peers()) {
    to.peers.push_back({.address = FromProto(peer.address()),
                        .alive = peer.alive(),
                        .clock_offset_us = peer.clock_offset_us(),
                        .rtt_us = peer.rtt_us(),
                        .locality = peer.locality()});
  }
  for (const v1::RangeStatus& range : from.ranges()) {
    to.ranges.push_back({.range_id = range.range_id(),
                         .descriptor = range.range(),
                         .leader = range.leader(),
                         .serves = range.serves(),
                         .term = range.term(),
                         .commit = range.commit(),
                         .applied = range.applied(),
                         .log_bytes = range.log_bytes(),
                         .leader_node = kv::NodeId(range.leader_node_id()),
                         .voters = range.voters(),
                         .voters_current = range.voters_current(),
                         .voters_wanted = range.voters_wanted(),
                         .nodes = {},
                         .encoded_descriptor = range.encoded_descriptor(),
                         .last_index = range.last_index()});
    for (uint32_t node : range.node_ids()) to.ranges.back().nodes.emplace_back(node);
  }
  return to;
}

grpc::Status ToGrpc(const absl::Status& status) {
  if (status.ok()) return grpc::Status::OK;
  // The two enums share their values (google.rpc.Code).
  return grpc::Status(static_cast<grpc::StatusCode>(status.code()), std::string(status.message()));
}

absl::Status FromGrpc(const grpc::Status& status) {
  if (status.ok()) return absl::OkStatus();
  return absl::Status(static_cast<absl::StatusCode>(status.error_code()), status.error_message());
}

}  // namespace steno::rpc

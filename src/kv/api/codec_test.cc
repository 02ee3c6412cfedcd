#include "kv/api/codec.h"

#include <gtest/gtest.h>

#include <string>

#include "base/rng.h"

namespace steno::kv {
namespace {

BatchRequest SampleRequest() {
  BatchRequest request;
  request.range = RangeId(1);
  request.txn = {.id = {7, 9},
                 .read_ts = Timestamp(100),
                 .uncertainty_limit = Timestamp(200),
                 .can_forward_read_ts = true,
                 .label = "psql (pid 3)"};
  request.guards = {{"d", Timestamp(5)}};
  request.requests = {
      GetRequest{"a", LockStrength::kExclusive, WaitPolicy::kSkip},
      ScanRequest{{"a", "b"}, true, 10, 1000},
      RefreshRequest{{Span::Point("x"), Span{"a", "b"}}, Timestamp(50)},
      CommitRequest{{{"k", "v"}, {"gone", std::nullopt}}, {Span::Point("k")}, Timestamp(999)},
      RollbackRequest{},
      HeartbeatRequest{},
      BulkWriteRequest{{{"k", std::string(300, 'x')}}, true},
      ClearSpanRequest{{"a", "b"}},
      SplitRequest{"m", RangeId(2)},
      DescribeRequest{"m"},
      StageRequest{{"a", Timestamp(1), Timestamp(9)},
                   {{"a", "1"}, {"b", std::nullopt}},
                   WriteSet{{Span::Point("a"), Span{"b", "c"}}, 7}},
      RecordRequest{{"a", Timestamp(1), Timestamp(9)}, RecordAction::kForget, {Span::Point("a")}},
      ProbeRequest{{Span::Point("a")}},
      ResolveRequest{{Span{"a", "b"}}, true},
      WaitsRequest{"k"},
      WantsRequest{},
      ExportRequest{{"a", "b"}, Timestamp(7)},
      HoldRequest{{{"d", Timestamp(5)}}},
      StageSpansRequest{{"a", Timestamp(1), Timestamp(9)}, {Span{"a", "b"}}},
      SettleRequest{{{{1, 2}, Timestamp(3), RecordRequest{{"a", Timestamp(1), Timestamp(9)}}},
                     {{3, 4}, Timestamp(5), ResolveRequest{{Span{"a", "b"}}, true}}}},
      CommittedRequest{{Span::Point("a")}, true},
      UnlockRequest{{{"a", 6}}},
      ReserveRequest{{Span{"a", "b"}}, 1000, 250},
  };
  return request;
}

BatchResponse SampleResponse() {
  ScanReply scan;
  scan.Append("key", "value", Timestamp(3));
  scan.Append("key2", "", Timestamp(4));
  scan.resume = "key3";
  BatchResponse response;
  response.read_ts = Timestamp(100);
  response.result = std::vector<Reply>{
      EmptyReply{},
      GetReply{"v", Timestamp(1), false},
      scan,
      CommitReply{Timestamp(77)},
      DescribeReply{{.id = RangeId(2),
                     .span = {"a", "m"},
                     .replicas = {NodeId(1), NodeId(2)},
                     .leaseholder = NodeId(2),
                     .bytes = 5,
                     .generation = 9}},
      RecordReply{RecordState::kExpired, Timestamp(3), WriteSet{{Span::Point("a")}, 1}, 2},
      CountReply{4},
      WaitsReply{{{.waiter = {1, 2},
                   .blocker = {3, 4},
                   .key = "k",
                   .strength = LockStrength::kShared,
                   .number = 5,
                   .waiter_label = "A",
                   .blocker_label = "B"}}},
      WantsReply{{"a", "b"}, true},
      ExportPage{"versions", "next", Timestamp(5)},
      HoldReply{Timestamp(6)},
      SettleReply{{RecordReply{RecordState::kCommitted, Timestamp(3)}, CountReply{4}}}};
  return response;
}

TEST(Codec, HoldsFromAfarRoundTrip) {
  BatchRequest request;
  request.requests.emplace_back(HoldRequest{.guards = {{"d", Timestamp(5)}}, .from_afar = true});
  BatchRequest asked;
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &asked));
  EXPECT_TRUE(std::get<HoldRequest>(asked.requests.at(0)).from_afar);

  const std::vector<uint32_t> refused = {0, 300};
  BatchResponse response;
  response.result = std::vector<Reply>{HoldReply{Timestamp(6), refused}};
  BatchResponse answered;
  ASSERT_TRUE(DecodeResponse(EncodeResponse(response), &answered));
  EXPECT_EQ(std::get<HoldReply>(answered.replies().at(0)).refused, refused);
}

// Encoding is a function of the value, so equal bytes mean that nothing was lost.
TEST(Codec, RequestsRoundTrip) {
  const std::string bytes = EncodeRequest(SampleRequest());
  BatchRequest decoded;
  ASSERT_TRUE(DecodeRequest(bytes, &decoded));
  EXPECT_EQ(EncodeRequest(decoded), bytes);
  EXPECT_EQ(decoded.requests.size(), std::variant_size_v<Request>);
  EXPECT_EQ(std::get<CommitRequest>(decoded.requests[3]).writes[0].value, "v");
  EXPECT_FALSE(std::get<CommitRequest>(decoded.requests[3]).writes[1].value.has_value());
}

TEST(Codec, KeysThatACommitWantsPresentRoundTrip) {
  BatchRequest request = SampleRequest();
  request.requests = {CommitRequest{{{"k", "v"}}, {}, Timestamp(999)}};
  const std::string without = EncodeRequest(request);
  std::get<CommitRequest>(request.requests[0]).present = {"parent", "other"};
  const std::string with = EncodeRequest(request);
  // Older nodes read the message without them.
  EXPECT_TRUE(with.starts_with(without));
  BatchRequest decoded;
  ASSERT_TRUE(DecodeRequest(with, &decoded));
  EXPECT_EQ(std::get<CommitRequest>(decoded.requests[0]).present.size(), 2u);
  EXPECT_FALSE(std::get<CommitRequest>(decoded.requests[0]).exact);
  ASSERT_TRUE(DecodeRequest(without, &decoded));
  EXPECT_TRUE(std::get<CommitRequest>(decoded.requests[0]).present.empty());
  std::get<CommitRequest>(request.requests[0]).exact = true;
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &decoded));
  EXPECT_TRUE(std::get<CommitRequest>(decoded.requests[0]).exact);
  std::get<CommitRequest>(request.requests[0]) = {.writes = {{"k", "v"}}, .latest = Timestamp(7)};
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &decoded));
  EXPECT_FALSE(std::get<CommitRequest>(decoded.requests[0]).exact);
  EXPECT_EQ(std::get<CommitRequest>(decoded.requests[0]).latest, Timestamp(7));
}

TEST(Codec, HeldKeysRoundTrip) {
  BatchRequest request = SampleRequest();
  const HeldKeys held{{{"k", Timestamp(5)}, {"l", Timestamp()}}, Timestamp(4)};
  BatchRequest decoded;
  request.requests = {CommitRequest{.writes = {{"k", "v"}}, .held = held}};
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &decoded));
  EXPECT_EQ(std::get<CommitRequest>(decoded.requests[0]).held.keys[1].key, "l");
  EXPECT_EQ(std::get<CommitRequest>(decoded.requests[0]).held.since, Timestamp(4));
  request.requests = {RefreshRequest{.spans = {}, .from = Timestamp(3), .held = held}};
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &decoded));
  EXPECT_EQ(std::get<RefreshRequest>(decoded.requests[0]).held.keys[0].version, Timestamp(5));
}

TEST(Codec, FieldsOfVersion2RoundTrip) {
  BatchRequest request = SampleRequest();
  EXPECT_EQ(EncodeRequest(request)[0], 1);
  request.txn.can_pass_newer = true;
  request.locks_rows = LockStrength::kKeyExclusive;
  request.anchor = {RangeId(7), NodeId(3)};
  BatchRequest decoded;
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &decoded));
  EXPECT_TRUE(decoded.txn.can_pass_newer);
  EXPECT_EQ(decoded.locks_rows, LockStrength::kKeyExclusive);
  EXPECT_EQ(decoded.anchor.range, RangeId(7));
  EXPECT_EQ(decoded.anchor.leaseholder, NodeId(3));
}

TEST(Codec, FieldsOfReservationsRoundTrip) {
  BatchRequest request = SampleRequest();
  request.queueing = {.takes_part = true, .patience_us = 7, .reserve = ReserveMode::kShared};
  request.requests = {RollbackRequest{.reservers = {TxnId{1, 2}}}, WaitsRequest{"k", true},
                      WantsRequest{Inquiry::kOvertaken, "k", {Span{"a", "b"}}}};
  BatchRequest asked;
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &asked));
  EXPECT_EQ(asked.queueing.patience_us, 7);
  EXPECT_EQ(asked.queueing.reserve, ReserveMode::kShared);
  EXPECT_EQ(std::get<RollbackRequest>(asked.requests[0]).reservers.size(), 1U);
  EXPECT_TRUE(std::get<WaitsRequest>(asked.requests[1]).with_reservations);
  EXPECT_EQ(std::get<WantsRequest>(asked.requests[2]).reads.size(), 1U);

  BatchResponse response = SampleResponse();
  EXPECT_EQ(EncodeResponse(response)[0], 1) << "earlier releases have to read it";
  response.queued = {.wait = WaitOutcome::kGaveUp, .passed = {TxnId{1, 2}}};
  response.result = std::vector<Reply>{WantsReply{{}, false, TxnStatus::kHurries}};
  BatchResponse answered;
  ASSERT_TRUE(DecodeResponse(EncodeResponse(response), &answered));
  EXPECT_EQ(answered.queued.wait, WaitOutcome::kGaveUp);
  EXPECT_EQ(answered.queued.passed.size(), 1U);
  EXPECT_EQ(std::get<WantsReply>(answered.replies()[0]).status, TxnStatus::kHurries);
}

TEST(Codec, SortedRowsRoundTrip) {
  BatchRequest request = SampleRequest();
  BulkWriteRequest bulk{.writes = {}, .must_be_absent = true};
  bulk.rows.Add("a", "1");
  bulk.rows.Add("b", "2");
  request.requests = {bulk};
  const std::string bytes = EncodeRequest(request);
  BatchRequest decoded;
  ASSERT_TRUE(DecodeRequest(bytes, &decoded));
  const auto& read = std::get<BulkWriteRequest>(decoded.requests[0]);
  EXPECT_EQ(read.rows.bytes(), bulk.rows.bytes());
  EXPECT_EQ(read.rows.last(), "b");
  EXPECT_TRUE(read.must_be_absent);
  EXPECT_FALSE(read.staged);
  std::string out_of_order = bytes;
  out_of_order[bytes.rfind('b')] = 'A';
  EXPECT_FALSE(DecodeRequest(out_of_order, &decoded));
}

TEST(Codec, BulkWritesThatAreStagedRoundTrip) {
  BatchRequest request = SampleRequest();
  request.requests = {BulkWriteRequest{{{"k", "v"}}}};
  const std::string without = EncodeRequest(request);
  std::get<BulkWriteRequest>(request.requests[0]).staged = true;
  const std::string with = EncodeRequest(request);
  EXPECT_TRUE(with.starts_with(without));
  BatchRequest decoded;
  ASSERT_TRUE(DecodeRequest(with, &decoded));
  EXPECT_TRUE(std::get<BulkWriteRequest>(decoded.requests[0]).staged);
  ASSERT_TRUE(DecodeRequest(without, &decoded));
  EXPECT_FALSE(std::get<BulkWriteRequest>(decoded.requests[0]).staged);
}

TEST(Codec, PlacesOfLocksRoundTrip) {
  BatchRequest request = SampleRequest();
  request.requests = {RollbackRequest{}};
  const std::string without = EncodeRequest(request);
  std::get<RollbackRequest>(request.requests[0]).locks = {Span{"a", "b"}};
  const std::string with = EncodeRequest(request);
  EXPECT_TRUE(with.starts_with(without));
  BatchRequest decoded;
  ASSERT_TRUE(DecodeRequest(with, &decoded));
  EXPECT_EQ(std::get<RollbackRequest>(decoded.requests[0]).locks.size(), 1u);
}

TEST(Codec, ResponsesRoundTrip) {
  const std::string bytes = EncodeResponse(SampleResponse());
  BatchResponse decoded;
  ASSERT_TRUE(DecodeResponse(bytes, &decoded));
  EXPECT_EQ(EncodeResponse(decoded), bytes);
  EXPECT_EQ(std::get<ScanReply>(decoded.replies()[2]).value(0), "value");
}

TEST(Codec, EveryRefusalRoundTrips) {
  const std::vector<Refusal> refusals = {
      NotLeaseholder{NodeId(3)},
      Unavailable{"no quorum"},
      ReadUncertain{"k", Timestamp(1)},
      WriteTooOld{"k", Timestamp(2)},
      RefreshFailed{"k", Timestamp(3)},
      LockConflict{"k", "psql"},
      Deadlock{"k", "A waits for B"},
      GuardFailed{"k"},
      TxnAborted{"silent"},
      DuplicateKey{"k"},
      Ambiguous{"lease lost"},
      DiskFull{"1 MiB free"},
      SnapshotTooOld{Timestamp(4)},
      WrongRange{{{.id = RangeId(7), .span = {"a", "m"}}}},
      CannotSplit{"a node is of an older release"},
      NoPlace{"k", Timestamp(5)},
      IntentInWay{"k", {1, 2}, Timestamp(5), {"a", Timestamp(1), Timestamp(9)}, true}};
  ASSERT_EQ(refusals.size(), std::variant_size_v<Refusal>);
  for (const Refusal& refusal : refusals) {
    BatchResponse response;
    response.result = refusal;
    BatchResponse decoded;
    ASSERT_TRUE(DecodeResponse(EncodeResponse(response), &decoded));
    EXPECT_EQ(ToString(decoded.refusal()), ToString(refusal));
  }
}

TEST(Codec, OnlyPushdownAndBackgroundNeedTheSecondVersion) {
  BatchRequest request = SampleRequest();
  EXPECT_EQ(EncodeRequest(request)[0], 1);
  request.program = "program";
  request.txn.background = true;
  BatchRequest decoded;
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &decoded));
  EXPECT_EQ(decoded.program, "program");
  EXPECT_TRUE(decoded.txn.background);

  EXPECT_EQ(EncodeResponse(SampleResponse())[0], 1);
  ScanReply page;
  page.computed = "sums";
  BatchResponse response;
  ASSERT_TRUE(DecodeResponse(EncodeResponse({.result = std::vector<Reply>{page}}), &response));
  EXPECT_EQ(std::get<ScanReply>(response.replies()[0]).computed, "sums");
}

TEST(Codec, OnlyOverloadNeedsTheSixthVersion) {
  for (const bool overloaded : {false, true}) {
    const std::string bytes = EncodeResponse({.result = Refusal(Unavailable{"why", overloaded})});
    EXPECT_EQ(bytes[0], overloaded ? 6 : 1);
    BatchResponse decoded;
    ASSERT_TRUE(DecodeResponse(bytes, &decoded));
    EXPECT_EQ(std::get<Unavailable>(decoded.refusal()).overloaded, overloaded);
  }
}

TEST(Codec, OnlyRangesWithGoalsNeedANewerVersion) {
  RangeInfo range{.id = RangeId(2), .span = {"a", "b"}, .replicas = {NodeId(1)}};
  range.replication_factor = 5;
  EXPECT_EQ(EncodeRange(range)[0], 1);
  range.goal = {.home = "x", .survive = Survive::kRegion, .regions = {"x", "y"}};
  range.non_voters = {NodeId(2)};
  range.goal_as_of = Timestamp(7);
  BatchResponse decoded;
  const BatchResponse response{.result = std::vector<Reply>{DescribeReply{range}}};
  ASSERT_TRUE(DecodeResponse(EncodeResponse(response), &decoded));
  const RangeInfo& described = std::get<DescribeReply>(decoded.replies()[0]).range;
  EXPECT_EQ(described.goal, range.goal);
  EXPECT_EQ(described.goal_as_of, range.goal_as_of);
  EXPECT_EQ(described.non_voters, range.non_voters);
  EXPECT_EQ(described.replication_factor, 5U);
}

TEST(Codec, OnlyColumnMasksNeedTheThirdVersion) {
  const ColumnMask mask = kPresence | MaskOfColumn(62);
  BatchRequest request;
  BatchRequest decoded;
  request.requests = {GetRequest{.key = "a"}, GetRequest{.key = "b", .columns = mask}};
  EXPECT_EQ(EncodeRequest(request)[0], 3);
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &decoded));
  EXPECT_EQ(std::get<GetRequest>(decoded.requests[0]).columns, kAllColumns);
  EXPECT_EQ(std::get<GetRequest>(decoded.requests[1]).columns, mask);

  request.requests = {RefreshRequest{.spans = {}, .from = {}, .column_reads = {{"a", mask}}}};
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &decoded));
  EXPECT_EQ(std::get<RefreshRequest>(decoded.requests[0]).column_reads.at(0).columns, mask);

  request.requests = {CommitRequest{.present = {"p"}, .column_reads = {{"a", mask}}}};
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &decoded));
  EXPECT_EQ(std::get<CommitRequest>(decoded.requests[0]).column_reads.at(0).key, "a");
  EXPECT_EQ(std::get<CommitRequest>(decoded.requests[0]).present.at(0), "p");
}

TEST(Codec, OnlyACommitWithAnEarliestTimeHasVersion9) {
  BatchRequest request;
  request.queueing.takes_part = true;
  request.requests = {CommitRequest{.writes = {{"k", "v"}}, .latest = Timestamp(9)}};
  EXPECT_EQ(EncodeRequest(request)[0], 5);
  std::get<CommitRequest>(request.requests[0]).earliest = Timestamp(7);
  std::string bytes = EncodeRequest(request);
  EXPECT_EQ(bytes[0], 9);
  BatchRequest decoded;
  ASSERT_TRUE(DecodeRequest(bytes, &decoded));
  EXPECT_TRUE(decoded.queueing.takes_part);
  EXPECT_EQ(std::get<CommitRequest>(decoded.requests[0]).earliest, Timestamp(7));
  EXPECT_EQ(std::get<CommitRequest>(decoded.requests[0]).latest, Timestamp(9));
  bytes[0] = 10;
  EXPECT_FALSE(DecodeRequest(bytes, &decoded));
}

TEST(Codec, CutAndDamagedBytesAreRefusedOrDecodeToSomethingElse) {
  const std::string request = EncodeRequest(SampleRequest());
  const std::string response = EncodeResponse(SampleResponse());
  for (size_t n = 0; n < request.size(); ++n) {
    BatchRequest decoded;
    EXPECT_FALSE(DecodeRequest(request.substr(0, n), &decoded)) << n;
  }
  Rng rng(1);
  for (int i = 0; i < 20000; ++i) {
    std::string damaged = response;
    damaged[rng.Below(damaged.size())] = static_cast<char>(rng.Below(256));
    BatchResponse decoded;
    if (!DecodeResponse(damaged, &decoded) || !decoded.ok()) continue;
    for (const Reply& reply : decoded.replies()) {
      const auto* scan = std::get_if<ScanReply>(&reply);
      if (scan == nullptr) continue;
      for (size_t row = 0; row < scan->rows.size(); ++row) scan->value(row);  // in bounds
    }
  }
}

TEST(Codec, CarriesTheLimitOfLocks) {
  BatchRequest decoded;
  ASSERT_TRUE(DecodeRequest(EncodeRequest({.requests = {GetRequest{}}, .locks_max = 3}), &decoded));
  EXPECT_EQ(decoded.locks_max, 3U);
}

TEST(Codec, CarriesRefreshes) {
  BatchRequest request;
  request.refreshes.push_back({RangeId(3), {.spans = {Span::Point("k")}, .from = Timestamp(5)}});
  BatchRequest decoded;
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &decoded));
  EXPECT_EQ(decoded.refreshes.at(0).range, RangeId(3));
  EXPECT_EQ(decoded.refreshes.at(0).reads.from, Timestamp(5));
}

TEST(Codec, CarriesNodeBatchesAndEarlyAnswers) {
  BatchRequest request{.ranges = {RangeId(3), RangeId(4)}, .completes_quorum = NodeId(2)};
  request.requests = {RefreshRequest{.held = {{{"k", Timestamp(5)}}}}, StageRequest{}};
  BatchRequest decoded;
  ASSERT_TRUE(DecodeRequest(EncodeRequest(request), &decoded));
  EXPECT_EQ(decoded.ranges, request.ranges);
  EXPECT_EQ(decoded.completes_quorum, NodeId(2));
  EXPECT_EQ(std::get<RefreshRequest>(decoded.requests[0]).held.keys.size(), 1U);
  request.ranges.pop_back();
  EXPECT_FALSE(DecodeRequest(EncodeRequest(request), &decoded));

  BatchResponse response;
  ASSERT_TRUE(DecodeResponse(
      EncodeResponse({.awaited = {{RangeId(3), 1, 2, 9}}, .refusals = {std::nullopt, NoPlace{}}}),
      &response));
  EXPECT_EQ(response.awaited.at(0).index, 9U);
  EXPECT_TRUE(response.refusals.at(1).has_value());
}

}  // namespace
}  // namespace steno::kv

#include "net/etcd/convert.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace steno::etcd {
namespace {

using coord::Field;
using coord::KeyRange;
using coord::Problem;

coord::Compare CompareOf(const pb::Condition& condition) {
  coord::Compare compare;
  compare.range = {condition.key(), condition.end()};
  switch (condition.result()) {
    case pb::Condition::GREATER:
      compare.result = coord::Compare::Result::kGreater;
      break;
    case pb::Condition::LESS:
      compare.result = coord::Compare::Result::kLess;
      break;
    case pb::Condition::NOT_EQUAL:
      compare.result = coord::Compare::Result::kNotEqual;
      break;
    default:
      compare.result = coord::Compare::Result::kEqual;
  }
  switch (condition.target()) {
    case pb::Condition::CREATE:
      compare.field = Field::kCreate;
      compare.number = condition.created();
      break;
    case pb::Condition::MOD:
      compare.field = Field::kMod;
      compare.number = condition.modified();
      break;
    case pb::Condition::VALUE:
      compare.field = Field::kValue;
      compare.value = condition.value();
      break;
    case pb::Condition::LEASE:
      compare.field = Field::kLease;
      compare.number = condition.lease();
      break;
    default:
      compare.field = Field::kVersion;
      compare.number = condition.version();
  }
  return compare;
}

coord::Op OpOf(const pb::Operation& operation) {
  switch (operation.what_case()) {
    case pb::Operation::kWrite:
      return FromProto(operation.write());
    case pb::Operation::kErase:
      return FromProto(operation.erase());
    case pb::Operation::kKeys:
      return std::make_shared<const coord::TxnOp>(FromProto(operation.keys()));
    case pb::Operation::kRead:
      return FromProto(operation.read());
    default:
      return std::shared_ptr<const coord::TxnOp>();
  }
}

Field FieldOf(pb::ReadRequest::Target target) {
  switch (target) {
    case pb::ReadRequest::VERSION:
      return Field::kVersion;
    case pb::ReadRequest::CREATE:
      return Field::kCreate;
    case pb::ReadRequest::MOD:
      return Field::kMod;
    case pb::ReadRequest::VALUE:
      return Field::kValue;
    default:
      return Field::kKey;
  }
}

bool HasChanged(const coord::Answer& answer) {
  if (const auto* erased = std::get_if<coord::DeleteAnswer>(&answer)) return erased->deleted > 0;
  if (const auto* inner = std::get_if<std::shared_ptr<coord::TxnAnswer>>(&answer)) {
    return std::ranges::any_of((*inner)->answers, HasChanged);
  }
  return std::holds_alternative<coord::PutAnswer>(answer);
}

void AddAnswers(const coord::TxnAnswer& answer, int64_t seen, pb::KeysAnswer* out);

struct Adder {
  pb::OperationAnswer* out;
  int64_t revision_before;
  int64_t revision;
  template <typename Out>
  Out* WithHeader(Out* answer) const {
    answer->mutable_header()->set_revision(revision);
    return answer;
  }
  void operator()(const coord::RangeAnswer& a) const {
    ToProto(a, WithHeader(out->mutable_read()));
  }
  void operator()(const coord::PutAnswer& a) const { ToProto(a, WithHeader(out->mutable_write())); }
  void operator()(const coord::DeleteAnswer& a) const {
    ToProto(a, WithHeader(out->mutable_erase()));
  }
  void operator()(const std::shared_ptr<coord::TxnAnswer>& a) const {
    AddAnswers(*a, revision_before, WithHeader(out->mutable_keys()));
  }
};

// Operations before the transaction's first change report the revision `seen`.
void AddAnswers(const coord::TxnAnswer& answer, int64_t seen, pb::KeysAnswer* out) {
  out->set_succeeded(answer.succeeded);
  for (const coord::Answer& one : answer.answers) {
    const int64_t before = seen;
    if (HasChanged(one)) seen = answer.revision;
    std::visit(Adder{out->add_answers(), before, seen}, one);
  }
}

}  // namespace

coord::RangeOp FromProto(const pb::ReadRequest& request) {
  coord::RangeOp op;
  op.range = {request.key(), request.end()};
  op.limit = request.limit();
  op.revision = request.revision();
  op.order = request.order() == pb::ReadRequest::DESCEND  ? coord::RangeOp::Order::kDescending
             : request.order() == pb::ReadRequest::ASCEND ? coord::RangeOp::Order::kAscending
                                                          : coord::RangeOp::Order::kNone;
  op.target = FieldOf(request.target());
  op.keys_only = request.keys_only();
  op.count_only = request.count_only();
  op.min_mod = request.modified_min();
  op.max_mod = request.modified_max();
  op.min_create = request.created_min();
  op.max_create = request.created_max();
  return op;
}

coord::PutOp FromProto(const pb::WriteRequest& request) {
  return {.key = request.key(),
          .value = request.value(),
          .lease = request.lease(),
          .wants_previous = request.wants_previous(),
          .keeps_value = request.keeps_value(),
          .keeps_lease = request.keeps_lease()};
}

coord::DeleteOp FromProto(const pb::EraseRequest& request) {
  return {.range = {request.key(), request.end()}, .wants_previous = request.wants_previous()};
}

coord::TxnOp FromProto(const pb::KeysRequest& request) {
  coord::TxnOp txn;
  for (const pb::Condition& one : request.conditions()) txn.compares.push_back(CompareOf(one));
  for (const pb::Operation& one : request.success()) txn.success.push_back(OpOf(one));
  for (const pb::Operation& one : request.failure()) txn.failure.push_back(OpOf(one));
  return txn;
}

coord::TxnOp Alone(coord::Op op) {
  coord::TxnOp txn;
  txn.success.push_back(std::move(op));
  return txn;
}

void ToProto(const coord::KeyRecord& record, pb::Key* out) {
  out->set_key(record.key);
  out->set_value(record.value);
  out->set_created(record.create_revision);
  out->set_modified(record.mod_revision);
  out->set_version(record.version);
  out->set_lease(record.lease);
}

void ToProto(const coord::RangeAnswer& answer, pb::ReadAnswer* out) {
  for (const coord::KeyRecord& record : answer.keys) ToProto(record, out->add_keys());
  out->set_more(answer.more);
  out->set_count(answer.count);
}

void ToProto(const coord::PutAnswer& answer, pb::WriteAnswer* out) {
  if (answer.previous.has_value()) ToProto(*answer.previous, out->mutable_previous());
}

void ToProto(const coord::DeleteAnswer& answer, pb::EraseAnswer* out) {
  out->set_deleted(answer.deleted);
  for (const coord::KeyRecord& record : answer.previous) ToProto(record, out->add_previous());
}

void ToProto(const coord::TxnAnswer& answer, pb::KeysAnswer* out) {
  const bool changed = std::ranges::any_of(answer.answers, HasChanged);
  AddAnswers(answer, changed ? answer.revision - 1 : answer.revision, out);
}

absl::Status NoLeader() {
  return absl::UnavailableError("etcdserver: no leader");
}

absl::Status ToStatus(const coord::KeysError& error) {
  switch (error.problem) {
    case Problem::kNoKey:
      return absl::InvalidArgumentError("etcdserver: key is not provided");
    case Problem::kTooManyOps:
      return absl::InvalidArgumentError("etcdserver: too many operations in txn request");
    case Problem::kKeyTwice:
      return absl::InvalidArgumentError("etcdserver: duplicate key given in txn request");
    case Problem::kTooLarge:
      return absl::InvalidArgumentError("etcdserver: request is too large");
    case Problem::kValueGiven:
      return absl::InvalidArgumentError("etcdserver: value is provided");
    case Problem::kLeaseGiven:
      return absl::InvalidArgumentError("etcdserver: lease is provided");
    case Problem::kNoSuchKey:
      return absl::InvalidArgumentError("etcdserver: key not found");
    case Problem::kCompacted:
      return absl::OutOfRangeError("etcdserver: mvcc: required revision has been compacted");
    case Problem::kFutureRevision:
      return absl::OutOfRangeError("etcdserver: mvcc: required revision is a future revision");
    case Problem::kLeaseTooLong:
      return absl::OutOfRangeError("etcdserver: too large lease TTL");
    case Problem::kNoSuchLease:
      return absl::NotFoundError("etcdserver: requested lease not found");
    case Problem::kLeaseExists:
      return absl::FailedPreconditionError("etcdserver: lease already exists");
    case Problem::kNotSupported:
      return absl::UnimplementedError("etcdserver: " + error.message);
    case Problem::kUnavailable:
      return NoLeader();
    case Problem::kUnknown:
      return absl::UnavailableError("etcdserver: request timed out");
    case Problem::kNoSpace:
      return absl::ResourceExhaustedError("etcdserver: mvcc: database space exceeded");
    case Problem::kDamaged:
      break;
  }
  return absl::DataLossError("etcdserver: " + error.message);
}

}  // namespace steno::etcd

#include "coord/relay/keys_codec.h"

#include <concepts>
#include <memory>
#include <type_traits>
#include <utility>

namespace steno::coord {
namespace {

template <typename T, typename Plain>
concept Is = std::same_as<std::remove_const_t<T>, Plain>;

class Output {
 public:
  explicit Output(ByteWriter* out) : out_(*out) {}

  void Text(const std::string& text) { out_.String(text); }
  void Number(int64_t number) { out_.SignedVarint(number); }
  template <typename Enum>
  void Choice(Enum choice, Enum) {
    out_.U8(static_cast<uint8_t>(choice));
  }
  template <typename T, typename Each>
  void List(const std::vector<T>& list, Each each) {
    out_.Varint(list.size());
    for (const T& one : list) each(one);
  }
  template <typename T, typename Each>
  void Maybe(const std::optional<T>& one, Each each) {
    out_.U8(one.has_value() ? 1 : 0);
    if (one.has_value()) each(*one);
  }
  template <typename... Ts, typename Each>
  void OneOf(const std::variant<Ts...>& one, Each each) {
    out_.U8(static_cast<uint8_t>(one.index()));
    std::visit(each, one);
  }
  template <typename T, typename Each>
  void Inner(const std::shared_ptr<T>& inner, Each each) {
    each(std::as_const(*inner));
  }

 private:
  ByteWriter& out_;
};

class Input {
 public:
  explicit Input(ByteReader* in) : in_(*in) {}

  bool good() const { return good_; }

  void Text(std::string& text) {
    std::string_view read;
    if (Took(in_.String(&read))) text = read;
  }
  void Number(int64_t& number) { Took(in_.SignedVarint(&number)); }
  void Number(bool& flag) {
    int64_t number = 0;
    Number(number);
    flag = number != 0;
  }
  template <typename Enum>
  void Choice(Enum& choice, Enum last) {
    uint8_t number = 0;
    if (Took(in_.U8(&number) && number <= static_cast<uint8_t>(last))) {
      choice = static_cast<Enum>(number);
    }
  }
  template <typename T, typename Each>
  void List(std::vector<T>& list, Each each) {
    list.clear();
    uint64_t size = 0;
    Took(in_.Varint(&size));
    while (good_ && list.size() < size) each(list.emplace_back());
  }
  template <typename T, typename Each>
  void Maybe(std::optional<T>& one, Each each) {
    uint8_t has = 0;
    if (Took(in_.U8(&has)) && has != 0) each(one.emplace());
  }
  template <typename... Ts, typename Each>
  void OneOf(std::variant<Ts...>& one, Each each) {
    uint8_t index = 0;
    if (!Took(in_.U8(&index) && index < sizeof...(Ts))) return;
    uint8_t at = 0;
    ((at++ == index ? static_cast<void>(one = Ts()) : void()), ...);
    std::visit(each, one);
  }
  template <typename T, typename Each>
  void Inner(std::shared_ptr<T>& inner, Each each) {
    // A request has no more operations, and so no deeper ones.
    if (!Took(depth_ < kOpsMax)) return;
    ++depth_;
    const auto made = std::make_shared<std::remove_const_t<T>>();
    each(*made);
    inner = made;
    --depth_;
  }

 private:
  bool Took(bool read) {
    good_ = good_ && read;
    return good_;
  }

  ByteReader& in_;
  bool good_ = true;
  size_t depth_ = 0;
};

// The fields of each thing, in one place for both ways.
template <typename Io>
class Fields {
 public:
  explicit Fields(Io* io) : io_(*io) {}

  template <typename... Ts>
  void Take(Ts&... fields) {
    (One(fields), ...);
  }

 private:
  auto Each() {
    return [this](auto& one) { this->One(one); };
  }

  void One(Is<std::string> auto& text) { io_.Text(text); }
  void One(Is<int64_t> auto& number) { io_.Number(number); }
  void One(Is<bool> auto& flag) { io_.Number(flag); }
  void One(Is<Field> auto& field) { io_.Choice(field, Field::kKey); }
  void One(Is<Problem> auto& problem) { io_.Choice(problem, Problem::kDamaged); }
  void One(Is<Compare::Result> auto& result) { io_.Choice(result, Compare::Result::kNotEqual); }
  void One(Is<RangeOp::Order> auto& order) { io_.Choice(order, RangeOp::Order::kDescending); }

  void One(Is<KeyRange> auto& range) { Take(range.key, range.end); }
  void One(Is<KeyRecord> auto& r) {
    Take(r.key, r.value, r.create_revision, r.mod_revision, r.version, r.lease);
  }
  void One(Is<Compare> auto& c) { Take(c.range, c.field, c.result, c.number, c.value); }
  void One(Is<RangeOp> auto& op) {
    Take(op.range, op.limit, op.revision, op.order, op.target, op.keys_only, op.count_only);
    Take(op.min_mod, op.max_mod, op.min_create, op.max_create);
  }
  void One(Is<PutOp> auto& op) {
    Take(op.key, op.value, op.lease, op.wants_previous, op.keeps_value, op.keeps_lease);
  }
  void One(Is<DeleteOp> auto& op) { Take(op.range, op.wants_previous); }
  void One(Is<TxnOp> auto& txn) {
    io_.List(txn.compares, Each());
    io_.List(txn.success, [this](auto& op) { io_.OneOf(op, Each()); });
    io_.List(txn.failure, [this](auto& op) { io_.OneOf(op, Each()); });
  }
  void One(Is<std::shared_ptr<const TxnOp>> auto& inner) { io_.Inner(inner, Each()); }

  void One(Is<RangeAnswer> auto& answer) {
    io_.List(answer.keys, Each());
    Take(answer.more, answer.count);
  }
  void One(Is<PutAnswer> auto& answer) { io_.Maybe(answer.previous, Each()); }
  void One(Is<DeleteAnswer> auto& answer) {
    Take(answer.deleted);
    io_.List(answer.previous, Each());
  }
  void One(Is<TxnAnswer> auto& answer) {
    Take(answer.succeeded, answer.revision);
    io_.List(answer.answers, [this](auto& one) { io_.OneOf(one, Each()); });
  }
  void One(Is<std::shared_ptr<TxnAnswer>> auto& inner) { io_.Inner(inner, Each()); }

  Io& io_;
};

}  // namespace

void Encode(const TxnOp& txn, ByteWriter* out) {
  Output output(out);
  Fields(&output).Take(txn);
}

void Encode(const KeysResult<TxnAnswer>& answer, ByteWriter* out) {
  Output output(out);
  const bool good = answer.has_value();
  Fields fields(&output);
  fields.Take(good);
  if (good) return fields.Take(*answer);
  const KeysError error = answer.error();
  fields.Take(error.problem, error.message);
}

bool Decode(ByteReader* in, TxnOp* txn) {
  Input input(in);
  Fields(&input).Take(*txn);
  return input.good();
}

bool Decode(ByteReader* in, KeysResult<TxnAnswer>* answer) {
  Input input(in);
  Fields fields(&input);
  bool good = false;
  fields.Take(good);
  if (good) {
    TxnAnswer given;
    fields.Take(given);
    *answer = std::move(given);
  } else {
    KeysError error;
    fields.Take(error.problem, error.message);
    *answer = std::move(error);
  }
  return input.good();
}

}  // namespace steno::coord

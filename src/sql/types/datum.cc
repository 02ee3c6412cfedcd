#include "sql/types/datum.h"

#include <algorithm>
#include <new>

#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/limits.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/numeric/numeric_internal.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

template <typename T>
struct Boxed : internal::HeapObject {
  explicit Boxed(T v) : value(std::move(v)) {}
  T value;
};

// Printing, comparing and freeing a value recurse into it. A loop such as r := ROW(r, r) needs
// hardly any memory to make that overflow the stack, or take for ever.
struct Nesting {
  int64_t values = 0;  // at all levels; a shared one counts each time
  int depth = 1;
};

template <typename T>
struct BoxedContainer : Boxed<T> {
  BoxedContainer(T v, Nesting inside) : Boxed<T>(std::move(v)), nesting(inside) {}
  Nesting nesting;
};

// `object_of` returns the heap object of a part.
template <typename ObjectOf>
Nesting CheckedNesting(const std::vector<Datum>& parts, ObjectOf object_of) {
  Nesting all{.values = std::ssize(parts)};
  for (const Datum& part : parts) {
    const bool is_array = part.kind() == Datum::Kind::kArray;
    if (!is_array && part.kind() != Datum::Kind::kRecord) continue;
    const internal::HeapObject* const object = object_of(part);
    const Nesting inner = is_array
                              ? static_cast<const BoxedContainer<ArrayValue>*>(object)->nesting
                              : static_cast<const BoxedContainer<RecordValue>*>(object)->nesting;
    all.values += inner.values;
    all.depth = std::max(all.depth, inner.depth + 1);
  }
  if (all.depth > kExpressionDepthMax) AbortStatement(errors::StatementTooComplex());
  if (all.values > kArrayElementsMax) {
    AbortStatement(errors::Make("54000", "a row or array contains too many values"));
  }
  return all;
}

template <typename T>
const T& Unbox(const internal::HeapObject* object) {
  return static_cast<const Boxed<T>*>(object)->value;
}

size_t ElementBytes(const std::vector<Datum>& values) {
  size_t bytes = values.capacity() * sizeof(Datum);
  for (const Datum& value : values) bytes += value.HeapBytes();
  return bytes;
}

constinit std::atomic<int64_t> g_large_value_bytes = 0;

// Small values are not counted, so that they do not contend for the counter.
void CountValue(size_t bytes, int sign) {
  constexpr size_t kLargeBytesMin = 64 << 10;
  if (bytes < kLargeBytesMin) return;
  g_large_value_bytes.fetch_add(sign * static_cast<int64_t>(bytes), std::memory_order_relaxed);
}

}  // namespace

int64_t LargeValueBytes() {
  return g_large_value_bytes.load(std::memory_order_relaxed);
}

ArrayValue ArrayValue::Of(TypeId element, std::vector<Datum> elements, int32_t lower_bound) {
  ArrayValue array;
  array.element = element;
  if (!elements.empty()) {
    array.dimensions.push_back({static_cast<int32_t>(elements.size()), lower_bound});
  }
  array.elements = std::move(elements);
  return array;
}

internal::StringObject* Datum::NewString(size_t size) {
  void* memory = ::operator new(sizeof(internal::StringObject) + size);
  auto* object = new (memory) internal::StringObject();
  object->size = size;
  CountValue(size, 1);
  return object;
}

Datum Datum::String(std::string_view v) {
  return StringOfSize(v.size(), [v](char* out) {
    if (!v.empty()) std::memcpy(out, v.data(), v.size());
  });
}

Datum Datum::FromInterval(const Interval& v) {
  return Datum(Kind::kInterval, new Boxed<Interval>(v));
}
Datum Datum::FromUuid(const Uuid& v) {
  return Datum(Kind::kUuid, new Boxed<Uuid>(v));
}
Datum Datum::FromArray(ArrayValue v) {
  const Nesting nesting =
      IsRowType(v.element)
          ? CheckedNesting(v.elements, [](const Datum& part) { return part.object_; })
          : Nesting{.values = std::ssize(v.elements)};
  const auto* const boxed = new BoxedContainer<ArrayValue>(std::move(v), nesting);
  CountValue(boxed->value.elements.size() * sizeof(Datum), 1);
  return Datum(Kind::kArray, boxed);
}
Datum Datum::FromRecord(RecordValue v) {
  const Nesting nesting = CheckedNesting(v.values, [](const Datum& part) { return part.object_; });
  return Datum(Kind::kRecord, new BoxedContainer<RecordValue>(std::move(v), nesting));
}

const Interval& Datum::as_interval() const {
  DCHECK(kind_ == Kind::kInterval);
  return Unbox<Interval>(object_);
}
const Uuid& Datum::as_uuid() const {
  DCHECK(kind_ == Kind::kUuid);
  return Unbox<Uuid>(object_);
}
const ArrayValue& Datum::as_array() const {
  DCHECK(kind_ == Kind::kArray);
  return Unbox<ArrayValue>(object_);
}
const RecordValue& Datum::as_record() const {
  DCHECK(kind_ == Kind::kRecord);
  return Unbox<RecordValue>(object_);
}

bool Datum::TrySetElement(size_t offset, const Datum& element) {
  DCHECK(kind_ == Kind::kArray);
  if (object_->refs.load(std::memory_order_acquire) != 1) return false;
  auto& box = static_cast<BoxedContainer<ArrayValue>&>(const_cast<internal::HeapObject&>(*object_));
  ArrayValue& array = box.value;
  // Rows would change the nesting.
  if (IsRowType(array.element)) return false;
  const size_t size = array.elements.size();
  if (offset < size) {
    array.elements[offset] = element;
    return true;
  }
  if (offset > size || array.dimensions.size() != 1) return false;
  ArrayValue::Dimension& only = array.dimensions[0];
  if (only.length >= kArrayElementsMax || only.lower_bound >= INT32_MAX - 1 - only.length) {
    return false;
  }
  const EvaluationScope scope;
  array.elements.push_back(element);
  ++only.length;
  ++box.nesting.values;
  CountValue(size * sizeof(Datum), -1);
  CountValue((size + 1) * sizeof(Datum), 1);
  return true;
}

void Datum::Destroy() {
  switch (kind_) {
    case Kind::kNull:
    case Kind::kBool:
    case Kind::kInt:
    case Kind::kDouble:
    case Kind::kTimeTz:
    case Kind::kNumericSmall:
    case Kind::kNumericSpecial:
      break;
    case Kind::kString: {
      auto* object =
          const_cast<internal::StringObject*>(static_cast<const internal::StringObject*>(object_));
      const size_t size = object->size;
      CountValue(size, -1);
      object->~StringObject();
      ::operator delete(object, sizeof(internal::StringObject) + size);
      return;
    }
    case Kind::kNumericBig:
      delete static_cast<const internal::BigMantissa*>(object_);
      return;
    case Kind::kInterval:
      delete static_cast<const Boxed<Interval>*>(object_);
      return;
    case Kind::kUuid:
      delete static_cast<const Boxed<Uuid>*>(object_);
      return;
    case Kind::kArray:
      CountValue(as_array().elements.size() * sizeof(Datum), -1);
      delete static_cast<const BoxedContainer<ArrayValue>*>(object_);
      return;
    case Kind::kRecord:
      delete static_cast<const BoxedContainer<RecordValue>*>(object_);
      return;
  }
  CHECK(false) << "no heap object";
}

size_t Datum::HeapBytes() const {
  switch (kind_) {
    case Kind::kNull:
    case Kind::kBool:
    case Kind::kInt:
    case Kind::kDouble:
    case Kind::kTimeTz:
    case Kind::kNumericSmall:
    case Kind::kNumericSpecial:
      return 0;
    case Kind::kString:
      return sizeof(internal::StringObject) + as_string().size();
    case Kind::kNumericBig: {
      const auto* big = static_cast<const internal::BigMantissa*>(object_);
      return sizeof(*big) + big->value.backend().size() * sizeof(big->value.backend().limbs()[0]);
    }
    case Kind::kInterval:
      return sizeof(Boxed<Interval>);
    case Kind::kUuid:
      return sizeof(Boxed<Uuid>);
    case Kind::kArray:
      return sizeof(Boxed<ArrayValue>) + ElementBytes(as_array().elements);
    case Kind::kRecord:
      return sizeof(Boxed<RecordValue>) + ElementBytes(as_record().values);
  }
  CHECK(false) << "unknown kind of datum";
  return 0;
}

}  // namespace steno::sql

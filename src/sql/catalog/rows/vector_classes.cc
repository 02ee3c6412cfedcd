#include "sql/catalog/rows/vector_classes.h"

#include <vector>

#include "sql/catalog/rows/index_method.h"
#include "sql/types/bit_string.h"
#include "sql/types/vector/vector_types.h"

namespace steno::sql {

std::span<const OperatorClass> VectorClasses() {
  static const auto* const all = [] {
    constexpr uint32_t kBtree = kIndexMethods[0].oid;
    auto* const classes = new std::vector<OperatorClass>();
    uint32_t oid = kHnswMethod.oid + 1;
    const auto add = [&](uint32_t method, TypeId type, std::vector<std::string_view> names) {
      for (const std::string_view name : names) {
        const bool is_default =
            method == kBtree || (method == kIvfflatMethod.oid && name == "vector_l2_ops");
        classes->push_back({oid, method, name, oid, type, is_default, TypeId::kInvalid});
        ++oid;
      }
    };
    add(kBtree, kVectorType, {"vector_ops"});
    add(kBtree, kHalfvecType, {"halfvec_ops"});
    add(kBtree, kSparsevecType, {"sparsevec_ops"});
    for (const uint32_t method : {kIvfflatMethod.oid, kHnswMethod.oid}) {
      add(method, kVectorType, {"vector_l2_ops", "vector_ip_ops", "vector_cosine_ops"});
      add(method, kHalfvecType, {"halfvec_l2_ops", "halfvec_ip_ops", "halfvec_cosine_ops"});
      add(method, kBitType, {"bit_hamming_ops"});
    }
    add(kHnswMethod.oid, kVectorType, {"vector_l1_ops"});
    add(kHnswMethod.oid, kHalfvecType, {"halfvec_l1_ops"});
    add(kHnswMethod.oid, kBitType, {"bit_jaccard_ops"});
    add(kHnswMethod.oid, kSparsevecType,
        {"sparsevec_l2_ops", "sparsevec_ip_ops", "sparsevec_cosine_ops", "sparsevec_l1_ops"});
    return classes;
  }();
  return *all;
}

const OperatorClass* FindVectorClass(uint32_t method, std::string_view name, TypeId type) {
  for (const OperatorClass& one : VectorClasses()) {
    const bool is_meant = name.empty() ? one.is_default && one.type == type : one.name == name;
    if (one.method == method && is_meant) return &one;
  }
  return nullptr;
}

}  // namespace steno::sql

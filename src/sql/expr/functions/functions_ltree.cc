// The functions and operators of the extension ltree.
#include <algorithm>
#include <span>

#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/text/ltree.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;
constexpr size_t kAncestorArgumentsMax = 8;

// The elements of an array, or the value alone.
SqlResult<std::span<const Datum>> LtreeOperands(const Datum& value) {
  if (value.kind() != Datum::Kind::kArray) return std::span(&value, 1);
  const ArrayValue& array = value.as_array();
  if (array.dimensions.size() > 1) {
    return errors::Make(sqlstate::kArraySubscriptError, "array must be one-dimensional");
  }
  if (std::ranges::any_of(array.elements, &Datum::is_null)) {
    return errors::NullNotAllowed("array must not contain nulls");
  }
  return std::span<const Datum>(array.elements);
}

bool IsAncestorPath(const Datum& ancestor, const Datum& path) {
  const std::string_view a = ancestor.as_string();
  const std::string_view b = path.as_string();
  return a.empty() || a == b || (b.starts_with(a) && b[a.size()] == ltree::kLabelSeparator);
}

// Every test and search: returns the first path for which the operator holds, or NULL.
SqlResult<Datum> FirstMatchingPath(const CallFrame& f) {
  const FunctionDef& op = *f.call->function;
  const size_t side = op.params[0] == kLtreeType || op.params[0] == kLtreeArrayType ? 0 : 1;
  const TypeId other = op.params[1 - side];
  const TypeId other_type = IsTrueArray(other) ? ElementOf(other) : other;
  ASSIGN_OR_RETURN(const std::span<const Datum> paths, LtreeOperands(f.arg(side)));
  ASSIGN_OR_RETURN(const std::span<const Datum> others, LtreeOperands(f.arg(1 - side)));
  for (const Datum& path : paths) {
    for (const Datum& with : others) {
      PollCancel();
      bool holds = false;
      if (other_type == kLtreeType) {
        holds = op.name.ends_with("@>") ? IsAncestorPath(path, with) : IsAncestorPath(with, path);
      } else {
        ASSIGN_OR_RETURN(holds, ltree::Matches(path, other_type, with));
      }
      if (holds) return path;
    }
  }
  return Datum::Null();
}
Datum FindPath(CallFrame& f) {
  return Give(f, FirstMatchingPath(f));
}
Datum HasPath(CallFrame& f) {
  return Datum::Bool(!FindPath(f).is_null());
}

SqlResult<Datum> LtreeOfText(const Datum& text) {
  return ltree::Parse(kLtreeType, text.as_string());
}
Datum TextOfLtree(CallFrame& f) {
  return Datum::String(ltree::TextOf(f.arg(0)));
}
Datum ConcatLtrees(CallFrame& f) {
  Datum paths[2];
  ltree::Labels all;
  for (size_t i = 0; i < 2; ++i) {
    paths[i] = f.call->function->params[i] == kText ? Give(f, LtreeOfText(f.arg(i))) : f.arg(i);
    if (paths[i].is_null()) return paths[i];
    const ltree::Labels labels = ltree::LabelsOf(paths[i]);
    all.insert(all.end(), labels.begin(), labels.end());
  }
  return Give(f, ltree::PathOf(all));
}
Datum CountLevels(CallFrame& f) {
  return Datum::Int(std::ssize(ltree::LabelsOf(f.arg(0))));
}

SqlResult<Datum> PathBetween(const ltree::Labels& labels, int64_t begin, int64_t end) {
  if (begin < 0 || begin >= std::ssize(labels) || begin > end) {
    return errors::InvalidParameterValue("invalid positions");
  }
  return ltree::PathOf(
      {labels.begin() + begin, labels.begin() + std::min(end, std::ssize(labels))});
}
Datum Subltree(CallFrame& f) {
  return Give(f, PathBetween(ltree::LabelsOf(f.arg(0)), f.arg(1).as_int(), f.arg(2).as_int()));
}
Datum Subpath(CallFrame& f) {
  const ltree::Labels labels = ltree::LabelsOf(f.arg(0));
  const int64_t size = std::ssize(labels);
  int64_t begin = f.arg(1).as_int();
  // In PostgreSQL a negative offset may wrap around twice.
  for (int i = 0; i < 2 && begin < 0; ++i) begin += size;
  const int64_t length = f.size > 2 ? f.arg(2).as_int() : size;
  return Give(f, PathBetween(labels, begin, (length < 0 ? size : begin) + length));
}
Datum IndexInPath(CallFrame& f) {
  const ltree::Labels labels = ltree::LabelsOf(f.arg(0));
  const ltree::Labels wanted = ltree::LabelsOf(f.arg(1));
  const int64_t size = std::ssize(labels);
  const int64_t offset = f.size > 2 ? f.arg(2).as_int() : 0;
  const int64_t begin = std::clamp<int64_t>(offset < 0 ? size + offset : offset, 0, size);
  const auto found = std::search(labels.begin() + begin, labels.end(), wanted.begin(), wanted.end(),
                                 [](std::string_view a, std::string_view b) {
                                   PollCancel();
                                   return a == b;
                                 });
  return Datum::Int(wanted.empty() || found == labels.end() ? -1 : found - labels.begin());
}

// A path does not count as its own ancestor here.
Datum CommonAncestor(CallFrame& f) {
  SqlResult<std::span<const Datum>> paths = std::span(f.args, f.size);
  if (f.size == 1) paths = LtreeOperands(f.arg(0));
  if (!paths.has_value()) return f.Fail(paths.error());
  if (paths->empty()) return Datum::Null();
  ltree::Labels common = ltree::LabelsOf(paths->front());
  for (const Datum& path : *paths) {
    ltree::Labels labels = ltree::LabelsOf(path);
    if (labels.empty()) return Datum::Null();
    labels.pop_back();
    common.erase(std::ranges::mismatch(common, labels).in1, common.end());
  }
  return Give(f, ltree::PathOf(common));
}

void AddLtreeTests(FunctionList* out) {
  // The names with ^ are for testing indexes, and mean the same.
  constexpr struct {
    std::string_view name;
    std::string_view twin;
    TypeId other;
  } kTests[] = {{"@>", "^@>", kLtreeType},
                {"<@", "^<@", kLtreeType},
                {"~", "^~", kLqueryType},
                {"?", "^?", kLqueryArrayType},
                {"@", "^@", kLtxtqueryType}};
  for (const auto& test : kTests) {
    for (const std::string_view name : {test.name, test.twin}) {
      for (const TypeId path : {kLtreeType, kLtreeArrayType}) {
        out->push_back(Op(name, {path, test.other}, kBool, HasPath));
        if (path != test.other) out->push_back(Op(name, {test.other, path}, kBool, HasPath));
      }
    }
  }
  out->push_back(Op("?@>", {kLtreeArrayType, kLtreeType}, kLtreeType, FindPath));
  out->push_back(Op("?<@", {kLtreeArrayType, kLtreeType}, kLtreeType, FindPath));
  out->push_back(Op("?~", {kLtreeArrayType, kLqueryType}, kLtreeType, FindPath));
  out->push_back(Op("?@", {kLtreeArrayType, kLtxtqueryType}, kLtreeType, FindPath));
}

}  // namespace

void AddLtreeFunctions(FunctionList* out) {
  const size_t first = out->size();
  AddLtreeTests(out);
  out->push_back(Op("||", {kLtreeType, kLtreeType}, kLtreeType, ConcatLtrees));
  out->push_back(Op("||", {kLtreeType, kText}, kLtreeType, ConcatLtrees));
  out->push_back(Op("||", {kText, kLtreeType}, kLtreeType, ConcatLtrees));
  out->push_back(Fn("text2ltree", {kText}, kLtreeType, Call<LtreeOfText>));
  out->push_back(Fn("ltree2text", {kLtreeType}, kText, TextOfLtree));
  out->push_back(Fn("nlevel", {kLtreeType}, kInt4, CountLevels));
  out->push_back(Fn("subltree", {kLtreeType, kInt4, kInt4}, kLtreeType, Subltree));
  out->push_back(Fn("subpath", {kLtreeType, kInt4}, kLtreeType, Subpath));
  out->push_back(Fn("subpath", {kLtreeType, kInt4, kInt4}, kLtreeType, Subpath));
  out->push_back(Fn("index", {kLtreeType, kLtreeType}, kInt4, IndexInPath));
  out->push_back(Fn("index", {kLtreeType, kLtreeType, kInt4}, kInt4, IndexInPath));
  out->push_back(Fn("lca", {kLtreeArrayType}, kLtreeType, CommonAncestor));
  for (size_t count = 2; count <= kAncestorArgumentsMax; ++count) {
    out->push_back(Fn("lca", std::vector(count, kLtreeType), kLtreeType, CommonAncestor));
  }
  // Operators are known to be an extension's by their types.
  for (size_t i = first; i < out->size(); ++i) (*out)[i].of_extension = !(*out)[i].is_operator;
}

}  // namespace steno::sql

// Searching documents by paths, item by item as PostgreSQL does, so that what was found before an
// error is the same.
#include <algorithm>
#include <cmath>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "base/scoped_value.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/io.h"
#include "sql/types/json/json.h"
#include "sql/types/json/json_path.h"
#include "sql/types/json/json_path_convert.h"
#include "sql/types/json/json_path_datetime.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/numeric/numeric_math.h"
#include "sql/types/scalar_text.h"
#include "sql/types/text/regex.h"
#include "sql/types/text/regex_cache.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

using Node = JsonPathNode;
using Kind = JsonPathNode::Kind;
using Items = std::vector<const JsonValue*>;

enum class Truth { kFalse, kTrue, kUnknown };

bool IsContainer(const JsonValue& value) {
  return value.kind == JsonValue::Kind::kArray || value.kind == JsonValue::Kind::kObject;
}

Truth TruthOf(bool value) {
  return value ? Truth::kTrue : Truth::kFalse;
}

Truth Compared(std::string_view op, int sign) {
  if (op == "==") return TruthOf(sign == 0);
  if (op == "!=") return TruthOf(sign != 0);
  if (op == "<") return TruthOf(sign < 0);
  if (op == "<=") return TruthOf(sign <= 0);
  return TruthOf(op == ">" ? sign > 0 : sign >= 0);
}

Truth CompareItems(std::string_view op, const JsonValue& a, const JsonValue& b) {
  const bool null = a.kind == JsonValue::Kind::kNull || b.kind == JsonValue::Kind::kNull;
  if (a.kind != b.kind) return null ? TruthOf(op == "!=") : Truth::kUnknown;
  if (IsContainer(a)) return Truth::kUnknown;
  return Compared(op, CompareJson(a, b));
}

class Evaluator {
 public:
  Evaluator(const JsonPath& path, const JsonValue& document, const JsonValue& variables,
            const FormatSettings* zone)
      : path_(path),
        document_(document),
        variables_(variables),
        zone_(zone),
        forgives_(!path.strict) {}

  // What is found before an error stays in *found.
  SqlStatus Run(Items* found) {
    SqlStatus status = Find(path_.root, found);
    if (fatal_.has_value()) return *fatal_;
    return status;
  }
  // Whether the error is one that silence does not hide.
  bool fatal() const { return fatal_.has_value(); }
  void SetDatetime(const JsonValue* item, const TemplateValue& value) { datetimes_[item] = value; }
  TypeId DatetimeTypeOf(const JsonValue& item) const {
    const TemplateValue* const value = DatetimeOf(item);
    return value == nullptr ? TypeId::kInvalid : value->type;
  }

 private:
  bool lax() const { return !path_.strict; }

  const JsonValue* Make(JsonValue::Kind kind, std::string text = {}, bool truth = false) {
    JsonValue& value = made_.emplace_back();
    datetimes_.erase(&value);
    value.kind = kind;
    value.string = std::move(text);
    value.boolean = truth;
    return &value;
  }
  // Null unless .datetime() has made the item.
  const TemplateValue* DatetimeOf(const JsonValue& item) const {
    const auto found =
        item.kind == JsonValue::Kind::kString ? datetimes_.find(&item) : datetimes_.end();
    return found == datetimes_.end() ? nullptr : &found->second;
  }
  bool IsText(const JsonValue& item) const {
    return item.kind == JsonValue::Kind::kString && DatetimeOf(item) == nullptr;
  }
  const JsonValue* MakeNumber(const Numeric& number) {
    return Make(JsonValue::Kind::kNumber, number.ToString());
  }
  const JsonValue* MakeTruth(Truth truth) {
    if (truth == Truth::kUnknown) return Make(JsonValue::Kind::kNull);
    return Make(JsonValue::Kind::kBool, {}, truth == Truth::kTrue);
  }

  SqlStatus Find(const Node& node, Items* found) {
    const JsonValue* item = nullptr;
    switch (node.kind) {
      case Kind::kRoot:
        item = &document_;
        break;
      case Kind::kCurrent:
        item = current_;
        break;
      case Kind::kLast:
        item = MakeNumber(Numeric(last_));
        break;
      case Kind::kVariable:
        item = variables_.Find(node.text);
        if (item != nullptr) break;
        fatal_ = errors::Make(sqlstate::kUndefinedObject,
                              StrCat("could not find jsonpath variable \"", node.text, "\""));
        return *fatal_;
      case Kind::kNull:
        item = Make(JsonValue::Kind::kNull);
        break;
      case Kind::kTrue:
      case Kind::kFalse:
        item = MakeTruth(TruthOf(node.kind == Kind::kTrue));
        break;
      case Kind::kString:
        item = Make(JsonValue::Kind::kString, node.text);
        break;
      case Kind::kNumber:
        item = Make(JsonValue::Kind::kNumber, node.text);
        break;
      case Kind::kArithmetic: {
        ASSIGN_OR_RETURN(item, Calculate(node));
        break;
      }
      case Kind::kSign:
        return FindSigned(node, found);
      default:
        item = MakeTruth(Holds(node));
        break;
    }
    return Follow(node, 0, item, lax(), found);
  }

  // As Find, with the elements of arrays in their place where the path is lax.
  SqlStatus FindUnwrapped(const Node& node, Items* found) {
    Items items;
    RETURN_IF_ERROR(Find(node, &items));
    for (const JsonValue* item : items) {
      if (!lax() || item->kind != JsonValue::Kind::kArray) {
        found->push_back(item);
        continue;
      }
      for (const JsonValue& element : item->items) found->push_back(&element);
    }
    return {};
  }

  SqlResult<Numeric> OperandOf(const Node& node, size_t side) {
    Items items;
    RETURN_IF_ERROR(FindUnwrapped(node.args[side], &items));
    if (items.size() == 1 && items[0]->kind == JsonValue::Kind::kNumber) {
      return Numeric::Parse(items[0]->string);
    }
    return errors::Make(
        "22038", StrCat(side == 0 ? "left" : "right", " operand of jsonpath operator ", node.text,
                        " is not a single numeric value"));
  }

  SqlResult<const JsonValue*> Calculate(const Node& node) {
    ASSIGN_OR_RETURN(const Numeric a, OperandOf(node, 0));
    ASSIGN_OR_RETURN(const Numeric b, OperandOf(node, 1));
    const char op = node.text[0];
    ASSIGN_OR_RETURN(const Numeric result, op == '+'   ? Numeric::Add(a, b)
                                           : op == '-' ? Numeric::Subtract(a, b)
                                           : op == '*' ? Numeric::Multiply(a, b)
                                           : op == '/' ? Numeric::Divide(a, b)
                                                       : Numeric::Modulo(a, b));
    return MakeNumber(result);
  }

  SqlStatus FindSigned(const Node& node, Items* found) {
    Items items;
    RETURN_IF_ERROR(FindUnwrapped(node.args[0], &items));
    for (const JsonValue* item : items) {
      if (item->kind != JsonValue::Kind::kNumber) {
        return errors::Make("2203B", StrCat("operand of unary jsonpath operator ", node.text,
                                            " is not a numeric value"));
      }
      if (node.text == "-") {
        ASSIGN_OR_RETURN(const Numeric number, Numeric::Parse(item->string));
        item = MakeNumber(number.Negate());
      }
      RETURN_IF_ERROR(Follow(node, 0, item, lax(), found));
    }
    return {};
  }

  // What the accessors of `node` from number `i` on lead to. `unwraps`: an array stands for its
  // elements where the accessor is not about arrays.
  SqlStatus Follow(const Node& node, size_t i, const JsonValue* item, bool unwraps, Items* found) {
    PollCancel();
    if (i == node.steps.size()) {
      found->push_back(item);
      return {};
    }
    const Node& step = node.steps[i];
    const bool is_array = item->kind == JsonValue::Kind::kArray;
    const bool of_elements =
        step.kind == Kind::kMember || step.kind == Kind::kAnyMember || step.kind == Kind::kFilter ||
        (step.kind == Kind::kMethod && step.text != "type" && step.text != "size");
    if (is_array && unwraps && of_elements) {
      for (const JsonValue& element : item->items) {
        RETURN_IF_ERROR(Follow(node, i, &element, false, found));
      }
      return {};
    }
    const auto go_on = [&](const JsonValue* next) {
      return Follow(node, i + 1, next, lax(), found);
    };
    switch (step.kind) {
      case Kind::kMember:
        if (item->kind != JsonValue::Kind::kObject) {
          return Structural("2203A", "jsonpath member accessor can only be applied to an object");
        }
        if (const JsonValue* member = item->Find(step.text)) return go_on(member);
        return Structural("2203A", StrCat("JSON object does not contain key \"", step.text, "\""));
      case Kind::kAnyMember:
        if (item->kind != JsonValue::Kind::kObject) {
          return Structural("2203C",
                            "jsonpath wildcard member accessor can only be applied to an object");
        }
        for (const JsonMember& member : item->members) RETURN_IF_ERROR(go_on(&member.second));
        return {};
      case Kind::kAnyElement:
        if (!is_array && lax()) return go_on(item);
        if (!is_array) {
          return Structural("22039",
                            "jsonpath wildcard array accessor can only be applied to an array");
        }
        for (const JsonValue& element : item->items) RETURN_IF_ERROR(go_on(&element));
        return {};
      case Kind::kElements:
        return FollowElements(node, i, item, found);
      case Kind::kDescendants:
        return FollowDescendants(node, i, item, found);
      case Kind::kFilter: {
        if (const ScopedValue at_item(&current_, item); Holds(step.args[0]) != Truth::kTrue) {
          return {};
        }
        return go_on(item);
      }
      default: {
        if (step.text == "keyvalue") return FollowKeyValues(node, i, *item, found);
        ASSIGN_OR_RETURN(const JsonValue* const result, Apply(step, *item));
        if (result == nullptr) return {};
        return go_on(result);
      }
    }
  }

  SqlStatus FollowKeyValues(const Node& node, size_t i, const JsonValue& item, Items* found) {
    if (item.kind != JsonValue::Kind::kObject) {
      return errors::Make("2203C",
                          "jsonpath item method .keyvalue() can only be applied to an object");
    }
    const size_t id = object_ids_.try_emplace(&item, object_ids_.size()).first->second;
    for (const JsonMember& member : item.members) {
      JsonValue& pair = made_.emplace_back();
      pair.kind = JsonValue::Kind::kObject;
      pair.members = {{"id", {.kind = JsonValue::Kind::kNumber, .string = std::to_string(id)}},
                      {"key", {.kind = JsonValue::Kind::kString, .string = member.first}},
                      {"value", member.second}};
      RETURN_IF_ERROR(Follow(node, i + 1, &pair, lax(), found));
    }
    return {};
  }

  // An error about the shape of the document, which lax paths forgive.
  SqlStatus Structural(const char* state, std::string message) const {
    if (forgives_) return {};
    return errors::Make(state, std::move(message));
  }

  SqlResult<int64_t> SubscriptOf(const Node& node) {
    Items items;
    RETURN_IF_ERROR(Find(node, &items));
    if (items.size() != 1 || items[0]->kind != JsonValue::Kind::kNumber) {
      return errors::Make("22033", "jsonpath array subscript is not a single numeric value");
    }
    ASSIGN_OR_RETURN(const Numeric number, Numeric::Parse(items[0]->string));
    const std::optional<int64_t> index = number.Truncate(0).ToInt64();
    if (index.has_value() && *index >= INT32_MIN && *index <= INT32_MAX) return *index;
    return errors::Make("22033", "jsonpath array subscript is out of integer range");
  }

  SqlStatus FollowElements(const Node& node, size_t i, const JsonValue* item, Items* found) {
    const Node& step = node.steps[i];
    const bool is_array = item->kind == JsonValue::Kind::kArray;
    if (!is_array && !lax()) {
      return Structural("22039", "jsonpath array accessor can only be applied to an array");
    }
    const int64_t size = is_array ? static_cast<int64_t>(item->items.size()) : 1;
    for (size_t k = 0; k < step.args.size(); k += 2) {
      const int64_t around = std::exchange(last_, size - 1);
      SqlResult<int64_t> from = SubscriptOf(step.args[k]);
      SqlResult<int64_t> to = from;
      const bool stretch = step.args[k + 1].kind != Kind::kNothing;
      if (from.has_value() && stretch) to = SubscriptOf(step.args[k + 1]);
      last_ = around;
      RETURN_IF_ERROR(from);
      RETURN_IF_ERROR(to);
      if (!forgives_ && (*from < 0 || *from > *to || *to >= size)) {
        return errors::Make("22033", "jsonpath array subscript is out of bounds");
      }
      for (int64_t at = std::max<int64_t>(*from, 0); at <= std::min(*to, size - 1); ++at) {
        const JsonValue* element = is_array ? &item->items[static_cast<size_t>(at)] : item;
        RETURN_IF_ERROR(Follow(node, i + 1, element, lax(), found));
      }
    }
    return {};
  }

  SqlStatus FollowDescendants(const Node& node, size_t i, const JsonValue* item, Items* found) {
    // What lies at different depths has different shapes.
    const bool around = std::exchange(forgives_, true);
    SqlStatus status;
    if (node.steps[i].first == 0) status = Follow(node, i + 1, item, lax(), found);
    if (status.has_value()) status = Descend(node, i, *item, 1, found);
    forgives_ = around;
    return status;
  }

  SqlStatus Descend(const Node& node, size_t i, const JsonValue& item, int level, Items* found) {
    const Node& step = node.steps[i];
    if (level > step.last) return {};
    const auto visit = [&](const JsonValue& child) -> SqlStatus {
      const bool leaf = step.first == kLastLevel && step.last == kLastLevel && !IsContainer(child);
      if (level >= step.first || leaf) {
        RETURN_IF_ERROR(Follow(node, i + 1, &child, lax(), found));
      }
      if (level < step.last && IsContainer(child)) return Descend(node, i, child, level + 1, found);
      return {};
    };
    for (const JsonValue& element : item.items) RETURN_IF_ERROR(visit(element));
    for (const JsonMember& member : item.members) RETURN_IF_ERROR(visit(member.second));
    return {};
  }

  SqlResult<const JsonValue*> Apply(const Node& method, const JsonValue& item) {
    const bool to_datetime =
        method.text == "datetime" || DatetimeTypeOfMethod(method.text) != TypeId::kInvalid;
    if (to_datetime) return ToDatetime(method, item);
    if (!ArgumentsOfConversion(method.text).has_value()) return Call(method.text, item);
    ASSIGN_OR_RETURN(JsonValue value, ConvertJsonItem(method, item, DatetimeOf(item) != nullptr));
    return Make(value.kind, std::move(value.string), value.boolean);
  }

  // Null: the item gives nothing.
  SqlResult<const JsonValue*> Call(std::string_view method, const JsonValue& item) {
    if (method == "type") {
      const TemplateValue* const datetime = DatetimeOf(item);
      return Make(JsonValue::Kind::kString, datetime != nullptr
                                                ? FormatType(datetime->type)
                                                : std::string(JsonTypeName(item.kind)));
    }
    if (method == "size") {
      const bool is_array = item.kind == JsonValue::Kind::kArray;
      if (is_array || lax()) {
        return MakeNumber(Numeric(is_array ? static_cast<int64_t>(item.items.size()) : 1));
      }
      RETURN_IF_ERROR(
          Structural("22039", "jsonpath item method .size() can only be applied to an array"));
      return nullptr;
    }
    if (method == "double") return ToDouble(item);
    if (item.kind != JsonValue::Kind::kNumber) {
      return errors::Make("22036", StrCat("jsonpath item method .", method,
                                          "() can only be applied to a numeric value"));
    }
    ASSIGN_OR_RETURN(const Numeric number, Numeric::Parse(item.string));
    return MakeNumber(method == "abs"     ? number.Abs()
                      : method == "floor" ? NumericFloor(number)
                                          : NumericCeil(number));
  }

  SqlResult<const JsonValue*> ToDatetime(const Node& step, const JsonValue& item) {
    if (!IsText(item)) {
      return errors::Make("22031", StrCat("jsonpath item method .", step.text,
                                          "() can only be applied to a string"));
    }
    SqlResult<TemplateValue> read =
        step.text != "datetime" ? ConvertJsonDatetime(step, item.string, zone_)
        : step.args.empty()     ? ReadIsoDatetime(item.string)
                                : ReadByStandardTemplate(item.string, step.args[0].text);
    const bool needs_zone = step.text != "datetime" && !read.has_value() &&
                            read.error().sqlstate == sqlstate::kFeatureNotSupported;
    if (needs_zone) fatal_ = read.error();
    ASSIGN_OR_RETURN(const TemplateValue value, std::move(read));
    const JsonValue* const made = Make(JsonValue::Kind::kString, IsoDatetimeText(value));
    datetimes_[made] = value;
    return made;
  }

  Truth Compare(std::string_view op, const JsonValue& a, const JsonValue& b) {
    const TemplateValue* const left = DatetimeOf(a);
    const TemplateValue* const right = DatetimeOf(b);
    if (left == nullptr || right == nullptr) {
      return left != right && a.kind == b.kind ? Truth::kUnknown : CompareItems(op, a, b);
    }
    const SqlResult<std::optional<int>> sign = CompareDatetimes(*left, *right, zone_);
    if (!sign.has_value()) fatal_ = sign.error();
    return sign.has_value() && sign->has_value() ? Compared(op, **sign) : Truth::kUnknown;
  }

  SqlResult<const JsonValue*> ToDouble(const JsonValue& item) {
    const bool is_string = IsText(item);
    if (!is_string && item.kind != JsonValue::Kind::kNumber) {
      return errors::Make(
          "22036",
          "jsonpath item method .double() can only be applied to a string or numeric value");
    }
    const SqlResult<double> value = ParseFloat8(item.string);
    if (!value.has_value() || !std::isfinite(*value)) {
      return errors::Make("22036", StrCat(is_string ? "string" : "numeric",
                                          " argument of jsonpath item method .double() is not a "
                                          "valid representation of a double precision number"));
    }
    return is_string ? MakeNumber(Numeric::FromDouble(*value)) : &item;
  }

  // A filter runs once per item, and no value that it makes outlives it.
  Truth Holds(const Node& node) {
    const size_t made_before = made_.size();
    const Truth truth = Test(node);
    made_.resize(made_before);
    return truth;
  }

  Truth Test(const Node& node) {
    switch (node.kind) {
      case Kind::kAnd: {
        const Truth left = Holds(node.args[0]);
        if (left == Truth::kFalse) return left;
        const Truth right = Holds(node.args[1]);
        return right == Truth::kTrue ? left : right;
      }
      case Kind::kOr: {
        const Truth left = Holds(node.args[0]);
        if (left == Truth::kTrue) return left;
        const Truth right = Holds(node.args[1]);
        return right == Truth::kFalse ? left : right;
      }
      case Kind::kNot: {
        const Truth truth = Holds(node.args[0]);
        return truth == Truth::kUnknown ? truth : TruthOf(truth == Truth::kFalse);
      }
      case Kind::kIsUnknown:
        return TruthOf(Holds(node.args[0]) == Truth::kUnknown);
      case Kind::kExists: {
        Items items;
        const SqlStatus status = Find(node.args[0], &items);
        if (!status.has_value() && (!lax() || items.empty())) return Truth::kUnknown;
        return TruthOf(!items.empty());
      }
      default:
        return HoldsForSome(node);
    }
  }

  // A comparison holds if it does for one of the items on the left with one on the right.
  Truth HoldsForSome(const Node& node) {
    Items left;
    Items right;
    if (!FindUnwrapped(node.args[0], &left).has_value()) return Truth::kUnknown;
    const bool binary = node.args.size() > 1;
    if (binary && !FindUnwrapped(node.args[1], &right).has_value()) return Truth::kUnknown;
    if (!binary) right.push_back(nullptr);
    Truth result = Truth::kFalse;
    for (const JsonValue* a : left) {
      for (const JsonValue* b : right) {
        const Truth truth = HoldsFor(node, *a, b);
        if (truth == Truth::kUnknown && !lax()) return truth;
        if (truth == Truth::kTrue && lax()) return truth;
        if (truth == Truth::kTrue || result == Truth::kFalse) result = truth;
      }
    }
    return result;
  }

  Truth HoldsFor(const Node& node, const JsonValue& a, const JsonValue* b) {
    PollCancel();
    if (node.kind == Kind::kCompare) return Compare(node.text, a, *b);
    if (!IsText(a)) return Truth::kUnknown;
    if (node.kind == Kind::kStartsWith) {
      if (b->kind != JsonValue::Kind::kString) return Truth::kUnknown;
      return TruthOf(a.string.starts_with(b->string));
    }
    // Unlike the errors of a path, these are not hidden by a filter or by `silent`.
    SqlResult<RegexSearcher> searcher =
        RegexSearcher::Of(node.text, RegexFlags(node), a.string, regex::Need::kExistence);
    if (!searcher.has_value()) AbortStatement(searcher.error());
    const SqlResult<bool> matches = searcher->Matches();
    if (!matches.has_value()) AbortStatement(matches.error());
    return TruthOf(*matches);
  }

  const JsonPath& path_;
  const JsonValue& document_;
  const JsonValue& variables_;
  const FormatSettings* const zone_;
  bool forgives_;
  const JsonValue* current_ = nullptr;
  int64_t last_ = -1;
  std::deque<JsonValue> made_;
  std::map<const JsonValue*, size_t> object_ids_;
  std::map<const JsonValue*, TemplateValue> datetimes_;
  std::optional<SqlError> fatal_;
};

using JsonPathPtr = std::shared_ptr<const JsonPath>;

// A statement searches all of its rows by the same few paths.
SqlResult<JsonPathPtr> ParsedPath(std::string_view text) {
  thread_local RegexCache<JsonPathPtr> cache;
  const auto parse = [text]() -> SqlResult<JsonPathPtr> {
    ASSIGN_OR_RETURN(JsonPath path, ParseJsonPath(text));
    return std::make_shared<const JsonPath>(std::move(path));
  };
  // A tree takes far more memory than its text, and no statement is charged for the cache.
  constexpr size_t kKeptBytesMax = 512;
  return text.size() > kKeptBytesMax ? parse() : cache.Get(std::string(text), parse);
}

// A search, with all that its items point into.
struct Search {
  JsonPathPtr path;
  JsonValue document;
  JsonValue variables;
  Items found;
  SqlStatus status;
  bool fatal = false;
  std::unique_ptr<Evaluator> evaluator;
};

SqlResult<std::unique_ptr<Search>> Run(const Datum& document, const Datum& path,
                                       const Datum& variables, const FormatSettings* zone,
                                       std::span<const std::string> datetimes = {}) {
  auto search = std::make_unique<Search>();
  ASSIGN_OR_RETURN(search->path, ParsedPath(path.as_string()));
  ASSIGN_OR_RETURN(search->document, ParseJson(document.as_string()));
  ASSIGN_OR_RETURN(search->variables, ParseJson(variables.as_string()));
  if (search->variables.kind != JsonValue::Kind::kObject) {
    return errors::InvalidParameterValue("\"vars\" argument is not an object")
        .WithDetail("Jsonpath parameters should be encoded as key-value pairs of \"vars\" object.");
  }
  search->evaluator =
      std::make_unique<Evaluator>(*search->path, search->document, search->variables, zone);
  for (const std::string& name : datetimes) {
    const JsonValue* const item = search->variables.Find(name);
    // Infinite values stay strings.
    const SqlResult<TemplateValue> value = ReadIsoDatetime(item->string);
    if (value.has_value()) search->evaluator->SetDatetime(item, *value);
  }
  search->status = search->evaluator->Run(&search->found);
  search->fatal = search->evaluator->fatal();
  return search;
}

}  // namespace

SqlResult<std::vector<Datum>> JsonPathQuery(const Datum& document, const Datum& path,
                                            const Datum& variables, bool silent,
                                            const FormatSettings* zone) {
  ASSIGN_OR_RETURN(const std::unique_ptr<Search> search, Run(document, path, variables, zone));
  if (!silent || search->fatal) RETURN_IF_ERROR(search->status);
  std::vector<Datum> out;
  for (const JsonValue* item : search->found) {
    std::string text;
    AppendJsonb(*item, &text);
    out.push_back(Datum::String(text));
  }
  return out;
}

SqlResult<JsonPathResult> JsonPathFind(const Datum& document, const Datum& path,
                                       const Datum& variables,
                                       std::span<const std::string> datetimes,
                                       const FormatSettings& settings) {
  ASSIGN_OR_RETURN(const std::unique_ptr<Search> search,
                   Run(document, path, variables, &settings, datetimes));
  if (search->fatal) return search->status.error();
  JsonPathResult result{.items = {}, .status = search->status, .strict = search->path->strict};
  for (const JsonValue* item : search->found) {
    std::string text;
    AppendJsonb(*item, &text);
    result.items.push_back({Datum::String(text), search->evaluator->DatetimeTypeOf(*item)});
  }
  return result;
}

SqlResult<Datum> JsonPathExists(const Datum& document, const Datum& path, const Datum& variables,
                                bool silent, const FormatSettings* zone) {
  ASSIGN_OR_RETURN(const std::unique_ptr<Search> search, Run(document, path, variables, zone));
  if (search->fatal) return search->status.error();
  // A lax search ends with the first item.
  const bool enough = !search->path->strict && !search->found.empty();
  if (search->status.has_value() || enough) return Datum::Bool(!search->found.empty());
  if (silent) return Datum::Null();
  return search->status.error();
}

SqlResult<Datum> JsonPathMatch(const Datum& document, const Datum& path, const Datum& variables,
                               bool silent, const FormatSettings* zone) {
  ASSIGN_OR_RETURN(const std::unique_ptr<Search> search, Run(document, path, variables, zone));
  if (!silent || search->fatal) RETURN_IF_ERROR(search->status);
  if (search->found.size() == 1) {
    const JsonValue& item = *search->found[0];
    if (item.kind == JsonValue::Kind::kBool) return Datum::Bool(item.boolean);
    if (item.kind == JsonValue::Kind::kNull) return Datum::Null();
  }
  if (silent) return Datum::Null();
  return errors::Make("22038", "single boolean result is expected");
}

}  // namespace steno::sql

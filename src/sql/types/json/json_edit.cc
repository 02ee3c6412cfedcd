#include "sql/types/json/json_edit.h"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/text/text_util.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using JsonKind = JsonValue::Kind;

Datum EditedJsonb(JsonValue value) {
  NormalizeTree(&value);
  std::string out;
  AppendJsonb(value, &out);
  return Datum::String(out);
}

bool IsScalar(const JsonValue& value) {
  return value.kind != JsonKind::kArray && value.kind != JsonKind::kObject;
}

SqlError NotComposite() {
  return errors::InvalidParameterValue("cannot replace existing key")
      .WithDetail("The path assumes key is a composite object, but it is a scalar value.");
}

class Editor {
 public:
  Editor(const std::vector<Datum>& path, JsonEdit edit, JsonValue value)
      : path_(path), edit_(edit), value_(std::move(value)) {}

  SqlStatus EditAt(JsonValue* at, size_t level) {
    if (path_[level].is_null()) {
      return errors::NullNotAllowed(StrCat("path element at position ", level + 1, " is null"));
    }
    const std::string_view step = path_[level].as_string();
    if (at->kind == JsonKind::kObject) return EditMember(at, step, level);
    if (at->kind == JsonKind::kArray) return EditElement(at, step, level);
    if (edit_ == JsonEdit::kAssign) {
      return NotComposite();
    }
    return {};
  }

 private:
  bool is_last(size_t level) const { return level + 1 == path_.size(); }
  bool adds() const { return edit_ != JsonEdit::kReplace && edit_ != JsonEdit::kDelete; }

  // Fills the array with nulls up to `index`.
  static void PadTo(int64_t index, JsonValue* array) {
    constexpr int64_t kElementsMax = (1 << 28) - 1;
    if (index >= kElementsMax) {
      AbortStatement(errors::ProgramLimitExceeded(StrCat(
          "number of jsonb array elements exceeds the maximum allowed (", kElementsMax, ")")));
    }
    array->items.resize(static_cast<size_t>(std::max<int64_t>(index, 0)));
  }

  // What stands at the end of the path where there is nothing yet.
  JsonValue New(size_t level) {
    if (is_last(level)) return std::move(value_);
    JsonValue made;
    int64_t index = 0;
    const bool array = ParseInteger(path_[level + 1].as_string(), &index);
    made.kind = array ? JsonKind::kArray : JsonKind::kObject;
    if (array) {
      PadTo(index, &made);
      made.items.push_back(New(level + 1));
    } else {
      made.members.push_back({std::string(path_[level + 1].as_string()), New(level + 1)});
    }
    return made;
  }

  SqlStatus EditMember(JsonValue* at, std::string_view key, size_t level) {
    const auto member = std::ranges::find(at->members, key, &JsonMember::first);
    if (member == at->members.end()) {
      const bool makes = is_last(level) ? adds() : edit_ == JsonEdit::kAssign;
      if (makes) at->members.push_back({std::string(key), New(level)});
      return {};
    }
    if (!is_last(level)) return EditAt(&member->second, level + 1);
    switch (edit_) {
      case JsonEdit::kInsertBefore:
      case JsonEdit::kInsertAfter:
        return errors::InvalidParameterValue("cannot replace existing key")
            .WithHint("Try using the function jsonb_set to replace key value.");
      case JsonEdit::kDelete:
        at->members.erase(member);
        return {};
      default:
        member->second = std::move(value_);
        return {};
    }
  }

  SqlStatus EditElement(JsonValue* at, std::string_view step, size_t level) {
    int64_t index = 0;
    if (!ParseInteger(step, &index)) {
      return errors::Make(
          sqlstate::kInvalidTextRepresentation,
          StrCat("path element at position ", level + 1, " is not an integer: \"", step, "\""));
    }
    auto& items = at->items;
    const auto size = static_cast<int64_t>(items.size());
    if (index < 0) index += size;
    if (index < 0 && edit_ == JsonEdit::kAssign) {
      return errors::InvalidParameterValue(
          StrCat("path element at position ", level + 1, " is out of range: ", index - size));
    }
    if (index < 0 || index >= size) {
      if (edit_ == JsonEdit::kAssign) {
        PadTo(index, at);
        items.push_back(New(level));
      } else if (is_last(level) && adds()) {
        items.insert(index < 0 ? items.begin() : items.end(), std::move(value_));
      }
      return {};
    }
    const auto item = items.begin() + index;
    if (!is_last(level)) return EditAt(&*item, level + 1);
    switch (edit_) {
      case JsonEdit::kInsertBefore:
        items.insert(item, std::move(value_));
        return {};
      case JsonEdit::kInsertAfter:
        items.insert(item + 1, std::move(value_));
        return {};
      case JsonEdit::kDelete:
        items.erase(item);
        return {};
      default:
        *item = std::move(value_);
        return {};
    }
  }

  const std::vector<Datum>& path_;
  const JsonEdit edit_;
  JsonValue value_;
};

void StripNulls(JsonValue* value, bool in_arrays) {
  if (in_arrays) {
    std::erase_if(value->items, [](const JsonValue& item) { return item.kind == JsonKind::kNull; });
  }
  for (JsonValue& item : value->items) StripNulls(&item, in_arrays);
  std::erase_if(value->members,
                [](const JsonMember& member) { return member.second.kind == JsonKind::kNull; });
  for (JsonMember& member : value->members) StripNulls(&member.second, in_arrays);
}

// Without blanks, in the order as written.
void AppendCompact(const JsonValue& value, std::string* out) {
  if (IsScalar(value)) {
    out->append(value.source);
    return;
  }
  const bool array = value.kind == JsonKind::kArray;
  out->push_back(array ? '[' : '{');
  for (const JsonValue& item : value.items) {
    if (&item != &value.items[0]) out->push_back(',');
    AppendCompact(item, out);
  }
  for (const JsonMember& member : value.members) {
    if (&member != &value.members[0]) out->push_back(',');
    AppendJsonString(member.first, out);
    out->push_back(':');
    AppendCompact(member.second, out);
  }
  out->push_back(array ? ']' : '}');
}

void AppendPretty(const JsonValue& value, size_t indent, std::string* out) {
  if (IsScalar(value)) return AppendJsonb(value, out);
  constexpr size_t kIndent = 4;
  const bool array = value.kind == JsonKind::kArray;
  bool first = true;
  const auto new_line = [&](size_t width) {
    out->push_back('\n');
    out->append(width, ' ');
  };
  const auto next = [&] {
    if (!std::exchange(first, false)) out->push_back(',');
    new_line(indent + kIndent);
  };
  out->push_back(array ? '[' : '{');
  for (const JsonValue& item : value.items) {
    next();
    AppendPretty(item, indent + kIndent, out);
  }
  for (const JsonMember& member : value.members) {
    next();
    AppendJsonString(member.first, out);
    out->append(": ");
    AppendPretty(member.second, indent + kIndent, out);
  }
  new_line(indent);
  out->push_back(array ? ']' : '}');
}

// Whose members are given as texts.
class ObjectText {
 public:
  SqlStatus Add(const Datum& key, const Datum& value) {
    if (key.is_null()) return errors::NullNotAllowed("null value not allowed for object key");
    text_ += text_.empty() ? "{" : ", ";
    AppendJsonString(key.as_string(), &text_);
    text_ += " : ";
    if (value.is_null()) {
      text_ += "null";
    } else {
      AppendJsonString(value.as_string(), &text_);
    }
    return {};
  }
  SqlResult<Datum> Finish(bool is_jsonb) {
    if (text_.empty()) text_ = "{";
    text_ += "}";
    if (!is_jsonb) return Datum::String(text_);
    ASSIGN_OR_RETURN(const std::string normal, NormalizeJsonb(text_));
    return Datum::String(normal);
  }

 private:
  std::string text_;
};

SqlError JsonSubscriptError(std::string message) {
  return errors::Make(sqlstate::kArraySubscriptError, std::move(message));
}

}  // namespace

SqlResult<Datum> JsonbEdit(const Datum& json, const Datum& path, JsonEdit edit,
                           const Datum& value) {
  const EvaluationScope scope;
  const ArrayValue& steps = path.as_array();
  if (steps.dimensions.size() > 1) return JsonSubscriptError("wrong number of array subscripts");
  ASSIGN_OR_RETURN(JsonValue document, ParseJson(json.as_string()));
  if (IsScalar(document) && edit == JsonEdit::kAssign) return NotComposite();
  if (IsScalar(document)) {
    return errors::InvalidParameterValue(edit == JsonEdit::kDelete ? "cannot delete path in scalar"
                                                                   : "cannot set path in scalar");
  }
  if (steps.elements.empty()) return json;
  const bool adds_nothing = edit == JsonEdit::kDelete || edit == JsonEdit::kReplace;
  if (adds_nothing && (json.as_string() == "[]" || json.as_string() == "{}")) return json;
  JsonValue parsed;
  if (!value.is_null()) {
    ASSIGN_OR_RETURN(parsed, ParseJson(value.as_string()));
  }
  RETURN_IF_ERROR(Editor(steps.elements, edit, std::move(parsed)).EditAt(&document, 0));
  return EditedJsonb(std::move(document));
}

SqlResult<Datum> JsonbDeleteElement(const Datum& json, const Datum& index) {
  ASSIGN_OR_RETURN(JsonValue value, ParseJson(json.as_string()));
  if (IsScalar(value)) return errors::InvalidParameterValue("cannot delete from scalar");
  if (value.kind == JsonKind::kObject) {
    return errors::InvalidParameterValue("cannot delete from object using integer index");
  }
  const auto size = static_cast<int64_t>(value.items.size());
  const int64_t at = index.as_int() < 0 ? index.as_int() + size : index.as_int();
  if (at < 0 || at >= size) return json;
  value.items.erase(value.items.begin() + at);
  return EditedJsonb(std::move(value));
}

SqlResult<Datum> JsonbDeleteKeys(const Datum& json, const Datum& keys) {
  ASSIGN_OR_RETURN(JsonValue value, ParseJson(json.as_string()));
  if (IsScalar(value)) return errors::InvalidParameterValue("cannot delete from scalar");
  const auto listed = [&](std::string_view name) {
    return std::ranges::any_of(keys.as_array().elements, [&](const Datum& key) {
      return !key.is_null() && key.as_string() == name;
    });
  };
  std::erase_if(value.members, [&](const JsonMember& member) { return listed(member.first); });
  std::erase_if(value.items, [&](const JsonValue& item) {
    return item.kind == JsonKind::kString && listed(item.string);
  });
  return EditedJsonb(std::move(value));
}

SqlResult<Datum> JsonStripNulls(const Datum& json, bool is_jsonb, bool in_arrays) {
  ASSIGN_OR_RETURN(JsonValue value, ParseJson(json.as_string()));
  StripNulls(&value, in_arrays);
  if (is_jsonb) return EditedJsonb(std::move(value));
  std::string out;
  AppendCompact(value, &out);
  return Datum::String(out);
}

SqlResult<Datum> JsonbPretty(const Datum& json) {
  ASSIGN_OR_RETURN(const JsonValue value, ParseJson(json.as_string()));
  std::string out;
  AppendPretty(value, 0, &out);
  return Datum::String(out);
}

SqlResult<Datum> JsonObjectOfPairs(const Datum& pairs, bool is_jsonb) {
  const ArrayValue& array = pairs.as_array();
  if (array.dimensions.size() > 2) return JsonSubscriptError("wrong number of array subscripts");
  if (array.dimensions.size() == 2 && array.dimensions[1].length != 2) {
    return JsonSubscriptError("array must have two columns");
  }
  if (array.elements.size() % 2 != 0) {
    return JsonSubscriptError("array must have even number of elements");
  }
  ObjectText object;
  for (size_t i = 0; i < array.elements.size(); i += 2) {
    RETURN_IF_ERROR(object.Add(array.elements[i], array.elements[i + 1]));
  }
  return object.Finish(is_jsonb);
}

SqlResult<Datum> JsonObjectOfArrays(const Datum& keys, const Datum& values, bool is_jsonb) {
  const ArrayValue& names = keys.as_array();
  const ArrayValue& members = values.as_array();
  if (names.dimensions.size() > 1 || members.dimensions.size() > 1) {
    return JsonSubscriptError("wrong number of array subscripts");
  }
  if (names.elements.size() != members.elements.size()) {
    return JsonSubscriptError("mismatched array dimensions");
  }
  ObjectText object;
  for (size_t i = 0; i < names.elements.size(); ++i) {
    RETURN_IF_ERROR(object.Add(names.elements[i], members.elements[i]));
  }
  return object.Finish(is_jsonb);
}

}  // namespace steno::sql

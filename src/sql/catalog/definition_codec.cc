#include "sql/catalog/definition_codec.h"

#include <algorithm>
#include <charconv>

#include "sql/catalog/descriptor_head.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/types/cast.h"

namespace steno::sql {
namespace {

using StoredSetting = NamedValues::value_type;

class DefinitionPacker {
 public:
  DefinitionPacker(const StoredOrder* order, Routine* out) : order_(*order), out_(*out) {}

  void operator()(const OperatorDefinition& op) const {
    const auto& [operands, result, function, commutator, negator, restrict_estimator,
                 join_estimator, merges, hashes] = op;
    for (const SignatureType& operand : operands) AddParameter(operand);
    out_.result = result.type;
    out_.result_row_of = result.declared;
    Set({{"function", function.bytes()},
         {"commutator", commutator},
         {"negator", negator},
         {"restrict", restrict_estimator},
         {"join", join_estimator},
         {"merges", merges ? "true" : ""},
         {"hashes", hashes ? "true" : ""}});
  }
  void operator()(const CastDefinition& cast) const {
    const auto& [source, target, context, method, function] = cast;
    AddParameter(source);
    AddParameter(target);
    Set({{"context", std::string(1, LetterOfCastContext(context))},
         {"method", std::string(1, static_cast<char>(method))},
         {"function", function.bytes()}});
  }
  void operator()(const SearchConfigurationDefinition& configuration) const {
    for (const auto& [token_type, dictionary] : configuration.mappings) {
      out_.settings.emplace_back(NameOf(token_type), DictionaryText(dictionary));
    }
  }
  void operator()(const SearchDictionaryDefinition& dictionary) const {
    const auto& [template_name, options] = dictionary;
    Set({{"template", template_name}}, options);
  }
  void operator()(const SearchListEntry&) const {}

 private:
  static std::string DictionaryText(DescriptorId oid) {
    if (oid < kFirstUserId) return std::to_string(oid);
    // The stored form has a dot before the empty name.
    std::string marker = ToMarker({Reference::Kind::kRoutine, oid, oid});
    marker.insert(marker.size() - 1, 1, '.');
    return marker;
  }
  void AddParameter(const SignatureType& type) const {
    out_.parameters.push_back({.type = type.type, .row_of = type.declared});
  }
  void Set(NamedValues fields, NamedValues options = {}) const {
    std::erase_if(fields, [](const StoredSetting& field) { return field.second.empty(); });
    out_.settings = order_.Merge(std::move(fields), std::move(options));
  }

  const StoredOrder& order_;
  Routine& out_;
};

// Each call returns false if the record is corrupt.
class DefinitionUnpacker {
 public:
  DefinitionUnpacker(const Routine* stored, StoredOrder* order)
      : stored_(*stored), order_(*order) {}

  bool operator()(OperatorDefinition& op) const {
    NamedValues settings = stored_.settings;
    order_.Extract([](const StoredSetting&) { return true; }, &settings);
    op.result = {stored_.result, stored_.result_row_of};
    op.function = StoredSql::Name(Get("function"));
    op.commutator = Get("commutator");
    op.negator = Get("negator");
    op.restrict_estimator = Get("restrict");
    op.join_estimator = Get("join");
    op.merges = !Get("merges").empty();
    op.hashes = !Get("hashes").empty();
    return !op.operands.empty();
  }
  bool operator()(CastDefinition& cast) const {
    const std::string method = Get("method");
    cast.context = CastContextOfLetter(Get("context")[0]);
    cast.method = CastDefinition::Method{method[0]};
    cast.function = StoredSql::Name(Get("function"));
    return method == "f" || method == "i" || method == "b";
  }
  bool operator()(SearchConfigurationDefinition& configuration) const {
    for (const auto& [name, value] : stored_.settings) {
      const std::optional<WordKind> token_type = WordKindNamed(name);
      if (!token_type.has_value()) return false;
      configuration.mappings.push_back({*token_type, DictionaryIn(value)});
    }
    return true;
  }
  bool operator()(SearchDictionaryDefinition& dictionary) const {
    dictionary.template_name = Get("template");
    dictionary.options = stored_.settings;
    order_.Extract([](const StoredSetting& one) { return one.first == "template"; },
                   &dictionary.options);
    return !dictionary.template_name.empty();
  }
  bool operator()(SearchListEntry&) const { return true; }

 private:
  std::string Get(const std::string& name) const {
    const auto found = std::ranges::find(stored_.settings, name, &StoredSetting::first);
    return found == stored_.settings.end() ? "" : found->second;
  }
  static DescriptorId DictionaryIn(const std::string& value) {
    if (const auto own = StoredSql::Name(value).Find(Reference::Kind::kRoutine)) return own->part;
    DescriptorId builtin = 0;
    std::from_chars(value.data(), value.data() + value.size(), builtin);
    return builtin;
  }

  const Routine& stored_;
  StoredOrder& order_;
};

}  // namespace

RoutineDescriptor PackDefinitions(const DefinitionDescriptor& all) {
  auto stored = WithHeadOf<RoutineDescriptor>(all);
  for (const auto& [oid, owner, details, stored_order] : all.definitions) {
    Routine& routine = stored.routines.emplace_back();
    routine.oid = oid;
    routine.owner = owner;
    std::visit(DefinitionPacker(&stored_order, &routine), details);
  }
  return stored;
}

std::optional<DefinitionDescriptor> UnpackDefinitions(const RoutineDescriptor& stored) {
  const std::optional<DefinitionClass> of = ClassOfDefinitionKey(stored.name);
  if (!of.has_value()) return std::nullopt;
  auto all = WithHeadOf<DefinitionDescriptor>(stored);
  for (const Routine& routine : stored.routines) {
    std::vector<SignatureType> types;
    types.reserve(routine.parameters.size());
    for (const Routine::Parameter& one : routine.parameters)
      types.push_back({one.type, one.row_of});
    if (of == DefinitionClass::kCast && types.size() != 2) return std::nullopt;
    CatalogDefinition definition{routine.oid, routine.owner, NewDefinition(*of, std::move(types))};
    if (!std::visit(DefinitionUnpacker(&routine, &definition.stored_order), definition.details))
      return std::nullopt;
    all.definitions.push_back(std::move(definition));
  }
  return all;
}

}  // namespace steno::sql

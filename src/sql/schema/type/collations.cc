// CREATE COLLATION.
#include "sql/binder/expr/collations.h"

#include <fmt/format.h>

#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/type/dropped_collations.h"
#include "sql/types/errors.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation_names.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

constexpr char kInvalidDefinition[] = "42P17";

// The options by their names, each once.
SqlResult<std::map<std::string, std::string>> OptionsOf(const std::vector<ast::Option>& options) {
  static constexpr std::string_view kKnown[] = {"locale",   "lc_collate",    "lc_ctype",
                                                "provider", "deterministic", "version"};
  std::map<std::string, std::string> out;
  for (const ast::Option& option : options) {
    if (option.name == "rules" || (option.name == "provider" && option.text == "builtin")) {
      return Unsupported(option.name == "rules" ? "a collation with rules" : "provider builtin")
          .At(option.position);
    }
    if (std::ranges::count(kKnown, option.name) == 0) {
      return errors::SyntaxError(
          fmt::format("collation attribute \"{}\" not recognized", option.name), option.position);
    }
    const bool none = option.value == ast::Option::Value::kNone;
    const std::string text = none && option.name == "deterministic" ? "true" : option.text;
    if (!out.emplace(option.name, text).second) {
      return errors::SyntaxError("conflicting or redundant options", option.position);
    }
  }
  if (out.contains("locale") && (out.contains("lc_collate") || out.contains("lc_ctype"))) {
    return errors::SyntaxError("conflicting or redundant options", options.back().position)
        .WithDetail("LOCALE cannot be specified together with LC_COLLATE or LC_CTYPE.");
  }
  return out;
}

SqlResult<bool> ReadBool(const std::string& text) {
  const std::string lower = absl::AsciiStrToLower(text);
  if (lower == "true" || lower == "on" || lower == "1") return true;
  if (lower == "false" || lower == "off" || lower == "0") return false;
  return errors::SyntaxError("deterministic requires a Boolean value", 0);
}

// There are no locales of the operating system but those that compare bytes.
SqlResult<Collation> LibcRules(const std::string& locale) {
  if (locale == "C" || locale == "POSIX") return kCCollation;
  if (absl::EqualsIgnoreCase(locale, "C.UTF-8") || absl::EqualsIgnoreCase(locale, "C.utf8")) {
    return Collation::kDefault;
  }
  return errors::InvalidParameterValue(fmt::format("could not create locale \"{}\"", locale))
      .WithHint("Languages are known to provider = icu.");
}

SqlStatus Define(const std::vector<ast::Option>& written, CollationDescriptor* collation) {
  ASSIGN_OR_RETURN(auto options, OptionsOf(written));
  const std::string provider = absl::AsciiStrToLower(
      options.contains("provider") ? options["provider"] : std::string("libc"));
  if (provider != "icu" && provider != "libc") {
    return errors::Make(kInvalidDefinition,
                        fmt::format("unrecognized collation provider: {}", provider));
  }
  const bool icu = provider == "icu";
  collation->provider = icu ? 'i' : 'c';
  if (options.contains("deterministic")) {
    ASSIGN_OR_RETURN(collation->deterministic, ReadBool(options["deterministic"]));
  }
  const char* const name = icu || options.contains("locale") ? "locale" : "lc_collate";
  if (!options.contains(name)) {
    return errors::Make(kInvalidDefinition,
                        fmt::format("parameter \"{}\" must be specified", name));
  }
  collation->locale = options[name];
  if (!icu && !options.contains("locale") && options["lc_ctype"] != collation->locale) {
    return errors::FeatureNotSupported("LC_COLLATE and LC_CTYPE that differ are not supported");
  }
  if (!icu && !collation->deterministic) {
    return errors::FeatureNotSupported(
        "nondeterministic collations not supported with this provider");
  }
  ASSIGN_OR_RETURN(const Collation rules,
                   icu ? IcuCollation(collation->locale, collation->deterministic)
                       : LibcRules(collation->locale));
  collation->rules = rules;
  collation->rules_version = CollationVersion(rules);
  return {};
}

// CREATE COLLATION .. FROM.
SqlStatus CopyOf(const ast::Names& from, CatalogView* view, CollationDescriptor* collation) {
  ASSIGN_OR_RETURN(const FoundCollation found, FindCollation(from, view));
  if (found.oid == kDefaultCollationOid) {
    return errors::Make(kInvalidDefinition, "collation \"default\" cannot be copied");
  }
  if (const NamedCollation* const known = FindNamedCollation(found.oid)) {
    collation->provider = known->provider;
    collation->locale = known->locale;
  } else {
    ASSIGN_OR_RETURN(const Relation source, view->FindRelation(found.oid));
    const CollationPtr own = AsCollation(source);
    collation->provider = own->provider;
    collation->locale = own->locale;
  }
  collation->deterministic = IsDeterministic(found.rules);
  collation->rules = found.rules;
  collation->rules_version = CollationVersion(found.rules);
  return {};
}

}  // namespace

SqlStatus SetCollation(const ast::Names& collation, ColumnDescriptor* column,
                       const SchemaContext& context) {
  column->collation = 0;
  if (collation.empty()) {
    // The type may be that of a domain.
    const bool is_c = CollationOf(column->type.id) == kCCollation;
    return is_c ? SetCollation({"pg_catalog", "C"}, column, context) : SqlStatus();
  }
  if (!IsCollatable(column->type.id) && !IsStringType(column->type.id) &&
      column->type.id != kCitextType) {
    return errors::DatatypeMismatch("collations are not supported by type " +
                                    FormatType(column->type.id));
  }
  ASSIGN_OR_RETURN(const FoundCollation found, FindCollation(collation, context.view));
  if (found.oid != kDefaultCollationOid) column->collation = found.oid;
  const Collation rules = RulesOfKeys(found.rules);
  if (IsCollatable(column->type.id)) {
    column->type.id = WithCollation(column->type.id, rules);
  } else if (rules != RulesOfValues(column->type.id)) {
    return Unsupported("a column of type " + FormatType(column->type.id) + " with a collation");
  }
  return {};
}

Task<SqlStatus> CheckRulesKeepName(std::set<Collation> dropped, std::string what,
                                   ast::DropBehavior behavior, SchemaContext* context) {
  dropped.erase(Collation::kDefault);
  if (dropped.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(context->txn));
  const DescriptorId database = context->scope.database_id;
  const auto is_unnamed = [&](const Type& type) {
    return dropped.contains(CollationOf(type.id)) &&
           CollationOidOf(*catalog, type.id, database) == kDefaultCollationOid;
  };
  const auto has_unnamed = [&](const auto& column) { return is_unnamed(column.type); };
  const auto refuse = [&](const std::string& user) {
    if (behavior == ast::DropBehavior::kCascade) {
      return Unsupported(fmt::format("dropping \"{}\" together with its collation", user))
          .WithHint("Drop or alter it first.");
    }
    return errors::Make("2BP01", fmt::format("cannot drop {} because other objects depend on it",
                                             what.empty() ? "collation" : what))
        .WithDetail(fmt::format("\"{}\" depends on the collation", user));
  };
  for (const TablePtr& table : catalog->tables) {
    if (table->database_id == database && std::ranges::any_of(table->columns, has_unnamed))
      co_return refuse(table->name);
  }
  for (const TypePtr& type : catalog->types) {
    if (type->database_id != database) continue;
    if (is_unnamed(type->base) || std::ranges::any_of(type->fields, has_unnamed))
      co_return refuse(type->name);
  }
  co_return SqlStatus();
}

Task<SqlResult<std::string>> CreateCollation(const ast::CreateCollationStatement* create,
                                             SchemaContext* context) {
  const std::string tag = "CREATE COLLATION";
  CollationDescriptor collation;
  std::function<SqlStatus()> define = [&] {
    return create->from.empty() ? Define(create->options, &collation)
                                : CopyOf(create->from, context->view, &collation);
  };
  SqlStatus defined = co_await BindNames(std::move(define), context);
  CO_RETURN_IF_ERROR(defined);
  CO_ASSIGN_OR_RETURN(collation.schema_id, co_await SchemaToCreateIn(create->name, context));
  SqlStatus free =
      co_await CheckNameIsFree(collation.schema_id, CollationKey(create->name.name), context);
  if (!free.has_value()) {
    CO_RETURN_IF_ERROR(SkipOrFail(std::move(free).error(), create->if_not_exists, context));
    co_return tag;
  }
  collation.database_id = context->scope.database_id;
  collation.owner = context->scope.user;
  collation.name = CollationKey(create->name.name);
  // Markers name it as they name a type, so its id must be one that a type could have.
  CO_ASSIGN_OR_RETURN(const DescriptorId first,
                      co_await AllocateDescriptorIds(context->db, kOwnTypeStep));
  collation.id = (first + kOwnTypeStep - 1) / kOwnTypeStep * kOwnTypeStep;
  const Relation created = std::make_shared<const CollationDescriptor>(std::move(collation));
  PutNamespaceEntry(context->txn, SchemaOf(created), NameOf(created), NamespaceEntryOf(created));
  PutChanged(created, context);
  co_return tag;
}

}  // namespace steno::sql

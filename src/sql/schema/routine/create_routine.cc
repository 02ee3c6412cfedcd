// CREATE FUNCTION and CREATE PROCEDURE.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "sql/binder/routine/check_routine.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/access/languages.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/plpgsql/parser.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/event/ddl_effects.h"
#include "sql/schema/routine/aggregate.h"
#include "sql/schema/routine/members.h"
#include "sql/schema/routine/routine_body.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/scoped_view.h"
#include "sql/types/added_types.h"
#include "sql/types/coercion.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

using Mode = ast::RoutineParameter::Mode;

SqlError Wrong(std::string message) {
  return errors::Make("42P13", std::move(message));
}

// The type of a parameter, or the relation whose rows it has.
struct RoutineTypeFound {
  Type type;
  DescriptorId row_of = 0;
};

SqlResult<RoutineTypeFound> TypeOf(const ast::RoutineType& written, CatalogView* view) {
  const ast::Names& names = written.type.names;
  if (written.of_column) {
    const std::string schema = names.size() > 2 ? names[names.size() - 3] : "";
    ASSIGN_OR_RETURN(const Relation relation,
                     view->FindRelation("", schema, names[names.size() - 2]));
    for (const RoutineField& field : FieldsOf(relation)) {
      if (field.name == names.back())
        return RoutineTypeFound{Type{Uncollated(field.type.id)}, field.domain};
    }
    return errors::UndefinedColumnOfRelation(names.back(), NameOf(relation));
  }
  TypePtr domain;
  const SqlResult<Type> type = BindType(written.type, view, &domain, RowTypes::kInArrays);
  if (type.has_value()) {
    return RoutineTypeFound{Type{Uncollated(type->id)}, domain == nullptr ? 0 : domain->id};
  }
  const bool plain = written.type.array_bounds.empty() && written.type.modifiers.empty() &&
                     type.error().sqlstate == sqlstate::kUndefinedObject;
  if (!plain) return type.error();
  const std::string schema = names.size() > 1 ? names[names.size() - 2] : "";
  const SqlResult<Relation> relation = view->FindRelation("", schema, names.back());
  if (!relation.has_value()) {
    return IsNeedsLoading(relation.error()) ? relation.error() : type.error();
  }
  if (AsSequence(*relation) != nullptr) return type.error();
  return RoutineTypeFound{Type{TypeId::kRecord}, IdOf(*relation)};
}

char LetterOf(Mode mode) {
  constexpr char kLetters[] = {'i', 'o', 'b', 'v', 't'};
  return kLetters[static_cast<size_t>(mode)];
}

class Definer {
 public:
  Definer(const ast::CreateRoutineStatement& create, SchemaContext* context, Routine* routine)
      : create_(create), context_(*context), out_(*routine) {}

  SqlStatus Run() {
    out_ = Routine();
    out_.procedure = create_.procedure;
    out_.owner = context_.scope.user;
    if (create_.aggregate) return Aggregate();
    RETURN_IF_ERROR(Options());
    RETURN_IF_ERROR(Parameters());
    RETURN_IF_ERROR(Result());
    RETURN_IF_ERROR(CheckResultsDecided());
    return Body();
  }

  // After Run: the error for a function that the body calls, which may be this one.
  const SqlStatus& missing_function() const { return missing_function_; }

 private:
  SqlStatus Aggregate() {
    RETURN_IF_ERROR(Parameters());
    if (!create_.result.has_value()) return Wrong("aggregate stype must be specified");
    ASSIGN_OR_RETURN(const RoutineTypeFound state, TypeOf(*create_.result, context_.view));
    if (state.row_of != 0) {
      return errors::FeatureNotSupported(
          "a domain or the row type of a table cannot be the state of an aggregate");
    }
    return DefineAggregate(create_.options, state.type, context_, &out_);
  }

  SqlStatus Options() {
    std::string language = create_.body.empty() ? "" : "sql";
    for (const ast::Option& option : create_.options) {
      if (option.name == "language") {
        language = option.text;
        continue;
      }
      RETURN_IF_ERROR(SetRoutineOption(option, &out_, context_));
    }
    if (language.empty()) return Wrong("no language specified");
    out_.plpgsql = language == "plpgsql";
    if (out_.plpgsql || language == "sql") return {};
    if (language == "c" || language == "internal") {
      return errors::FeatureNotSupported("functions in " + language + " are not supported");
    }
    return errors::Make(sqlstate::kUndefinedObject, "language \"" + language + "\" does not exist");
  }

  SqlStatus Parameters() {
    std::set<std::pair<bool, std::string>> names;
    bool has_default = false;
    for (const ast::RoutineParameter& written : create_.parameters) {
      Routine::Parameter& parameter = out_.parameters.emplace_back();
      parameter.name = written.name;
      parameter.mode = LetterOf(written.mode);
      ASSIGN_OR_RETURN(const RoutineTypeFound found, TypeOf(written.type, context_.view));
      parameter.type = found.type;
      parameter.row_of = found.row_of;
      const bool input = IsInput(out_, parameter);
      // In SQL, an input and an output may share a name.
      const bool taken = ((input || out_.plpgsql) && !names.emplace(true, written.name).second) ||
                         (IsOutput(parameter) && !names.emplace(false, written.name).second);
      if (taken && !written.name.empty()) {
        return Wrong("parameter name \"" + written.name + "\" used more than once");
      }
      if (parameter.mode == 'v' && ElementOf(found.type.id) == TypeId::kInvalid &&
          found.type.id != TypeId::kAnyArray && found.type.id != TypeId::kAnyCompatibleArray) {
        return Wrong("VARIADIC parameter must be an array");
      }
      if (written.value == nullptr) {
        if (has_default && input && parameter.mode != 'v') {
          return Wrong("input parameters after one with a default value must also have defaults");
        }
        continue;
      }
      if (!input) return Wrong("only input parameters can have default values");
      has_default = true;
      ColumnDescriptor column;
      column.name = written.name;
      column.type = parameter.type;
      RETURN_IF_ERROR(BindDefault(*written.value, column, *context_.eval->settings, context_.view,
                                  &parameter.default_expr));
    }
    return {};
  }

  SqlStatus Result() {
    std::vector<const Routine::Parameter*> outputs;
    bool table = false;
    for (const Routine::Parameter& parameter : out_.parameters) {
      if (!IsOutput(parameter)) continue;
      outputs.push_back(&parameter);
      table = table || parameter.mode == 't';
    }
    out_.returns_set = table || (create_.result.has_value() && create_.result->set);
    if (!outputs.empty()) {
      const bool one = outputs.size() == 1;
      out_.result = one ? outputs[0]->type : Type{TypeId::kRecord};
      out_.result_row_of = one ? outputs[0]->row_of : 0;
      if (!create_.result.has_value()) return {};
      ASSIGN_OR_RETURN(const RoutineTypeFound stated, TypeOf(*create_.result, context_.view));
      if (stated.type.id == out_.result.id) return {};
      return Wrong(fmt::format("function result type must be {} because of OUT parameters",
                               FormatType(out_.result.id)));
    }
    if (!create_.result.has_value()) {
      out_.result = Type{TypeId::kVoid};
      return out_.procedure ? SqlStatus() : Wrong("function result type must be specified");
    }
    ASSIGN_OR_RETURN(const RoutineTypeFound stated, TypeOf(*create_.result, context_.view));
    out_.result = stated.type;
    out_.result_row_of = stated.row_of;
    return {};
  }

  SqlStatus CheckResultsDecided() const {
    std::vector<TypeId> inputs;
    std::vector<TypeId> results = {out_.result.id};
    for (const Routine::Parameter& parameter : out_.parameters) {
      (IsInput(out_, parameter) ? inputs : results).push_back(parameter.type.id);
    }
    for (const TypeId result : results) {
      if (FollowsFrom(result, inputs)) continue;
      return Wrong("cannot determine result data type")
          .WithDetail(fmt::format("No input decides a result of type {}.", FormatType(result)));
    }
    return {};
  }

  // Replaces the source with its tree.
  SqlStatus BindBody() {
    SqlResult<StoredSql> tree =
        DefineStandardBody(out_, IsReturnBody(create_.body), create_.name.name,
                           *context_.eval->settings, context_.view);
    // Other sessions reuse the ids of temporary objects.
    if (tree.has_value() && !context_.host->creates_temporary() &&
        std::ranges::any_of(WithUses(*tree).uses, IsTemporary, &StoredQuery::Use::relation)) {
      tree = errors::FeatureNotSupported(
          "the standard body of a permanent function cannot use a temporary object");
    }
    if (tree.has_value()) {
      out_.body = *std::move(tree);
      out_.source.clear();
      return {};
    }
    SqlError error = std::move(tree).error().At(0);
    if (IsNeedsLoading(error) || error.sqlstate == sqlstate::kObjectNotInPrerequisiteState)
      return error;
    // A restore must accept what a backup has.
    if (!context_.scope.run_as_owner)
      return std::move(error).WithHint("Write the body as a string.");
    context_.notice("WARNING",
                    std::move(error).WithHint(
                        "The body is kept as a string, whose names are resolved at each call."));
    return {};
  }

  SqlStatus Body() {
    if (!create_.source.has_value() && create_.body.empty())
      return Wrong("no function body specified");
    if (create_.source.has_value() && !create_.body.empty()) {
      return Wrong("duplicate function body specified");
    }
    RETURN_IF_ERROR(CheckNoMarker(create_.body));
    const bool is_standard = !create_.body.empty();
    out_.source = is_standard ? StatementsOfBody(create_.body) : *create_.source;
    if (out_.plpgsql && is_standard) {
      return Wrong("inline SQL function body only valid for language SQL");
    }
    const bool of_event = out_.result.id == kEventTriggerType;
    if (!out_.plpgsql && (out_.result.id == TypeId::kTrigger || of_event)) {
      return Wrong("SQL functions cannot return type " + FormatType(out_.result.id));
    }
    if (of_event && !out_.parameters.empty())
      return Wrong("event trigger functions cannot have declared arguments");
    // Dumps make functions before the tables that these use.
    const auto checks = context_.eval->session->setting("check_function_bodies");
    if (checks == "off" && !is_standard) return {};
    if (!out_.plpgsql) {
      SqlStatus checked =
          CheckSqlBody(out_, create_.name.name, *context_.eval->settings, context_.view);
      if (!checked.has_value()) {
        if (IsNeedsLoading(checked.error())) return checked;
        // A dump creates the INSTEAD OF triggers of a view after the bodies that write it.
        if (is_standard && checked.error().sqlstate == sqlstate::kObjectNotInPrerequisiteState)
          return BindBody();
        if (is_standard || checked.error().sqlstate != sqlstate::kUndefinedFunction)
          return Placed(std::move(checked).error());
        missing_function_ = Placed(std::move(checked).error());
        return {};
      }
      if (!is_standard) return {};
      return BindBody();
    }
    const auto parsed = plpgsql::Parse(out_.source, SignatureOfBody(out_, create_.name.name));
    if (!parsed.has_value()) return Placed(parsed.error());
    SqlStatus checked = plpgsql::CheckSql(*parsed);
    return checked.has_value() ? checked : Placed(std::move(checked).error());
  }

  // The error in the body, with its place in the statement.
  SqlError Placed(SqlError error) const {
    const bool placed = error.position > 0 && create_.source_position > 0;
    error.position = placed ? error.position + create_.source_position - 1 : 0;
    return error;
  }

  const ast::CreateRoutineStatement& create_;
  SchemaContext& context_;
  SqlStatus missing_function_;
  Routine& out_;
};

bool SameInputs(const Routine& a, const Routine& b) {
  const auto inputs = [](const Routine& routine) {
    std::vector<std::pair<TypeId, DescriptorId>> types;
    for (const Routine::Parameter& parameter : routine.parameters) {
      if (IsInput(routine, parameter)) types.emplace_back(parameter.type.id, parameter.row_of);
    }
    return types;
  };
  return inputs(a) == inputs(b);
}

SqlStatus CheckReplacement(const RoutineDescriptor& all, const Routine& before,
                           const Routine& now) {
  const std::string hint =
      fmt::format("Use DROP {} {} first.", before.procedure ? "PROCEDURE" : "FUNCTION",
                  SignatureOf(all, before));
  if (before.aggregate.has_value() != now.aggregate.has_value()) {
    return errors::Make(sqlstate::kWrongObjectType, "cannot change routine kind");
  }
  if (before.procedure != now.procedure) {
    return errors::WrongObjectType(std::string(RoutineName(all)),
                                   now.procedure ? "a procedure" : "a function");
  }
  if (before.result.id != now.result.id || before.result_row_of != now.result_row_of ||
      before.returns_set != now.returns_set) {
    return Wrong("cannot change return type of existing function").WithHint(hint);
  }
  for (size_t i = 0; i < std::min(before.parameters.size(), now.parameters.size()); ++i) {
    // What is stored leaves such arguments out.
    if (!before.parameters[i].default_expr.empty() && now.parameters[i].default_expr.empty()) {
      return Wrong("cannot remove parameter defaults from existing function").WithHint(hint);
    }
    const std::string& name = before.parameters[i].name;
    if (name.empty() || name == now.parameters[i].name || !IsInput(before, before.parameters[i])) {
      continue;
    }
    return Wrong("cannot change name of input parameter \"" + name + "\"").WithHint(hint);
  }
  return {};
}

// Views, defaults and indexes have stored the types and positions of the columns that they read.
Task<SqlStatus> CheckOutputsStay(const RoutineDescriptor* all, const Routine* before,
                                 const Routine* now, SchemaContext* context) {
  const auto outputs_of = [](const Routine& routine) {
    std::vector<std::tuple<std::string, TypeId, DescriptorId>> outputs;
    for (const Routine::Parameter& one : routine.parameters) {
      if (IsOutput(one)) outputs.emplace_back(one.name, one.type.id, one.row_of);
    }
    return outputs;
  };
  const auto old_outputs = outputs_of(*before);
  const auto new_outputs = outputs_of(*now);
  if (old_outputs.size() < 2 ||
      std::ranges::mismatch(old_outputs, new_outputs).in1 == old_outputs.end()) {
    co_return SqlStatus();
  }
  CO_ASSIGN_OR_RETURN(const auto users, co_await DependentsOf(context->txn, all->id));
  if (std::ranges::count(users, before->oid, &DependencyEntry::object_part) == 0) {
    co_return SqlStatus();
  }
  co_return Wrong("cannot change return type of existing function")
      .WithDetail("Other objects depend on its output parameters.")
      .WithHint(fmt::format("Use DROP FUNCTION {} first.", SignatureOf(*all, *before)));
}

// What others may do with it by the owner's default privileges.
Task<SqlStatus> PutAccess(DescriptorId id, const Routine* routine, DescriptorId schema,
                          SchemaContext* context) {
  if (IsTemporary(id)) co_return SqlStatus();  // nobody else sees it
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  std::optional<Acl> acl = roles->AclOfNew(routine->owner, schema, ObjectClass::kFunction);
  if (!acl.has_value()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(context->txn, id));
  access.columns[routine->oid] = *std::move(acl);
  PutRelationAccess(context->txn, id, access);
  co_return SqlStatus();
}

}  // namespace

AskedTypes AskedTypesOf(const Routine& routine) {
  AskedTypes types;
  // Rows of relations are everybody's; what else has a `row_of` is a domain.
  const auto add = [&](const Type& type, DescriptorId row_of) {
    AddAskedType(type, type.id == TypeId::kRecord ? 0 : row_of, &types);
  };
  for (const Routine::Parameter& parameter : routine.parameters) {
    add(parameter.type, parameter.row_of);
  }
  add(routine.result, routine.result_row_of);
  return types;
}

Task<SqlResult<std::string>> CreateRoutine(const ast::CreateRoutineStatement* create,
                                           SchemaContext* context) {
  if (!create->aggregate)
    CO_RETURN_IF_ERROR(co_await CheckMaySetOptions(&create->options, context));
  for (const ast::Option& option : create->options) {
    if (option.name != "language" || (option.text != "c" && option.text != "internal")) continue;
    CO_RETURN_IF_ERROR(
        co_await CheckIsSuperuser("permission denied for language " + option.text, context));
  }
  const std::string tag = SchemaStatementTag(*create);
  Routine routine;
  SqlStatus calls;
  const std::function<SqlStatus()> define = [&]() -> SqlStatus {
    routine = Routine();
    Definer definer(*create, context, &routine);
    RETURN_IF_ERROR(definer.Run());
    calls = definer.missing_function();
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(define, context));
  SqlStatus allowed = co_await CheckMayUse(AskedTypesOf(routine), context);
  CO_RETURN_IF_ERROR(allowed);
  allowed =
      co_await CheckMayUseLanguage(routine.plpgsql ? kPlpgsqlLanguage : kSqlLanguage, context);
  CO_RETURN_IF_ERROR(allowed);
  CO_ASSIGN_OR_RETURN(const DescriptorId schema, co_await SchemaToCreateIn(create->name, context));
  CO_ASSIGN_OR_RETURN(RoutineDescriptor all, co_await OpenHolder<RoutineDescriptor>(
                                                 schema, RoutineKey(create->name.name), context));
  const auto before = std::ranges::find_if(
      all.routines, [&](const Routine& other) { return SameInputs(other, routine); });
  if (before == all.routines.end()) {
    CO_ASSIGN_OR_RETURN(routine.oid, co_await AllocateDescriptorIds(context->db, 1));
    SqlStatus given = co_await PutAccess(all.id, &routine, schema, context);
    CO_RETURN_IF_ERROR(given);
    NoteObjects({ObjectOfRoutine(all, routine)}, /*dropped=*/false, context);
    all.routines.push_back(std::move(routine));
  } else {
    if (!create->or_replace) {
      co_return errors::Make("42723", fmt::format("function \"{}\" already exists with same "
                                                  "argument types",
                                                  create->name.name));
    }
    CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
    if (!InheritsInDatabase(*roles, context->scope.database_id, context->scope.user,
                            before->owner)) {
      co_return errors::InsufficientPrivilege("must be owner of function " + create->name.name);
    }
    CO_RETURN_IF_ERROR(CheckReplacement(all, *before, routine));
    CO_RETURN_IF_ERROR(co_await CheckOutputsStay(&all, &*before, &routine, context));
    routine.oid = before->oid;
    routine.owner = before->owner;
    NoteObjects({ObjectOfRoutine(all, routine)}, /*dropped=*/false, context);
    *before = std::move(routine);
  }
  PutChanged(std::make_shared<const RoutineDescriptor>(std::move(all)), context);
  if (calls.has_value()) co_return tag;
  // Checks the body again, now that it can find its own function.
  const ScopedView with_itself(context);
  SqlStatus checked = co_await BindNames(define, context);
  CO_RETURN_IF_ERROR(checked);
  CO_RETURN_IF_ERROR(calls);
  co_return tag;
}

}  // namespace steno::sql

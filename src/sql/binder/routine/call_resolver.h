// CallResolver: which function a call means. Functions, aggregates, window functions and casts,
// built in or not, are one list of candidates in the order of the search path. Internal to the
// module.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sql/binder/expr_binder.h"

namespace steno::sql {

struct CallCandidate {
  enum class Form : uint8_t { kFunction, kAggregate, kCast };

  std::vector<TypeId> types = {};          // that the arguments are to have
  std::vector<DescriptorId> domains = {};  // of the parameters for them, each 0 if it has none
  size_t rank = 0;                         // of its schema: see SchemaEntry::rank

  // For a routine that has a descriptor.
  RoutinePtr all = nullptr;
  const Routine* routine = nullptr;
  std::vector<const Routine::Parameter*> inputs = {};
  std::vector<size_t> places = {};  // of the arguments, in `inputs`
  bool expands = false;             // the last arguments are elements of the last parameter's array
  int row_distance = 0;             // see AddRowDistances
  int domain_distance = 0;          // see AddStoredDomainDistances

  // For the others.
  Form form = Form::kFunction;
  std::string_view extension = {};
  ClusterFormat added_in = ClusterFormat::kFirst;
};
std::vector<std::span<const TypeId>> ParameterListsOf(const std::vector<CallCandidate>& all);

struct ChosenRoutine {
  CallCandidate candidate;
  std::vector<TypeId> arguments;  // their types, as they were matched
};

// Returns the routines with a descriptor that have the call's name and take `count` arguments.
SqlResult<std::vector<CallCandidate>> RoutinesFitting(const RoutineCallText& call, size_t count,
                                                      CatalogView* view);

// A type's name with one argument is a cast, unless it is also a function, which literals without a
// type never mean.
std::optional<TypeId> TypeOfCastCall(const std::string& name, const ExprList& args);

// The signature with the names that the call gives its arguments. `known`: what the call means by a
// number; else null.
std::string SignatureOfCall(const RoutineCallText& call, const ExprList& args,
                            const RoutineDescriptor* known = nullptr);

class CallResolver {
 public:
  // REQUIRES: `context` has a view. All arguments must outlive this object.
  CallResolver(BindContext* context, const ExprBinder* binder, const RoutineCallText* call,
               const ExprList* args);

  // Whether the call may mean the constructor of a user-defined range type. That is preferred to
  // the functions that overload it, unless one of them has exactly the arguments' types.
  SqlResult<bool> MayMeanConstructor();
  // Returns nullopt if the call means no routine with a descriptor; the caller then binds the
  // built-in function, or reports that there is none. 42883, 42725. To be called once.
  SqlResult<std::optional<ChosenRoutine>> Choose();

 private:
  // Whether a built-in function wins whatever the catalog has. Each name that is looked up in vain
  // adds a guard to the plan, so most calls must end here.
  bool IsSettled() const;
  // Sets `routines_`, once.
  SqlStatus FindRoutines();
  void AddBuiltIns();
  // Sets the ranks of the members of extensions, and removes those that are out of reach.
  SqlStatus PlaceExtensions();
  SqlStatus AddDistances();

  BindContext& context_;
  const ExprBinder& binder_;
  const RoutineCallText& call_;
  const ExprList& args_;
  const std::string_view schema_;
  std::vector<TypeId> types_;
  std::vector<DescriptorId> domains_;  // of the arguments; all 0 in stored text
  bool has_built_in_name_ = false;
  std::vector<CallCandidate> built_ins_;
  bool has_searched_ = false;
  std::vector<RoutinePtr> named_;  // also those that do not fit
  std::vector<CallCandidate> routines_;
};

}  // namespace steno::sql

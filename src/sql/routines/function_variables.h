// FunctionVariables: the variables of a function as the statements in it see them: each that a
// statement names is one of its parameters. Thread-compatible.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sql/plpgsql/frame.h"
#include "sql/session/plans/prepared_statement.h"

namespace steno::sql {

// Rows that a trigger has changed, under the names that REFERENCING gives them.
struct TransitionTable {
  plpgsql::ShapePtr shape;
  Datum number;  // for RoutineHost::FindTransitionRows
};
using TransitionTables = std::map<std::string, TransitionTable>;

// The variable that is all of the expression; -1: it is more.
int OnlyVariable(const plpgsql::Function& function, const plpgsql::Sql& sql);

// Belongs to one statement. Plans that were made with it hold as long as Holds() says so.
class FunctionVariables final : public StatementVariables {
 public:
  // `function` outlives it.
  FunctionVariables(const plpgsql::Function* function, int scope, Conflict conflict)
      : function_(*function), scope_(scope), conflict_(conflict) {}

  // The call that the statement belongs to from now on; gives the one before.
  const plpgsql::Frame* Use(const plpgsql::Frame* frame) { return std::exchange(frame_, frame); }
  // The same for the transition tables that it sees.
  const TransitionTables* Show(const TransitionTables* tables) {
    return std::exchange(tables_, tables);
  }
  // Whether the variables have the types still that they had when the statement was bound.
  bool Holds() const;
  // Returns the values that the statement reads, and the rows that it reads as a whole.
  std::vector<plpgsql::Value> Inputs() const;
  // If `sql`, which is bound as `e`, assigns `a || element` or array_append(a, element) to `a`,
  // returns the slot of `a` for plpgsql::AppendElement. Otherwise null.
  plpgsql::Slot* ArrayAppendedTo(const plpgsql::Sql& sql, const Expr& e, plpgsql::Frame* frame,
                                 const FormatSettings& settings) const;

  std::vector<Datum> Values() const override;
  std::vector<Type> Types() const override;
  bool IsAmong(size_t index, const std::set<int>& numbers,
               const std::set<std::string>& names) const override;
  void Begin() override;
  SqlResult<ExprPtr> Find(const ast::Names& names) override;
  SqlResult<ExprPtr> FindParameter(int number) override;
  std::optional<Rows> FindRows(const std::string& name) override;
  Conflict conflict() const override { return conflict_; }

 private:
  static constexpr int kRowIsNull = -2;
  struct Parameter {
    int variable = 0;
    int field = -1;  // of a row, or kRowIsNull for the Boolean that says so
    Type type;
    std::string table;  // not empty: the rows of a transition table
  };
  const plpgsql::Slot& SlotOf(int variable) const {
    return frame_->slots[static_cast<size_t>(variable)];
  }
  ExprPtr Use(Parameter parameter);
  ExprPtr Whole(int variable);
  SqlResult<ExprPtr> Field(int variable, const std::string& name);

  const plpgsql::Function& function_;
  const int scope_;
  const Conflict conflict_;
  const plpgsql::Frame* frame_ = nullptr;
  const TransitionTables* tables_ = nullptr;
  std::vector<Parameter> parameters_;
  std::vector<std::pair<int, plpgsql::ShapePtr>> shapes_;  // of rows, as they were found
  // Of whole rows. A polymorphic argument can have another type with the same fields.
  std::vector<std::pair<int, Type>> row_types_;
};

// What the statement of an EXECUTE sees: its USING values, and a trigger's transition tables.
class DynamicVariables final : public StatementVariables {
 public:
  // Both outlive it. `tables` may be null.
  DynamicVariables(const std::vector<plpgsql::Value>* values, const TransitionTables* tables)
      : values_(values), tables_(tables) {}

  // Whether there is more than a statement's declared parameters can tell.
  bool is_needed() const;

  std::vector<Datum> Values() const override;
  std::vector<Type> Types() const override;
  bool IsAmong(size_t index, const std::set<int>& numbers,
               const std::set<std::string>& names) const override;
  SqlResult<ExprPtr> Find(const ast::Names& /*names*/) override { return ExprPtr(); }
  // Returns rows, with their fields. Other values are ordinary parameters.
  SqlResult<ExprPtr> FindParameter(int number) override;
  std::optional<Rows> FindRows(const std::string& name) override;

 private:
  const std::vector<plpgsql::Value>* const values_;
  const TransitionTables* const tables_;
};

}  // namespace steno::sql

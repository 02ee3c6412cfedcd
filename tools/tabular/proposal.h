// The table that a file's rows suggest, or how they fit into one that is there.
//
// A column gets the narrowest type that all of its values can be read as without loss. If most can,
// but not all, it is text, unless the user has asked to set invalid rows aside. Which of two ways
// its dates and numbers are to be read, other columns may tell; if nothing does, it is a question.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sql/types/type.h"
#include "tabular/column_facts.h"
#include "tabular/moment.h"
#include "tabular/question.h"
#include "tabular/survey.h"

namespace steno::tabular {

struct Column {
  size_t field = 0;    // in the rows
  std::string name;    // in the table
  std::string called;  // in the file
  sql::Type type = {sql::TypeId::kText};
  char decimal = '.';
  DateOrder dates = DateOrder::kDayFirst;
  std::string unit;         // beside each number
  std::string common_unit;  // below the name, for all of them
  std::vector<std::string> enum_labels = {};
};

// Whether its values are read as numbers, and as dates and times; all others go as they are.
bool HoldsNumbers(const Column& column);
bool HoldsMoments(const Column& column);
bool HoldsText(const Column& column);

struct Proposal {
  std::string table;
  std::vector<Column> columns;
  std::vector<std::string> key;
  std::vector<Question> questions;        // to be answered first
  std::vector<std::string> remarks = {};  // why columns are text although most values are not
};

// What the user has said, and need not be found.
struct ProposalOptions {
  std::optional<char> decimal;
  std::optional<DateOrder> dates;
  std::vector<std::string> text;                // columns that are text, whatever they look like
  std::optional<std::vector<std::string>> key;  // empty: none
  bool skips_errors = false;  // the type of most values wins, and the other rows are invalid
};

// Fills in all but the name of the table. The error, or empty.
std::string ProposeTable(const Survey& survey, const ProposalOptions& options, Proposal* proposal);

// A column of a table that exists.
struct ExistingColumn {
  std::string name;
  sql::Type type;  // for a domain, its base type
  std::vector<std::string> enum_labels = {};
};
// Matches columns by name, or by place where the file has no names. The error, or empty.
std::string FitIntoTable(const Survey& survey, const ProposalOptions& options,
                         const std::vector<ExistingColumn>& existing, Proposal* proposal);

// CREATE TABLE, and comments for units.
std::string CreateStatements(const Proposal& proposal);

}  // namespace steno::tabular

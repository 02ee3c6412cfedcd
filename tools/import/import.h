// steno import: makes a table of a file as people save them, and loads it.
//
//   file ─► tabular::Source ─► Survey ─► Proposal ─► CREATE TABLE ─► COPY      (one transaction)
//                  └── questions ──┴── to the terminal, or back as an error ──► flags
//
// Either all rows are loaded or none, unless those that are refused have a file to go to.
#pragma once

#include <optional>
#include <string>

#include "shell/connection.h"
#include "tabular/proposal.h"
#include "tabular/question.h"
#include "tabular/source.h"

namespace steno::import {

struct ImportOptions {
  shell::ConnectionOptions connection;
  std::string file;         // "-": standard input
  std::string table;        // empty: as the file
  bool append = false;      // to a table that is there
  bool dry_run = false;     // prints what would be done
  std::string skip_errors;  // the file for refused rows
  tabular::Margins margins;
  tabular::SourceOptions source;
  tabular::ProposalOptions proposal;
};

// Sets what a question's flag decides. False: it has no such value.
bool SetAnswer(const std::string& flag, const std::string& value, ImportOptions* options);

// The exit code: 0; 1 where nothing was loaded; 2 where a flag has to decide something first.
int RunImport(ImportOptions options);

}  // namespace steno::import

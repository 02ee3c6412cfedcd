// Publications and subscriptions. Part of ast.h; included through ast_statement.h.
#pragma once

#include "sql/parser/ast_statement.h"

namespace steno::sql::ast {

// TABLE name (columns) WHERE (filter).
struct PublicationTable {
  QualifiedName name;
  Names columns;
  ExprPtr filter;
};

// CREATE, ALTER and DROP PUBLICATION.
struct PublicationStatement final : StatementNode<StatementKind::kPublication> {
  enum class Op { kCreate, kAdd, kSet, kRemove, kSetOptions, kRename, kOwner, kDrop };
  Op op = Op::kCreate;
  Names names;  // several only for kDrop
  bool if_exists = false;
  bool all_tables = false;
  std::vector<PublicationTable> tables;
  Names schemas;  // an empty name is CURRENT_SCHEMA
  std::vector<Option> options;
  std::string to;  // kRename, kOwner
};

// CREATE, ALTER and DROP SUBSCRIPTION.
struct SubscriptionStatement final : StatementNode<StatementKind::kSubscription> {
  enum class Op {
    kCreate,
    kConnection,
    kSetPublications,
    kAddPublications,
    kDropPublications,
    kRefresh,
    kEnable,
    kDisable,
    kSetOptions,
    kSkip,
    kRename,
    kOwner,
    kDrop,
  };
  Op op = Op::kCreate;
  std::string name;
  bool if_exists = false;
  std::string connection;
  Names publications;
  std::vector<Option> options;
  std::string to;  // kRename, kOwner
};

}  // namespace steno::sql::ast

// User-defined operators, casts, and text search configurations and dictionaries: "definitions".
// A DefinitionDescriptor (descriptor.h) holds those of one class and name.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "sql/catalog/stored_order.h"
#include "sql/stored/stored_sql.h"
#include "sql/types/type.h"

namespace steno::sql {

enum class CastContext : uint8_t;  // types/cast.h
enum class WordKind : uint8_t;     // search/words.h

struct SignatureType {
  Type type;
  uint32_t declared = 0;  // its domain, or the relation of a record; 0: none
  friend bool operator==(const SignatureType&, const SignatureType&) = default;
};

struct OperatorDefinition {
  std::vector<SignatureType> operands;  // a prefix operator has one
  SignatureType result;
  StoredSql function;
  // These are for PostgreSQL's planner, and are only checked and shown. Empty: none.
  std::string commutator;
  std::string negator;
  std::string restrict_estimator;
  std::string join_estimator;
  bool merges = false;
  bool hashes = false;

  friend bool operator==(const OperatorDefinition&, const OperatorDefinition&) = default;
};

struct CastDefinition {
  // As pg_cast.castmethod.
  enum class Method : char { kFunction = 'f', kInOut = 'i', kBinary = 'b' };

  SignatureType source;
  SignatureType target;
  CastContext context = {};
  Method method = Method::kFunction;
  StoredSql function;  // empty for the other methods

  friend bool operator==(const CastDefinition&, const CastDefinition&) = default;
};

struct SearchConfigurationDefinition {
  struct Mapping {
    WordKind token_type;
    uint32_t dictionary = 0;  // its OID
    friend bool operator==(const Mapping&, const Mapping&) = default;
  };
  // By the name of the token type, and then in the order in which the dictionaries are tried.
  std::vector<Mapping> mappings;

  friend bool operator==(const SearchConfigurationDefinition&,
                         const SearchConfigurationDefinition&) = default;
};

struct SearchDictionaryDefinition {
  std::string template_name;
  NamedValues options;  // of the template

  friend bool operator==(const SearchDictionaryDefinition&,
                         const SearchDictionaryDefinition&) = default;
};

// Each database lists the OIDs of its configurations and dictionaries. Dropped ones may remain.
struct SearchListEntry {
  friend bool operator==(const SearchListEntry&, const SearchListEntry&) = default;
};

enum class DefinitionClass : uint8_t {
  kOperator,             // one descriptor for each name in a schema
  kCast,                 // one for the database
  kSearchConfiguration,  // one for each object, whose OID is its id
  kSearchDictionary,     // likewise
  kSearchList,           // one for the database
};

using DefinitionDetails =
    std::variant<OperatorDefinition, CastDefinition, SearchConfigurationDefinition,
                 SearchDictionaryDefinition, SearchListEntry>;

}  // namespace steno::sql

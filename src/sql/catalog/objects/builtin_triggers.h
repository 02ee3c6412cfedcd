// The trigger functions that PostgreSQL has built in. They are written in PL/pgSQL and have no
// stored descriptor: a trigger refers to one by PostgreSQL's OID.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

inline const std::vector<RoutinePtr>& BuiltinTriggers() {
  static const auto* const all = [] {
    auto* const list = new std::vector<RoutinePtr>();
    const auto add = [list](DescriptorId oid, std::string_view name, std::string source) {
      auto one = std::make_shared<RoutineDescriptor>();
      one->id = oid;
      one->name = RoutineKey(name);
      Routine& routine = one->routines.emplace_back();
      routine.oid = oid;
      routine.plpgsql = true;
      routine.result = Type{TypeId::kTrigger};
      routine.source = std::move(source);
      list->push_back(std::move(one));
    };
    const auto update_vector = [](const std::string& configuration) {
      return R"(DECLARE fields jsonb := to_jsonb(NEW); words tsvector := '';
        BEGIN
          IF TG_NARGS < 3 THEN
            RAISE internal_error USING MESSAGE = 'tsvector_update_trigger: arguments must be '
              || 'tsvector_field, ts_config, text_field1, ...)';
          END IF;
          FOR i IN 0 .. TG_NARGS - 1 LOOP
            IF i <> 1 AND NOT fields ? TG_ARGV[i] THEN
              RAISE undefined_column
                USING MESSAGE = format('column "%s" does not exist', TG_ARGV[i]);
            END IF;
            CONTINUE WHEN i < 2;
            words := words || to_tsvector(()" +
             configuration + R"()::regconfig, coalesce(fields ->> TG_ARGV[i], ''));
          END LOOP;
          RETURN jsonb_populate_record(NEW, jsonb_build_object(TG_ARGV[0], words::text));
        END)";
    };
    add(3752, "tsvector_update_trigger", update_vector("TG_ARGV[1]"));
    add(3753, "tsvector_update_trigger_column", update_vector("fields ->> TG_ARGV[1]"));
    add(1291, "suppress_redundant_updates_trigger",
        "BEGIN IF NEW::text = OLD::text THEN RETURN NULL; END IF; RETURN NEW; END");
    return list;
  }();
  return *all;
}

// Returns null if `id` is not that of a built-in function.
inline RoutinePtr BuiltinTrigger(DescriptorId id) {
  for (const RoutinePtr& one : BuiltinTriggers()) {
    if (one->id == id) return one;
  }
  return nullptr;
}

}  // namespace steno::sql

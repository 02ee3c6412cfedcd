// ActingRole: the only way to make a session act as another role than the one it has chosen.
//
// While it lives, Settings::user() returns that role, so plans, definitions and all other privilege
// checks follow it, as does "$user", and SET ROLE is refused.
//
//   SECURITY DEFINER function       the function's owner
//   action of a foreign key         the owner of the referencing table
//   deferred trigger                the role that has changed the row
//   cursor or suspended portal      the role that has opened it
//   REFRESH, index build or check   the table's owner, restricted
//
// Thread-compatible.
#pragma once

#include <cstddef>
#include <utility>

#include "sql/settings/settings.h"

namespace steno::sql {

class ActingRole {
 public:
  // `settings` outlives it.
  ActingRole(Settings* settings, Settings::Actor actor)
      : settings_(*settings),
        actor_(std::move(actor)),
        mark_(settings->Mark()),
        undoes_settings_(actor_.restricted) {
    actor_.restricted = actor_.restricted || settings_.restricted();
    outer_caller_ = std::exchange(settings_.calling_role_, settings_.user().id);
    outer_ = std::exchange(settings_.actor_, &actor_);
    settings_.search_path_ = PathForUser(settings_.written_path_, settings_.user_name());
  }
  ~ActingRole() {
    if (undoes_settings_) settings_.RollbackTo(mark_);
    settings_.actor_ = outer_;
    settings_.calling_role_ = outer_caller_;
    settings_.search_path_ = PathForUser(settings_.written_path_, settings_.user_name());
  }
  ActingRole(const ActingRole&) = delete;

  static bool IsInForce(const Settings& settings) { return settings.actor_ != nullptr; }

 private:
  Settings& settings_;
  Settings::Actor actor_;
  const size_t mark_;
  const bool undoes_settings_;
  const Settings::Actor* outer_ = nullptr;
  DescriptorId outer_caller_ = 0;
};

}  // namespace steno::sql

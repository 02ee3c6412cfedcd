#include "sql/session/utility/event_firing.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/sql_retries.h"
#include "sql/routines/routine_runner.h"
#include "sql/settings/tool_settings.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Triggers are read at their newest version, but functions in the transaction's snapshot.
Task<SqlStatus> CheckSeesFunction(const EventTrigger* trigger, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const auto function,
                      co_await Catalog::ReadDescriptor(txn, trigger->function, /*lock=*/false));
  if (function.has_value()) co_return SqlStatus();
  co_return errors::Make(
      "40001", "could not serialize access due to concurrent creation of event trigger \"" +
                   trigger->name + "\"");
}

}  // namespace

bool EventFiring::IsEnabled() const {
  const Settings& settings = state_.settings();
  if (events_.mode == DdlEvents::Mode::kSilent || settings.Show("event_triggers") == "off")
    return false;
  // A migration or a restore copies the triggers, and the rows that they have written. Any role can
  // pose as a tool and call a superuser's SECURITY DEFINER function, so the session's user counts.
  return !settings.session_user().superuser ||
         state_.options().subscription != SubscriptionWork::kNone ||
         settings.Show(kRunAsOwner.name) != kRunAsOwner.value;
}

Task<SqlResult<EventTriggers>> EventFiring::Load() {
  CO_ASSIGN_OR_RETURN(EventTriggers triggers,
                      co_await ReadEventTriggers(state_.txn().BeginKvIfNeeded(),
                                                 state_.database().id, /*lock=*/false));
  const bool replica = state_.settings().replica();
  std::erase_if(triggers,
                [&](const EventTrigger& one) { return !one.FiresFor(events_.tag, replica); });
  co_return triggers;
}

// The statement or the triggers of an earlier event may have dropped some, so it reads them again.
Task<SqlStatus> EventFiring::Fire(const DdlEvent* event) {
  CO_ASSIGN_OR_RETURN(const EventTriggers triggers, co_await Load());
  for (const EventTrigger& trigger : triggers) {
    if (trigger.event != event->event) continue;
    if (state_.txn().isolation() == kv::Isolation::kRepeatableRead) {
      CO_RETURN_IF_ERROR(co_await CheckSeesFunction(&trigger, state_.txn().BeginKvIfNeeded()));
    }
    parts_.catalog->Unload();
    CO_RETURN_IF_ERROR(co_await parts_.routines->FireEvent(&trigger, event));
  }
  co_return SqlStatus();
}

Task<SqlStatus> EventFiring::FireStart() {
  const DdlEvent start{std::string(kDdlCommandStart), events_.tag, {}, std::nullopt};
  CO_RETURN_IF_ERROR(co_await Fire(&start));
  // A trigger may have waited for a lock that serializes DDL.
  state_.txn().BeginStatement();
  co_return SqlStatus();
}

Task<SqlStatus> EventFiring::FireEnd(const DdlEffects* effects, const CatalogSnapshot* before) {
  CO_ASSIGN_OR_RETURN(const auto after, co_await state_.txn().LoadSnapshot());
  CO_ASSIGN_OR_RETURN(DdlReport report,
                      ReportEffects(events_, *effects, {before, after.get()}, *state_.host()));
  DdlEvent event{std::string(kSqlDrop), events_.tag, std::move(report.commands),
                 std::move(report.dropped)};
  if (!event.dropped->empty()) CO_RETURN_IF_ERROR(co_await Fire(&event));
  event.event = kDdlCommandEnd;
  event.dropped.reset();
  co_return co_await Fire(&event);
}

Task<SqlStatus> EventFiring::CommitWith(std::function<Task<SqlStatus>()> work) {
  for (kv::TxnRetries retries;;) {
    const SqlStatus done = co_await work();
    const bool may_restart = !done.has_value() && state_.txn().CanRestart();
    const SqlStatus ended =
        co_await parts_.committer->EndInProcedure(/*commit=*/done.has_value(), /*chain=*/false);
    if (done.has_value() && ended.has_value()) co_return done;
    const SqlError& error = done.has_value() ? ended.error() : done.error();
    if (!co_await retries.After(may_restart ? kv::ErrorKind::kRetry : RetryKindOf(error)))
      co_return error;
  }
}

Task<SqlResult<std::string>> EventFiring::Run(Define define, bool may_commit) {
  EventTriggers triggers;
  if (IsEnabled()) {
    CO_ASSIGN_OR_RETURN(triggers, co_await Load());
  }
  if (triggers.empty()) co_return co_await define(nullptr, /*atomic=*/false);
  const auto has = [&triggers](std::string_view event) {
    return std::ranges::count(triggers, event, &EventTrigger::event) > 0;
  };
  const bool reports_drops = has(kSqlDrop) && events_.may_drop;
  const bool reports = reports_drops || has(kDdlCommandEnd);
  const bool in_steps = may_commit && events_.mode == DdlEvents::Mode::kInSteps;
  if (has(kDdlCommandStart)) {
    std::function<Task<SqlStatus>()> start = [this] { return FireStart(); };
    Task<SqlStatus> started = in_steps ? CommitWith(start) : FireStart();
    CO_RETURN_IF_ERROR(co_await started);
  }
  // A step would not see what the triggers have written, so the statement knows to take none.
  if (!reports) co_return co_await define(nullptr, /*atomic=*/false);

  std::shared_ptr<const CatalogSnapshot> before;
  if (NeedsCatalogBefore(events_, reports_drops)) {
    CO_ASSIGN_OR_RETURN(before, co_await state_.txn().LoadSnapshot());
  }
  DdlEffects effects;
  CO_ASSIGN_OR_RETURN(std::string tag, co_await define(&effects, /*atomic=*/!in_steps));
  std::function<Task<SqlStatus>()> end = [&] { return FireEnd(&effects, before.get()); };
  // The transaction that has waited for the steps reads a time before them.
  if (in_steps)
    CO_RETURN_IF_ERROR(co_await parts_.committer->EndInProcedure(/*commit=*/true, /*chain=*/false));
  Task<SqlStatus> ended = in_steps ? CommitWith(end) : end();
  CO_RETURN_IF_ERROR(co_await ended);
  co_return tag;
}

}  // namespace steno::sql

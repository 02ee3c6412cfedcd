# A statement whose writes can be undone runs again within its transaction.
decide failure=stale-plan undoable
decide failure=changed-rows undoable
----
retry the statement
retry the statement

# Savepoints and earlier results do not prevent it, since the KV transaction stays.
decide failure=changed-rows undoable savepoints irreversible sent
----
retry the statement

# A conflict has ended the KV transaction.
decide failure=conflict undoable
----
report

# It has written in bulk, or the client has some of its rows.
decide failure=stale-plan
decide failure=changed-rows undoable statement-sent
----
report
report

# A retry for changed rows makes progress, so it is allowed more often than a new plan.
decide failure=stale-plan undoable statement-retries=8
decide failure=stale-plan undoable statement-retries=9
decide failure=changed-rows undoable statement-retries=98
decide failure=changed-rows undoable statement-retries=99
----
retry the statement
report
retry the statement
report

# If the statement cannot be retried alone, its transaction may be.
decide failure=stale-plan log=all
decide failure=changed-rows log=kv answered sent
----
retry the transaction
replay

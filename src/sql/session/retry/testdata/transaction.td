# The client has seen nothing.
decide failure=conflict log=all
decide failure=conflict log=all phase=commit
----
retry the transaction
retry the transaction

# A constraint violation would recur, and an ambiguous commit may have succeeded.
decide failure=other log=all undoable
decide failure=other log=all phase=commit
----
report
report

# A SET before the first query survives a restart, but not a failed commit.
decide failure=conflict log=kv
decide failure=conflict log=kv phase=commit
----
retry the transaction
report

# Earlier statements of a pipeline have been answered, and are not in the log.
decide failure=conflict log=nothing
----
report

# Each of these alone prevents a retry.
decide failure=conflict log=all sent
decide failure=conflict log=all statement-sent
decide failure=conflict log=all irreversible
decide failure=conflict log=all savepoints
decide failure=conflict log=all interrupted
----
report
report
report
report
report

# Retries are limited.
decide failure=conflict log=all retries=19
decide failure=conflict log=all retries=20
----
retry the transaction
report

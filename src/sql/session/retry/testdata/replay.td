# The client has the results of a block's earlier statements.
decide failure=conflict log=all answered sent
decide failure=conflict log=all answered sent phase=commit
----
replay
replay

# A failed commit has rolled back a SET that is not in the log.
decide failure=conflict log=kv answered sent
decide failure=conflict log=kv answered sent phase=commit
----
replay
report

# Each of these alone prevents a replay. The results of the failed statement have no checksum.
decide failure=conflict log=all answered statement-sent
decide failure=conflict log=all answered irreversible
decide failure=conflict log=all answered savepoints
decide failure=conflict log=all answered interrupted
----
report
report
report
report

# Replays have a limit of their own.
decide failure=conflict log=all answered replays=9 retries=20
decide failure=conflict log=all answered replays=10
----
replay
report

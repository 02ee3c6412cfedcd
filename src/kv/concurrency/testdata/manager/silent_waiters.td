# A gateway crashes while several of its transactions wait. Their timeouts do not add up.
sequence r1 txn=A lock=k:exclusive
finish r1
sequence r2 txn=B lock=k:exclusive
sequence r3 txn=C lock=(k:exclusive m:exclusive)
sequence r4 txn=D lock=k:exclusive
advance 4000
heartbeat D
advance 1500
tick
finish r2
----
r1: proceed
r2: wait
r3: wait
r4: wait
alive
r2: proceed

tick
finish r3
----
r3: proceed

# D has sent heartbeats while it waited, so it keeps the lock.
tick
finish r4
tick
locks
----
r4: proceed
k: D exclusive

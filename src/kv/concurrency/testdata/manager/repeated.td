# A request that is sent again while the first one waits joins it, and closes no cycle.
sequence r1 txn=A lock=k:exclusive
sequence r2 txn=B lock=k:exclusive
sequence r3 txn=C lock=k:exclusive
sequence r4 txn=B lock=k:exclusive
----
r1: proceed
r2: wait
r3: wait
r4: wait

end A
----
r2: proceed
r4: proceed

end B
----
r3: proceed

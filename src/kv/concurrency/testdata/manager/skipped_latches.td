# SKIP LOCKED does not wait for the commit of a key that it skips.
sequence r1 txn=A lock=b:exclusive
finish r1
sequence r2 txn=A write=(b d) commit
sequence r3 txn=B read=(a@max b@max c@max) lock=(a:exclusive b:exclusive c:exclusive) wait=skip
----
r1: proceed
r2: proceed
r3: proceed, lock 1 skipped

# It still latches the keys that it has locked.
sequence r4 txn=C read=(b@max d@max) lock=(b:exclusive d:exclusive) wait=skip
----
r4: wait

finish r2
----
r4: proceed, lock 0 skipped

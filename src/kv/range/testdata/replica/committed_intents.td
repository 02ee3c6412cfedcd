# Who waits for an intent goes on once its transaction has committed.
group 1
elect 1
tick times=20
commit c0 at=1 txn=Z put=(a=0 b=0)
stage s1 at=1 txn=T ts=2100 put=(a=1 b=1) record
get plain at=1 txn=R ts=2100 k=a
scan all at=1 txn=U ts=2100 k=a end=c
get locking at=1 txn=V k=b lock
told t1 at=1 txn=T ts=2100 k=a
told t2 at=1 txn=T ts=2100 k=b
----
c0: committed @2000
s1: staged @2100
t1: done
plain: 1 @2100
t2: done
locking: 1 @2100
all: a=1 b=1

# Who writes there takes the intent along.
stage next at=1 txn=V ts=2200 put=b=2
commit blind at=1 txn=W ts=2200 put=a=2
----
next: done
blind: committed @2200

# So does a transaction that stages, and the resolution then finds nothing.
told t3 at=1 txn=V ts=2200 k=b
stage third at=1 txn=X ts=2300 put=b=3
resolve r1 at=1 txn=V ts=2200 k=b commit
----
t3: done
third: done
r1: 0

# What the engine had not got yet is applied again after a restart.
restart 1
pause 1600
elect 1
tick times=20
record staged at=1 txn=T ts=2100
resolve r2 at=1 txn=X ts=2300 k=b commit
scan again at=1 txn=U k=a end=c
----
staged: staged @2100
r2: 0
again: a=2 b=3

# One who was told of nothing has to wait: a new leaseholder, too.
group 3
pause 1600
elect 1
tick
stage s6 at=1 txn=T ts=1650 put=a=1
told t5 at=1 txn=T ts=1650 k=a
get here at=1 txn=R k=a
leave 1
get there at=leader txn=R k=a
told t6 at=leader txn=T ts=1650 k=a
----
s6: done
t5: done
here: 1 @1650
t6: done
there: 1 @1650

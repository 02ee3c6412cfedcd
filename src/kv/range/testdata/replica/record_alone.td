# A large commit stages its record without writes. That waits for an abort that is in flight.
group 3
pause 1600
elect 1
tick
hold 2
hold 3
record r1 at=1 txn=T ts=2100 abort
stage s1 at=1 txn=T ts=2100 record
release 2
release 3
tick
----
r1: aborted
s1: aborted

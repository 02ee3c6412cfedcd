# A commit is at its earliest time, unless its read timestamp or another's read is above that.
get txn=r ts=60 k=c
commit txn=t ts=10 earliest=40 put=(a=1) read=(a)
commit txn=u ts=50 earliest=40 put=(b=1) read=(b)
commit txn=v ts=10 earliest=40 put=(c=1) read=(c)
----
none
committed @40
committed @50
committed @60,1

# Its reads are validated from its read timestamp up to there, and no further.
put k=e ts=30 v=theirs
commit txn=w ts=10 earliest=40 put=(q=1) read=(e)
commit txn=w ts=10 earliest=40 put=(q=1) read=(d-f)
commit txn=w ts=10 earliest=20 put=(q=1) read=(e)
----
refused: RefreshFailed(e @30)
refused: RefreshFailed(e @30)
committed @20

# They count as read at that time, so nobody changes them below it.
commit txn=x ts=10 earliest=70 put=(r=1) read=(g)
commit txn=y ts=20 put=(g=late)
----
committed @70
committed @70,1

# A repeated request gets the first answer.
commit txn=x ts=10 earliest=70 put=(r=1) read=(g)
----
committed @70 (nothing to replicate)

# The lease has to reach it.
until 80
commit txn=z ts=10 earliest=90 put=(s=1) read=(h)
----
refused: Unavailable(the lease does not reach the commit timestamp yet)

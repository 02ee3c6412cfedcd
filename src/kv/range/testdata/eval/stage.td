# Intents stand at exactly the timestamp; versions come when the record has committed.
put k=a ts=10 v=old
stage txn=T ts=20 put=(a=1 b=2) record
stage txn=T ts=20 put=(a=1 b=2) record
intents
get txn=R ts=15 k=a
probe txn=T ts=20 spans=(a-z)
probe txn=T ts=19 spans=(a b)
record txn=T ts=20 ask
record txn=T ts=19 commit
record txn=T ts=20 commit resolve=(a)
record txn=T ts=20 abort
intents
resolve txn=T ts=20 spans=(a-z) commit
resolve txn=T ts=20 spans=(a-z) commit
intents
dump
record txn=T ts=20 forget
----
staged @20
staged @20 (nothing to replicate)
a @20 of T
b @20 of T
old @10
2
0
staged @20 (nothing to replicate)
staged @20 (nothing to replicate)
committed @20, 1 resolved
committed @20 (nothing to replicate)
b @20 of T
0
0 (nothing to replicate)
none
a @20 = 1
a @10 = old
b @20 = 2
committed @20

# A key that was read or written later takes none, for ever; also where the transaction alone had
# read it. Its own read at the timestamp is no hindrance.
get txn=R ts=30 k=c
stage txn=U ts=25 put=(c=1 d=1)
stage txn=U ts=25 put=(c=1 d=1)
get txn=U ts=31 k=c
stage txn=U ts=31 put=(c=1 d=1)
stage txn=U ts=35 put=(c=2 d=2)
stage txn=U ts=31 put=(c=1 d=1)
intents
resolve txn=U ts=35 spans=(a-z)
intents
----
none
refused: NoPlace(c below @30,1)
refused: NoPlace(c below @30,1)
none
done
done
refused: NoPlace(c below @35)
c @35 of U
d @35 of U
0
none

# What is missing when somebody looks never comes.
probe txn=V ts=40 spans=(e f)
stage txn=V ts=40 put=e=1
record txn=V ts=40 abort-if-none
stage txn=V ts=41 put=a=1 record
record txn=V ts=41 commit
----
0
refused: NoPlace(e below @40,1)
aborted
aborted (nothing to replicate)
aborted (nothing to replicate)

# Recovery decides about the timestamp that it has looked at alone.
stage txn=W ts=50 put=a=5 record
stage txn=W ts=52 put=a=5 record
record txn=W ts=50 abort-at
stage txn=W ts=50 put=a=5 record
record txn=W ts=52 abort-if-none
record txn=W ts=52 abort-at resolve=(a)
intents
----
staged @50
staged @52
staged @52 (nothing to replicate)
staged @52 (nothing to replicate)
staged @52 (nothing to replicate)
aborted @52, 1 resolved
none

# A refresh fails over an intent of another transaction, as over a version.
stage txn=X ts=60 put=g=1
refresh txn=R from=30 ts=59 k=a end=z
refresh txn=R from=55 ts=60 k=g
refresh txn=X from=55 ts=60 k=g
resolve txn=X ts=60 spans=(g)
refresh txn=R from=55 ts=60 k=g
----
done
done
refused: RefreshFailed(g @60)
done
0
done

# One proposal at exactly its time; a repetition is answered as the first time, and one that stages,
# as the range was split since, is told of it.
commit txn=Y ts=60 put=h=1 exact
get txn=R ts=70 k=i
commit txn=Z ts=65 put=(h=2 i=2) exact
commit txn=Z ts=71 put=(h=2 i=2) exact
commit txn=Z ts=65 put=(h=2 i=2) exact
stage txn=Z ts=65 put=(a=1) record
record txn=Z ts=65 abort
----
committed @60
none
refused: NoPlace(i below @70,1)
committed @71
committed @71 (nothing to replicate)
committed @71 (nothing to replicate)
committed @71 (nothing to replicate)

# Requests that are too old begin nothing, and a record that is not there will not come.
stage txn=O ts=80 put=a=1 record expires=99
record txn=O ts=80 ask expires=99
record txn=O ts=80 abort-if-none expires=99
----
refused: Ambiguous(commit expired; an earlier attempt may have committed)
expired (nothing to replicate)
expired (nothing to replicate)


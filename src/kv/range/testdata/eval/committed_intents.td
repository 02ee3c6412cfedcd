# The intent of a transaction that has committed is the newest version of its key.
put k=a ts=10 v=old
put k=c ts=10 v=old
stage txn=T ts=20 put=(a=1 b=2) del=c record
told txn=T ts=19 spans=(a-z)
told txn=T ts=20 spans=(a-z)
told txn=T ts=20 spans=(a-z)
get txn=R ts=15 k=a
get txn=R ts=15 k=a uncertain=20
get txn=R ts=20 k=a
get txn=R ts=20 k=c
get txn=S ts=15 k=b lock
get txn=S ts=21 k=b lock
intents
----
staged @20
nothing new
a b c
nothing new
old @10
refused: ReadUncertain(a @20)
1 @20
none
refused: WriteTooOld(b @20)
2 @20
a @20 of T
b @20 of T
c @20 of T

# So it is to what was locked, or has to be there.
refresh txn=S from=21 ts=22 k=z held=(a@20 c b@20)
refresh txn=S from=21 ts=22 k=z held=(a@10)
refresh txn=S from=15 ts=22 k=a
refresh txn=S from=20 ts=22 k=a
commit txn=S ts=22 put=d=1 held=(a@20 c) present=(b)
commit txn=X ts=22 put=d=1 present=(c)
----
done
refused: RefreshFailed(a @20)
refused: RefreshFailed(a @20)
done
committed @22
refused: RefreshFailed(c @20)

# Whoever writes the key next makes the version on the way. Its trace counts for recovery as the
# intent did, and goes when that would have.
stage txn=U ts=20 put=a=3
stage txn=U ts=25 put=a=3
commit txn=V ts=20 put=(b=4 c=4)
intents
dump
probe txn=T ts=20 spans=(a-z)
probe txn=T ts=20 spans=(a b)
probe txn=T ts=19 spans=(a-z)
record txn=T ts=20 commit resolve=(a)
resolve txn=T ts=20 spans=(b-z) commit
intents
----
refused: NoPlace(a below @22,1)
done
committed @22,1
a @25 of U
a @20 of T
b @20 of T
c @20 of T
a @20 = 1
a @10 = old
b @22,1 = 4
b @20 = 2
c @22,1 = 4
c @20 deleted
c @10 = old
d @22 = 1
3
2
0
committed @20, 1 resolved
0
a @25 of U

# Nothing is known of another attempt of the same transaction.
stage txn=U ts=30 put=a=5
get txn=R ts=30 k=a
----
done
1 @20

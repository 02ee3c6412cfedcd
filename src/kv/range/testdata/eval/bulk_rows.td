# Sorted rows are written in pieces. Where nothing is yet, an SST carries them.
bulk txn=t ts=10 put=(t/b=1 t/d=2 t/f=3) absent sorted ssts pieces=3
dump
----
an SST of 3 keys from t/b to t/f @10
t/b @10 = 1
t/d @10 = 2
t/f @10 = 3

# Between versions, one of them a deletion, they go one by one.
bulk txn=t ts=11 put=(t/a=1 t/c=2) absent sorted ssts
del k=t/h ts=11
bulk txn=t ts=12 put=(t/g=1 t/i=2) absent sorted ssts
bulk txn=t ts=12 put=(t/j=1 t/k=2) absent sorted
bulk txn=t ts=12 put=(t/l=1) absent sorted ssts
dump
----
done
done
done
an SST of 1 keys from t/l to t/l @12
t/a @11 = 1
t/b @10 = 1
t/c @11 = 2
t/d @10 = 2
t/f @10 = 3
t/g @12 = 1
t/h @11 deleted
t/i @12 = 2
t/j @12 = 1
t/k @12 = 2
t/l @12 = 1

# A key that must be absent and is not names itself, and nothing is written.
bulk txn=t ts=13 put=(t/c=9 t/e=3 t/m=4) absent sorted ssts
get txn=r ts=20 k=t/e
get txn=r ts=20 k=t/m
----
refused: DuplicateKey(t/c)
none
none

# What was known of the keys between is not, once an SST is there.
get txn=r ts=20 k=t/p
bulk txn=t ts=14 put=(t/o=1 t/p=2 t/q=3) absent sorted ssts
get txn=r ts=20 k=t/p
bulk txn=t ts=14 put=(t/o=1 t/p=2 t/q=3) sorted ssts
scan txn=r ts=20 k=t/l end=t/z
----
none
an SST of 3 keys from t/o to t/q @14
2 @14
done
t/l=1 t/o=1 t/p=2 t/q=3

# It may be cleared again, and rewritten, but not at a time before that.
now 15
clear k=t/a end=t/z
bulk txn=t ts=14 put=(t/b=5 t/c=6) sorted ssts
dump
bulk txn=t ts=15 put=(t/b=5 t/c=6) absent sorted ssts
dump
----
done
refused: RefreshFailed(t/b @15)
nothing
an SST of 2 keys from t/b to t/c @15
t/b @15 = 5
t/c @15 = 6

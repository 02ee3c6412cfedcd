# A refresh passes versions that have the same letters where it has read.
put k=k ts=10 v=AA
put k=k ts=20 v=AB
put k=k ts=30 v=AC
refresh txn=t from=15 ts=35 k=k columns=x-
refresh txn=t from=15 ts=35 k=k columns=-x
----
done
refused: RefreshFailed(k @30)

# A change that was undone counts, so that a later attempt cannot succeed where this one has failed.
put k=u ts=10 v=AA
put k=u ts=20 v=BA
put k=u ts=30 v=AA
refresh txn=t from=15 ts=35 k=u columns=x-
refresh txn=t from=15 ts=19 k=u columns=x-
----
refused: RefreshFailed(u @30)
done

# Every read relies on whether the key has a value.
put k=d ts=10 v=AA
del k=d ts=20
put k=n ts=20 v=AA
refresh txn=t from=15 ts=35 k=d columns=--
refresh txn=t from=15 ts=35 k=n columns=--
refresh txn=t from=15 ts=35 k=never columns=--
----
refused: RefreshFailed(d @20)
refused: RefreshFailed(n @20)
done

# A write goes below a read of other letters, but above a read of those that it changes.
put k=w ts=10 v=AA
get txn=r ts=60 k=w columns=x-
commit txn=a ts=20 put=(w=AB)
commit txn=b ts=30 put=(w=BB)
----
AA @10
committed @20
committed @60,1

# Deleting and inserting go above every read.
put k=x ts=10 v=AA
get txn=r ts=60 k=x columns=--
get txn=r ts=60 k=y columns=--
commit txn=c ts=20 del=(x)
commit txn=d ts=20 put=(y=AA)
----
AA @10
none
committed @60,1
committed @60,1

# A refresh and a commit leave such marks too.
commit txn=e ts=31 put=(k=BC)
commit txn=f ts=70 put=(other=1) k=k columns=-x
commit txn=g ts=40 put=(k=CC)
commit txn=h ts=50 put=(k=CD)
----
committed @35,1
committed @70
committed @40
committed @70,1

# A commit that is pushed validates its letters up to its timestamp.
get txn=r ts=80 k=pushed
commit txn=i ts=50 put=(pushed=1) k=k columns=-x
commit txn=j ts=50 put=(pushed=1) k=k columns=x-
----
none
refused: RefreshFailed(k @70,1)
committed @80,1

# The same holds for exact commits and for intents.
put k=s ts=10 v=AA
get txn=r ts=60 k=s columns=x-
commit txn=k ts=20 put=(s=AB) exact
commit txn=l ts=25 put=(s=BB) exact
stage txn=m ts=30 put=(s=BB)
stage txn=n ts=40 put=(s=AC)
----
AA @10
committed @20
refused: NoPlace(s below @60,1)
refused: NoPlace(s below @60,1)
done

# A refresh compares an intent like a version.
refresh txn=t from=15 ts=65 k=s columns=x-
refresh txn=t from=25 ts=65 k=s columns=-x
----
done
refused: RefreshFailed(s @40)

# The next writer is compared with the intent once that has committed, not with the version below.
told txn=n ts=40 spans=(s)
get txn=r ts=70 k=s columns=-x
stage txn=o ts=66 put=(s=AB)
----
s
AC @40
refused: NoPlace(s below @70,1)

# The intent of a span may write anything.
put k=p ts=10 v=AA
stage-spans txn=q ts=200 spans=(p-q)
refresh txn=t from=15 ts=210 k=p columns=x-
----
done
refused: RefreshFailed(p @200)

# Versions below the threshold cannot be compared.
collect below=32
refresh txn=t from=15 ts=35 k=k columns=x-
----
removed 8
refused: SnapshotTooOld(@32)

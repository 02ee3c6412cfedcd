# Both halves are there on every replica, with what was known of commits and cleared spans.
group 3 keys=b-y
pause 1600
elect 1
tick
commit c1 at=1 txn=a put=(c=1 p=2)
clear w1 at=1 txn=a k=q end=r
collect 1 below=1650
get g1 at=1 txn=a k=c lock
split s1 at=1 txn=s k=m right=7
tick times=2
ranges
records 1 range=7
records 3 range=7
----
c1: committed @1700+
w1: done
g1: 1 @1700+
s1: done
1: r1 [b, m) n1:1 n2:2 n3:3 gen=1
1: r7 [m, y) n1:1 n2:2 n3:3 gen=1
1: r1 gave away r7, served up to 2500, by this one to 1700+
2: r1 [b, m) n1:1 n2:2 n3:3 gen=1
2: r7 [m, y) n1:1 n2:2 n3:3 gen=1
2: r1 gave away r7, served up to 2500
3: r1 [b, m) n1:1 n2:2 n3:3 gen=1
3: r7 [m, y) n1:1 n2:2 n3:3 gen=1
3: r1 gave away r7, served up to 2500
1
1

# The left half refuses what it gave away, and goes on with the rest.
get g2 at=1 txn=b k=p
get g3 at=1 txn=b k=c
commit c2 at=1 txn=b put=(c=2)
commit c3 at=1 txn=b put=(p=2)
tick times=2
state
----
g2: refused: WrongRange()
g3: 1 @1700+
c2: committed @1900+
c3: refused: WrongRange()
1: leads, serves, applied 7
2: follows, applied 6
3: follows, applied 6

# To ask again changes nothing.
split s2 at=1 txn=s k=b right=8
split s3 at=1 txn=s k=m right=8
split s4 at=1 txn=s k=c right=7
ranges
----
s2: done
s3: refused: WrongRange()
s4: refused: CannotSplit(range 7 exists already)
1: r1 [b, m) n1:1 n2:2 n3:3 gen=1
1: r7 [m, y) n1:1 n2:2 n3:3 gen=1
1: r1 gave away r7, served up to 2500, by this one to 1700+
2: r1 [b, m) n1:1 n2:2 n3:3 gen=1
2: r7 [m, y) n1:1 n2:2 n3:3 gen=1
2: r1 gave away r7, served up to 2500
3: r1 [b, m) n1:1 n2:2 n3:3 gen=1
3: r7 [m, y) n1:1 n2:2 n3:3 gen=1
3: r1 gave away r7, served up to 2500

# What has waited for the split, or for a lock on a key that it gave away, hears of it.
ranges
get l1 at=1 txn=c k=k lock
get l2 at=1 txn=d k=k lock
hold 1
hold 2
hold 3
split s6 at=1 txn=s k=h right=8
get g4 at=1 txn=e k=k
get g5 at=1 txn=e k=c
release 1
release 2
release 3
----
1: r1 [b, m) n1:1 n2:2 n3:3 gen=1
1: r7 [m, y) n1:1 n2:2 n3:3 gen=1
1: r1 gave away r7, served up to 2500, by this one to 1700+
2: r1 [b, m) n1:1 n2:2 n3:3 gen=1
2: r7 [m, y) n1:1 n2:2 n3:3 gen=1
2: r1 gave away r7, served up to 2500
3: r1 [b, m) n1:1 n2:2 n3:3 gen=1
3: r7 [m, y) n1:1 n2:2 n3:3 gen=1
3: r1 gave away r7, served up to 2500
l1: none
s6: done
g4: refused: WrongRange()
g5: 2 @1900+
l2: refused: WrongRange()

# A replica that begins again does so with what is left to it. One that gets a snapshot likewise.
restart 2
cut 3
commit c4 at=1 txn=f put=(c=3)
split s7 at=1 txn=s k=d right=9
tick times=3
truncate 1
mend 3
tick times=3
ranges
state
----
c4: committed @2100+
s7: done
1: r1 [b, d) n1:1 n2:2 n3:3 gen=3
1: r7 [m, y) n1:1 n2:2 n3:3 gen=1
1: r8 [h, m) n1:1 n2:2 n3:3 gen=2
1: r9 [d, h) n1:1 n2:2 n3:3 gen=3
1: r1 gave away r7, served up to 2500, by this one to 1700+
1: r1 gave away r8, served up to 3000, by this one to 2100+
1: r1 gave away r9, served up to 3000, by this one to 2100+
2: r1 [b, d) n1:1 n2:2 n3:3 gen=3
2: r7 [m, y) n1:1 n2:2 n3:3 gen=1
2: r8 [h, m) n1:1 n2:2 n3:3 gen=2
2: r9 [d, h) n1:1 n2:2 n3:3 gen=3
2: r1 gave away r7, served up to 2500
2: r1 gave away r8, served up to 3000
2: r1 gave away r9, served up to 3000
3: r1 [b, d) n1:1 n2:2 n3:3 gen=3
3: r7 [m, y) n1:1 n2:2 n3:3 gen=1
3: r8 [h, m) n1:1 n2:2 n3:3 gen=2
3: r9 [d, h) n1:1 n2:2 n3:3 gen=3
3: r1 gave away r7, served up to 2500
3: r1 gave away r8, served up to 3000
1: leads, serves, applied 10
2: follows, applied 10
3: follows, applied 10, from a snapshot

# Entries behind a split are applied behind it.
hold 1 apply
hold 2 apply
split s8 at=1 txn=s k=c right=10
commit c5 at=1 txn=g put=(b=1)
tick times=3
release 1 apply
release 2 apply
tick
get g6 at=1 txn=h k=b
get g7 at=1 txn=h k=c
state
----
s8: done
c5: committed @2700+
g6: 1 @2700+
g7: refused: WrongRange()
1: leads, serves, applied 12
2: follows, applied 12
3: follows, applied 12, from a snapshot

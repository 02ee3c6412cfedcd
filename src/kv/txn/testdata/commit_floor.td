# For 50 ms, a transaction can commit at its read timestamp, whatever has changed since.
seed rows=(a=1 b=1)
begin T
get T a
advance 40
other rows=(a=2)
put T b 2
commit T
----
1
committed

# A later commit is at the present, so that a restore to a time in between does not contain it.
begin T
get T a
advance 60
other rows=(a=3)
put T b 3
commit T
----
2
error: retry on a: another transaction changed what this one has read

# So is a commit after its gateway has got ids.
begin T
get T a
other rows=(a=4)
ids rowid 1
put T b 4
commit T
----
3
1
error: retry on a: another transaction changed what this one has read

# Ids from before its first read do not concern it.
ids rowid 1
begin T
get T a
other rows=(a=5)
put T b 5
commit T
----
2
4
committed

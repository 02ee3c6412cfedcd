# A move past a newer version skips the rows that are locked and written. The commit checks them.
seed rows=(a=1 m=1 t=1)
split m t
begin T
hide T
get T a lock=exclusive
put T a 2
other rows=(m=5)
get T m lock=exclusive
put T m 6
commit T
log
----

# The lock was lost and the row has changed: the commit fails.
advance 1000
begin T
hide T
get T a lock=exclusive
put T a 3
lose-locks
other rows=(a=7 m=7)
get T m lock=exclusive
put T m 8
commit T
----

# So does the first read that a client may see, even of the transaction's own write.
advance 1000
begin T
hide T
get T a lock=exclusive
put T a 3
lose-locks
other rows=(a=9 m=9)
get T m lock=exclusive
put T m 10
show T
get T m
----

# A row that was only read fails the statement itself.
advance 1000
begin T
hide T
get T t
other rows=(m=11 t=11)
get T m lock=exclusive
----

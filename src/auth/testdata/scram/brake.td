# Each failure doubles what the next attempt waits, up to 5 s. Others do not wait.
enter a at=0
fail a at=0
enter a at=0
fail a at=100
enter a at=100
enter b at=100
fail a at=300
fail a at=300
fail a at=300
fail a at=300
fail a at=300
fail a at=300
enter a at=10000
----
0 ms
100 ms
200 ms
0 ms
1000 ms, 4000 ms more if wrong

# Parallel attempts are checked one after the other.
enter a at=20000
enter a at=20000
enter a at=20000
----
1000 ms, 4000 ms more if wrong
1100 ms, 3900 ms more if wrong
1200 ms, 3800 ms more if wrong

# A right password ends it, and so does an hour.
succeed a at=20000
enter a at=20000
fail a at=20000
enter a at=3630000
----
0 ms
0 ms

# The oldest failures are forgotten first.
fail a at=4000000
fail b at=4000001
fail c at=4000002
fail d at=4000003
enter a at=4000004
enter b at=4000004
enter d at=4000004
----
0 ms
100 ms
100 ms

# Without a right password, the allowance is all that parallel attempts gain over one in 5 s.
check guesser at=5000000 times=1000
check guesser at=5004999 times=1000
check guesser at=5005000 times=1000
check guesser at=5065000 times=1000
----
500 allowed
0 allowed
1 allowed
12 allowed

# Failures under other names do not renew it. A new password does.
fail e at=5065000
fail f at=5065000
fail g at=5065000
fail h at=5065000
check guesser at=5065000 times=1000
check guesser at=5065000 times=1000 salt=new
----
0 allowed
500 allowed

# An address that has had the right password gets ten wrong ones a second.
succeed pool at=5065000
fail pool at=5065000
check pool at=9000000 times=1000 salt=new
check pool at=9001000 times=1000 salt=new
----
50 allowed
10 allowed

# A right password gives back only its own check.
succeed pool at=9001000
check pool at=9001000 times=1000 salt=new
----
1 allowed

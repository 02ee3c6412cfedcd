range applied=5000
health
follower 2 match=3000
health
follower 3 match=5000 silent=4
health
----
voters_missing=0 behind=0
voters_missing=1 behind=0 recovering
voters_missing=2 behind=0 recovering

# A follower reports an unreachable replica too, and its own backlog.
range applied=100 commit=5000 follows
health
peer 3 down=10
health
----
voters_missing=0 behind=1
voters_missing=0 behind=1 recovering

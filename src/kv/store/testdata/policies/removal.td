# A voter is removed only after a majority of the others has answered since the order.
range applied=10
remove 3
follower 2 match=10 silent=1
remove 3
remove 2
----
now
not yet
now

# A learner counts for no quorum.
range applied=10 learner=3
follower 2 match=10 silent=1
remove 3
----
now

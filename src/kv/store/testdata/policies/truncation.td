# The log is cut up to what is both flushed and applied, once that exceeds what is kept anyway.
range applied=100
truncate first=1 flushed=80 keep=80 absent=10 live=50
truncate first=1 flushed=80 keep=79 absent=10 live=50
truncate first=1 flushed=120 keep=0 absent=10 live=50
truncate first=81 flushed=80 keep=0 absent=10 live=50
----
nothing
up to 80
up to 100
nothing

# A live follower keeps what it needs, up to the larger limit.
range applied=100
follower 2 match=60
truncate first=1 flushed=100 keep=0 absent=10 live=50
truncate first=1 flushed=100 keep=0 absent=10 live=20
----
up to 60
up to 80

# A silent one gets the smaller limit.
follower 2 match=60 silent=4
truncate first=1 flushed=100 keep=0 absent=10 live=50
----
up to 90

# So does one that needs a snapshot anyway.
follower 2 match=5
truncate first=20 flushed=100 keep=0 absent=10 live=50
----
up to 90

# Once its snapshot is in flight, the log behind that stays.
follower 2 match=5 snapshot=70
truncate first=20 flushed=100 keep=0 absent=10 live=50
----
up to 70

range applied=100 follows
truncate first=1 flushed=90 keep=0 absent=10 live=50
----
up to 90

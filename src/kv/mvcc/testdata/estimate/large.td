# A few large versions are enough.
write put=(dd1) mb=3 ts=1
write put=(dd1) mb=3 ts=2
due horizon=9
write put=(dd1) mb=3 ts=3
due horizon=9
----
nothing
[dd, de)

# Removing one is worth a compaction.
remove k=(dd1) ts=1
collected k=dd end=de threshold=9 keys=1
compact
----
[dd1, dd1\x00)

# Many megabytes are enough even among many keys.
collected k=dd end=de threshold=9 keys=100000
write put=(dd1) mb=40 ts=10
due horizon=10
write put=(dd1 dd2 dd3) mb=40 ts=10
due horizon=10
collected k=dd end=de threshold=10 keys=100000
----
nothing
[dd, de)

# The index that has waited longest comes first, whatever its place.
write put=(zz1 zz2 zz3 zz4) ts=10
write put=(aa1 aa2 aa3 aa4) ts=11
due horizon=11
----
[zz, z{)

# What was removed is compacted once no more comes, index by index, from the first key to the last.
remove k=(aa3 aa1) ts=1
remove k=(bb1 bb2 bb3) ts=1
compact
remove k=(aa5 aa2) ts=2
compact
compact
compact
----
nothing
[bb1, bb3\x00)
[aa1, aa5\x00)
nothing

# A pass that goes on and on is not waited for.
remove k=(aa1 aa2 aa3) ts=1
compact
remove k=(aa4 aa5 aa6) ts=1
compact
----
nothing
[aa1, aa6\x00)

# A few versions in a large span are not worth rewriting it. More of them are.
remove k=(zz1 zz2 zz9) ts=1
compact span-bytes=50000
compact span-bytes=50000
remove k=(zz3 zz4) ts=1
compact span-bytes=50000
compact span-bytes=50000
----
nothing
nothing
nothing
[zz1, zz9\x00)

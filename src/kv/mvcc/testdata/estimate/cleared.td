# An index is forgotten if all of it is cleared.
write put=(aa1 bb1 bb2 cc1) ts=1
remove k=(bb3 bb4 bb5) ts=1
clear from=aa5 to=cc5 ts=2
estimate
compact
compact
----
2
nothing
nothing

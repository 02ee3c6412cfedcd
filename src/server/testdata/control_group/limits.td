# A machine without groups, and one whose groups have no limits.
limits
member 0::/user.slice
group user.slice/memory.max max
group user.slice/cpu.max "max 100000"
limits
----
memory=any cpus=any
memory=any cpus=any

# A service of systemd with MemoryMax= and CPUQuota=: the file at the root does not exist.
member 0::/system.slice/steno.service
group system.slice/steno.service/memory.max 1073741824
group system.slice/steno.service/cpu.max "150000 100000"
group system.slice/memory.max max
limits
----
memory=1073741824 cpus=1.5

# MemoryHigh= throttles the process below MemoryMax=.
member 0::/throttled
group throttled/memory.max 3000
group throttled/memory.high 2000
limits
----
memory=2000 cpus=any

# A parent has less than its child.
member 0::/a/b/c
group a/b/c/memory.max 3000
group a/b/memory.max max
group a/memory.max 2000
group a/b/cpu.max "400000 100000"
group a/cpu.max "50000 100000"
limits
----
memory=2000 cpus=0.5

# A container sees its own group as the root, whether or not its path is one of the host's.
member 0::/
group memory.max 4096
group cpu.max "200000 100000"
limits
member 0::/../../kubepods/pod1
group memory.max 4096
limits
----
memory=4096 cpus=2
memory=4096 cpus=any

# Version 1: a hierarchy for each controller, -1 and a huge number for no limit.
member 4:memory:/docker/x
member "3:cpu,cpuacct:/docker/x"
member "1:name=systemd:/docker/x"
group memory/docker/x/memory.limit_in_bytes 5000
group memory/memory.limit_in_bytes 9223372036854771712
group cpu/docker/x/cpu.cfs_quota_us -1
group cpu/docker/x/cpu.cfs_period_us 100000
group cpu/docker/cpu.cfs_quota_us 300000
group cpu/docker/cpu.cfs_period_us 100000
limits
----
memory=5000 cpus=3

# What is no membership says nothing.
member nonsense
member 0::relative
group memory.max 4096
limits
----
memory=any cpus=any

# Without `after`, ticks follow Friday 2027-01-01 12:34:56.
ticks of="* * * * *"
----
Fri 2027-01-01 12:35:00
Fri 2027-01-01 12:36:00
Fri 2027-01-01 12:37:00

ticks of="*/60 */24 * * *" count=2
----
Sat 2027-01-02 00:00:00
Sun 2027-01-03 00:00:00

ticks of="*/25 9-12 * * *"
----
Fri 2027-01-01 12:50:00
Sat 2027-01-02 09:00:00
Sat 2027-01-02 09:25:00

ticks of="1,10-20/7 0 * * *"
----
Sat 2027-01-02 00:01:00
Sat 2027-01-02 00:10:00
Sat 2027-01-02 00:17:00

ticks of=" 0\t3 * Feb MON-tue\x0d\n"
----
Mon 2027-02-01 03:00:00
Tue 2027-02-02 03:00:00
Mon 2027-02-08 03:00:00

# A tick is strictly later, also before 1970.
ticks of="0 0 * * *" after="2027-01-01 00:00:00" count=1
----
Sat 2027-01-02 00:00:00

ticks of="* * * * *" after="1969-12-31 23:58:30" count=2
----
Wed 1969-12-31 23:59:00
Thu 1970-01-01 00:00:00

ticks of="7 seconds" after="1969-12-31 23:59:50" count=2
----
Wed 1969-12-31 23:59:53
Thu 1970-01-01 00:00:00

# Sunday is 0 and 7.
ticks of="0 0 * * 6-7"
----
Sat 2027-01-02 00:00:00
Sun 2027-01-03 00:00:00
Sat 2027-01-09 00:00:00

ticks of="0 0 * * 0" count=1
----
Sun 2027-01-03 00:00:00

# Either field of the day may match, unless one begins with a star.
ticks of="0 0 13 * fri"
----
Fri 2027-01-08 00:00:00
Wed 2027-01-13 00:00:00
Fri 2027-01-15 00:00:00

ticks of="0 0 */2 * fri"
----
Fri 2027-01-15 00:00:00
Fri 2027-01-29 00:00:00
Fri 2027-02-05 00:00:00

# The last day of the month.
ticks of="0 12 $ * *" after="2028-01-01 00:00:00"
----
Mon 2028-01-31 12:00:00
Tue 2028-02-29 12:00:00
Fri 2028-03-31 12:00:00

ticks of="0 0 $ * mon" after="2027-01-20 00:00:00"
----
Mon 2027-01-25 00:00:00
Sun 2027-01-31 00:00:00
Mon 2027-02-01 00:00:00

# Rare and impossible dates. The first is 29 February on a Sunday, across the year 2100.
ticks of="0 0 29 2 */7" after="2088-03-01 00:00:00" count=1
----
Sun 2128-02-29 00:00:00

ticks of="0 0 30 2 *"
----
never

# Shorthands.
ticks of="@hourly" count=1
----
Fri 2027-01-01 13:00:00

ticks of="@daily" count=1
----
Sat 2027-01-02 00:00:00

ticks of="@midnight" count=1
----
Sat 2027-01-02 00:00:00

ticks of="@weekly" count=1
----
Sun 2027-01-03 00:00:00

ticks of="@monthly" count=1
----
Mon 2027-02-01 00:00:00

ticks of="@yearly" count=1
----
Sat 2028-01-01 00:00:00

ticks of="@annually" count=1
----
Sat 2028-01-01 00:00:00

ticks of="@reboot"
----
0A000

# Intervals.
ticks of="10 seconds"
----
Fri 2027-01-01 12:35:00
Fri 2027-01-01 12:35:10
Fri 2027-01-01 12:35:20

ticks of="1 second" count=1
----
Fri 2027-01-01 12:34:57

ticks of=" 30Seconds " count=1
----
Fri 2027-01-01 12:35:00

# Values out of range.
ticks of="60 * * * *"
ticks of="* 24 * * *"
ticks of="* * 0 * *"
ticks of="* * 32 * *"
ticks of="* * * 13 *"
ticks of="* * * * 8"
ticks of="*/0 * * * *"
ticks of="*/61 * * * *"
ticks of="4294967296 * * * *"
ticks of="0 seconds"
ticks of="60 seconds"
ticks of="-1 seconds"
----
22023
22023
22023
22023
22023
22023
22023
22023
22023
22023
22023
22023

# Malformed text.
ticks of=""
ticks of="* * * *"
ticks of="1/5 * * * *"
ticks of="1, * * * *"
ticks of="1- * * * *"
ticks of="+1 * * * *"
ticks of="$ * * * *"
ticks of="* * $,1 * *"
ticks of="* * * mon *"
ticks of="@often"
ticks of="5 minutes"
ticks of="1 2 seconds"
----
22023
22023
22023
22023
22023
22023
22023
22023
22023
22023
22023
22023

# pg_cron accepts these, but ignores a part of them or never runs them.
ticks of="* * * * * *"
ticks of="0 0 * * 5L"
ticks of="0 0 * * 1#2"
ticks of="0 22-2 * * *"
ticks of="@daily at noon"
----
22023
22023
22023
22023
22023

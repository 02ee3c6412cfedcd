# The first rule that matches decides.
hba
hostnossl all all all reject
hostssl all root 10.0.0.0/9 cert
host replication all all reject
host "all","a ""b""" "+x" all reject
host sameuser all fe80::/10 scram-sha-256
host shop,/^t_ ann, /^svc.$ 192.168.1.7 255.255.255.0 scram-sha-256
host samerole all 172.16.0.0/12 scram-sha-256
host all bob,+staff 0.0.0.0/0 oauth jwt_jwks_url=https://i/k jwt_audiences="a, b" scope="" issuer=https://i
host all all all reject
----
1 | hostnossl | all | all | all | reject
2 | hostssl | all | root | 10.0.0.0 | 255.128.0.0 | cert | clientcert=verify-full
3 | host | replication | all | all | reject
4 | host | all;a "b" | +x | all | reject
5 | host | sameuser | all | fe80:: | ffc0:: | scram-sha-256
6 | host | shop;/^t_ | ann;/^svc.$ | 192.168.1.7 | 255.255.255.0 | scram-sha-256
7 | host | samerole | all | 172.16.0.0 | 255.240.0.0 | scram-sha-256
8 | host | all | bob;+staff | 0.0.0.0 | 0.0.0.0 | oauth | issuer=https://i;scope=;jwt_audiences=a, b;jwt_jwks_url=https://i/k
9 | host | all | all | all | reject

# A rule before the first +role needs no catalog.
match root 10.127.255.255 db=shop
----
line 2

match root [::ffff:10.0.0.1] db=shop
----
line 2

match root 10.128.0.0 db=shop
----
needs the role

match root 10.128.0.0 db=shop of=root
----
line 9

match bob 10.0.0.1 db=replication
----
line 8

match ann 10.0.0.1 db=shop of=(ann staff)
----
line 8

# An IPv4 network contains no IPv6 address.
match bob [::1] db=shop
----
line 9

# In quotes, keywords are names.
match +x [::1] db=all
----
line 4

match +x [::1] db=shop
----
line 9

match ann [fe80::1%eth0] db=ann
----
line 5

match ann [fe80::1%eth0] db=bob
----
line 9

match ann 192.168.1.200 db=t_1
----
line 6

match "svc\n" 192.168.1.200 db=shop
----
line 6

match "svc1\n" 192.168.1.200 db=shop of=x
----
line 9

match Ann 192.168.1.200 db=shop of=Ann
----
line 9

match bob 172.31.0.1 db=shop
----
needs the role

match bob 172.31.0.1 db=shop of=(bob shop)
----
line 7

# For any database.
match ann 192.168.1.1 of=(ann staff)
----
line 6 8

match root 10.0.0.1
----
line 2

hba
host shop all all reject
----
1 | host | shop | all | all | reject

match ann 10.0.0.1 db=other
----
none

# For any database, a rule does not count if earlier ones have taken its databases.
hba
host shop ann all reject
host shop,replication all all scram-sha-256
host shop,other all all scram-sha-256
----
1 | host | shop | ann | all | reject
2 | host | shop;replication | all | all | scram-sha-256
3 | host | shop;other | all | all | scram-sha-256

match ann 10.0.0.1
----
line 1 3

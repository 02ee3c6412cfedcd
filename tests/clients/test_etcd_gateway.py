"""etcd's HTTP/JSON gateway, its member list and the options of watches, on three nodes."""

import base64
import http.client
import json
import threading
import unittest

import etcd3.etcdrpc as rpc
import grpc

import clients
from harness import cluster as c

assert clients


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class EtcdGatewayTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.ports = c.free_ports(3)
        cls.cluster = c.Cluster(nodes=3)
        cls.addClassCleanup(cls.cluster.__exit__, None)
        for node, port in zip(cls.cluster.nodes, cls.ports):
            node.environment["STENO_ETCD"] = f"127.0.0.1:{port}"
        cls.cluster.start()

    def setUp(self):
        self.connection = self.connect()

    def connect(self, node: int = 0) -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection("127.0.0.1", self.ports[node], timeout=30)
        self.addCleanup(connection.close)
        return connection

    def request(self, method: str, path: str, body=None, status: int = 200, headers=None) -> dict:
        self.connection.request(method, path, body, headers or {})
        response = self.connection.getresponse()
        answer = json.loads(response.read())
        self.assertEqual(status, response.status, answer)
        return answer

    def post(self, path: str, status: int = 200, **fields) -> dict:
        return self.request("POST", "/v3/" + path, json.dumps(fields), status)

    def watch(self, **fields) -> http.client.HTTPResponse:
        connection = self.connect(1)
        connection.request("POST", "/v3/watch", json.dumps({"create_request": fields}))
        response = connection.getresponse()
        self.assertTrue(json.loads(response.readline())["result"]["created"])
        return response

    def test_operations_report_the_revision_that_they_saw(self):
        read, write = ({name: {"key": encoded("/seen")}} for name in ("request_range", "request_put"))
        answer = self.post("kv/txn", success=[read, write, read])
        seen = [int(one["header"]["revision"])
                for response in answer["responses"] for one in response.values()]
        revision = int(answer["header"]["revision"])
        self.assertEqual([revision - 1, revision, revision], seen)

    def test_lease_answers_have_the_last_revision(self):
        here = self.connection
        for path, fields in (("grant", {"TTL": 60, "ID": 77}), ("keepalive", {"ID": 77}),
                             ("timetolive", {"ID": 77}), ("leases", {}), ("revoke", {"ID": 77})):
            self.connection = here
            last = self.post("kv/put", key=encoded("/revised"))["header"]["revision"]
            self.connection = self.connect(2)
            answer = self.post("lease/" + path, **fields)
            revision = answer.get("result", answer)["header"].get("revision", 0)
            self.assertGreaterEqual(int(revision), int(last), path)

    def test_a_burst_of_renewals_lets_no_other_lease_expire(self):
        lease = self.post("lease/grant", TTL=4)["ID"]
        self.connection.request("POST", "/v3/lease/keepalive",
                                '{"ID":999}' * 50_000 + json.dumps({"ID": lease}))
        answers = [json.loads(line)["result"] for line in self.connection.getresponse()]
        self.assertEqual(50_001, len(answers))
        self.assertEqual(["4"], [one.get("TTL") for one in answers if one["ID"] == lease])

    def test_duplicates_are_found_among_many_nested_operations(self):
        def nested(key, widths):
            if not widths:
                return {"request_put": {"key": encoded(key)}}
            inner = [nested(f"{key}/{i}", widths[1:]) for i in range(widths[0])]
            return {"request_txn": {"success": inner}}

        few, delete = nested("", [2, 2]), {"request_delete_range": {"key": encoded("/1/1")}}
        many = nested("", [28, 28, 28, 1])
        for operations in ([few, delete], [delete, few], [many, nested("/9/9/9/0", [])]):
            self.assertIn("duplicate key", self.post("kv/txn", 400, success=operations)["error"])
        self.post("kv/txn", success=[delete], failure=[few])

    def test_sql_lists_locks_with_negative_leases(self):
        for lease in (-26, -2**63):
            self.post("lease/grant", ID=str(lease), TTL=60)
            self.post("kv/put", key=encoded(f"signed/a/{lease:x}"), lease=str(lease))
            self.assertEqual("signed/a",
                             self.cluster.sql(f"SELECT name FROM steno.locks WHERE lease = '{lease}'"))
            self.post("lease/revoke", ID=str(lease))

    def test_version_health_and_members(self):
        self.assertEqual("3.5.0", self.request("GET", "/version")["etcdcluster"])
        self.assertEqual("true", self.request("GET", "/health")["health"])
        members = self.post("cluster/member/list")["members"]
        self.assertCountEqual([[f"http://127.0.0.1:{port}"] for port in self.ports],
                              [member["clientURLs"] for member in members])
        self.assertEqual([member["clientURLs"] for member in members],
                         [member["peerURLs"] for member in members])

    def test_there_are_no_alarms(self):
        for action in ("GET", 0):
            self.assertNotIn("alarms", self.post("maintenance/alarm", action=action, memberID="0"))
        self.post("maintenance/alarm", 501, action="ACTIVATE", alarm="NOSPACE")

    def test_a_read_at_a_revision_ignores_the_writes_of_its_transaction(self):
        key = encoded("/then")
        revision = self.post("kv/put", key=key, value=encoded("old"))["header"]["revision"]
        answer = self.post("kv/txn", success=[{"request_put": {"key": key, "value": encoded("new")}},
                                              {"request_range": {"key": key, "revision": revision}}])
        self.assertEqual(encoded("old"), answer["responses"][1]["response_range"]["kvs"][0]["value"])

    def test_a_proclamation_that_names_no_lease_keeps_the_leader(self):
        leader = self.post("election/campaign", name=encoded("chair"))["leader"]
        lease = leader.pop("lease")
        self.post("election/proclaim", leader=leader, value=encoded("new"))
        self.assertEqual(lease, self.post("election/leader", name=encoded("chair"))["kv"]["lease"])
        self.post("lease/revoke", ID=lease)

    def test_a_read_at_the_revision_of_a_lock_sees_the_writes_of_its_previous_holder(self):
        name, key = encoded("/queue"), encoded("/guarded")
        first, second = (self.post("lease/grant", TTL=600)["ID"] for _ in range(2))
        held = self.post("lock/lock", name=name, lease=first)
        waiter = self.connect(1)
        waiter.request("POST", "/v3/lock/lock", json.dumps({"name": name, "lease": second}))
        places = {"key": encoded("/queue/"), "range_end": encoded("/queue0")}
        c.wait_until(lambda: self.post("kv/range", **places)["count"] == "2", 20, "the second place")
        self.post("kv/put", key=key, value=encoded("by the first"))
        self.post("lock/unlock", key=held["key"])
        revision = json.loads(waiter.getresponse().read())["header"]["revision"]
        self.assertEqual("1", self.post("kv/range", key=key, revision=revision).get("count"))
        # Locking again does not wait, and must not go back to the revision of the place.
        again = self.post("lock/lock", name=name, lease=second)
        self.assertGreaterEqual(int(again["header"]["revision"]), int(revision))
        self.post("lease/revoke", ID=second)

    def test_values_of_etcd_clients_are_closed_to_other_roles(self):
        sql = self.cluster.sql
        sql("CREATE ROLE visitor IN ROLE pg_use_coordination")
        lease = self.post("lease/grant", TTL=600)["ID"]
        self.post("election/campaign", name=encoded("primary"), value=encoded("a\0b"), lease=lease)
        for call in ("leader('primary')", "campaign('primary', 'x', wait => '0')", "lock('primary/a')"):
            with self.subTest(call), self.assertRaisesRegex(c.SqlError, "permission denied"):
                sql(f"SET ROLE visitor; SELECT steno.{call}")
        with self.assertRaisesRegex(c.SqlError, "not valid UTF-8"):
            sql("SELECT steno.leader('primary')")
        self.post("lock/lock", name=encoded("shared"), lease=lease)
        self.assertIn("-1", sql("SET ROLE visitor; SELECT coalesce(steno.lock('shared', wait => '0'), -1)"))
        self.post("lease/revoke", ID=lease)

    def test_returning_shows_no_revision_that_the_commit_will_replace(self):
        def unknown(change):
            return self.cluster.sql(f"WITH r AS ({change} RETURNING *) SELECT concat("
                                    "create_revision IS NULL, mod_revision IS NULL, version IS NULL) FROM r")
        upsert = ("INSERT INTO steno.kv (key, value) VALUES ('/returned/{}', 'a') "
                  "ON CONFLICT (key) DO UPDATE SET value = 'b'")
        self.assertEqual("ttt", unknown("INSERT INTO steno.kv (key, value) VALUES ('/returned/a', 'a')"))
        self.assertEqual("ftt", unknown("UPDATE steno.kv SET value = 'b' WHERE key = '/returned/a'"))
        self.assertEqual("ftt", unknown(upsert.format("a")))
        self.assertEqual("ttt", unknown(upsert.format("b")))
        self.assertEqual("fff", unknown("DELETE FROM steno.kv WHERE key = '/returned/a'"))

    def test_a_lock_under_a_negative_lease_excludes_sql(self):
        self.post("lease/grant", TTL=600, ID=-26)
        self.post("kv/put", key=encoded("signed/-1a"), lease=-26)
        self.assertEqual("t", self.cluster.sql("SELECT steno.lock('signed', wait => '0') IS NULL"))
        self.post("lease/revoke", ID=-26)

    def test_nested_transactions_are_answered_or_refused_before_they_run(self):
        for depth, status in ((30, 200), (31, 400), (32, 400), (45, 400)):
            key = encoded(f"/nested/{depth}")
            txn = {"success": [{"request_put": {"key": key}}, {"request_range": {"key": key}}]}
            for _ in range(depth):
                txn = {"success": [{"request_txn": txn}]}
            self.post("kv/txn", status, **txn)
            self.connection = self.connect()
            self.assertEqual(status == 200, "kvs" in self.post("kv/range", key=key))

    def test_a_leader_key_as_patroni_takes_it(self):
        key = encoded("/service/leader")
        lease = self.post("lease/grant", TTL=30)["ID"]
        take = {"compare": [{"key": key, "target": "CREATE", "create_revision": 0}],
                "success": [{"request_put": {"key": key, "value": encoded("a"), "lease": lease}}]}
        self.assertTrue(self.post("kv/txn", **take)["succeeded"])
        self.assertNotIn("succeeded", self.post("kv/txn", **take))
        self.assertEqual("30", self.post("lease/keepalive", ID=int(lease))["result"]["TTL"])
        found, = self.post("kv/range", key=encoded("/service/"), rangeEnd=encoded("/service0"))["kvs"]
        self.assertEqual((encoded("a"), lease), (found["value"], found["lease"]))
        events = self.watch(key=key, prev_kv=True)
        self.post("lease/revoke", ID=lease)
        event, = json.loads(events.readline())["result"]["events"]
        self.assertEqual(("DELETE", encoded("a")), (event["type"], event["prev_kv"]["value"]))

    def test_pages_count_the_keys_that_are_left(self):
        names = [f"/page/{i}" for i in range(10)]
        for name in names:
            revision = self.post("kv/put", key=encoded(name))["header"]["revision"]
        start = "/page/"
        for first in range(0, 10, 3):
            page = self.post("kv/range", key=encoded(start), range_end=encoded("/page0"), limit=3,
                             revision=revision)
            self.assertEqual([encoded(name) for name in names[first:first + 3]],
                             [kv["key"] for kv in page["kvs"]])
            self.assertEqual((str(10 - first), first < 9), (page["count"], page.get("more", False)))
            start = f"/page/{first + 2}\0"
            if first == 3:  # the later pages are read from the history
                self.post("kv/deleterange", key=encoded("/page/7"))
                self.post("kv/put", key=encoded("/page/77"))

    def test_a_quiet_watch_learns_of_progress(self):
        events = self.watch(key=encoded("quiet"), progress_notify=True)
        revision = self.post("kv/put", key=encoded("other"))["header"]["revision"]
        news = json.loads(events.readline())["result"]
        self.assertEqual((revision, None), (news["header"]["revision"], news.get("events")))

    def test_a_large_revision_comes_in_fragments(self):
        for key in "abc":
            self.post("kv/put", key=encoded("big/" + key), value=encoded("x" * 600_000))
        span = {"key": encoded("big/"), "range_end": encoded("big0")}
        events = self.watch(**span, prev_kv=True, fragment=True)
        self.post("kv/deleterange", **span)
        parts = [json.loads(events.readline())["result"] for _ in range(3)]
        self.assertEqual([True, True, None], [part.get("fragment") for part in parts])

    def test_wrong_requests_leave_the_connection_usable(self):
        self.assertEqual("etcdserver: requested lease not found",
                         self.post("lease/revoke", 404, ID=1)["message"])
        self.assertEqual(3, self.post("kv/put", 400, key="")["code"])
        self.post("kv/range", 400, key=encoded("a"), no_such_field=1)
        self.post("no/such/path", 404)
        for body in ['{"key": "', "}", "[]", '"', '{"key": 1}', "{" * 100_000]:
            self.request("POST", "/v3/kv/range", body, 400)
        self.request("POST", "/v3/kv/range", "{}", 403, {"Origin": "http://127.0.0.1"})
        self.request("GET", "/v3/kv/range", status=501)

    def test_without_a_quorum_a_watch_that_requires_a_leader_ends(self):
        channel = self.enterContext(grpc.insecure_channel(f"127.0.0.1:{self.ports[0]}"))
        ended = threading.Event()
        self.addCleanup(ended.set)

        def commands():
            yield rpc.WatchRequest(create_request=rpc.WatchCreateRequest(key=b"k"))
            ended.wait()

        news = rpc.WatchStub(channel).Watch(commands(), timeout=60, metadata=[("hasleader", "true")])
        self.assertTrue(next(news).created)
        for node in self.cluster.nodes[1:]:
            node.pause()
            self.addCleanup(node.resume)
        with self.assertRaisesRegex(grpc.RpcError, "etcdserver: no leader"):
            next(news)


if __name__ == "__main__":
    unittest.main()

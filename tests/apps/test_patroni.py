"""Patroni keeps two PostgreSQL servers with Steno in place of etcd, and fails over."""

import json
import subprocess

import apps
from harness import cluster as c


class PatroniTest(apps.AppTest):
    def start_member(self, name: str) -> tuple[subprocess.Popen[bytes], str]:
        home = self.directory_of_nobody(name)
        api, server = (f"127.0.0.1:{port}" for port in c.free_ports(2))
        accounts = {"superuser": {"username": "postgres"}, "replication": {"username": "copier"}}
        (home / "patroni.yml").write_text(json.dumps({
            "scope": "shop", "name": name,
            "restapi": {"listen": api, "connect_address": api},
            "etcd3": {"hosts": [f"127.0.0.1:{port}" for port in self.etcd_ports]},
            "bootstrap": {"dcs": {"ttl": 30, "loop_wait": 2, "retry_timeout": 10},
                          "initdb": ["no-sync", {"auth": "trust"}]},
            "postgresql": {"listen": server, "connect_address": server, "data_dir": str(home / "data"),
                           "bin_dir": "/usr/lib/postgresql/15/bin", "pgpass": str(home / "pgpass"),
                           "authentication": accounts,
                           "parameters": {"unix_socket_directories": str(home)}},
            "watchdog": {"mode": "off"}}))
        return self.serve(name, "patroni", home / "patroni.yml", user="nobody", cwd=home), f"http://{api}"

    def test_failover(self) -> None:
        first, first_api = self.start_member("first")
        c.wait_until(lambda: apps.answers(first_api + "/primary"), 300, "a primary", 1)
        _, second_api = self.start_member("second")
        c.wait_until(lambda: apps.answers(second_api + "/replica"), 300, "a replica", 1)
        self.cluster.nodes[0].kill()
        self.end(first)
        c.wait_until(lambda: apps.answers(second_api + "/primary"), 300, "the failover", 1)
        leader = self.cluster.nodes[1].sql("SELECT value FROM steno.kv WHERE key = '/service/shop/leader'")
        self.assertIn(leader, ("second", "\\x" + b"second".hex()))

"""Monitoring systems: one that watches Steno, and one that keeps its data in it."""

import gzip
import json
import pathlib
import re
import socket
import struct

import apps
from harness import cluster as c

ZABBIX_HOST = """
INSERT INTO hosts (hostid, host, name, description) VALUES (1, 'shop', 'shop', '');
INSERT INTO items (itemid, hostid, type, key_, name, value_type, params, description, posts, headers)
  VALUES (1, 1, 2, 'orders', 'Orders', 3, '', '', '', '');
INSERT INTO item_rtdata (itemid) VALUES (1);
INSERT INTO triggers (triggerid, expression, description, comments) VALUES (1, '{1}>1000', 'Many', '');
INSERT INTO functions (functionid, itemid, triggerid, name, parameter) VALUES (1, 1, 1, 'last', '$');
"""


class MonitoringTest(apps.AppTest):
    def test_postgres_exporter(self) -> None:
        self.sql("CREATE TABLE t (id int PRIMARY KEY)")

        def watch(node: int) -> None:
            port = ports[node]
            source = f"postgresql://root@127.0.0.1:{self.ports[node]}/app?sslmode=disable"
            self.serve(f"exporter{node}", "prometheus-postgres-exporter",
                       f"--web.listen-address=127.0.0.1:{port}", env={"DATA_SOURCE_NAME": source})
            c.wait_until(lambda: apps.answers(f"http://127.0.0.1:{port}/"), 120, "the exporter")
            for _ in range(3):
                samples = apps.fetch(f"http://127.0.0.1:{port}/metrics").splitlines()
                self.assertIn("pg_up 1", samples)
                self.assertIn("pg_exporter_last_scrape_error 0", samples)
            self.assertEqual([], re.findall(".*err=.*", (self.directory / f"exporter{node}.log").read_text()))
        ports = c.free_ports(3)
        apps.at_once(watch, 3)

    def test_zabbix(self) -> None:
        files = pathlib.Path("/usr/share/zabbix-server-pgsql")
        self.load(gzip.decompress((files / "schema.sql.gz").read_bytes()).decode())
        # The rest of the initial data is templates.
        data = gzip.decompress((files / "data.sql.gz").read_bytes()).decode().splitlines()
        needed = re.compile("INSERT INTO (role|users|hstgrp|usrgrp|config) ")
        self.load("\n".join(filter(needed.match, data)))
        self.load(ZABBIX_HOST)
        home = self.directory_of_nobody("zabbix")
        (port,) = c.free_ports(1)
        (home / "server.conf").write_text(
            f"ListenIP=127.0.0.1\nListenPort={port}\nDBHost=127.0.0.1\nDBPort={self.ports[1]}\nDBName=app\n"
            f"DBUser=root\nLogType=console\nPidFile={home}/pid\nSocketDir={home}\n")
        self.serve("zabbix", "/usr/sbin/zabbix_server", "-f", "-c", home / "server.conf", user="nobody")
        log = self.directory / "zabbix.log"
        c.wait_until(lambda: "started [trapper" in log.read_text(), 300, "Zabbix", 1)

        def send(value: int) -> None:
            item = {"host": "shop", "key": "orders", "value": str(value)}
            body = json.dumps({"request": "sender data", "data": [item]}).encode()
            with socket.create_connection(("127.0.0.1", port), 120) as connection:
                connection.sendall(b"ZBXD\1" + struct.pack("<Q", len(body)) + body)
                self.assertIn(b"processed: 1;", connection.makefile("rb").read())
        apps.at_once(send, 8)
        send(2000)
        outcome = "SELECT count(*), (SELECT count(*) FROM problem WHERE name = 'Many') FROM history_uint"
        c.wait_until(lambda: self.sql(outcome) == "9|1", 120, "the values and the problem", 1)
        self.assertEqual([], re.findall(".*query failed.*", log.read_text()))

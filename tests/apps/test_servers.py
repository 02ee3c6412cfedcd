"""Servers of APIs, images, monitoring, mailing lists and addresses."""

import json
import pathlib
import shutil
import socket
import typing

import apps
from harness import cluster as c

SHOP = """
CREATE TYPE size AS ENUM ('small', 'large');
CREATE TABLE shops (id int PRIMARY KEY, name text NOT NULL);
CREATE TABLE items (id serial PRIMARY KEY, shop int REFERENCES shops, size size, tags text[], price numeric);
CREATE INDEX ON items (shop);
CREATE FUNCTION shops_worth(s shops) RETURNS numeric STABLE LANGUAGE sql
  AS 'SELECT sum(price) FROM items WHERE shop = s.id';
INSERT INTO shops VALUES (1, 'North');
"""
ICINGA = """
include <itl>
object CheckerComponent "checker" {{}}
object IdoPgsqlConnection "steno" {{ host = "127.0.0.1"; port = {port}; database = "app"; user = "app" }}
for (n in range(5)) {{ object Host "host" + n {{ check_command = "dummy"; check_interval = 2s }} }}
apply Service "disk" {{ check_command = "dummy"; check_interval = 2s; vars.dummy_state = 2
                       assign where true }}
"""
MAILMAN = """[mailman]
layout: here
[database]
class: mailman.database.postgresql.PostgreSQLDatabase
url: {url}
[mta]
incoming: mailman.mta.null.NullMTA
"""


class ServersTest(apps.NewClusterTest):
    def test_postgraphile(self) -> None:
        urls = self.create_database()
        self.load(SHOP, urls[0])
        (port,) = c.free_ports(1)
        self.serve_http("postgraphile", f"http://127.0.0.1:{port}/", "node_modules/.bin/postgraphile",
                        "--preset=postgraphile/presets/amber", f"--connection={urls[1]}", "--schema=public",
                        "--host=127.0.0.1", f"--port={port}", env=self.conda_environment("conda"),
                        cwd=apps.INSTALLED / "node")

        def query(text: str) -> typing.Any:
            answer = apps.call("POST", f"http://127.0.0.1:{port}/graphql", {"query": text})
            self.assertNotIn("errors", answer, self.log_of("postgraphile"))
            return answer["data"]
        apps.at_once(lambda _: query("""mutation { createItem(input: {item:
            {shop: 1, size: small, tags: ["new"], price: "1.5"}}) { item { shopByShop { name } } } }"""), 4)
        found = query(
            "{ allShops { nodes { worth itemsByShop(first: 1) { totalCount nodes { size tags } } } } }")
        items = {"totalCount": 4, "nodes": [{"size": "small", "tags": ["new"]}]}
        self.assertEqual([{"worth": "6.0", "itemsByShop": items}], found["allShops"]["nodes"])

    def run_script(self, name: str, *arguments: object) -> None:
        program = shutil.copy(apps.HERE / "node" / name, apps.INSTALLED / "node")
        self.run_program("node", program, *arguments, cwd=self.directory,
                         env={**self.conda_environment("conda"), "VENDURE_DISABLE_TELEMETRY": "true"})

    def test_parse_server(self) -> None:
        self.run_script("parse.js", self.create_database()[1], *c.free_ports(1))
        self.assertEqual("5", self.sql('SELECT count(*) FROM "Item"'))

    def test_vendure(self) -> None:
        self.run_script("vendure.js", self.create_database()[1], *c.free_ports(1))
        self.assertEqual("8", self.sql("SELECT sum(quantity) FROM order_line"))

    def test_kea(self) -> None:
        self.create_database()
        self.run_program("kea-admin", "db-init", "pgsql", "-h", "127.0.0.1", "-P", self.ports[0], "-u", "app",
                         "-p", "unused", "-n", "app")
        control = self.directory / "kea.socket"
        database = {"type": "postgresql", "host": "127.0.0.1", "port": self.ports[1], "name": "app",
                    "user": "app"}
        (hook,) = pathlib.Path("/usr/lib").glob("*/kea/hooks/libdhcp_lease_cmds.so")
        server = self.serve("kea", "kea-dhcp4", "-c", self.write("kea.json", json.dumps({"Dhcp4": {
            "control-socket": {"socket-type": "unix", "socket-name": str(control)},
            "lease-database": database, "hosts-database": database,
            "hooks-libraries": [{"library": str(hook)}],
            "subnet4": [{"id": 1, "subnet": "192.0.2.0/24"}]}})),
            env={"KEA_PIDFILE_DIR": str(self.directory), "KEA_LOCKFILE_DIR": str(self.directory)})
        c.wait_until(lambda: server.poll() is not None or "DHCP4_STARTED" in self.log_of("kea"), 120, "Kea")
        self.assertIsNone(server.poll(), self.log_of("kea"))

        def lease(verb: str, n: int) -> None:
            with socket.socket(socket.AF_UNIX) as connection:
                connection.connect(str(control))
                connection.sendall(json.dumps({"command": f"lease4-{verb}", "arguments": {
                    "ip-address": f"192.0.2.{n + 1}", "hw-address": f"02:00:00:00:00:0{n}"}}).encode())
                answer = json.load(connection.makefile())
            self.assertEqual(0, answer["result"], answer)
        apps.at_once(lambda n: lease("add", n), 6)
        for verb in ("get", "update", "del"):
            lease(verb, 0)
        self.assertEqual("5|5", self.sql(
            "SELECT sum(leases), (SELECT count(*) FROM lease4DumpData()) FROM lease4_stat"))

    def test_orthanc(self) -> None:
        (port,) = c.free_ports(1)
        api = f"http://127.0.0.1:{port}"
        self.serve_http("orthanc", api + "/system", "Orthanc", self.write("orthanc.json", json.dumps({
            "HttpPort": port, "RemoteAccessAllowed": False, "DicomServerEnabled": False,
            "Plugins": ["/usr/share/orthanc/plugins/libOrthancPostgreSQLIndex.so"],
            "PostgreSQL": {"EnableIndex": True, "ConnectionUri": self.create_database()[1]}})))
        apps.at_once(lambda n: apps.call("POST", api + "/tools/create-dicom",
                                         {"Tags": {"PatientName": f"Lee^{n}", "PatientID": str(n)}}), 6)
        (found,) = apps.call("POST", api + "/tools/find",
                             {"Level": "Patient", "Query": {"PatientName": "l*3"}})
        apps.call("DELETE", f"{api}/patients/{found}")
        self.assertEqual(5, apps.call("GET", api + "/statistics")["CountInstances"])
        self.assertEqual("20", self.sql("SELECT count(*) FROM resources"))

    def test_icinga(self) -> None:
        schema = pathlib.Path("/usr/share/icinga2-ido-pgsql/schema/pgsql.sql")
        self.load(schema.read_text(), self.create_database()[0])
        home = self.directory_of_nobody("icinga")
        self.serve("icinga", "icinga2", "daemon", "-DRunAsUser=nobody", "-DRunAsGroup=nogroup",
                   *(f"-D{kind}Dir={home}" for kind in ("Data", "Log", "Cache", "Spool", "InitRun", "Zones")),
                   "-c", self.write("icinga.conf", ICINGA.format(port=self.ports[1])))
        critical = "SELECT count(*) FROM icinga_servicestatus WHERE current_state = 2"
        c.wait_until(lambda: self.sql(critical) == "5", 120, "the results of the checks", 2)
        self.assertNotIn("critical/", self.log_of("icinga"))

    def test_mailman(self) -> None:
        urls = self.create_database()

        def mailman(node: int, *words: str, members: str = "") -> str:
            path = self.write(f"mailman{node}/mailman.cfg", MAILMAN.format(url=urls[node]))
            return self.run_program("/usr/lib/mailman3/bin/mailman", "--run-as-root", "-C", path, *words,
                                    input=members, cwd=path.parent)
        mailman(0, "create", "news@example.com")
        apps.at_once(lambda node: mailman(node, "addmembers", "-W", "-", "news@example.com", members="".join(
            f"user{node}{n}@example.com\n" for n in range(5))), 3)
        self.assertEqual(15, len(mailman(1, "members", "news@example.com").splitlines()))
        mailman(2, "remove", "news@example.com")
        self.assertEqual("0", self.sql("SELECT count(*) FROM member"))

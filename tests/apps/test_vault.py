"""Two Vault servers store their secrets and elect their leader through Steno."""

import json

import apps
from harness import cluster as c

# Vault leaves it to the administrator to create its tables.
TABLES = """
CREATE TABLE vault_kv_store (parent_path text COLLATE "C" NOT NULL, path text COLLATE "C",
                             key text COLLATE "C", value bytea, PRIMARY KEY (path, key));
CREATE INDEX ON vault_kv_store (parent_path);
CREATE TABLE vault_ha_locks (ha_key text COLLATE "C" PRIMARY KEY, ha_identity text COLLATE "C" NOT NULL,
                             ha_value text COLLATE "C", valid_until timestamptz NOT NULL);
"""


class VaultTest(apps.NewClusterTest):
    def check_vault(self, kind: str, storages: list[dict[str, str]]) -> None:
        servers, apis = [], []
        for n, storage in enumerate(storages):
            address, peer = (f"127.0.0.1:{port}" for port in c.free_ports(2))
            configuration = self.write(f"vault{n}.json", json.dumps({
                "storage": {kind: {**storage, "ha_enabled": "true"}}, "disable_mlock": True,
                "listener": {"tcp": {"address": address, "cluster_address": peer, "tls_disable": True}},
                "api_addr": f"http://{address}", "cluster_addr": f"https://{peer}"}))
            apis.append(f"http://{address}/v1")
            servers.append(self.serve_http(f"vault{n}", apis[n] + "/sys/seal-status", "vault", "server",
                                           f"-config={configuration}", env=self.conda_environment("servers")))
        keys = apps.call("PUT", apis[0] + "/sys/init", {"secret_shares": 1, "secret_threshold": 1})
        token = {"X-Vault-Token": keys["root_token"]}
        for api in apis:
            apps.call("PUT", api + "/sys/unseal", {"key": keys["keys"][0]})
            c.wait_until(lambda: apps.answers(apis[0] + "/sys/health"), 120, "a leader", 0.5)
        apps.call("POST", apis[0] + "/sys/mounts/shop", {"type": "kv"}, token)
        apps.at_once(lambda n: apps.call("PUT", f"{apis[0]}/shop/key{n}", {"n": n}, token), 8)
        servers[0].kill()
        c.wait_until(lambda: apps.answers(apis[1] + "/sys/health"), 120, "the failover", 0.5)
        self.assertEqual(8, len(apps.call("LIST", apis[1] + "/shop", None, token)["data"]["keys"]))
        self.assertEqual({"n": 7}, apps.call("GET", apis[1] + "/shop/key7", None, token)["data"])
        self.check_temporary_role(apis[1], token)

    def check_temporary_role(self, api: str, token: dict[str, str]) -> None:
        apps.call("POST", api + "/sys/mounts/db", {"type": "database"}, token)
        apps.call("POST", api + "/db/config/steno", {
            "plugin_name": "postgresql-database-plugin", "allowed_roles": "reader",
            "connection_url": self.cluster.nodes[2].url}, token)
        apps.call("POST", api + "/db/roles/reader", {"db_name": "steno", "creation_statements": [
            "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'"]}, token)
        lease = apps.call("GET", api + "/db/creds/reader", None, token)
        count = f"SELECT count(*) FROM pg_roles WHERE rolname = '{lease['data']['username']}'"
        self.assertEqual("1", self.cluster.sql(count))
        apps.call("PUT", api + "/sys/leases/revoke", {"lease_id": lease["lease_id"], "sync": True}, token)
        self.assertEqual("0", self.cluster.sql(count))

    def test_on_sql(self) -> None:
        urls = self.create_database()
        self.load(TABLES, urls[0])
        self.check_vault("postgresql", [{"connection_url": url} for url in urls[:2]])

    def test_on_etcd(self) -> None:
        self.check_vault("etcd", [{"address": f"http://127.0.0.1:{port}", "etcd_api": "v3"}
                                  for port in self.etcd_ports[:2]])

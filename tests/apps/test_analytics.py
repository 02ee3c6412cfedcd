"""Dashboards, notebooks, data frames and experiment tracking."""

import json
import secrets

import apps
from harness import cluster as c

FRAMES = """
import sys, adbc_driver_postgresql.dbapi as adbc, pandas, sqlalchemy
frame = pandas.DataFrame({"id": range(5000)})
frame = frame.assign(price=frame.id / 4, name="é" + frame.id.astype(str), even=frame.id % 2 == 0,
                     at=pandas.to_datetime(frame.id, unit="h", utc=True))
engine = sqlalchemy.create_engine(sys.argv[1].replace("postgresql", "postgresql+psycopg2"))
with adbc.connect(sys.argv[2]) as arrow:
    for name, writer, reader in [("a", arrow, engine), ("b", engine, arrow)]:
        for _ in range(2):
            frame.to_sql(name, writer, index=False, if_exists="replace")
        back = pandas.read_sql_table(name, reader).sort_values("id", ignore_index=True)
        assert back.to_dict("list") == frame.to_dict("list"), back
"""
EXPERIMENTS = """
import concurrent.futures, sys, mlflow
clients = [mlflow.MlflowClient(url.replace("postgresql", "postgresql+psycopg2")) for url in sys.argv[1:]]
experiment = clients[0].create_experiment("shop")
clients[0].create_registered_model("prices")
def train(n):
    client = clients[n % 3]
    run = client.create_run(experiment).info.run_id
    client.log_param(run, "depth", n)
    for step in range(5):
        client.log_metric(run, "score", n * step, step=step)
    client.set_terminated(run)
with concurrent.futures.ThreadPoolExecutor(3) as pool:
    list(pool.map(train, range(9)))
best = clients[1].search_runs([experiment], "metrics.score > 20", order_by=["metrics.score DESC"])
clients[2].create_model_version("prices", best[0].info.artifact_uri, best[0].info.run_id)
print(*[run.data.params["depth"] for run in best], len(clients[0].search_model_versions("name = 'prices'")))
"""


class AnalyticsTest(apps.NewClusterTest):
    def test_pandas(self) -> None:
        self.run_program("python", "-c", FRAMES, *self.create_database()[1:],
                         env=self.conda_environment("python"))
        self.assertEqual("5000", self.sql("SELECT count(*) FROM a NATURAL JOIN b"))

    def test_mlflow(self) -> None:
        env = {**self.conda_environment("pipelines"), "MLFLOW_DISABLE_TELEMETRY": "true"}
        self.assertEqual("8 7 6 1\n", self.run_program("python", "-c", EXPERIMENTS, *self.create_database(),
                                                       env=env, cwd=self.directory))

    def test_jupyterhub(self) -> None:
        urls = self.create_database()
        public, proxy, hub = (f"http://127.0.0.1:{port}" for port in c.free_ports(3))
        api, token = hub + "/hub/api", secrets.token_hex()
        admin = {"Authorization": f"token {token}"}
        configuration = self.write("hub.json", json.dumps({
            "JupyterHub": {"bind_url": public, "hub_bind_url": hub, "authenticator_class": "null",
                           "services": [{"name": "test", "api_token": token, "admin": True}]},
            "ConfigurableHTTPProxy": {"api_url": proxy}}))

        def enrol(name: str) -> None:
            apps.call("POST", f"{api}/users/{name}", {}, admin)
            apps.call("POST", f"{api}/groups/of-{name}", {"users": [name]}, admin)
            own = apps.call("POST", f"{api}/users/{name}/tokens", {}, admin)["token"]
            user = apps.call("GET", api + "/user", None, {"Authorization": f"token {own}"})
            self.assertEqual([f"of-{name}"], user["groups"])
        for node, url in enumerate(urls):
            server = self.serve_http("hub", public + "/hub/api", "jupyterhub", "-f", configuration,
                                     "--db=" + url.replace("postgresql", "postgresql+psycopg2"),
                                     env=self.conda_environment("python"), cwd=self.directory)
            apps.at_once(lambda n: enrol(f"user{node}{n}"), 4)
            apps.call("DELETE", f"{api}/users/user{node}0", None, admin)
            self.assertEqual(3 * (node + 1), len(apps.call("GET", api + "/users", None, admin)))
            self.end(server)

    def test_superset(self) -> None:
        urls = self.create_database()
        configuration = self.write("superset_config.py", f"SQLALCHEMY_DATABASE_URI = '{urls[1]}'\n"
                                   f"SECRET_KEY = '{secrets.token_hex()}'\nWTF_CSRF_ENABLED = False\n")
        env = {**self.conda_environment("superset"), "SUPERSET_CONFIG_PATH": str(configuration),
               "FLASK_APP": "superset"}
        self.run_program("superset", "db", "upgrade", env=env)
        self.run_program("superset", "fab", "create-admin", "--username=ann", "--firstname=Ann",
                         "--lastname=Lee", "--email=ann@example.com", "--password=for-the-test", env=env)
        self.run_program("superset", "init", env=env)
        self.load("CREATE TABLE sales AS SELECT n, n % 2 AS shop FROM generate_series(1, 10) n", urls[0])
        (port,) = c.free_ports(1)
        self.serve_http("superset", f"http://127.0.0.1:{port}/health", "superset", "run", "--host=127.0.0.1",
                        f"--port={port}", "--with-threads", env=env)
        api = f"http://127.0.0.1:{port}/api/v1"
        login = apps.call("POST", api + "/security/login",
                          {"username": "ann", "password": "for-the-test", "provider": "db"})
        ann = {"Authorization": "Bearer " + login["access_token"]}
        database = apps.call("POST", api + "/database/",
                             {"database_name": "shop", "sqlalchemy_uri": urls[2]}, ann)["id"]
        dataset = apps.call("POST", api + "/dataset/",
                            {"database": database, "schema": "public", "table_name": "sales"}, ann)["id"]

        def explore(n: int) -> None:
            apps.call("POST", api + "/chart/", {"slice_name": f"Chart {n}", "viz_type": "table",
                                                "datasource_id": dataset, "datasource_type": "table"}, ann)
            chart = apps.call("POST", api + "/chart/data", {
                "datasource": {"id": dataset, "type": "table"},
                "queries": [{"columns": ["shop"], "metrics": ["count"]}]}, ann)
            self.assertEqual([5, 5], [row["count"] for row in chart["result"][0]["data"]])
            query = {"database_id": database, "sql": "SELECT sum(n) FROM sales"}
            self.assertEqual([{"sum": 55}], apps.call("POST", api + "/sqllab/execute/", query, ann)["data"])
        # Celery binds a task at its first use, which is not thread-safe.
        explore(4)
        apps.at_once(explore, 4)
        self.assertEqual("5", self.sql("SELECT count(*) FROM slices"))

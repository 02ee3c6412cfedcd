"""Workflow schedulers install their schemas and run several workflows at once."""

import typing

import apps
from harness import cluster as c

BUILDBOT = """
from buildbot.plugins import schedulers, steps, util, worker
names = ["a", "b", "c"]
factory = util.BuildFactory([steps.ShellCommand(command=["echo", "built"])])
BuildmasterConfig = dict(
    buildbotNetUsageData=None, protocols=dict(null=dict()), db=dict(db_url="{url}"),
    workers=[worker.LocalWorker(name) for name in names],
    builders=[util.BuilderConfig(name=name, workernames=[name], factory=factory) for name in names],
    schedulers=[schedulers.Periodic(name="often", builderNames=names, periodicBuildTimer=3)])
"""


class WorkflowsTest(apps.NewClusterTest):
    def test_prefect(self) -> None:
        url = self.create_database()[1].replace("postgresql", "postgresql+asyncpg")
        # Prefect answers 40001 with HTTP 503, and all requests for a slot update one row.
        self.use_read_committed()
        (port,) = c.free_ports(1)
        api = f"http://127.0.0.1:{port}/api"
        env = {**self.conda_environment("python"), "PREFECT_API_DATABASE_CONNECTION_URL": url,
               "PREFECT_API_URL": api, "PREFECT_SERVER_ANALYTICS_ENABLED": "false",
               "PREFECT_UI_ENABLED": "false", "PREFECT_API_DATABASE_TIMEOUT": "120"}
        self.serve_http("prefect", api + "/health", "prefect", "server", "start", "--host=127.0.0.1",
                        f"--port={port}", env=env)

        def post(path: str, **fields: object) -> typing.Any:
            return apps.call("POST", api + path, fields)
        post("/work_pools/", name="pool", type="process", concurrency_limit=4)
        post("/v2/concurrency_limits/", name="slots", limit=4)
        deployment = post("/deployments/", name="daily", flow_id=post("/flows/", name="shop")["id"],
                          work_pool_name="pool")["id"]
        apps.at_once(lambda _: post(f"/deployments/{deployment}/create_flow_run"), 8)

        def work(run: str) -> None:
            post("/v2/concurrency_limits/increment", names=["slots"], slots=1)
            for state in ("PENDING", "RUNNING", "COMPLETED"):
                answer = post(f"/flow_runs/{run}/set_state", state={"type": state})
                self.assertEqual("ACCEPT", answer["status"])
            post("/v2/concurrency_limits/decrement", names=["slots"], slots=1)
        for _ in range(2):
            runs = post("/work_pools/pool/get_scheduled_flow_runs")
            self.assertEqual(4, len(runs))
            apps.at_once(lambda n: work(runs[n]["flow_run"]["id"]), 4)
        self.assertEqual("8", self.sql("SELECT count(*) FROM flow_run WHERE state_type = 'COMPLETED'"))
        self.assertNotIn("asyncpg.exceptions", self.log_of("prefect"))

    def test_buildbot(self) -> None:
        urls = self.create_database()
        home = self.write("buildbot/master.cfg", BUILDBOT.format(url=urls[1])).parent
        self.run_program("buildbot", "create-master", f"--db={urls[0]}", home)
        self.serve("buildbot", "buildbot", "start", "--nodaemon", home)
        c.wait_until(lambda: self.sql("SELECT count(results) >= 9 FROM builds") == "t", 120, "the builds", 2)
        self.assertEqual("0", self.sql("SELECT max(results) FROM builds"))
        self.assertNotIn("psycopg2.errors", (home / "twistd.log").read_text())

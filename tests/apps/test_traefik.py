"""Traefik watches its routes through the etcd API."""

import apps
from harness import cluster as c


class TraefikTest(apps.NewClusterTest):
    def test_routes(self) -> None:
        def etcdctl(node: int, *words: str) -> None:
            self.run_program("etcdctl", f"--endpoints=127.0.0.1:{self.etcd_ports[node]}", *words)

        (port,) = c.free_ports(1)
        proxy = f"http://127.0.0.1:{port}"
        etcdctl(0, "put", "traefik/http/services/node/loadbalancer/servers/0/url",
                f"http://127.0.0.1:{self.cluster.nodes[0].http_port}")
        self.serve_http("traefik", proxy + "/ping", "traefik", f"--entrypoints.web.address=127.0.0.1:{port}",
                        "--ping.entrypoint=web", "--global.checknewversion=false",
                        "--global.sendanonymoususage=false",
                        f"--providers.etcd.endpoints=127.0.0.1:{self.etcd_ports[0]}",
                        env=self.conda_environment("servers"))
        etcdctl(1, "put", "traefik/http/routers/health/service", "node")
        etcdctl(1, "put", "traefik/http/routers/health/rule", "Path(`/health`)")
        c.wait_until(lambda: apps.answers(proxy + "/health"), 60, "the new route")
        etcdctl(2, "del", "--prefix", "traefik/http/routers/")
        c.wait_until(lambda: not apps.answers(proxy + "/health"), 60, "the removal of the route")
        self.assertTrue(apps.answers(proxy + "/ping"))

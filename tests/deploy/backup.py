#!/usr/bin/env python3
"""Backups in a store that speaks S3 and checks signatures: SeaweedFS, of conda-forge."""

import json
import os
import pathlib
import subprocess
import sys
import tempfile

from harness import cluster as c
from harness import programs

KEY, SECRET, BUCKET = "operator", "not a real secret", "backups"
ROWS = 300_000


class Store:
    def __init__(self, directory: pathlib.Path) -> None:
        parts = ("master", "volume", "filer", "s3")
        ports = c.free_ports(2 * len(parts))
        self.url = f"http://127.0.0.1:{ports[-2]}"
        rights = {"name": KEY, "actions": ["Admin"], "credentials": [{"accessKey": KEY, "secretKey": SECRET}]}
        (directory / "s3.json").write_text(json.dumps({"identities": [rights]}))
        places = [f"-{part}.port{kind}={ports.pop(0)}" for part in parts for kind in ("", ".grpc")]
        with open(directory / "store.log", "wb") as log:
            self.process = subprocess.Popen(
                [programs.find("weed"), "server", f"-dir={directory}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
                 "-filer", "-s3", f"-s3.config={directory}/s3.json", "-master.volumeSizeLimitMB=64", *places],
                stdout=log, stderr=log)
        c.wait_until(self._make_bucket, 60, "the store takes a bucket", 0.5)

    def _make_bucket(self) -> bool:
        nothing = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
        return subprocess.run(
            ["curl", "--silent", "--fail", "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", f"{KEY}:{SECRET}",
             "--header", f"x-amz-content-sha256: {nothing}", "--request", "PUT", f"{self.url}/{BUCKET}"],
            stdout=subprocess.DEVNULL).returncode == 0


def steno(*arguments: str, secret: str = SECRET, url: str = "") -> str:
    environment = {**os.environ, "AWS_ACCESS_KEY_ID": KEY, "AWS_SECRET_ACCESS_KEY": secret,
                   "AWS_ENDPOINT_URL": url}
    done = subprocess.run([c.binary(), *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, env=environment)
    return f"{done.returncode} {done.stdout}"


def check(condition: bool, what: str) -> None:
    if not condition:
        raise RuntimeError(what)


def main() -> int:
    with tempfile.TemporaryDirectory(prefix="steno-s3.") as directory, c.Cluster(nodes=1) as cluster:
        store = Store(pathlib.Path(directory))
        try:
            cluster.start()
            cluster.sql(f"CREATE TABLE t AS SELECT i, md5(i::text) FROM generate_series(1, {ROWS}) i")
            place = f"s3://{BUCKET}/production"
            node = ["--insecure", f"--host={cluster.nodes[0].rpc}"]
            for more in ([], ["--incremental"]):
                taken = steno("backup", *node, f"--to={place}", *more, url=store.url)
                check(taken.startswith("0 "), taken)
            verified = steno("backup", "verify", place, url=store.url)
            check(verified == "0 2 backups are whole\n", verified)
            refused = steno("backup", "ls", place, secret="another", url=store.url)
            check(refused.startswith("1 ") and "403" in refused, refused)
            with c.Cluster(nodes=1) as other:
                other.start()
                restored = steno("restore", "--insecure", f"--host={other.nodes[0].rpc}", f"--from={place}",
                                 url=store.url)
                check(restored.startswith("0 "), restored)
                check(other.sql("SELECT count(*) FROM t") == str(ROWS), "rows are missing")
        finally:
            store.process.kill()
            store.process.wait()
    print("backups in an S3 store: taken, verified and restored")
    return 0


if __name__ == "__main__":
    sys.exit(main())

"""Scheduled backups against a mock of S3 and of its credentials services, on loopback."""

import base64
import datetime
import hashlib
import http.server
import json
import os
import subprocess
import threading
import unittest
import unittest.mock
import urllib.parse

from harness import cluster as c


class Store(http.server.ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.objects: dict[str, bytes] = {}
        self.requests: list[tuple[str, str, int]] = []  # with the client's port
        self.failures: list[bytes] = []
        self.sts_failures: list[str] = []
        self.lifetime = datetime.timedelta(hours=1)
        self.tokens = 0
        self.page_keys = 100
        self.sends_tokens = True
        self.broken_listings = 0
        self.failure_status = 400
        self.missing_status = 404

    def issue(self) -> dict[str, str]:
        self.tokens += 1
        expiry = datetime.datetime.now(datetime.timezone.utc) + self.lifetime
        return {"AccessKeyId": "temporary", "SecretAccessKey": "secret", "Expiration": expiry.isoformat(),
                "Token": f"token{self.tokens}", "SessionToken": f"token{self.tokens}"}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Store

    def answer(self) -> tuple[int, bytes]:
        url = urllib.parse.urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        store, name = self.server, urllib.parse.unquote(url.path).removeprefix("/bucket/")
        if url.path == "/sts":
            if store.sts_failures:
                code = store.sts_failures.pop()
                return 400, f"<ErrorResponse><Error><Code>{code}</Code></Error></ErrorResponse>".encode()
            form = dict(urllib.parse.parse_qsl(body.decode()))
            if (form["WebIdentityToken"], form["RoleArn"]) != ("pod+token", "arn:role/backup"):
                return 403, b"<ErrorResponse><Error><Message>not trusted</Message></Error></ErrorResponse>"
            text = "".join(f"<{tag}>{value}</{tag}>" for tag, value in store.issue().items())
            for tag in ("Credentials", "AssumeRoleWithWebIdentityResult",
                        "AssumeRoleWithWebIdentityResponse"):
                text = f"<{tag}>{text}</{tag}>"
            return 200, text.encode()
        if url.path == "/agent":
            known = self.headers["Authorization"] == "pod+token"
            return 200 if known else 403, json.dumps(store.issue()).encode()
        store.requests.append((self.command, name, self.client_address[1]))
        if "Credential=temporary/" not in self.headers["Authorization"] or "b/2001" in name or \
                self.headers["x-amz-security-token"] != f"token{store.tokens}":
            return 403, b""
        if store.failures:
            return store.failure_status, store.failures.pop()
        if self.command == "PUT":
            if base64.b64decode(self.headers["x-amz-checksum-sha256"]) != hashlib.sha256(body).digest():
                return 400, b""
            store.objects[name] = body
        elif self.command == "DELETE":
            store.objects.pop(name, None)
        elif url.path == "/bucket":
            query = dict(urllib.parse.parse_qsl(url.query))
            keys = [key for key in sorted(store.objects) if key.startswith(query["prefix"])
                    and key > query.get("continuation-token", query.get("start-after", ""))]
            text = "".join(f"<Contents><Key>{key}</Key></Contents>" for key in keys[:store.page_keys])
            if store.broken_listings > 0:
                store.broken_listings -= 1
                return 200, b"<ListBucketResult><Cont"
            if len(keys) > store.page_keys:
                text += "<IsTruncated>true</IsTruncated>"
                if store.sends_tokens:
                    text += f"<NextContinuationToken>{keys[store.page_keys - 1]}</NextContinuationToken>"
            return 200, f"<ListBucketResult>{text}</ListBucketResult>".encode()
        else:
            return (200, store.objects[name]) if name in store.objects else (store.missing_status, b"")
        return 200, b""

    def do_GET(self) -> None:
        status, body = self.answer()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_PUT = do_POST = do_DELETE = do_GET

    def log_message(self, *_: object) -> None:
        """Says nothing."""


class ScheduledBackupTest(unittest.TestCase):
    def setUp(self) -> None:
        self.store = self.enterContext(Store())
        threading.Thread(target=self.store.serve_forever, daemon=True).start()
        self.addCleanup(self.store.shutdown)
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        self.cluster.start()
        self.cluster.sql("CREATE TABLE t (a int PRIMARY KEY); INSERT INTO t SELECT generate_series(1, 900)")
        self.url = f"http://127.0.0.1:{self.store.server_port}"
        self.token = self.cluster.directory / "token"
        self.token.write_text("pod+token")
        self.identity = {"AWS_WEB_IDENTITY_TOKEN_FILE": str(self.token), "AWS_ROLE_ARN": "arn:role/backup",
                         "AWS_ENDPOINT_URL_STS": self.url + "/sts"}

    def steno(self, *arguments: str, node: c.Node | None = None, code: int = 0) -> str:
        inherited = {name: value for name, value in os.environ.items()
                     if not name.startswith("AWS_") and not name.lower().endswith("_proxy")}
        needs_node = arguments[1] not in ("ls", "verify")
        address = ["--insecure", f"--host={(node or self.cluster.nodes[0]).rpc}"] if needs_node else []
        ran = subprocess.run(
            [c.binary(), *arguments, *address],
            env={**inherited, **self.identity, "AWS_ENDPOINT_URL_S3": self.url},
            capture_output=True, text=True, timeout=120)
        self.assertEqual(code, ran.returncode, ran.stderr)
        return ran.stdout + ran.stderr

    def back_up(self, *arguments: str, code: int = 0) -> str:
        self.store.requests.clear()
        return self.steno("backup", "--to=s3://bucket/b", *arguments, code=code)

    def test_credentials(self) -> None:
        self.store.failures.append(b"<Error><Code>RequestTimeout</Code></Error>")
        self.back_up()
        self.assertEqual(1, self.store.tokens)
        self.store.sts_failures += ["Throttling", "IDPCommunicationError"]
        self.store.failures.append(b"<Error><Code>ExpiredToken</Code></Error>")
        self.back_up()
        self.assertEqual(3, self.store.tokens)
        self.token.write_text("another")
        self.assertIn("not trusted", self.back_up(code=1))
        self.token.write_text("pod+token")
        self.identity = {"AWS_CONTAINER_CREDENTIALS_FULL_URI": self.url + "/agent",
                         "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": str(self.token)}
        # Credentials that are about to expire are renewed during the run.
        self.store.lifetime = datetime.timedelta(minutes=1)
        self.back_up("--workers=1")
        self.assertGreater(self.store.tokens, 5)

    def test_stores_with_other_status_codes(self) -> None:
        self.store.failure_status, self.store.missing_status = 408, 403
        self.store.failures.append(b"")
        self.back_up()
        self.assertIn("any time since", self.back_up("--incremental"))

    def test_a_directory_is_shared_only_with_its_group(self) -> None:
        self.addCleanup(os.umask, os.umask(0o077))
        for mode, of_directories, of_files in ((0o2770, 0o2770, 0o640), (0o775, 0o700, 0o600)):
            place = self.cluster.directory / oct(mode)
            place.mkdir()
            place.chmod(mode)
            self.steno("backup", f"--to={place}")
            self.assertEqual({(True, of_directories), (False, of_files)},
                             {(path.is_dir(), path.stat().st_mode & 0o7777) for path in place.rglob("*")})

    def test_a_reader_does_not_make_backups_repeat_changes(self) -> None:
        reader = self.enterContext(c.Client(self.cluster.nodes[0]))
        reader.run("BEGIN READ ONLY; SELECT count(*) FROM t")
        self.cluster.sql("CREATE TABLE u AS SELECT md5(i::text) FROM generate_series(1, 10000) i")
        self.back_up()
        before = set(self.store.objects)
        self.assertIn("any time since", self.back_up("--incremental"))
        added = set(self.store.objects) - before
        self.assertLess(sum(len(self.store.objects[name]) for name in added), 50000)

    def test_the_cost_does_not_grow_and_old_backups_go(self) -> None:
        self.back_up()
        self.back_up("--incremental")
        self.back_up("--incremental", "--workers=1")
        few = len(self.store.requests)
        # Archived long ago: they are listed, but cannot be read.
        archived = {f"b/20010101T000000.{i:06}Z/MANIFEST": b"" for i in range(1000)}
        self.store.objects.update(archived)
        self.back_up("--incremental", "--workers=1")
        self.assertLessEqual(len(self.store.requests), few + 1)
        self.assertEqual(1, len({port for *_, port in self.store.requests}))
        self.back_up()
        for name in archived:
            del self.store.objects[name]
        self.assertNotIn("removed", self.back_up("--incremental", "--keep=1d"))
        self.assertIn("removed 4 old backups", self.back_up("--incremental", "--keep=0"))
        self.assertEqual(3, sum(name.endswith("MANIFEST") for name in self.store.objects))

    def test_the_newest_backup_is_found_in_an_untidy_store(self) -> None:
        self.store.broken_listings = 1
        self.back_up()
        self.cluster.sql("DELETE FROM t WHERE a > 5")
        self.back_up("--incremental")
        self.store.objects["b/20010101T000000.000000Z/MANIFEST"] = b""  # cannot be read
        self.store.objects["b/other/20990101T000000.000000Z/MANIFEST"] = b"of another location"
        self.store.page_keys, self.store.sends_tokens = 3, False
        self.assertIn("with 5 rows", self.steno("restore", "--from=s3://bucket/b", "--table=t", "--as=u"))

    def test_encrypted_chains(self) -> None:
        keys = {}
        for name, text in (("right", "ab" * 32 + "\n"), ("wrong", "cd" * 32), ("short", "abcd")):
            (self.cluster.directory / name).write_text(text)
            keys[name] = f"--encryption-key-file={self.cluster.directory / name}"
        restored = self.enterContext(c.Cluster(nodes=1))
        restored.start()
        restore = ("restore", "--from=s3://bucket/b")
        self.back_up(keys["right"])
        self.back_up(keys["right"])
        self.cluster.sql("DELETE FROM t WHERE a % 3 = 0")
        self.assertIn("removed 1 old", self.back_up(keys["right"], "--incremental", "--keep=0"))
        intact = dict(self.store.objects)
        self.assertTrue(all(one.startswith(b"steno backup encrypted") for one in intact.values()))

        for key, message in (([], "it is encrypted"), ([keys["wrong"]], "wrong key"),
                             ([keys["short"]], "64 hexadecimal digits")):
            self.assertIn(message, self.back_up(*key, "--keep=0", code=1))
            self.assertIn(message, self.back_up(*key, "--incremental", code=1))
            self.assertIn(message, self.steno(*restore, *key, node=restored.nodes[0], code=1))
            for command in ("ls", "verify"):
                self.assertIn(message, self.steno("backup", command, "s3://bucket/b", *key, code=1))
        self.assertEqual(intact, self.store.objects)

        first, *_, last = sorted(name for name in intact if "/data-" in name)
        for damage in ({last: intact[last][:-1]}, {first: intact[last], last: intact[first]}):
            self.store.objects.update(damage)
            self.assertIn("fails authentication",
                          self.steno("backup", "verify", "s3://bucket/b", keys["right"], code=1))
            self.store.objects.update(intact)
        self.assertIn("2 backups are whole", self.steno("backup", "verify", "s3://bucket/b", keys["right"]))
        self.steno(*restore, keys["right"], node=restored.nodes[0])
        self.assertEqual("600", restored.sql("SELECT count(*) FROM t"))

    def test_empty_key_variable_does_not_turn_encryption_off(self) -> None:
        with unittest.mock.patch.dict(os.environ, STENO_ENCRYPTION_KEY_FILE=""):
            self.assertIn("STENO_ENCRYPTION_KEY_FILE is empty", self.back_up(code=2))
        self.assertEqual({}, self.store.objects)

    def test_ranges_and_settings_are_restored(self) -> None:
        self.cluster.sql("ALTER TABLE t SPLIT AT VALUES (200), (400), (600)")
        self.cluster.sql("ALTER SYSTEM SET steno.gc_ttl = '2h'")

        def backs_up_by_range() -> bool:
            self.store.objects.clear()
            self.back_up()
            return sum("/data-" in name for name in self.store.objects) > 2
        # The backup divides its work by the range map, which leaseholders update within seconds.
        c.wait_until(backs_up_by_range, 60, "a backup with a file for each range")
        self.cluster.sql("DELETE FROM t WHERE a % 3 = 0")
        self.back_up("--incremental")
        with c.Cluster(nodes=1) as restored:
            restored.start()
            self.steno("restore", "--from=s3://bucket/b", node=restored.nodes[0])
            self.assertEqual("600", restored.sql("SELECT count(*) FROM t"))
            c.wait_until(lambda: restored.sql("SHOW steno.gc_ttl") == "2h", 20, "the setting")


if __name__ == "__main__":
    unittest.main()

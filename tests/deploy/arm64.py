#!/usr/bin/python3
"""Runs the archive for arm64 under emulation, and compares it with this machine's build.

    tests/deploy/arm64.py [--seed=N] [--seeds=N] [TEST...]

`tools/test --arm64` builds both first. Emulation does not show ARM's weaker memory ordering.
"""

import argparse
import os
import pathlib
import shlex
import subprocess
import sys
import tempfile
import unittest

sys.dont_write_bytecode = True

from harness import cluster as c  # noqa: E402
from harness.stores import STORES, dump  # noqa: E402

# Their index keys and codes come from floating point, collations, hashes and bytes above 127.
COMPUTED_KEYS = """
  CREATE EXTENSION vector; CREATE EXTENSION pg_trgm;
  CREATE TABLE computed (id int PRIMARY KEY, x float8, name text COLLATE "de-x-icu", c "char", v vector(3))
    PARTITION BY HASH (id);
  CREATE TABLE computed_0 PARTITION OF computed FOR VALUES WITH (MODULUS 2, REMAINDER 0);
  CREATE TABLE computed_1 PARTITION OF computed FOR VALUES WITH (MODULUS 2, REMAINDER 1);
  INSERT INTO computed SELECT i, i / 7.0, 'Ä' || md5(i::text), (i % 256 - 128)::"char",
    ARRAY[i / 3.0, i % 11, 1.0 / i] FROM generate_series(1, 500) i;
  CREATE INDEX ON computed ((x * x + 0.1), name, c);
  CREATE INDEX ON computed USING gin (name gin_trgm_ops);
  CREATE INDEX ON computed_0 USING hnsw (v vector_l2_ops)"""
COMPUTED_ROWS = "SELECT tableoid::regclass, *, v <-> '[1,2,3]' FROM computed ORDER BY name"


def unpack_emulated(directory: pathlib.Path) -> str:
    """Returns a script that does what the archive's bin/steno does, but through the emulator."""
    (archive,) = c.ROOT.glob("build/steno-*-aarch64.tar.gz")
    subprocess.run(["tar", "-xf", archive, "-C", directory, "--strip-components=1"], check=True)
    command = ["env", f"GCONV_PATH={directory}/lib/gconv", "qemu-aarch64", f"{directory}/lib/steno",
               "--library-path", f"{directory}/lib", f"{directory}/libexec/steno"]
    script = directory / "emulated"
    script.write_text(f'#!/bin/sh\nexec {shlex.join(command)} "$@"\n')
    script.chmod(0o755)
    return str(script)


class Arm64(unittest.TestCase):
    maxDiff = None
    options: argparse.Namespace

    @classmethod
    def setUpClass(cls):
        directory = cls.enterClassContext(tempfile.TemporaryDirectory(prefix="steno-arm64."))
        cls.emulated = unpack_emulated(pathlib.Path(directory))

    def test_seeds_give_the_same_histories(self):
        arguments = ["sim", f"--seed={self.options.seed}", f"--seeds={self.options.seeds}"]
        native, emulated = (subprocess.check_output([binary, *arguments], text=True)
                            for binary in (c.binary(), self.emulated))
        self.assertEqual(self.options.seeds, native.count(", trace "))
        self.assertEqual(native, emulated)

    def check_store_moves(self, writer, reader, processor):
        with c.Cluster(nodes=1) as cluster:
            node = cluster.nodes[0]
            node.binary = writer
            cluster.start()
            dump(node, "content.sql")
            rows = dump(node)
            # The restart moves these rows into RocksDB's files. The later ones stay in the Raft log.
            self.assertEqual(0, node.stop())
            node.start()
            cluster.wait_serving(node)
            node.sql(COMPUTED_KEYS)
            computed = node.sql(COMPUTED_ROWS)
            node.kill()
            node.binary = reader
            node.start()
            cluster.wait_serving(node)
            self.assertIn(f" on {processor}-linux", node.sql("SELECT version()"))
            self.assertEqual("", node.sql("CHECK DATABASE"))
            self.assertEqual(computed, node.sql(COMPUTED_ROWS))
            node.sql("DROP TABLE computed")
            self.assertEqual(rows, dump(node))
            self.assertGreater(len(rows), len((STORES / "expected.txt").read_text()) // 2)

    def test_it_opens_a_store_of_this_machine(self):
        self.check_store_moves(c.binary(), self.emulated, "aarch64")

    def test_this_machine_opens_its_store(self):
        self.check_store_moves(self.emulated, c.binary(), os.uname().machine)

    def test_sql_scripts_give_the_recorded_answers(self):
        subprocess.run([c.ROOT / "tests/sql/logic"], env={**os.environ, "STENO_BINARY": self.emulated},
                       check=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--seeds", type=int, default=15)
    parser.add_argument("tests", nargs="*", metavar="TEST")
    Arm64.options = parser.parse_args()
    unittest.main(argv=[sys.argv[0], "-v", *Arm64.options.tests])


if __name__ == "__main__":
    main()

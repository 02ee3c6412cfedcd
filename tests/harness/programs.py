"""Finds the programs that Debian lacks (Kubernetes, an S3 store, PostgreSQL 18, pgvector), or fetches
conda-forge's."""

import os
import pathlib
import shutil
import subprocess
import sys

FETCHED = pathlib.Path(__file__).resolve().parents[2] / "build/deploy"
PACKAGES = {
    "helm": ["kubernetes-helm=4.2.0"],
    "kubernetes": ["kubernetes-server=1.34.3", "kubernetes-client=1.34.3", "etcd=3.4.16"],
    "s3": ["seaweedfs=4.18"],
    "postgres18": ["postgresql=18.6"],
    "pgvector": ["postgresql=18.6", "pgvector=0.8.1", "pgvector-python=0.4.2", "asyncpg=0.31.0",
                 "psycopg=3.3.3", "psycopg2=2.9.11"],
}


def _group(name: str) -> str:
    return {"helm": "helm", "weed": "s3"}.get(name, "kubernetes")


def installed(name: str) -> str | None:
    """The path of a program, or None. A fetched one comes first, as its version is the tested one."""
    return shutil.which(name, path=FETCHED / _group(name) / "bin") or shutil.which(name)


def postgres_18() -> pathlib.Path | None:
    """The directory of PostgreSQL 18's programs, or None. STENO_POSTGRES_18 may name it."""
    places = [os.environ.get("STENO_POSTGRES_18"), FETCHED / "postgres18/bin", "/usr/lib/postgresql/18/bin"]
    return next((pathlib.Path(one) for one in places if one and shutil.which("postgres", path=one)), None)


def pgvector() -> pathlib.Path | None:
    """The directory of a PostgreSQL that has pgvector, and of a Python that has its client; or None."""
    directory = FETCHED / "pgvector/bin"
    return directory if shutil.which("postgres", path=directory) else None


def _fetch(name: str, group: str) -> None:
    if shutil.which("micromamba") is None:
        raise SystemExit(f"{name} is missing: install it, or micromamba, which brings conda-forge's")
    subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", FETCHED / group,
                    "--override-channels", "--channel", "conda-forge", *PACKAGES[group]], check=True)


def find(name: str) -> str:
    """The path of a program, which is fetched if it has to be."""
    group = _group(name)
    if installed(name) is None:
        _fetch(name, group)
    return installed(name) or sys.exit(f"{name} is in none of {PACKAGES[group]}")


def fetch_if_missing(name: str) -> None:
    """`name` is a program, "postgres18" or "pgvector"."""
    directory_of = {"postgres18": postgres_18, "pgvector": pgvector}.get(name)
    if directory_of is None:
        find(name)
    elif directory_of() is None:
        _fetch(name, name)

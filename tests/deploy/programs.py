#!/usr/bin/python3
"""What Debian does not have, of Kubernetes and an S3 store: the machine's own, or conda-forge's.

    tests/deploy/programs.py NAME...    fetches these programs if they are missing
"""

import pathlib
import shutil
import subprocess
import sys

FETCHED = pathlib.Path(__file__).resolve().parents[2] / "build/deploy"
PACKAGES = {
    "helm": ["kubernetes-helm=4.2.0"],
    "kubernetes": ["kubernetes-server=1.34.3", "kubernetes-client=1.34.3", "etcd=3.4.16"],
    "s3": ["seaweedfs=4.18"],
}


def _group(name: str) -> str:
    return {"helm": "helm", "weed": "s3"}.get(name, "kubernetes")


def installed(name: str) -> str | None:
    """The path of a program, or None. A fetched one comes first, as its version is the tested one."""
    return shutil.which(name, path=FETCHED / _group(name) / "bin") or shutil.which(name)


def find(name: str) -> str:
    """The path of a program, which is fetched if it has to be."""
    group = _group(name)
    if installed(name) is None:
        if shutil.which("micromamba") is None:
            raise SystemExit(f"{name} is missing: install it, or micromamba, which brings conda-forge's")
        subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", FETCHED / group,
                        "--override-channels", "--channel", "conda-forge", *PACKAGES[group]], check=True)
    return installed(name) or sys.exit(f"{name} is in none of {PACKAGES[group]}")


if __name__ == "__main__":
    for program in sys.argv[1:]:
        find(program)

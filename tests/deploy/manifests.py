"""The objects of deploy/kubernetes/steno.yaml, as far as tests look into them."""

import hashlib
import pathlib
import re
import typing

import yaml  # type: ignore[import]

ROOT = pathlib.Path(__file__).resolve().parents[2]
PLAIN = ROOT / "deploy/kubernetes/steno.yaml"
CHART = ROOT / "deploy/chart"
# The line that holds digest() of the plain file.
DIGEST = re.compile(r"^# Digest: (\w+)\n", re.MULTILINE)

Object = dict[str, typing.Any]


def digest(plain: str) -> str:
    """What `plain` has to say, below its own line, so that nobody edits it or forgets to render it."""
    found = hashlib.sha256(DIGEST.sub("", plain).encode())
    for path in sorted([*CHART.glob("*.yaml"), *CHART.glob("files/*.*"), *CHART.glob("templates/*.*")]):
        found.update(path.name.encode() + path.read_bytes())
    return found.hexdigest()[:16]


def load(path: pathlib.Path = PLAIN) -> list[Object]:
    return [document for document in yaml.safe_load_all(path.read_text()) if document]


def only(objects: list[Object], kind: str) -> Object:
    """The one object of a kind."""
    found = [item for item in objects if item["kind"] == kind]
    assert len(found) == 1, f"{len(found)} objects of kind {kind}"
    return found[0]


def container(workload: Object) -> Object:
    """Of a StatefulSet or a Job that has one."""
    (found,) = workload["spec"]["template"]["spec"]["containers"]
    return typing.cast(Object, found)


def environment(of: Object, fields: dict[str, str]) -> dict[str, str]:
    """What the container finds in its environment: `fields` stands for fieldRefs, and $(NAME) for
    what was set before, as Kubernetes does it."""
    found: dict[str, str] = {}
    for entry in of.get("env", []):
        if "valueFrom" in entry:
            path = entry["valueFrom"]["fieldRef"]["fieldPath"]
            value = fields.get(path, "") if path.startswith("metadata.labels[") else fields[path]
        else:
            value = re.sub(r"\$\((\w+)\)", lambda name: found[name[1]], entry["value"])
        found[entry["name"]] = value
    return found

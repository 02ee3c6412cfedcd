"""Counts how often each plan node and fast path ran, so that one which no statement reaches shows."""

import collections
import json
import re
from collections.abc import Iterator
from typing import Any

_JOINS = {"Hash Join": ["Inner", "Left", "Full", "Semi", "Anti"],
          "Nested Loop": ["Inner", "Left", "Full", "Semi", "Anti"], "Merge Join": ["Inner"]}
# EXPLAIN's node types, and the variants that _features() tells apart.
PLAN_NODES = [
    "Result", "Values Scan", "Seq Scan", "Index Scan", "Function Scan", "CTE Scan", "WorkTable Scan",
    "Subquery Scan", "Append", "Merge Append", "Hash", "Apply SubPlan", "Aggregate", "Unique", "Sort",
    "Incremental Sort", "Limit", "SetOp", "Recursive Union", "WindowAgg", "ProjectSet", "LockRows", "Insert",
    "Update", "Delete", "Merge", *(f"{node} ({kind})" for node, kinds in _JOINS.items() for kind in kinds),
    "lookup join", "top-N sort", "backward scan", "first row of each key", "partition scan", "init plan",
    "grouping", "upsert", "spill", "primary index", "plain index", "partial index", "expression index",
    "covering index", "gin index", "lookup in partitions",
]
METRICS = {"pushdown": "steno_pushdown_pages_total", "forwarded update": "steno_forwarded_updates_total",
           "quick write": "steno_sql_quick_writes_total"}
# Steno has no counter for these two, so the runner counts the runs that qualify.
CACHED_PLAN, PREPARED_AGAIN = "third run of a text", "prepared statement run again"
REQUIRED = [*PLAN_NODES, *METRICS, CACHED_PLAN, PREPARED_AGAIN]


def _features(node: dict[str, Any]) -> Iterator[str]:
    if node.get("Actual Loops") == 0:
        return
    kind, inputs = node["Node Type"], node.get("Plans", [])
    last = inputs[-1] if inputs else {}
    yield f"{kind} ({node['Join Type']})" if "Join Type" in node else kind
    if index := re.search(r"pkey|^(plain|partial|expression|covering|gin)", node.get("Index Name", "")):
        yield f"{index[1] or 'primary'} index"
    variants = {
        "lookup join": kind == "Nested Loop" and bool(re.search(r"= \w+\.\w", last.get("Index Cond", ""))),
        "lookup in partitions": kind == "Nested Loop" and last.get("Node Type") == "Append" and all(
            "Index Cond" in child for child in last.get("Plans", [{}])),
        "top-N sort": kind == "Limit" and last.get("Node Type") == "Sort",
        "backward scan": node.get("Scan Direction") == "Backward",
        "first row of each key": "First Row For Each Key" in node,
        "partition scan": "Scan" in kind and "_part" in node.get("Relation Name", ""),
        "init plan": node.get("Subplan Name", "").startswith("InitPlan"),
        "grouping": "Group Key" in node,
        "upsert": node.get("Conflict Resolution") == "UPDATE",
        "spill": node.get("Disk Usage", 0) > 0,
    }
    yield from (name for name, present in variants.items() if present)
    for child in inputs:
        yield from _features(child)


class Coverage:
    def __init__(self) -> None:
        self.counts: collections.Counter[str] = collections.Counter()

    def add_plan(self, explained: str) -> None:
        """Counts the nodes of EXPLAIN (FORMAT JSON), except those that ANALYZE shows not to have run."""
        self.counts.update(_features(json.loads(explained)[0]["Plan"]))

    def missing(self) -> list[str]:
        return [name for name in REQUIRED if not self.counts[name]]

    def report(self) -> str:
        names = [*REQUIRED, *sorted(set(self.counts) - set(REQUIRED))]
        return "\n".join(f"{self.counts[name]:9} {name}" for name in names)

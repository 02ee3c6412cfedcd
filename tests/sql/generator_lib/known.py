"""Open faults of Steno. The grammar avoids each construct unless `--include` names it.

Remove an entry, and the Context.allows() calls that name it, together with its fault.
"""

AVOIDED: dict[str, str] = {
    "empty-jsonb-array": "'[]'::jsonb sorts above scalars; PostgreSQL sorts it below them",
    "view-generated-default": "UPDATE of a view accepts DEFAULT for a generated column; PostgreSQL fails",
}

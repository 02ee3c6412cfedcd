"""ForEachExpr (src/sql/plan/logical.cc) names every field of a logical plan that holds expressions.

C++ cannot list the fields of a struct, so this reads them from the headers.
"""

import pathlib
import re
import unittest

SQL = pathlib.Path(__file__).resolve().parents[2] / "src/sql"
HEADERS = [*SQL.glob("plan/*.h"), SQL / "expr/aggregate.h", *SQL.glob("expr/aggregates/*.h")]
FIELD = re.compile(r"([\w:<>, ]+?) (\w+)(?: = .*)?")


def read_structs():
    """Returns {name: [(field, names in its type)]}. A nested struct is named Outer::Inner."""
    structs = {}
    for header in HEADERS:
        scopes = []
        for token in re.findall(r"[^{};]*[{};]", re.sub(r"//.*|#.*|= \{\}", "", header.read_text())):
            text = " ".join(token[:-1].split())
            if token.endswith("{"):
                struct = re.search(r"\bstruct (\w+)", text)
                outer = f"{scopes[-1]}::" if scopes and scopes[-1] else ""
                scopes.append(outer + struct[1] if struct else None)
            elif token.endswith("}"):
                scopes.pop()
            elif scopes and scopes[-1] and "(" not in text.split(" = ")[0]:
                if alias := re.fullmatch(r"using (\w+) = (\w+)", text):
                    structs[f"{scopes[-1]}::{alias[1]}"] = [("", [alias[2]])]
                elif field := FIELD.fullmatch(text):
                    structs.setdefault(scopes[-1], []).append((field[2], re.findall(r"[\w:]+", field[1])))
    return structs


def paths_to_expressions(structs, name, around=()):
    """Yields the names of the fields that lead from the struct to each of its expressions."""
    for field, types in structs.get(name, []):
        for type_name in types:
            inner = f"{name}::{type_name}" if f"{name}::{type_name}" in structs else type_name
            if inner in ("ExprPtr", "ExprList"):
                yield [field]
            elif inner not in around:
                for rest in paths_to_expressions(structs, inner, (*around, name)):
                    yield [field, *rest] if field else rest


def visitor_code(source, kind):
    """Returns the cases of the visitors for a kind of node, with the helpers that they call."""
    functions = re.findall(r"^void (Visit\w+|ForEach\w*Expr)\((.*?)^}", source, re.M | re.S)
    code = "".join(case for name, body in functions if name.startswith("ForEach")
                   for case in body.split("case ") if case.startswith(f"LogicalKind::k{kind}:"))
    while called := [one for one in functions if one[0].startswith("Visit") and f"{one[0]}(" in code]:
        code += "".join(body for _, body in called)
        functions = [one for one in functions if one not in called]
    return code


def unvisited(structs, source):
    return [f"{name}.{'.'.join(path)}"
            for name in structs if re.fullmatch(r"Logical\w+", name)
            if f"k{name.removeprefix('Logical')}:" in source
            for path in paths_to_expressions(structs, name)
            if not all(re.search(rf"(\.|->){field}\b", visitor_code(source, name.removeprefix("Logical")))
                       for field in path)]


class PlanVisitorTest(unittest.TestCase):
    def setUp(self):
        self.structs = read_structs()
        self.source = (SQL / "plan/logical.cc").read_text()

    def test_the_visitor_reaches_every_expression(self):
        self.assertEqual([], unvisited(self.structs, self.source))

    def test_a_new_field_is_noticed(self):
        self.structs["LogicalSort"].append(("predicate", ["ExprPtr"]))
        self.structs["CheckConstraint"].append(("guard", ["ExprPtr"]))
        found = unvisited(self.structs, self.source)
        self.assertIn("LogicalSort.predicate", found)
        self.assertIn("LogicalMerge.rules.checks.guard", found)


if __name__ == "__main__":
    unittest.main()

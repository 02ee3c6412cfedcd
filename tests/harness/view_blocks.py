"""Reads the files of src/sql/deparse/testdata, whose format deparse_test.cc describes."""


def blocks_of(text: str) -> list[list[str]]:
    """The comments, the command with its input, and the answer of each block."""
    blocks = []
    while "\n----\n" in text:
        head, _, rest = text.partition("\n----\n")
        # A block may print nothing.
        answer, _, text = ("\n" + rest).partition("\n\n")
        begin = max(head.rfind("\nddl\n"), head.rfind("\nviews\n")) + 1
        blocks.append([head[:begin], head[begin:], answer[1:]])
    return blocks


def queries_of(body: str) -> list[str]:
    """Each line of a block's input."""
    return body.strip("\n").split("\n")

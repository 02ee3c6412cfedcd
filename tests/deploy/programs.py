#!/usr/bin/python3
"""Fetches programs that Debian lacks from conda-forge, unless they are installed."""

import argparse
import sys

sys.dont_write_bytecode = True

from harness import programs  # noqa: E402

if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME",
                        help="postgres18, pgvector, or a program such as helm, weed or kubectl")
    for name in parser.parse_args().names:
        programs.fetch_if_missing(name)

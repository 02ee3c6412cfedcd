"""The rules, one a module. A check is a function (Tree, Exceptions) -> list of Finding."""


def all_checks():
    from checks import banned, comments, documents, folders, formatting, import_path, layers, members,\
        old_formats, python, sizes, structure, words
    return {
        "banned": banned.check,
        "comments": comments.check,
        "documents": documents.check,
        "folders": folders.check,
        "format": formatting.check,
        "import-path": import_path.check,
        "layers": layers.check,
        "members": members.check,
        "old-formats": old_formats.check,
        "python": python.check,
        "size": sizes.check,
        "structure": structure.check,
        "words": words.check,
    }

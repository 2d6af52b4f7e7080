"""Compiles the files that `main.py` reaches by its imports, and runs none of them."""

import ast
import importlib
import sys
from collections.abc import Iterator

import _importer

ALLOWED = """
__future__ abc annotationlib array asyncio base64 binascii bisect builtins calendar cmath codecs
collections contextlib contextvars copy csv dataclasses datetime decimal difflib enum errno faultlab
fnmatch fractions functools graphlib hashlib heapq hmac inspect io itertools json logging math
numbers operator os pickle pprint random re reprlib secrets statistics string struct sys textwrap
time traceback types typing unicodedata uuid warnings weakref zlib
""".split()  # noqa: SIM905


class Build:
    def __init__(self, sources: dict[str, str]) -> None:
        self.sources = sources
        self.paths = {module_of(path): path for path in sources}
        for path in sources:  # A folder is a package, also without an `__init__.py`.
            while folder := path.rpartition("/")[0]:
                self.paths.setdefault(folder.replace("/", "."), f"{folder}/__init__.py")
                path = folder
        self.seen: set[str] = set()
        self.libraries: list[str] = []
        self.problems: list[dict[str, object]] = []

    def add(self, module: str) -> None:
        if module in self.seen or (path := self.paths.get(module)) is None:
            return
        self.seen.add(module)
        self.add(module.rpartition(".")[0])
        if module in sys.stdlib_module_names or module in sys.modules:
            self.report(path, 1, f"the name {module} is that of a standard module: rename the file")
        try:
            tree = ast.parse(self.sources.get(path, ""), path)
            for statement, is_optional in imports_in(tree):
                self.resolve(statement, path)
                if is_optional:
                    place = (path, statement.lineno)
                    self.problems = [p for p in self.problems if (p["path"], p["line"]) != place]
            _importer.keep(path, compile(tree, path, "exec"))
        except SyntaxError as error:
            self.report(path, error.lineno or 1, f"{type(error).__name__}: {error.msg}")
        except MemoryError, RecursionError:
            self.report(path, 1, "this file is too large, or nested too deeply")

    def resolve(self, statement: ast.Import | ast.ImportFrom, path: str) -> None:
        if isinstance(statement, ast.Import):
            for alias in list(statement.names):
                head = alias.name.partition(".")[0]
                if (name := self.locate(alias.name, path, statement.lineno)) != alias.name:
                    # `import a.b` loads `raft.a.b`, and binds the name `a` to `raft.a`.
                    if alias.asname is None:
                        top = ast.alias(name.removesuffix(alias.name) + head, head)
                        statement.names.append(ast.copy_location(top, alias))
                    alias.name, alias.asname = name, alias.asname or head
            return
        if statement.level == 0:
            base = statement.module = self.locate(statement.module or "", path, statement.lineno)
        else:
            folders = path.split("/")[: -statement.level]
            base = ".".join([*folders, *filter(None, [statement.module])])
        for module in (base, *(f"{base}.{alias.name}" for alias in statement.names)):
            self.add(module)

    def locate(self, name: str, path: str, line: int) -> str:
        """The full name of an imported module. A folder with a contract is a lab of its own."""
        folder, head = path.partition("/")[0], name.partition(".")[0]
        root = f"{folder}." if f"{folder}/contract.py" in self.sources else ""
        if root + name in self.paths:
            self.add(root + name)
            return root + name
        if head in ALLOWED and can_import(name):
            self.libraries.append(name)
        elif head in sys.stdlib_module_names:
            self.report(path, line, f"a node cannot import {name}", is_import=True)
        else:
            text = f"{name} is neither a file of yours nor a standard module"
            self.report(path, line, text, is_import=True)
        return name

    def report(self, path: str, line: int, text: str, is_import: bool = False) -> None:
        self.problems.append({"path": path, "line": line, "text": text, "isImport": is_import})


def module_of(path: str) -> str:
    return path.removesuffix(".py").removesuffix("/__init__").replace("/", ".")


def can_import(name: str) -> bool:
    try:
        importlib.import_module(name)
    except ImportError:
        return False
    return True


def imports_in(
    node: ast.AST, is_optional: bool = False
) -> Iterator[tuple[ast.Import | ast.ImportFrom, bool]]:
    """The imports that can run, and whether the program catches their failure.

    Visits only statements, which is much quicker than `ast.walk`.
    """
    if isinstance(node, ast.Import | ast.ImportFrom):
        yield node, is_optional
    if not (isinstance(node, ast.If) and is_never_true(node.test)):
        is_caught = any(catches_import(handler.type) for handler in getattr(node, "handlers", ()))
        for child in getattr(node, "body", ()):
            yield from imports_in(child, is_optional or is_caught)
    for field in ("handlers", "cases", "orelse", "finalbody"):
        for child in getattr(node, field, ()):
            yield from imports_in(child, is_optional)


def is_never_true(test: ast.expr) -> bool:
    match test:
        case ast.Name("TYPE_CHECKING") | ast.Attribute(attr="TYPE_CHECKING"):
            return True
        case ast.Compare(ast.Name("__name__"), [ast.Eq()], [ast.Constant("__main__")]):
            return True
    return False


def catches_import(caught: ast.expr | None) -> bool:
    if isinstance(caught, ast.Tuple):
        return any(map(catches_import, caught.elts))
    return isinstance(caught, ast.Name) and caught.id in ("ImportError", "ModuleNotFoundError")


def build(sources: dict[str, str]) -> dict[str, object]:
    result = Build(sources)
    result.add("main")
    return {"problems": result.problems, "libraries": result.libraries, "files": _importer.compiled}

"""Loads the hooks of `laggard-postgres`, which puts this folder first on PYTHONPATH.

Python imports this file as it starts. A library is patched only when the application imports it.
"""

import os
import sys
from importlib import import_module
from importlib.machinery import PathFinder
from importlib.util import find_spec, module_from_spec

# For each module, the function that receives it after its import.
PATCHES = {
    "asgiref.sync": "laggard_sites.patch_asgiref",
    "django.core.signals": "laggard_django.watch_requests",
    "django.db.backends.postgresql.creation": "laggard_django.patch_workers",
    "django.db.backends.postgresql.operations": "laggard_django.patch_query_log",
    "django.db.backends.utils": "laggard_django.patch_cursors",
    "psycopg": "laggard_sites.patch_psycopg",
    "sqlalchemy.dialects.postgresql": "laggard_sites.patch_sqlalchemy",
    "unittest.async_case": "laggard_units.patch_async_unittest",
    "unittest.case": "laggard_units.patch_unittest",
}
if os.environ.get("LAGGARD_SERVER") == "1":
    PATCHES |= {
        "django.db.backends.postgresql.base": "laggard_django.patch_connections",
        "django.db.models.query": "laggard_django.patch_query_sets",
        "django.db.models.sql.compiler": "laggard_django.patch_compiler",
        "django.db.utils": "laggard_django.patch_router",
        "django.test.testcases": "laggard_django.patch_test_case",
        "django.test.utils": "laggard_django.patch_test_databases",
    }


def patch(name, module):
    hook, function = PATCHES[name].split(".")
    try:
        getattr(import_module(hook), function)(module)
    except Exception as error:
        print(f"laggard: cannot hook into {name}: {error!r}", file=sys.stderr)


class PatchingLoader:
    """Runs a module with its own loader, and then patches it."""

    def __init__(self, loader):
        self.loader = loader

    def __getattr__(self, name):
        return getattr(self.loader, name)

    def exec_module(self, module):
        module.__loader__ = self.loader
        module.__spec__.loader = self.loader
        self.loader.exec_module(module)
        patch(module.__name__, module)


class PatchingFinder:
    """Lets the other finders find a module of PATCHES, and wraps its loader."""

    def __init__(self):
        self.searching = set()

    def find_spec(self, name, path=None, target=None):
        if name not in PATCHES or name in self.searching:
            return None
        self.searching.add(name)
        try:
            spec = find_spec(name)
        finally:
            self.searching.remove(name)
        if spec and hasattr(spec.loader, "exec_module"):
            spec.loader = PatchingLoader(spec.loader)
        return spec


def install():
    imported = [name for name in PATCHES if name in sys.modules]
    sys.meta_path.insert(0, PatchingFinder())
    for name in imported:
        patch(name, sys.modules[name])


def run_shadowed_file():
    """Runs the sitecustomize that Python would have imported without laggard."""
    folders = [it for it in sys.path if not os.path.exists(os.path.join(it, "laggard_sites.py"))]
    spec = PathFinder.find_spec("sitecustomize", folders)
    if spec and spec.loader:
        module = module_from_spec(spec)
        sys.modules["sitecustomize"] = module
        spec.loader.exec_module(module)


install()
run_shadowed_file()

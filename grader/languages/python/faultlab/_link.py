"""The link between `Node` and the simulation. Programs have no use for it."""

import asyncio
import itertools
from collections.abc import Callable
from typing import Any

handlers: dict[str, Callable[[Any, str], object]] = {}
waiting: dict[int, asyncio.Future[Any]] = {}
ids = itertools.count(1)


def perform(effect: dict[str, object]) -> None:
    """Hands an effect to the simulation. The grader replaces this function with its own."""
    raise RuntimeError("a node runs only inside the grader: use npx lab test")


def ask(effect: dict[str, object]) -> asyncio.Future[Any]:
    """Performs an effect whose outcome arrives in a later event."""
    effect["id"] = number = next(ids)
    perform(effect)
    waiting[number] = asyncio.get_running_loop().create_future()
    return waiting[number]

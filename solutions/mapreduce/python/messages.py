"""The messages between the coordinator and the workers."""

import itertools
from contextlib import suppress
from typing import TypedDict

from contract import Job, Pair, Phase
from faultlab import Node, NodeId, Rpc

TIMEOUT_SECONDS = 0.2
"""Longer than any round trip on a working network."""


class Attempt(TypedDict):
    """One attempt at a task. Its name begins with the id of the job, and is never used again."""

    name: str
    phase: Phase
    task: int
    worker: NodeId


class Assignment(TypedDict):
    job: Job
    attempt: Attempt
    sources: list[Attempt]
    """For a reduce task, the attempts that have made its pairs."""


class Report(TypedDict):
    job: str
    attempt: Attempt
    done: bool
    lost: list[Attempt]
    """The sources whose pairs could not be fetched."""


class Fetch(TypedDict):
    attempt: str
    reduce: int


ASK = Rpc[None, Assignment | None]("ask")
BEAT = Rpc[Attempt, None]("beat")
REPORT = Rpc[Report, bool]("report")
"""The reply says whether the output of this attempt is needed."""
FETCH = Rpc[Fetch, list[Pair] | None]("fetch")


def draft_of(attempt: Attempt) -> str:
    """The file on `f1` with the output of a reduce task, until the coordinator renames it."""
    return f"draft-{attempt['name']}"


async def retry[Args, Reply](
    node: Node, peer: NodeId, rpc: Rpc[Args, Reply], args: Args, tries: int | None = None
) -> Reply:
    """Repeats a call until there is a reply, so a second request must be harmless."""
    for _ in itertools.count() if tries is None else range(tries):
        with suppress(TimeoutError):
            return await node.call(peer, rpc, args, timeout=TIMEOUT_SECONDS)
    raise TimeoutError(f"no reply from {peer}")

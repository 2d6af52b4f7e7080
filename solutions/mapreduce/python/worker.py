"""A worker asks for a task, runs it, reports the result, and repeats. Map output stays on its disk,
where other workers fetch it. Reduce output goes into a draft on `f1`, and the coordinator decides
whether that becomes the final output.
"""

import asyncio
import json
from contextlib import suppress

from contract import (
    COORDINATOR,
    FILES,
    READ,
    REMOVE,
    WRITE,
    WRITE_CHARS_MAX,
    Functions,
    Job,
    Pair,
    WriteArgs,
)
from faultlab import Node, NodeId
from messages import ASK, BEAT, FETCH, REPORT, Assignment, Attempt, Fetch, Report, draft_of, retry

IDLE_SECONDS = 0.1
HEARTBEAT_SECONDS = 0.25
TRIES = 5
"""After this many calls without a reply, the worker abandons the attempt."""


class Worker:
    def __init__(self, node: Node, functions: Functions) -> None:
        self._node = node
        self._functions = functions
        node.serve(FETCH, self._on_fetch)

    async def start(self) -> None:
        while True:
            assignment = await retry(self._node, COORDINATOR, ASK, None)
            # A worker that fails at once must not take one task after the other.
            if assignment is None or not await self._run(assignment):
                await asyncio.sleep(IDLE_SECONDS)

    async def _run(self, assignment: Assignment) -> bool:
        job, attempt = assignment["job"], assignment["attempt"]
        heartbeats = asyncio.create_task(self._beat(attempt))
        report: Report = {"job": job["id"], "attempt": attempt, "done": False, "lost": []}
        try:
            if attempt["phase"] == "map":
                await self._map(job, attempt)
            else:
                report["lost"] = await self._reduce(job, attempt, assignment["sources"])
            report["done"] = not report["lost"]
        except OSError as error:  # This includes TimeoutError. Another worker may succeed.
            print(error)
        is_needed = await retry(self._node, COORDINATOR, REPORT, report)
        heartbeats.cancel()
        if attempt["phase"] == "reduce" and not is_needed:
            with suppress(TimeoutError):
                await retry(self._node, FILES, REMOVE, {"name": draft_of(attempt)}, tries=1)
        return report["done"]

    async def _beat(self, attempt: Attempt) -> None:
        while True:
            await asyncio.sleep(HEARTBEAT_SECONDS)
            await retry(self._node, COORDINATOR, BEAT, attempt)

    async def _map(self, job: Job, attempt: Attempt) -> None:
        disk = self._node.disk
        for file in await disk.list():
            if not file.startswith(f"{job['id']}."):  # Nobody will fetch the pairs of earlier jobs.
                await disk.remove(file)
        reply = await retry(
            self._node, FILES, READ, {"name": job["inputs"][attempt["task"]]}, TRIES
        )
        parts = await self._functions.map(
            job, attempt["task"], reply["text"] if reply["ok"] else ""
        )
        await disk.write(
            attempt["name"], json.dumps(parts, ensure_ascii=False, separators=(",", ":")).encode()
        )
        # After the report, other workers rely on this file.
        await disk.fsync(attempt["name"])

    async def _reduce(self, job: Job, attempt: Attempt, sources: list[Attempt]) -> list[Attempt]:
        """Writes the draft, or else returns the sources that are lost."""
        parts = await asyncio.gather(*(self._fetch(source, attempt["task"]) for source in sources))
        if lost := [source for source, part in zip(sources, parts, strict=True) if part is None]:
            return lost
        pairs = [pair for part in parts for pair in part or []]
        text = await self._functions.reduce(job, attempt["task"], pairs)
        # An empty output needs a write too.
        for at in range(0, len(text) or 1, WRITE_CHARS_MAX):
            piece: WriteArgs = {
                "name": draft_of(attempt),
                "at": at,
                "text": text[at : at + WRITE_CHARS_MAX],
            }
            await retry(self._node, FILES, WRITE, piece, TRIES)
        return []

    async def _fetch(self, source: Attempt, reduce: int) -> list[Pair] | None:
        args: Fetch = {"attempt": source["name"], "reduce": reduce}
        if source["worker"] == self._node.id:
            return await self._on_fetch(args, self._node.id)
        try:
            return await retry(self._node, source["worker"], FETCH, args, TRIES)
        except TimeoutError:
            return None

    async def _on_fetch(self, args: Fetch, sender: NodeId) -> list[Pair] | None:
        data = await self._node.disk.read(args["attempt"])
        return None if data is None else json.loads(data)[args["reduce"]]

"""An append-only file of changes, which one task writes.

Changes that come during a write share the next one (group commit). Each write is a line with a
checksum, and is synced before the next begins. So only the last line can be torn, and nothing in it
has been promised.
"""

import asyncio
import json
import zlib
from collections import deque
from collections.abc import Callable
from typing import Any, NoReturn

from faultlab import Disk

FILE, NEXT_FILE = "journal", "journal.next"

type Change = list[Any]


def with_checksum(text: bytes) -> bytes:
    return b"%08x %s" % (zlib.crc32(text), text)


def encode(changes: list[Change]) -> bytes:
    return with_checksum(json.dumps(changes).encode()) + b"\n"


class Journal:
    def __init__(self, disk: Disk) -> None:
        self._disk = disk
        self._pending: list[Change] = []
        self._must_rewrite = False
        self._added = self._durable = 0
        self._has_work = asyncio.Event()
        self._waiters = deque[tuple[int, asyncio.Future[None]]]()

    async def read(self) -> list[Change]:
        changes = []
        for line in (await self._disk.read(FILE) or b"").split(b"\n"):
            if line != with_checksum(text := line.partition(b" ")[2]):
                break
            changes += json.loads(text)
        return changes

    def add(self, *change: object) -> None:
        self._pending.append(list(change))
        self._added += 1
        self._has_work.set()

    def rewrite(self) -> None:
        """Asks for a new journal, which begins with the whole state."""
        self._must_rewrite = True
        self.add()

    async def sync(self) -> None:
        """Returns when all that was added is durable, and never if the disk has failed."""
        if self._durable < self._added:
            self._waiters.append((self._added, done := asyncio.Future[None]()))
            await done

    async def write_for_ever(self, whole_state: Callable[[], list[Change]]) -> NoReturn:
        """Never retries: after a failed fsync, another would succeed and prove nothing."""
        while True:
            await self._has_work.wait()
            self._has_work.clear()
            position, changes, self._pending = self._added, self._pending, []
            if self._must_rewrite:
                self._must_rewrite = False
                await self._disk.write(NEXT_FILE, encode(whole_state()))
                await self._disk.fsync(NEXT_FILE)
                await self._disk.rename(NEXT_FILE, FILE)
                await self._disk.fsync_directory()
            else:
                await self._disk.append(FILE, encode(changes))
                await self._disk.fsync(FILE)
            self._durable = position
            while self._waiters and self._waiters[0][0] <= position:
                self._waiters.popleft()[1].set_result(None)

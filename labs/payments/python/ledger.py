"""The ledger on the bank's disk: one payment on each line, as JSON. This file is given."""

import contextlib
import json

from contract import CHARGED, Payment
from faultlab import Node

FILE = "ledger"


class DiskLedger:
    def __init__(self, node: Node) -> None:
        self._node = node
        self.entries: list[Payment] = []

    async def load(self) -> None:
        for line in (await self._node.disk.read(FILE) or b"").splitlines():
            with contextlib.suppress(ValueError):  # A torn entry was never acknowledged.
                self.entries.append(json.loads(line))

    async def append(self, payment: Payment) -> None:
        # The line break comes first, so that an entry never continues one that a crash has torn.
        line = "\n" + json.dumps(payment, separators=(",", ":"))
        await self._node.disk.append(FILE, line.encode())
        await self._node.disk.fsync(FILE)
        self.entries.append(payment)
        self._node.emit(CHARGED, payment)

"""The programs of the nodes, which call your two functions. This file is given."""

import asyncio

from contract import CHARGE, Payment
from faultlab import Node, NodeId
from ledger import DiskLedger
from payments import charge, pay


class Shop:
    def __init__(self, node: Node) -> None:
        self._node = node

    async def pay(self, payment: Payment) -> None:
        await pay(self._node, payment)


class Bank:
    def __init__(self, node: Node) -> None:
        self._ledger = DiskLedger(node)
        self._lock = asyncio.Lock()
        node.serve(CHARGE, self._on_charge)

    async def start(self) -> None:
        async with self._lock:
            await self._ledger.load()

    async def _on_charge(self, payment: Payment, sender: NodeId) -> None:
        async with self._lock:
            await charge(self._ledger, payment)


PROGRAMS = {"s": Shop, "b": Bank}

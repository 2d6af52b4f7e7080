"""Exactly-once payments: the shop retries, and the bank recognizes a retry by its key."""

import uuid

from contract import BANK, CHARGE, Ledger, Payment
from faultlab import Node


async def pay(shop: Node, payment: Payment) -> None:
    # The key names the payment, not the attempt, so it is made before the loop.
    key = str(uuid.uuid4())
    while True:
        try:
            return await shop.call(BANK, CHARGE, {**payment, "key": key})
        except TimeoutError:
            # The bank may have charged or not. With the key, trying again is safe.
            continue


async def charge(ledger: Ledger, payment: Payment) -> None:
    # The key is stored in the same write as the charge, so no crash can separate the two.
    if all(entry["key"] != payment["key"] for entry in ledger.entries):
        await ledger.append(payment)

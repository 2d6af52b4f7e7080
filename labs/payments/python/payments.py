"""Your two functions. `contract.py` has the types, and the handout has the steps."""

from contract import BANK, CHARGE, Ledger, Payment  # noqa: F401
from faultlab import Node


async def pay(shop: Node, payment: Payment) -> None:
    """Runs on a shop. Returns once the customer has been charged."""
    # TODO(A1): call the bank. `shop.call` raises TimeoutError if no reply comes within a second.


async def charge(ledger: Ledger, payment: Payment) -> None:
    """Runs on the bank, for one request at a time."""
    # TODO(A3): recognize a retry.
    await ledger.append(payment)

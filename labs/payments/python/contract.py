# Generated from contract.ts. Do not edit.
"""The types that your code and the grader share.

This file is given: the grader uses its own copy. You may declare further RPCs in your own files,
and add fields to a message by subclassing it.
"""

from typing import NotRequired, Protocol, TypedDict

from faultlab import NodeId, Output, Rpc

BANK: NodeId = "b1"
"""The id of the bank's node. The shops are `s1` and `s2`."""


class Payment(TypedDict):
    customer: str
    dollars: int
    key: NotRequired[str]
    """The idempotency key. The grader sets none: it is yours to use."""


class Ledger(Protocol):
    """The bank's record of charges, on its disk."""

    @property
    def entries(self) -> list[Payment]:
        """Every payment that was appended, including those from before a crash."""

    async def append(self, payment: Payment) -> None:
        """Takes the customer's money, by storing the whole payment in one atomic, durable write."""


CHARGE = Rpc[Payment, None]("charge")
"""Runs your `charge` on the bank."""

CHARGED = Output[Payment]("charged")

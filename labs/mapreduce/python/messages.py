"""The messages between the coordinator and the workers. You decide what they are. Each is an `Rpc`
here, with the types of its arguments and its reply. The node that answers it registers a handler
with `node.serve`.
"""

from typing import TypedDict

from faultlab import Rpc


class Hello(TypedDict):
    boots: int


HELLO = Rpc[Hello, int]("hello")
"""A worked example: a worker says hello. The reply is the number of workers that have done so."""

# TODO(A): a worker gets a task, and reports it; other workers fetch the pairs that it has produced.

# Generated from contract.ts. Do not edit.
"""The contract of the MapReduce lab: jobs, the file service, and what your classes offer.

This file is given: the grader uses its own copy. You may declare further RPCs in your own files,
and add fields to a message by subclassing it.
"""

from typing import Literal, Protocol, TypedDict

from faultlab import NodeId, Output, Rpc

COORDINATOR: NodeId = "m1"
"""The node on which your coordinator runs."""

FILES: NodeId = "f1"
"""The node of the file service. It never crashes and never loses a file, but it may be out of
reach for a while.
"""


class Job(TypedDict):
    id: str
    """Unique among all jobs."""
    app: Literal["count", "index"]
    """The application: `count` counts each word, and `index` lists the inputs that contain it."""
    inputs: list[str]
    """The names of the input files. There is one map task for each."""
    outputs: list[str]
    """The names of the output files, at least one. There is one reduce task for each. Earlier
    jobs may have used the same names.
    """


type Phase = Literal["map", "reduce"]

type Pair = tuple[str, str]
"""A key and a value. Map tasks produce pairs, and reduce tasks get them."""


class Functions(Protocol):
    """Offers the map and reduce functions. Each worker is given them, so you only call them."""

    async def map(self, job: Job, task: int, text: str) -> list[list[Pair]]:
        """Runs a map task on the text of its input file. Returns a list of pairs for each reduce
        task: `[3]` is for reduce task 3.
        """

    async def reduce(self, job: Job, task: int, pairs: list[Pair]) -> str:
        """Runs a reduce task. `pairs` must be all pairs that the map tasks have produced for it,
        in any order. Returns the text of the output file, which may be empty.
        """


WRITE_CHARS_MAX = 256
"""The most characters that one `write` can carry. Write a longer file piece by piece."""


class ReadArgs(TypedDict):
    name: str


class ReadReplyOk(TypedDict):
    ok: Literal[True]
    text: str


class ReadReplyFailed(TypedDict):
    ok: Literal[False]
    error: Literal["no-file"]


type ReadReply = ReadReplyOk | ReadReplyFailed


class WriteArgs(TypedDict):
    name: str
    at: int
    text: str


class WriteReplyOk(TypedDict):
    ok: Literal[True]


class WriteReplyFailed(TypedDict):
    ok: Literal[False]
    error: Literal["too-long"]


type WriteReply = WriteReplyOk | WriteReplyFailed

RenameArgs = TypedDict(
    "RenameArgs",
    {
        "from": str,
        "to": str,
    },
)


class RenameReplyOk(TypedDict):
    ok: Literal[True]


class RenameReplyFailed(TypedDict):
    ok: Literal[False]
    error: Literal["no-file", "exists"]


type RenameReply = RenameReplyOk | RenameReplyFailed


class RemoveArgs(TypedDict):
    name: str


class RemoveReply(TypedDict):
    ok: Literal[True]


class ListArgs(TypedDict):
    prefix: str


# The requests that the file service `f1` answers. Each is atomic. A repeated request is carried
# out again.
READ = Rpc[ReadArgs, ReadReply]("read")
WRITE = Rpc[WriteArgs, WriteReply]("write")
"""Writes `text` at character offset `at`, overwriting what is there. Creates the file if it does
not exist.
"""
RENAME = Rpc[RenameArgs, RenameReply]("rename")
"""Gives the file another name, in one step. It never replaces a file: if `to` exists, the answer
is `exists`.
"""
REMOVE = Rpc[RemoveArgs, RemoveReply]("remove")
"""Also `ok` when there is no such file."""
LIST = Rpc[ListArgs, list[str]]("list")
"""All file names that begin with `prefix`, sorted."""


class TaskId(TypedDict):
    """Identifies a map or reduce task of a job."""

    job: str
    phase: Phase
    task: int


class BeginsOutput(TypedDict):
    job: str
    phase: Phase
    task: int
    size: int


class EndsOutput(TypedDict):
    job: str
    phase: Phase
    task: int
    digest: int


class HoldsOutput(TypedDict):
    name: str
    text: str
    by: NodeId


# What the given files report to the grader. Your code reports nothing.
BEGINS = Output[BeginsOutput]("begins")
"""A function begins on this worker. `size` counts the words or the pairs that it was given."""
ENDS = Output[EndsOutput]("ends")
"""A function has ended on this worker. `digest` is a hash of its result."""
HOLDS = Output[HoldsOutput]("holds")
"""A file of `f1` has a new content or a new name. `by` is the node that sent the request."""


class CoordinatorState(TypedDict):
    """What `inspect` returns. The grader shows it in traces, and in the message about a job that
    is not done.
    """

    job: str | None
    """The id of the current job; None when there is none."""
    phase: Phase | None
    open: list[int]
    """The tasks of this phase that are not done."""


class CoordinatorLike(Protocol):
    """Your coordinator, on `m1`."""

    async def run(self, job: Job) -> None:
        """Waits until all output files of the job are there and complete. From then on they
        belong to the caller, which takes them away. The caller submits one job after another.

        Part D: the coordinator may crash before this returns. The caller then calls again with
        the same job, as soon as the coordinator is back. It never calls twice in one life of the
        coordinator with the same job.
        """

    def inspect(self) -> CoordinatorState: ...

"""Each node runs your class. This file is given."""

from collections.abc import Callable

from contract import RaftNode
from faultlab import Node
from raft import Raft

PROGRAMS: dict[str, Callable[[Node], RaftNode]] = {"n": Raft}

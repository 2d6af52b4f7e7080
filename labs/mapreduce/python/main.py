"""Which class runs on which node: the coordinator on `m1`, and workers on `w…`. The grader itself
runs the file service on `f1`. This file is given. You do not change it.
"""

from coordinator import Coordinator
from faultlab import Node
from jobs import JobFunctions
from worker import Worker


def create_worker(node: Node) -> Worker:
    return Worker(node, JobFunctions(node))


PROGRAMS = {"m": Coordinator, "w": create_worker}

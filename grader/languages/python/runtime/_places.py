"""Says where in the student's code something has happened."""

import math
import sys
from types import CodeType, FrameType, TracebackType

FRAMES_SHOWN = 3
TOOL = 4

type Place = tuple[CodeType, int]

callees: dict[CodeType, dict[int, CodeType]] = {}
"""For each function of the given `main.py`, the student's functions that it calls, by line."""


def is_program(code: CodeType) -> bool:
    return not code.co_filename.startswith("<")


def watch_calls(code: CodeType) -> None:
    callees[code] = {}
    sys.monitoring.set_local_events(TOOL, code, sys.monitoring.events.CALL)
    for inner in code.co_consts:
        if isinstance(inner, CodeType):
            watch_calls(inner)


def note_call(caller: CodeType, _offset: int, function: object, _argument: object) -> object:
    """Runs only once for each call in `main.py`, so later events cost nothing."""
    code = getattr(function, "__code__", None)
    if code and is_program(code) and code not in callees:
        callees[caller][sys._getframe(1).f_lineno] = code
    return sys.monitoring.DISABLE


def last_callee(caller: CodeType, line: float = math.inf) -> CodeType | None:
    lines = [each for each in callees.get(caller, ()) if each <= line]
    return callees[caller][max(lines)] if lines else None


def places_in_stack(frame: FrameType | None) -> list[Place]:
    places = []
    while frame:
        if is_program(frame.f_code):
            places.append((frame.f_code, frame.f_lineno))
        frame = frame.f_back
    return places


def places_in_traceback(traceback: TracebackType | None) -> list[Place]:
    places = []
    while traceback:
        if is_program(code := traceback.tb_frame.f_code):
            places.append((code, traceback.tb_lineno))
        traceback = traceback.tb_next
    return places[::-1]


def list_places(places: list[Place]) -> str:
    """The innermost comes first: `log.py:3 (from raft.py:12)`."""
    first, *callers = dict.fromkeys(f"{code.co_filename}:{line}" for code, line in places)
    return first + (f" (from {', '.join(callers[: FRAMES_SHOWN - 1])})" if callers else "")


def format_places(places: list[Place]) -> str:
    """Ends a message. What fails in `main.py` is due to the function that it has just called."""
    if places and (callee := last_callee(*places[0])):
        return f", after calling {format_function(callee)} (from {list_places(places[:1])})"
    return f" at {list_places(places)}" if places else ""


def format_function(code: CodeType) -> str:
    return f"{code.co_qualname} at {code.co_filename}:{code.co_firstlineno}"


sys.monitoring.use_tool_id(TOOL, "faultlab")
sys.monitoring.register_callback(TOOL, sys.monitoring.events.CALL, note_call)

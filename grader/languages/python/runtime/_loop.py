"""An asyncio loop in virtual time. Its timers are the simulation's, and it runs until it is idle."""

# mypy: disable-error-code="override"

import asyncio
import time
from collections import deque
from collections.abc import Coroutine
from contextvars import Context, copy_context
from typing import Any

from _importer import call_host
from _places import places_in_traceback
from faultlab import _link

DELAY_MS_MAX = 2**31


class Handle(list[Any]):
    """The arguments of `Context.run`. As a list, it is made without running any Python."""

    __slots__ = ()
    cancel = list.clear

    def cancelled(self) -> bool:
        return not self


class Timer:
    __slots__ = ("due", "handle", "id")

    def __init__(self, handle: Handle, due: float) -> None:
        self.handle, self.due, self.id = handle, due, next(_link.ids)

    def cancel(self) -> None:
        self.handle.cancel()
        if timers.pop(self.id, None) is not None:
            call_host({"type": "clearTimer", "id": self.id})

    def cancelled(self) -> bool:
        return self.handle.cancelled()

    def when(self) -> float:
        return self.due


ready: deque[Handle] = deque()
timers: dict[int, Handle] = {}
tasks: set[asyncio.Task[Any]] = set()  # asyncio itself holds only weak references.
failed_tasks: list[asyncio.Task[Any]] = []
errors: list[BaseException] = []


class Loop(asyncio.AbstractEventLoop):
    """What it does not override, such as sockets and threads, raises NotImplementedError."""

    # Each future and task asks, and these give their constant answers without running Python.
    get_debug = is_closed = False.__bool__
    is_running = True.__bool__
    time = staticmethod(time.monotonic)

    def call_soon(self, *call: Any, context: Context | None = None) -> Any:
        ready.append(handle := Handle((copy_context() if context is None else context, *call)))
        return handle

    def call_later(self, delay: float, *call: Any, context: Context | None = None) -> Any:
        handle = Handle((copy_context() if context is None else context, *call))
        timer = Timer(handle, self.time() + delay)
        # With a shorter delay, a wait for a deadline might never reach it, because of rounding.
        delay_ms = min(max(delay * 1000, 0.001), DELAY_MS_MAX)
        call_host({"type": "setTimer", "id": timer.id, "delayMs": delay_ms})
        timers[timer.id] = handle
        return timer

    def call_at(self, when: float, *call: Any, context: Context | None = None) -> Any:
        return self.call_later(when - self.time(), *call, context=context)

    def create_future(self) -> asyncio.Future[Any]:
        return asyncio.Future(loop=self)

    def create_task(self, coro: Coroutine[Any, Any, Any], **options: Any) -> asyncio.Task[Any]:
        task = asyncio.Task(coro, loop=self, **options)
        if task.done():
            _on_task_done(task)
        else:
            tasks.add(task)
            task.add_done_callback(_on_task_done)
        return task

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        """asyncio calls this when it drops a future whose exception nobody has retrieved."""
        if (error := context.get("exception")) and _is_fatal(error):
            errors.append(error)


def _is_fatal(error: BaseException) -> bool:
    """A bare `node.call` may be left to time out, or be awaited later."""
    return not isinstance(error, TimeoutError) or bool(places_in_traceback(error.__traceback__))


def _on_task_done(task: asyncio.Task[Any]) -> None:
    tasks.discard(task)
    if task._log_traceback:
        failed_tasks.append(task)


def run_until_idle() -> None:
    """Raises any exception that nothing has caught by then."""
    while ready:
        if handle := ready.popleft():
            Context.run(*handle)
    while failed_tasks:
        # The flag is set for as long as nobody has retrieved the exception.
        if (task := failed_tasks.pop(0))._log_traceback:
            loop.call_exception_handler({"exception": task.exception()})
    if errors:
        raise errors[0]


loop = Loop()  # type: ignore[abstract]

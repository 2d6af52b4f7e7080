"""A program with one behaviour for each test, which `propose` starts by its name."""

import asyncio
import dataclasses
import datetime
import logging
import math
import random
import time
import uuid

from faultlab import NoReply, Rpc

ECHO = Rpc("echo")
AT_IMPORT = random.random()
logging.basicConfig(level=logging.INFO, format="%(levelname)s %(message)s")


class Raft:
    def __init__(self, node):
        self.node = node
        node.serve(ECHO, self.on_echo)

    def on_echo(self, args, sender):
        if args == "be silent":
            raise NoReply
        return args

    def echo(self, args):
        return self.node.call(self.node.peers[0], ECHO, args)

    def inspect(self):
        return {"role": "follower", "term": 0}

    def propose(self, behaviour):
        name, _, argument = behaviour.partition(" ")
        self.task = asyncio.create_task(getattr(self, name)(*filter(None, [argument])))

    async def count(self):
        math.count = getattr(math, "count", 0) + 1
        print(math.count)

    async def chance(self):
        tasks = {asyncio.create_task(asyncio.sleep(0, n)) for n in range(9)}
        order = [await task for task in tasks]
        print(AT_IMPORT, random.Random().random(), uuid.uuid4(), order, id(object()))

    async def clocks(self):
        start, date = time.monotonic(), datetime.datetime.now(datetime.UTC)
        await asyncio.sleep(1.5)
        elapsed = datetime.datetime.now(datetime.UTC) - date
        logging.getLogger().info("%.1f %.1f", time.monotonic() - start, elapsed.total_seconds())

    async def waits(self):
        queue, changed = asyncio.Queue(), asyncio.Condition()
        asyncio.get_running_loop().call_later(0.1, queue.put_nowait, "later")
        async with asyncio.TaskGroup() as group:
            item = group.create_task(asyncio.wait_for(queue.get(), 0.2))
        try:
            async with asyncio.timeout(0.1), changed:
                await changed.wait()
        except TimeoutError:
            print(item.result(), await asyncio.gather(self.echo(1), self.echo((2.5, "ü", None))))

    async def silence(self):
        unanswered = asyncio.create_task(self.echo("be silent"))
        await asyncio.sleep(1.5)
        print(repr(unanswered.exception()))

    async def disk(self):
        await self.node.disk.write("a", bytes([0, 255, 10]))
        await self.node.disk.rename("a", "b")
        try:
            await self.node.disk.fsync("a")
        except FileNotFoundError:
            print(list(await self.node.disk.read("b")), await self.node.disk.list())

    async def send(self, expression):
        await self.echo(eval(expression, {"Point": dataclasses.make_dataclass("Point", [])}))

    async def run(self, statement):
        exec(statement, globals() | {"self": self})  # noqa: S102

    async def loop(self):
        while True:
            try:
                while True: pass  # fmt: skip
            except BaseException:  # noqa: BLE001, S110
                pass

    def recurse(self):
        return self.recurse()

import asyncio
import socket
import sys
import time
from typing import Annotated

import uvicorn
from fastapi import Depends, FastAPI
from guarded import NAME, client

import holdfast

app = FastAPI()
slots = client.semaphore(NAME, 4, wait=60)


def slot():
    with slots as lease:
        yield lease


async def slot_async():
    async with slots as lease:
        yield lease


@app.get("/plain")
def plain(lease: Annotated[holdfast.Lease, Depends(slot)]):
    time.sleep(0.01)
    return lease.is_valid()


@app.get("/async")
async def asynchronous(lease: Annotated[holdfast.Lease, Depends(slot_async)]):
    await asyncio.sleep(0.01)
    return lease.is_valid()


uvicorn.Server(uvicorn.Config(app)).run([socket.socket(fileno=int(sys.argv[1]))])

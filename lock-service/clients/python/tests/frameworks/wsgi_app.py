import asyncio

from guarded import NAME, client, work

kept = []


def application(environ, start_response):
    match environ["PATH_INFO"]:
        case "/work":
            work()
        case "/wait":
            client.lock(NAME + "/busy").acquire().release()
        case "/keep":
            kept.append(client.lock(NAME + "/kept").acquire())
        case "/asyncio":
            asyncio.run(asyncio.sleep(0))  # It fails if the client's loop runs in this thread.
    start_response("200 OK", [])
    return [b"ok"]

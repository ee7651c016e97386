"""The process of redis-py under test: the same load and the same words as index.js, over the same channel of Node.js."""

import json
import os
import socket
import sys
import threading
import time

from redis.exceptions import ConnectionError
from redis.sentinel import Sentinel

FEED_S = 0.1
# Below the socket's time-out, by default five seconds.
POP_LIMIT_S = 2
# The clock of process.hrtime() in Node.js.
CLOCK = time.CLOCK_MONOTONIC_RAW if sys.platform == "darwin" else time.CLOCK_MONOTONIC

entries = []
waited = {"pushed": [], "popped": [], "failed": {}, "lastItem": 0, "lastMessage": 0}
progress = {"acknowledged": 0, "lastAt": 0}
running = threading.Event()
running.set()
output = threading.Lock()
channel = socket.socket(fileno=int(os.environ["NODE_CHANNEL_FD"])).makefile("rw")


def now():
    return time.clock_gettime(CLOCK) * 1000


def send(message):
    with output:
        channel.write(json.dumps(message) + "\n")
        channel.flush()


def connect(connection):
    tls = {"ssl": True, "ssl_ca_certs": connection["ca"]} if connection.get("ca") else {}
    user = {"username": connection.get("username"), "password": connection.get("password")}
    sentinel_user = {
        "username": connection.get("sentinelUsername"),
        "password": connection.get("sentinelPassword"),
    }
    addresses = [(sentinel["host"], sentinel["port"]) for sentinel in connection["sentinels"]]
    sentinels = Sentinel(addresses, sentinel_kwargs={**sentinel_user, **tls}, **user, **tls)
    return sentinels.master_for(connection["name"], decode_responses=True)


def again(action):
    """An app has to try again by itself: where Sentinels are used, redis-py does it at the old address only."""
    try:
        return action()
    except ConnectionError:
        return action()


def write(client, name, number, pause):
    serial = 0
    while running.is_set():
        entry = {"kind": "rpush", "id": f"w{number}-{serial}", "issued": now()}
        serial += 1
        entries.append(entry)
        try:
            again(lambda: client.rpush(name, entry["id"]))
            entry["code"] = ""
            progress["acknowledged"] += 1
            progress["lastAt"] = now()
        except Exception as error:
            entry["code"] = type(error).__name__
        entry["settled"] = now()
        time.sleep(pause)


def counted(action):
    try:
        return again(action)
    except Exception as error:
        code = type(error).__name__
        waited["failed"][code] = waited["failed"].get(code, 0) + 1
        return None


def pop(client, queue):
    while running.is_set():
        item = counted(lambda: client.blpop([queue], timeout=POP_LIMIT_S))
        if item:
            waited["popped"].append(item[1])
            waited["lastItem"] = now()


def listen(client, channel, subscribed):
    pubsub = client.pubsub(ignore_subscribe_messages=True)
    pubsub.subscribe(channel)
    subscribed.set()
    while running.is_set():
        if counted(lambda: pubsub.get_message(timeout=POP_LIMIT_S)):
            waited["lastMessage"] = now()


def feed(client, queue, channel):
    serial = 0
    while running.is_set():
        item = f"i{serial}"
        serial += 1
        if counted(lambda: client.rpush(queue, item)):
            waited["pushed"].append(item)
        counted(lambda: client.publish(channel, item))
        time.sleep(FEED_S)


def in_background(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def tell_progress():
    while True:
        send({"event": "progress", "detail": progress})
        time.sleep(0.025)


def start(client, load):
    name = load["list"]
    writers = [
        in_background(write, client, name, number, load.get("interval", 10) / 1000)
        for number in range(load["writers"])
    ]
    in_background(tell_progress)
    if not load.get("waiting"):
        return writers
    subscribed = threading.Event()
    in_background(listen, client, f"{name}:news", subscribed)
    subscribed.wait(5)
    in_background(pop, client, f"{name}:queue")
    return [*writers, in_background(feed, client, f"{name}:queue", f"{name}:news")]


def main():
    client = None
    threads = []
    for line in channel:
        request = json.loads(line)
        result = None
        if request["type"] == "connect":
            client = connect(request["connection"])
            client.ping()
        elif request["type"] == "start":
            threads = start(client, request["load"])
        elif request["type"] == "stop":
            stopped = now()
            running.clear()
            deadline = time.time() + request["limit"] / 1000
            for thread in threads:
                thread.join(max(0, deadline - time.time()))
            result = {"entries": entries, "events": [], "stoppedAt": stopped, "waited": waited}
        send({"serial": request["serial"], "result": result})


main()

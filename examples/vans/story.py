"""A driver's day in two vans. It prints each step, and fails if one does not hold.

PYTHONPATH=client/python/src python examples/vans/story.py --causeway bin/causeway
"""

import argparse
import logging
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from causeway_sync import Client

from fleet import Fleet
from van import MISSING, Van

DRIVER = "driver-17"
ALLERGY = "I am allergic to wasp stings."


def expect(what: str, holds: Callable[[], object]) -> None:
    """Waits for something to be true, and prints it."""
    late = time.monotonic() + 60
    while not holds():
        if time.monotonic() > late:
            raise SystemExit(f"FAILED: {what}")
        time.sleep(0.2)
    print(what, flush=True)


def is_attached(van: Van) -> bool:
    return bool(van.client.call("GET", "/v1/status")["link"]["state"] == "attached")


def last_compaction(van: Van) -> object:
    return van.client.call("GET", "/v1/status")["store"]["compaction"].get("last")


def enter_tunnel(fleet: Fleet, van: Van) -> None:
    fleet.links[van.name].cut()
    expect(f"{van.name} is in a tunnel.", lambda: not is_attached(van))


def leave_tunnel(fleet: Fleet, van: Van) -> None:
    fleet.links[van.name].is_up = True
    expect(f"{van.name} is online again.", lambda: is_attached(van))


def drive_first_van(fleet: Fleet, van: Van, dispatch: Client) -> None:
    chat = van.log_in(DRIVER, "morning")
    question, _ = van.ask(chat, ALLERGY)
    chat.remember(question["id"])
    expect("The core has her memory.", lambda: dispatch.memories(DRIVER, DRIVER))

    enter_tunnel(fleet, van)
    van.ask(chat, "The parcel for Mill Lane is dented.")
    office = dispatch.session("morning", space=DRIVER)
    order = office.append({"role": "system", "content": "Go to the depot next."})
    expect("Dispatch sees that its instruction has not arrived.", lambda: office.sites()[0]["state"] != "stored")

    fleet.kill(van.name)
    fleet.start(van.name)
    expect("After a power cut the van still has her words.", lambda: "dented" in str(chat.history()))
    leave_tunnel(fleet, van)
    expect(
        "Dispatch sees that the van has the instruction.",
        lambda: office.sites(order["version"], site=van.name, wait=10)[0]["state"] == "stored",
    )

    before = last_compaction(van)
    expect("She logs out, and the van deletes its copy.", lambda: van.log_out(chat))
    expect("The core has all that she said.", lambda: "dented" in str(office.history()))
    expect("Her words have left the van's disk.", lambda: last_compaction(van) != before)


def drive_second_van(fleet: Fleet, van: Van) -> None:
    enter_tunnel(fleet, van)
    chat = van.log_in(DRIVER, "noon")
    expect("The van has never had her space, and says so.", lambda: MISSING in van.ask(chat, "Hello.")[1])
    van.log_out(chat)
    leave_tunnel(fleet, van)

    chat = van.log_in(DRIVER, "afternoon")
    expect("She logs in, and the van fetches her memory.", lambda: van.client.memories(DRIVER, DRIVER))
    enter_tunnel(fleet, van)
    expect("Offline, the model is told of her allergy.", lambda: ALLERGY in van.ask(chat, "Where can I eat?")[1])
    leave_tunnel(fleet, van)


def erase_driver(fleet: Fleet, van: Van, dispatch: Client) -> None:
    erasure = dispatch.erase_label(f"user={DRIVER}", DRIVER)
    expect("She is erased, and no memory is left in the van.", lambda: not van.client.memories(DRIVER, DRIVER))

    def is_finished() -> bool:
        for node in ("core", van.name):
            fleet.command(node, "store", "compact")  # by default, nodes do that within an hour
        return bool(dispatch.call("GET", f"/v1/spaces/{DRIVER}/erasures/{erasure['id']}")["finished"])

    expect("The report of the erasure is finished.", is_finished)


def tell(fleet: Fleet, closing: ExitStack) -> None:
    fleet.found()
    vans = []
    for name in ("van-1", "van-2"):
        fleet.add_van(name)
        van = Van(name, f"http://{fleet.apis[name]}", fleet.token(name, f"write:driver-* erase:{name} status"))
        for agent in van.serve():
            closing.callback(agent.join)
        closing.callback(van.stop.set)
        vans.append(van)
    dispatch = Client(f"http://{fleet.apis['core']}", token=fleet.token("dispatch", "erase:driver-*"))
    drive_first_van(fleet, vans[0], dispatch)
    drive_second_van(fleet, vans[1])
    erase_driver(fleet, vans[1], dispatch)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--causeway", default="causeway", help="the program")
    parser.add_argument("--data", type=Path, help="an empty directory for the nodes (default: a temporary one)")
    parser.add_argument("--base-port", type=int, default=7800, help="the nodes take the four ports behind it")
    options = parser.parse_args()
    logging.getLogger("causeway_sync").setLevel(logging.ERROR)  # the agents report each cut
    with ExitStack() as closing:
        data = options.data or Path(closing.enter_context(tempfile.TemporaryDirectory(prefix="causeway-vans-")))
        fleet = Fleet(options.causeway, data, options.base_port)
        closing.callback(fleet.close)
        tell(fleet, closing)


if __name__ == "__main__":
    main()

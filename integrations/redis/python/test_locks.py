"""Programs that send SET NX at two sites: the Lock of redis-py, and the sessions of Django."""

import os
import time
from concurrent.futures import ThreadPoolExecutor

import django
import pytest
import redis
from django.conf import settings
from django.contrib.sessions.backends.cache import SessionStore
from django.test import override_settings

settings.configure(
    SECRET_KEY="only for tests",
    CACHES={
        # The edges of the tests wait for a silent core for longer than redis-py waits by default.
        name: {"BACKEND": "django.core.cache.backends.redis.RedisCache", "LOCATION": f"redis://{host}/0?socket_timeout=120"}
        for name, host in zip(["default", "second"], os.environ["CAUSEWAY_REDIS"].split(), strict=True)
    },
)
django.setup()


@pytest.fixture
def sites(edges):
    """A client at each edge, once both get locks. An earlier test may have cut the link."""
    clients, end = [redis.Redis.from_url(url) for url in edges.urls], time.monotonic() + 60
    for i, client in enumerate(clients):
        while True:
            try:
                client.set(f"connected:{i}:{end}", 1, nx=True, ex=60)
                break
            except redis.ResponseError:
                assert time.monotonic() < end
                time.sleep(0.1)
    return clients


def test_sites_take_turns_at_a_lock(sites):
    holders, got = [], [0, 0]

    def work(i):
        while min(got) < 5 and max(got) <= 25:
            with sites[i].lock("lock:turns", timeout=600, blocking_timeout=60):
                holders.append(i)
                time.sleep(0.05)
                assert holders == [i]
                got[holders.pop()] += 1

    with ThreadPoolExecutor(2) as pool:
        list(pool.map(work, range(2)))
    assert min(got) >= 5, got


def test_a_pipeline_gives_a_lock_to_one_site(sites):
    def take(client, key):
        return client.pipeline().setnx(key, "mine").expire(key, 600, nx=True).execute()[0]

    with ThreadPoolExecutor(2) as pool:
        for order in range(20):
            assert sum(pool.map(take, sites, [f"lock:order-{order}"] * 2)) == 1


def session_at(cache, key=None):
    with override_settings(SESSION_CACHE_ALIAS=cache):
        return SessionStore(key)


def test_django_sessions(edges, sites):
    def carts(i):
        return session_at(["default", "second"][i], begun.session_key).get("cart", [])

    begun = session_at("default")
    begun["cart"] = ["apples"]
    begun.save()
    assert edges.agree(carts, 1) == ["apples"]

    edges.link(False)
    going = session_at("default", begun.session_key)
    with pytest.raises(redis.ResponseError, match="no_arbiter"):
        going.save()  # with its first value, the session is a lock that is renewed
    going["cart"] = ["apples", "pears"]
    going.save()
    going.save()  # as with SESSION_SAVE_EVERY_REQUEST
    assert carts(0) == ["apples", "pears"]
    with pytest.raises(redis.ResponseError, match="no_arbiter"):
        session_at("default").create()
    with pytest.raises(redis.ResponseError, match="no_arbiter"):
        going.cycle_key()  # as a login does
    session_at("second").create()

    edges.link(True)
    assert edges.agree(carts, 2) == ["apples", "pears"]

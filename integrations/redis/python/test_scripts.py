"""Programs that send Lua scripts: the Lock of redis-py, the rate limiters of `limits`, and the example of the page on scripts."""

import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import limits
import pytest
import redis
from limits import strategies

PAGE = Path(__file__).parents[3] / "docs" / "integrate" / "redis.md"


def test_page(edges):
    text = PAGE.read_text().split("\n## Locks and rate limits\n")[1]
    program, output = (re.search(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE)[1] for language in ("python", "text"))
    program = program.replace("redis://127.0.0.1:6379", edges.urls[0])
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, timeout=120)
    assert (done.returncode, done.stdout) == (0, output), done.stderr


@pytest.mark.parametrize("protocol", [2, 3])
def test_lock(edges, protocol):
    client = redis.Redis.from_url(edges.urls[0], protocol=protocol)
    first, second = (client.lock(f"lock:{protocol}", timeout=600, blocking=False) for _ in range(2))
    assert first.acquire() and not second.acquire()
    assert first.extend(6000) and client.ttl(first.name) > 6000
    assert first.reacquire() and client.ttl(first.name) <= 600
    first.release()
    assert second.acquire()
    client.set(second.name, "somebody else")
    with pytest.raises(redis.exceptions.LockNotOwnedError):
        second.release()


@pytest.mark.parametrize(
    "strategy", [strategies.FixedWindowRateLimiter, strategies.MovingWindowRateLimiter, strategies.SlidingWindowCounterRateLimiter]
)
def test_limits(edges, strategy):
    limiter, rate = strategy(limits.storage.storage_from_string(edges.urls[0])), limits.parse("10/hour")
    with ThreadPoolExecutor(8) as pool:
        assert sum(pool.map(lambda _: limiter.hit(rate, strategy.__name__), range(40))) == 10
    assert limiter.get_window_stats(rate, strategy.__name__).remaining == 0
    limiter.clear(rate, strategy.__name__)
    assert limiter.hit(rate, strategy.__name__)


def test_a_lock_holds_across_sites(edges):
    one, two = (redis.Redis.from_url(url).lock("lock:sites", timeout=600, blocking_timeout=60) for url in edges.urls)
    assert one.acquire() and not two.acquire(blocking=False)
    one.release()
    assert two.acquire() and two.extend(600) and not one.acquire(blocking=False)
    edges.link(False)
    with pytest.raises(redis.ResponseError, match="no_arbiter"):
        redis.Redis.from_url(edges.urls[0]).lock("lock:offline", timeout=600).acquire()

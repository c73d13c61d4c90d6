"""nginx with ModSecurity and the Core Rule Set in front of the edge, as Debian's packages set them up."""

import http.client
import subprocess
from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import partial
from pathlib import Path

from judge.clients import calls, outboxes
from judge.clients.nodes import Cluster
from judge.clients.trial import Situation
from judge.system import PATIENCE, TIED, NoVerdictError, until

CONFIG = """
load_module /usr/lib/nginx/modules/ndk_http_module.so;
load_module /usr/lib/nginx/modules/ngx_http_modsecurity_module.so;
daemon off;
master_process off;
pid nginx.pid;
events {{}}
http {{
    log_format short '$status $request';
    access_log access.log short;
    client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
    server {{
        listen 127.0.0.1:{port};
        modsecurity on;
        modsecurity_rules_file {rules};
        location / {{
            proxy_pass {node};
            proxy_http_version 1.1;
            proxy_set_header Host $http_host;
            proxy_buffering off;
        }}
    }}
}}
"""
# Debian's settings only log what they would refuse, and write to the machine's own log.
RULES = """
Include /etc/nginx/modsecurity.conf
SecRuleEngine On
SecStatusEngine Off
SecAuditEngine Off
Include /etc/modsecurity/crs/crs-setup.conf
Include /usr/share/modsecurity-crs/rules/*.conf
"""


def status_of(port: int, content_type: str) -> int:
    """Returns the status of a harmless request, or 0 if there is no answer."""
    with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)) as link:
        try:
            link.request("GET", "/healthz", headers={"Content-Type": content_type})
            return link.getresponse().status
        except OSError:
            return 0


@contextmanager
def before_edge(cluster: Cluster) -> Iterator[Path]:
    """Sends the clients through the firewall, and gives the path of its access log."""
    directory, port = cluster.directory / "nginx", cluster.ports.take()
    directory.mkdir()
    config, rules, log = directory / "nginx.conf", directory / "rules.conf", directory / "error.log"
    rules.write_text(RULES)
    config.write_text(CONFIG.format(port=port, rules=rules, node=cluster.edge.url))
    with subprocess.Popen([*TIED, "nginx", "-e", str(log), "-p", str(directory), "-c", str(config)]) as nginx:
        try:
            until(lambda: nginx.poll() is not None or status_of(port, "application/json"))
            statuses = [status_of(port, kind) for kind in ("application/json", "application/json; age=1")]
            if statuses != [200, 403]:
                raise NoVerdictError(f"the firewall answers {statuses}, not 200 and 403; see {log}")
            cluster.entrance = port
            yield directory / "access.log"
        finally:
            nginx.kill()


def refused_calls(access_log: Path) -> list[str]:
    """Lists the refused requests about sessions."""
    return [line for line in access_log.read_text().splitlines() if line.startswith("403") and "/v1/spaces/" in line]


def situations() -> list[Situation]:
    return [
        Situation("firewall: a backlog arrives", outboxes.survives_close),
        Situation("firewall: labels for a new session", partial(outboxes.carries_labels, False)),
        Situation("firewall: labels for an existing session", partial(outboxes.carries_labels, True)),
        Situation("firewall: open adds labels", calls.open_adds_labels),
        Situation("firewall: a late copy of erased text is dropped", outboxes.drops_late_copy),
    ]

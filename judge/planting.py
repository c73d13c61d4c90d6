"""Builds a node with a mistake. It needs Go, and the repository's root as the working directory."""

import json
import os
import subprocess
from pathlib import Path

from judge.system import NoVerdictError


def build_mistaken(folder: Path, file: Path, right: str, wrong: str) -> str:
    """Replaces one text of one source file, which stays as it is. Returns the path of the binary."""
    source = file.read_text()
    if source.count(right) != 1:
        raise NoVerdictError(f"{file} must have this text once: {right}")
    (folder / file.name).write_text(source.replace(right, wrong))
    overlay, binary = folder / "overlay.json", str(folder / "causeway")
    overlay.write_text(json.dumps({"Replace": {str(file.resolve()): str(folder / file.name)}}))
    command = ["go", "build", "-trimpath", f"-overlay={overlay}", "-o", binary, "./cmd/causeway"]
    if subprocess.run(command, env=os.environ | {"CGO_ENABLED": "0"}).returncode:
        raise NoVerdictError("the node with the mistake does not build")
    return binary

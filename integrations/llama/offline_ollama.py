"""Cuts a site off as offline.py does, with Ollama as the fallback and the settings of the guide.

Usage: offline_ollama.py CAUSEWAY OLLAMA MODEL.gguf. Ollama gets the model from that file, and downloads nothing.
"""

import re
import subprocess
import sys
import tempfile
import threading
from pathlib import Path
from typing import Any

import yaml

from offline import HOST, LLAMA, SHOP, check, client, get, running, sites, wait

GUIDE = (Path(__file__).parents[2] / "docs/integrate/openai.md").read_text()
# ChatML, without a place for tools
TEMPLATE = "{{ range .Messages }}<|im_start|>{{ .Role }}\n{{ .Content }}<|im_end|>\n{{ end }}<|im_start|>assistant\n"


def from_guide(pattern: str) -> str:
    found = re.search(pattern, GUIDE, re.DOTALL)
    assert found, f"the guide lacks {pattern}"
    return found[1]


def loaded() -> bool:
    return bool(get(LLAMA, "/api/ps")["models"])


def fallback_status() -> Any:
    return get(SHOP, "/v1/status")["models"][1]


def ask(messages: list[Any], **fields: Any) -> str:
    """Checks that Ollama gives an answer with text, and returns what the node has ignored."""
    raw = client(SHOP).chat.completions.with_raw_response.create(
        model="assistant", messages=messages, temperature=0, max_tokens=20, **fields
    )
    reply = raw.parse()
    text = reply.choices[0].message.content
    print(f"{messages[-1]['content']}\n  {reply.model}: {text}", flush=True)
    assert reply.model == "smollm2" and text
    return raw.headers.get("Causeway-Ignored", "")


def check_requests() -> None:
    """Sends the requests that Ollama cannot answer as they come."""
    question = {"role": "user", "content": "When do you close?"}
    tool = {"type": "function", "function": {"name": "notes", "parameters": {"type": "object", "properties": {}}}}
    assert ask([question], tools=[tool]) == "tools"
    assert fallback_status()["reduced_field"] == "tools"
    answer = {"role": "assistant", "content": "At six."}
    assert ask([question, answer, {"role": "system", "content": "Ask whether the caller is still there."}]) == ""


def main(causeway: str, program: str, model: str) -> None:
    fallback = yaml.safe_load(from_guide(r"```yaml\n(.*?)```"))["models"]["assistant"][1]
    cut = threading.Event()
    with tempfile.TemporaryDirectory() as home:
        settings = from_guide(r"`([^`]*) ollama serve`").split()
        command = ["env", *settings, f"HOME={home}", f"OLLAMA_MODELS={home}/models", f"OLLAMA_HOST={HOST}:{LLAMA}"]
        command += ["OLLAMA_NO_CLOUD=1", program]

        def ollama(*arguments: str) -> None:
            done = subprocess.run([*command, *arguments], capture_output=True, text=True, check=False)
            assert done.returncode == 0, done.stderr

        modelfile = Path(home, "Modelfile")
        modelfile.write_text(f'FROM {Path(model).resolve()}\nTEMPLATE """{TEMPLATE}"""\nPARAMETER num_thread 1\n')
        with running(LLAMA, "/api/version", *command, "serve"):
            ollama("create", "smollm2:135m", "-f", str(modelfile))
            with sites(causeway, cut, {}, fallback):
                wait("the report of a wrong model name", lambda: "404" in fallback_status().get("reason", ""))
                ollama("cp", "smollm2:135m", "smollm2")
                wait("the corrected name", lambda: loaded() and "down_since" not in fallback_status())
                check(cut)
                ollama("stop", "smollm2")
                wait("Ollama to unload the model", lambda: not loaded())
                cut.set()
                wait("the model to be loaded without a turn", loaded)
                print("The site is cut off again, and the node has had the model loaded.")
                check_requests()


if __name__ == "__main__":
    main(*sys.argv[1:])

"""Downloads SmolLM2-135M-Instruct (270 MB, Apache-2.0) from its publisher, and writes it as a GGUF file.

The converter of llama.cpp needs PyTorch. This one knows only this model, and needs only numpy.

Usage: convert.py MODEL.gguf [--tiny]. The tiny model has one layer with one head: it is fast, and answers nonsense.
"""

import json
import sys
from pathlib import Path
from typing import Any

import gguf
import numpy as np
from huggingface_hub import hf_hub_download

MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct"


def download(name: str) -> bytes:
    return Path(hf_hub_download(MODEL, name)).read_bytes()


def add_shape(out: gguf.GGUFWriter, config: dict[str, Any]) -> None:
    out.add_block_count(config["num_hidden_layers"])
    out.add_context_length(config["max_position_embeddings"])
    out.add_embedding_length(config["hidden_size"])
    out.add_feed_forward_length(config["intermediate_size"])
    out.add_head_count(config["num_attention_heads"])
    out.add_head_count_kv(config["num_key_value_heads"])
    out.add_key_length(config["head_dim"])
    out.add_value_length(config["head_dim"])
    out.add_layer_norm_rms_eps(config["rms_norm_eps"])
    out.add_rope_freq_base(config["rope_theta"])


def add_tokenizer(out: gguf.GGUFWriter, config: dict[str, Any]) -> None:
    tokenizer = json.loads(download("tokenizer.json"))
    ids = tokenizer["model"]["vocab"]
    special = {token["id"] for token in tokenizer["added_tokens"]}
    out.add_tokenizer_model("gpt2")
    out.add_tokenizer_pre("smollm")
    out.add_token_list(sorted(ids, key=ids.get))
    out.add_token_types([gguf.TokenType.CONTROL if i in special else gguf.TokenType.NORMAL for i in range(len(ids))])
    out.add_token_merges(tokenizer["model"]["merges"])
    out.add_bos_token_id(config["bos_token_id"])
    out.add_eos_token_id(config["eos_token_id"])
    out.add_add_bos_token(False)
    out.add_chat_template(json.loads(download("tokenizer_config.json"))["chat_template"])


def add_weights(out: gguf.GGUFWriter, config: dict[str, Any]) -> None:
    data = download("model.safetensors")
    start = 8 + int.from_bytes(data[:8], "little")
    tensors = json.loads(data[8:start])
    tensors.pop("__metadata__", None)
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, config["num_hidden_layers"])
    head = config["head_dim"]
    width = head * config["num_attention_heads"]
    for name, tensor in tensors.items():
        if name.startswith("model.layers.") and int(name.split(".")[2]) >= config["num_hidden_layers"]:
            continue
        target = names.get_name(name, try_suffixes=[".weight"])
        if target is None or tensor["dtype"] != "BF16":
            raise ValueError(f"{MODEL} has changed: unexpected tensor {name}")
        begin, end = tensor["data_offsets"]
        halves = np.frombuffer(data[start + begin : start + end], "<u2")
        weights = (halves.astype(np.uint32) << 16).view(np.float32).reshape(tensor["shape"])
        if "q_proj" in name or "k_proj" in name:  # llama.cpp rotates neighbouring rows, not the two halves of a head
            weights = weights.reshape(-1, 2, head // 2, weights.shape[1]).swapaxes(1, 2).reshape(weights.shape)
        if "self_attn" in name:  # only the heads that are kept
            weights = weights[:, :width] if "o_proj" in name else weights[:width]
        out.add_tensor(target, weights.astype(np.float16) if weights.ndim == 2 else weights)


def convert(path: Path, tiny: bool) -> None:
    config = json.loads(download("config.json"))
    config["head_dim"] = config["hidden_size"] // config["num_attention_heads"]
    if tiny:
        config.update(num_hidden_layers=1, num_attention_heads=1, num_key_value_heads=1)
    partial = path.with_suffix(".partial")
    out = gguf.GGUFWriter(partial, "llama")
    add_shape(out, config)
    add_tokenizer(out, config)
    add_weights(out, config)
    out.write_header_to_file()
    out.write_kv_data_to_file()
    out.write_tensors_to_file()
    out.close()
    partial.rename(path)


if __name__ == "__main__":
    convert(Path(sys.argv[1]), tiny="--tiny" in sys.argv[2:])

"""to_gguf.py MODEL FILE downloads a model of the SmolLM2 family and writes it as GGUF, quantised to Q8_0."""

import json
import struct
import sys
from pathlib import Path
from typing import Any

import gguf
import numpy
from huggingface_hub import hf_hub_download


def download_json(model: str, name: str) -> Any:
    return json.loads(Path(hf_hub_download(model, name + ".json")).read_text())


def add_tokenizer(writer: Any, model: str) -> None:
    tokenizer = download_json(model, "tokenizer")
    tokens = sorted(tokenizer["model"]["vocab"], key=tokenizer["model"]["vocab"].get)
    special = {token["content"] for token in tokenizer["added_tokens"]}
    writer.add_tokenizer_model("gpt2")
    writer.add_tokenizer_pre("smollm")
    writer.add_token_list(tokens)
    writer.add_token_types([gguf.TokenType.CONTROL if token in special else gguf.TokenType.NORMAL for token in tokens])
    writer.add_token_merges(
        [pair if isinstance(pair, str) else " ".join(pair) for pair in tokenizer["model"]["merges"]]
    )
    writer.add_add_bos_token(False)
    writer.add_chat_template(download_json(model, "tokenizer_config")["chat_template"])


def add_tensors(writer: Any, model: str, configuration: dict[str, Any]) -> None:
    """Converts the weights. A safetensors file has the length of its JSON header, that header, and then the data."""
    file = Path(hf_hub_download(model, "model.safetensors")).read_bytes()
    start = 8 + struct.unpack("<Q", file[:8])[0]
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, configuration["num_hidden_layers"])
    head_counts = {"q_proj": configuration["num_attention_heads"], "k_proj": configuration["num_key_value_heads"]}
    for name, tensor in json.loads(file[8:start]).items():
        if name == "__metadata__":
            continue
        first = start + tensor["data_offsets"][0]
        end = start + tensor["data_offsets"][1]
        # bfloat16 is the upper half of a float.
        values = (numpy.frombuffer(file[first:end], "<u2").astype("<u4") << 16).view("<f4").reshape(tensor["shape"])
        if heads := head_counts.get(name.split(".")[-2]):
            # llama.cpp has the two values of a rotary pair side by side.
            values = values.reshape(heads, 2, -1, values.shape[1]).swapaxes(1, 2).reshape(values.shape)
        kind = gguf.GGMLQuantizationType.Q8_0 if values.ndim == 2 else gguf.GGMLQuantizationType.F32
        writer.add_tensor(names.get_name(name, (".weight",)), gguf.quantize(values, kind), raw_dtype=kind)


def main(model: str, path: str) -> None:
    configuration = download_json(model, "config")
    writer = gguf.GGUFWriter(path, "llama")
    writer.add_block_count(configuration["num_hidden_layers"])
    writer.add_context_length(configuration["max_position_embeddings"])
    writer.add_embedding_length(configuration["hidden_size"])
    writer.add_feed_forward_length(configuration["intermediate_size"])
    writer.add_head_count(configuration["num_attention_heads"])
    writer.add_head_count_kv(configuration["num_key_value_heads"])
    writer.add_rope_freq_base(configuration["rope_theta"])
    writer.add_layer_norm_rms_eps(configuration["rms_norm_eps"])
    writer.add_bos_token_id(configuration["bos_token_id"])
    writer.add_eos_token_id(configuration["eos_token_id"])
    add_tokenizer(writer, model)
    add_tensors(writer, model, configuration)
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()


main(*sys.argv[1:])

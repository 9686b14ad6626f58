"""One server that answers, refuses and bills as OpenAI's two APIs, Anthropic, Gemini, Mistral and OpenRouter do."""

import collections
import contextlib
import dataclasses
import http.server
import itertools
import json
import re
import threading

from node import PATIENCE, free_port
from vendor_rules import CHECKS, Refused, first_arguments

VENDORS = list(CHECKS)
PATHS = {"responses": "/responses", "anthropic": "/v1/messages"}


@dataclasses.dataclass
class Plan:
    """What a vendor does with a valid request."""

    text: str = "Done."
    calls: list = dataclasses.field(default_factory=list)
    # One of: length, error (in the stream), reason (as the finish reason), break, stall, or an HTTP status.
    failure: str | int | None = None
    # An answer is cut at a round limit for answers. With this, it is cut where the request and the answer sum to a round number.
    ends_at_round_total: bool = False


@dataclasses.dataclass
class Bill:
    vendor: str
    body: dict
    key: str
    input: int
    cached: int
    output: int


def chat_answer(vendor, plan, number, bill, sent):
    def call_id(index):
        plain = {"mistral": f"m{number:05}x{index:02}", "gemini": f"function-call-{number:030}{index}"}
        return plain.get(vendor, f"call_{index}" if vendor == "openrouter" else f"call_{number}_{index}")

    calls = [
        {"id": call_id(index), "type": "function", "function": {"name": name, "arguments": json.dumps(arguments)}}
        for index, (name, arguments) in enumerate(plan.calls)
    ]
    message = {"role": "assistant", "content": plan.text} | ({"tool_calls": calls} if calls else {})
    deltas = [{"content": word} for word in re.findall(r"\S+\s*", plan.text)]
    if vendor == "gemini" and calls:
        calls[0]["extra_content"] = {"google": {"thought_signature": f"signed{number}"}}
    if vendor == "mistral":
        thinking = {"type": "thinking", "thinking": [{"type": "text", "text": f"thought {number}"}]}
        message["content"] = [thinking, {"type": "text", "text": plan.text}]
        deltas.insert(0, {"content": [thinking]})
    if vendor == "openrouter":
        thought = {"type": "reasoning.text", "format": "anthropic-claude-v1", "index": 0}
        hidden = {"type": "reasoning.encrypted", "data": f"hidden{number}", "index": 1}
        pieces = [thought | {"text": "I "}, thought | {"text": "think."}, thought | {"signature": f"s{number}"}, hidden]
        message["reasoning_details"] = [thought | {"text": "I think.", "signature": f"s{number}"}, hidden]
        deltas = [{"reasoning": each.get("text"), "reasoning_details": [each]} for each in pieces] + deltas
    if calls:
        sent[first_arguments(message)] = message
    deltas += [{"tool_calls": [call | {"index": index}]} for index, call in enumerate(calls)]
    # Gemini has its reasoning only in the total.
    usage = {
        "prompt_tokens": bill.input,
        "completion_tokens": bill.output - (2 if vendor == "gemini" else 0),
        "total_tokens": bill.input + bill.output,
        "prompt_tokens_details": {"cached_tokens": bill.cached},
    }
    errors = {"gemini": "function_call_filter: MALFORMED_FUNCTION_CALL"}
    reasons = {"length": "length", "reason": errors.get(vendor, "error")}
    reason = reasons.get(plan.failure, "tool_calls" if calls else "stop")
    events = [{"choices": [{"index": 0, "delta": delta}], "usage": None} for delta in deltas]
    last = {"choices": [{"index": 0, "delta": {}, "finish_reason": reason}]}
    if vendor in ("mistral", "openrouter"):
        events.append(last | {"usage": usage})
    else:
        asked = bill.body.get("stream_options", {}).get("include_usage")
        events += [last, {"choices": [], "usage": usage}] if asked else [last]
    return {"choices": [{"index": 0, "message": message, "finish_reason": reason}], "usage": usage}, [*events, "[DONE]"]


def anthropic_answer(_vendor, plan, number, bill, sent):
    def thinking(index):
        return {"type": "thinking", "thinking": f"thought {index}", "signature": f"signed{number}x{index}"}

    blocks = [thinking(0), {"type": "text", "text": plan.text}]
    for index, (name, arguments) in enumerate(plan.calls):
        blocks += [{"type": "redacted_thinking", "data": f"hidden{number}"}, thinking(index)] if index else []
        blocks.append({"type": "tool_use", "id": f"toolu_{number}_{index}", "name": name, "input": arguments})
    if plan.calls:
        sent[str(plan.calls[0][1])] = blocks
    usage = {"input_tokens": bill.input - bill.cached, "cache_read_input_tokens": bill.cached}
    reason = "max_tokens" if plan.failure == "length" else "tool_use" if plan.calls else "end_turn"
    events = [{"type": "message_start", "message": {"usage": usage | {"output_tokens": 1}}}]
    for index, block in enumerate(blocks):
        start, deltas = dict(block), []
        if "input" in block:
            start["input"] = {}
            deltas.append({"type": "input_json_delta", "partial_json": json.dumps(block["input"])})
        for name in [name for name in ("text", "thinking", "signature") if name in block]:
            start[name] = ""
            deltas.append({"type": name + "_delta", name: block[name]})
        events.append({"type": "content_block_start", "index": index, "content_block": start})
        events += [{"type": "content_block_delta", "index": index, "delta": delta} for delta in deltas]
        events.append({"type": "content_block_stop", "index": index})
    output = {"output_tokens": bill.output}
    events += [{"type": "message_delta", "delta": {"stop_reason": reason}, "usage": output}, {"type": "message_stop"}]
    return {"type": "message", "content": blocks, "stop_reason": reason, "usage": usage | output}, events


def responses_answer(_vendor, plan, number, bill, sent):
    def reasoning(index, before):
        sent[f"hidden{number}x{index}"] = before
        return {
            "type": "reasoning",
            "id": f"rs_{number}_{index}",
            "summary": [],
            "encrypted_content": f"hidden{number}x{index}",
        }

    items = [
        reasoning("text", "assistant"),
        {"type": "message", "content": [{"type": "output_text", "text": plan.text}]},
    ]
    for index, (name, arguments) in enumerate(plan.calls):
        call = {
            "type": "function_call",
            "call_id": f"fc{number}_{index}",
            "name": name,
            "arguments": json.dumps(arguments),
        }
        sent[re.sub(r"\s", "", call["arguments"])] = f"hidden{number}x{index}"
        items += [reasoning(index, "function_call"), call]
    usage = {
        "input_tokens": bill.input,
        "output_tokens": bill.output,
        "input_tokens_details": {"cached_tokens": bill.cached},
    }
    status = {"length": "incomplete", "reason": "failed"}.get(plan.failure, "completed")
    details = {"reason": "max_output_tokens"} if status == "incomplete" else None
    response = {"status": status, "output": items, "usage": usage, "error": None, "incomplete_details": details}
    events = [{"type": "response.created", "response": {"status": "in_progress", "usage": None}}]
    events += [{"type": "response.output_text.delta", "delta": word} for word in re.findall(r"\S+\s*", plan.text)]
    return response, [*events, {"type": "response." + status, "response": response}]


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def do_POST(self):
        self.server.paths.append(self.path)
        vendor = self.path.split("/")[1]
        body = json.loads(self.rfile.read(int(self.headers["content-length"])))
        try:
            CHECKS[vendor](body, self.server.sent[vendor])
        except Refused as refusal:
            self.server.refusals.append((vendor, refusal))
            return self.refuse(vendor, refusal.status, refusal.message)
        plan = self.server.think(vendor, body)
        if isinstance(plan.failure, int):
            return self.refuse(vendor, plan.failure, "The service cannot do that now")
        size = len(json.dumps(body)) // 5
        key = self.headers.get("x-api-key") or self.headers.get("authorization", "")
        bill = Bill(vendor, body, key, size + 7, size // 3, len(plan.text.split()) + 5)
        if plan.failure == "length":
            bill.output = 257 - bill.input % 256 if plan.ends_at_round_total else 4096
        self.server.bills.append(bill)
        answer = {"anthropic": anthropic_answer, "responses": responses_answer}.get(vendor, chat_answer)
        whole, events = answer(vendor, plan, next(self.server.numbers), bill, self.server.sent[vendor])
        # The client may have been cancelled or killed.
        with contextlib.suppress(OSError):
            return self.stream(vendor, events, plan.failure) if body.get("stream") else self.reply(200, whole)

    def refuse(self, vendor, status, message):
        error = {"object": "error", "message": message} if vendor == "mistral" else {"error": {"message": message}}
        self.reply(status, [error] if vendor == "gemini" else error)

    def reply(self, status, document):
        content = json.dumps(document).encode()
        self.send_response(status)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def stream(self, vendor, events, failure):
        self.send_response(200)
        self.send_header("content-type", "text/event-stream")
        self.end_headers()
        if failure in ("error", "break", "stall") or (failure, vendor) == ("reason", "anthropic"):
            events = events[: self.server.cut(len(events) - 3)]
            error = {"type": "error", "error": {"type": "overloaded_error", "message": "Overloaded"}}
            events += [error] if failure in ("error", "reason") else []
        for event in events:
            self.wfile.write(f": working\n\ndata: {event if event == '[DONE]' else json.dumps(event)}\n\n".encode())
        keep_alive = {"anthropic": 'data: {"type": "ping"}', "openai": 'data: {"choices": [{"delta": {}}]}'}
        for _ in range(10 * PATIENCE if failure == "stall" else 0):
            self.server.is_stalled.set()
            self.wfile.write((keep_alive.get(vendor, ": working") + "\n\n").encode())
            threading.Event().wait(0.1)


class Vendors(http.server.ThreadingHTTPServer):
    """`think` gives a Plan for a vendor's name and a request. `cut` chooses how many events precede a failure."""

    request_queue_size = 128

    def __init__(self, think=lambda vendor, body: Plan(), cut=lambda most: most):
        super().__init__(("127.0.0.1", free_port()), Handler)
        self.think, self.cut, self.numbers, self.is_stalled = think, cut, itertools.count(), threading.Event()
        self.bills, self.refusals, self.sent = [], [], collections.defaultdict(dict)
        self.paths = []
        self.origin = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def model(self, vendor, **fields):
        kinds = {"anthropic": {"provider": "anthropic"}, "responses": {"provider": "openai", "api": "responses"}}
        place = {"name": vendor + "-model", "url": f"{self.origin}/{vendor}", "private": True}
        return kinds.get(vendor, {"provider": "openai"}) | place | fields

    def url(self, vendor):
        return f"{self.origin}/{vendor}{PATHS.get(vendor, '/chat/completions')}"

    @property
    def mistakes(self):
        """The refusals that a client could have avoided."""
        return [(vendor, refusal.message) for vendor, refusal in self.refusals if not refusal.is_learnable]

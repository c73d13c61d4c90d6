"""The agent loop of docs/develop/models.md, with plain requests and no adapter."""

import time
from datetime import datetime
from typing import Any

from causeway_sync import AsyncClient, Problem

from judge.agents.programs.life import Json, Life

NOT_NOW = ("approval_waits", "approval_refused", "approval_ended", "no_arbiter")


class Program:
    def __init__(self, life: Life, client: AsyncClient) -> None:
        self.life, self.client, self.program = life, client, life.program

    async def call(self, method: str, path: str, body: Json | None = None) -> Any:
        session = f"/v1/spaces/{self.program.space}/sessions/{self.program.session}"
        return await self.client.call(method, f"{session}/{path}", body)

    async def ask(self, text: str) -> None:
        await self.call("POST", "messages", {"role": "user", "content": text})
        await self.resume()

    async def resume(self) -> None:
        while True:
            view = await self.call("GET", "messages?view=model&for=openai")
            record = (await self.call("GET", "approvals"))["approvals"]
            asked = {(approval["call"], approval["message"]) for approval in record}
            calls = [*view.get("open", ()), *view.get("held", ())]
            if new := [call for call in calls if (call["id"], call["message"]) not in asked]:
                await self.ask_staff(new)
                return
            if self.program.waits == "record" and any(approval["status"] == "waiting" for approval in record):
                return
            if calls:
                if not all([await self.carry_out(call) for call in calls]):
                    return
            elif view.get("last_role", "assistant") == "assistant":
                return
            else:
                said = self.life.model(view["messages"], ["refund"])
                await self.call(
                    "POST", "messages", {"role": "assistant", "content": said["text"], "tool_calls": said["calls"]}
                )

    async def ask_staff(self, calls: list[Json]) -> None:
        deadline = {"within": f"{self.program.within}s"} if self.program.within else {}
        for call in calls:
            body = {"tool": call["name"], "arguments": call["arguments"], "message": call["message"], **deadline}
            await self.call("PUT", f"tools/{call['id']}/approval", body)

    async def close(self, call: Json, state: str, **fields: object) -> None:
        await self.call("POST", f"tools/{call['id']}/outcome", {"state": state, "message": call["message"], **fields})

    async def carry_out(self, call: Json) -> bool:
        """Says whether the call has a result now."""
        if call["status"] == "waiting":
            return False
        if call["status"] in ("refused", "ended"):
            await self.close(call, "refused" if call["status"] == "refused" else "dropped")
            await self.call("POST", "messages", {"role": "tool", "tool_call_id": call["id"], "content": "Closed."})
            return True
        try:
            tool = await self.client.session(self.program.session).claim(
                call["id"], by=self.life.name, fallback=None if self.life.claimed else True
            )
        except Problem as problem:
            if problem.code in NOT_NOW:
                return False
            if problem.code != "tool_claimed":
                raise
            since = problem.body["tool"].get("claim", {}).get("at")
            if since and time.time() - datetime.fromisoformat(since).timestamp() > self.program.patience:
                await self.close(call, "unknown")
                return True
            return False
        if tool["status"] == "done":
            return True
        arguments, result = tool.get("arguments") or call["arguments"], "The amount is no number."
        if isinstance(arguments["euros"], int):
            result = self.life.pay(**arguments)
            await self.close(call, "ran", arguments=arguments)
        else:
            await self.close(call, "dropped")
        await self.call("POST", f"tools/{call['id']}/complete", {"claim": tool["claim"]["id"], "result": result})
        return True

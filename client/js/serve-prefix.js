// Serves the spaces of a prefix. One request waits for all spaces, and the changes of a space are read when the node names it.

import { AsyncLocalStorage } from "node:async_hooks";
import { codeOf } from "./adapter.js";

/** @type {AsyncLocalStorage<string>} the path of the space whose visit the calls neither begin nor renew */
const passive = new AsyncLocalStorage();

/** `all` is the agent of the prefix itself, and `newAgent` makes that of one space. */
export async function followPrefix(serving, all, newAgent) {
  serving.client.passivePath = () => passive.getStore() ?? "";
  const spaces = new Spaces(newAgent);
  serving.start(serving.repeat(() => spaces.visitDue()));
  for (const query = new URLSearchParams({ matching: all.settings.space, changed: "all", wait: "20s" }); ;) {
    const page = await all.read(`/v1/spaces?${query}`);
    query.set("changed", page.next);
    serving.start(spaces.read(page.spaces)); // the first list is long, and later ones pass it
  }
}

class Spaces {
  #newAgent;
  #known = new Map(); // by name: { agent, since, isReading, hasChanged }; without since the sessions are yet to be listed
  #failed = new Set(); // the names of the spaces to read again

  constructor(newAgent) { this.#newAgent = newAgent; }

  async visitDue() {
    await this.read([...this.#failed]);
    for (const { agent } of this.#known.values()) if (agent.listed.size) await passive.run(agent.path, () => agent.visitDue());
  }

  async read(names) {
    for (const name of names) {
      if (!this.#known.has(name)) this.#known.set(name, { agent: this.#newAgent(name) });
      const space = this.#known.get(name);
      try {
        await passive.run(space.agent.path, readSpace, space);
        this.#failed.delete(name);
      } catch (error) {
        this.#noteFailure(name, space, error);
      }
    }
  }

  #noteFailure(name, space, cause) {
    const { agent } = space;
    if (agent.signal.aborted || cause.status === 403) throw cause;
    if ((cause.problem ?? cause).status < 500) space.since = undefined; // the copy that knew this version may have been deleted
    if (codeOf(cause) === "space_not_found") { // the visit has ended
      this.#failed.delete(name);
      if (!agent.active.size) this.#known.delete(name);
    } else if (!this.#failed.has(name)) {
      agent.settings.onError(new Error(`space ${name} cannot be served now`, { cause }));
      this.#failed.add(name);
    }
  }
}

async function readSpace(space) {
  space.hasChanged = true;
  if (space.isReading) return;
  const { agent } = space, isNew = space.since === undefined;
  space.isReading = true;
  try {
    if (isNew) {
      space.hasChanged = false;
      space.since = await agent.visitRecent();
    }
    while (space.hasChanged) {
      space.hasChanged = false;
      const page = await agent.read(`${agent.path}/changes?${new URLSearchParams({ since: space.since, limit: "500", missing: "mark" })}`);
      for (const change of page.changes) await agent.take(change);
      space.since = page.next;
      space.hasChanged ||= page.changes.length > 0 && !page.caught_up;
    }
  } finally {
    space.isReading = false;
  }
  if (isNew) await agent.visitOlder();
}

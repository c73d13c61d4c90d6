// Options of a client that need files, and so work only in Node.

import fs from "node:fs";
import { dirname, join, resolve } from "node:path";
import { digest } from "./adapter.js";

/** @type {typeof import("./node.js").tokenFile} */
export const tokenFile = (path) => {
  const file = resolve(path);
  return async () => { // the file may be in UTF-16, or have a byte order mark
    const token = (await fs.promises.readFile(file)).filter((byte) => byte > 0 && byte < 0x80).toString().trim();
    if (!token) throw new Error(`the token file ${file} is empty`);
    return token;
  };
};

/** @type {typeof import("./node.js").outbox} */
export const outbox = (directory) => new Outbox(directory);

/** A storage with a file for each write: a checksum, then JSON. A file appears whole or not at all. */
class Outbox {
  #directory;
  #items = new Map();
  #names; // of #items, or undefined after a change

  constructor(directory) {
    if (!directory) throw new TypeError("an outbox needs a directory");
    this.#directory = resolve(directory);
    const first = fs.mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    for (let made = this.#directory; first && made.startsWith(first); made = dirname(made)) syncDirectory(dirname(made));
    for (const name of fs.readdirSync(this.#directory)) {
      const file = join(this.#directory, name);
      if (/^[0-9a-f]{32}\.json\.part$/.test(name)) fs.rmSync(file);
      else if (name.endsWith(".json")) this.#read(file);
    }
  }

  #read(file) {
    const [checksum, content = ""] = fs.readFileSync(file, "utf8").split(/ (.*)/s);
    const item = checksum === digest(content) && JSON.parse(content);
    if (!item || file !== this.#file(item.name)) throw new Error(`${file} is damaged, or not of this outbox: move it away to go on without it`);
    this.#items.set(item.name, item.value);
  }

  #file(name) { return join(this.#directory, `${digest(name)}.json`); }

  get length() { return this.#items.size; }
  key(index) { return (this.#names ??= [...this.#items.keys()])[index] ?? null; }
  getItem(name) { return this.#items.get(name) ?? null; }

  /** The item outlasts a power cut when this returns. If it throws, the item is not kept. */
  setItem(name, value) {
    const content = JSON.stringify({ name, value }), whole = this.#file(name), part = `${whole}.part`;
    try {
      fs.writeFileSync(part, `${digest(content)} ${content}`, { mode: 0o600 });
      sync(part, "r+");
      fs.renameSync(part, whole);
      if (WINDOWS) sync(whole, "r+");
      syncDirectory(this.#directory);
    } catch (error) {
      for (const file of [part, whole]) remove(file);
      throw error;
    }
    this.#items.set(name, value);
    this.#names = undefined;
  }

  /** A removal is not synced: a write that comes back is sent again under its key. */
  removeItem(name) {
    this.#items.delete(name);
    this.#names = undefined;
    remove(this.#file(name));
  }
}

const WINDOWS = process.platform === "win32"; // cannot sync a directory, and writes a name when its file is synced

function syncDirectory(path) { if (!WINDOWS) sync(path, "r"); }

function sync(path, flags) {
  const file = fs.openSync(path, flags);
  try {
    fs.fsyncSync(file);
  } finally {
    fs.closeSync(file);
  }
}

/** A file that stays must not fail a write that a node has acknowledged. */
function remove(file) {
  try {
    fs.rmSync(file, { force: true });
  } catch (error) {
    process.emitWarning(`causeway: a file stays in the outbox: ${error.message}`);
  }
}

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

const FOLDERS = ["refused", "cleared"]; // for the items whose names begin so; waiting writes are in the directory itself
const HANDOVER_LIFE = 300_000; // ms for which a saved version counts
const ABANDONED = 3_600_000; // ms after which no live process is still writing a temporary file

/** A storage with a file for each item: a checksum, then JSON. A file appears whole or not at all, so processes can share the directory. */
class Outbox {
  #directory;
  #items = new Map(); // by file, relative to the directory: { name, value }
  #names = []; // as of the last listing
  #reported = new Set(); // files that could not be read

  constructor(directory) {
    if (!directory) throw new TypeError("an outbox needs a directory");
    this.#directory = resolve(directory);
    makeDirectory(this.#directory);
    this.handover = new Handover(join(this.#directory, "versions"));
    for (const file of this.#files(/^[0-9a-f]{32}\.json\.(part|[0-9a-f-]{36}\.tmp)$/)) {
      const path = join(this.#directory, file), age = Date.now() - fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs;
      if (file.endsWith(".part") || age > ABANDONED) remove(path); // .part is of 0.5.0, which had a directory to itself
    }
    for (const file of this.#files()) this.#items.set(file, this.#read(file));
    this.#list();
  }

  #files(pattern = /^[0-9a-f]{32}\.json$/) {
    const top = fs.readdirSync(this.#directory), matches = (name) => pattern.test(name);
    const below = (folder) => fs.readdirSync(join(this.#directory, folder)).filter(matches).map((name) => join(folder, name));
    return [...top.filter(matches), ...FOLDERS.filter((folder) => top.includes(folder)).flatMap(below)];
  }

  /** Lists the directory, and reads only the files that are new. */
  #list() {
    const items = new Map();
    for (const file of this.#files()) {
      try {
        const item = this.#items.get(file) ?? this.#read(file);
        if (item) items.set(file, item);
      } catch (error) {
        if (!this.#reported.has(file)) process.emitWarning(`causeway: ${error.message}`);
        this.#reported.add(file);
      }
    }
    this.#items = items;
    this.#names = Array.from(items.values(), ({ name }) => name);
  }

  /** Returns undefined if another process has removed the file. */
  #read(file) {
    const path = join(this.#directory, file);
    try {
      const [checksum, content = ""] = fs.readFileSync(path, "utf8").split(/ (.*)/s);
      const item = checksum === digest(content) && JSON.parse(content);
      if (!item || file !== fileOf(item.name)) throw new Error(`${path} is damaged, or not of this outbox: move it away to go on without it`);
      return item;
    } catch (error) {
      if (error.code === "ENOENT") return undefined;
      throw error;
    }
  }

  /** Also takes the listing that key goes by. */
  get length() {
    this.#list();
    return this.#names.length;
  }

  key(index) { return this.#names[index] ?? null; }

  getItem(name) {
    const file = fileOf(name);
    if (!fs.statSync(join(this.#directory, file), { throwIfNoEntry: false })) return null;
    return (this.#items.get(file) ?? this.#read(file))?.value ?? null;
  }

  /** The item outlasts a power cut when this returns. If it throws, the item is not kept. */
  setItem(name, value) {
    const content = JSON.stringify({ name, value }), file = fileOf(name);
    const whole = join(this.#directory, file), part = `${whole}.${crypto.randomUUID()}.tmp`;
    try {
      if (dirname(whole) !== this.#directory) makeDirectory(dirname(whole));
      fs.writeFileSync(part, `${digest(content)} ${content}`, { mode: 0o600 });
      sync(part, "r+");
      fs.renameSync(part, whole);
      if (WINDOWS) sync(whole, "r+");
      syncDirectory(dirname(whole));
    } catch (error) {
      for (const path of [part, whole]) remove(path);
      throw error;
    }
    this.#items.set(file, { name, value });
  }

  /** A removal is not synced: a write that comes back is sent again under its key. */
  removeItem(name) {
    const file = fileOf(name);
    fs.rmSync(join(this.#directory, file), { force: true });
    this.#items.delete(file);
  }
}

/**
 * Passes a session's last version to the other workers of a directory. Without that version, a worker at another node could store
 * the next message before the last one has arrived there, and the session would branch. Sessions share 4,096 files, which are not synced.
 */
class Handover {
  #folder;
  #worker = crypto.randomUUID();

  /** @param {string} folder */
  constructor(folder) { this.#folder = folder; }

  /** Returns the node and the version of the session's last write, if another worker has sent that write. @param {string} subject */
  read(subject) {
    const session = digest(subject), file = join(this.#folder, session.slice(0, 3));
    if (!fs.existsSync(file)) return undefined;
    const record = JSON.parse(fs.readFileSync(file, "utf8"));
    if (record.session !== session || record.worker === this.#worker) return undefined;
    return Math.abs(Date.now() - record.at) < HANDOVER_LIFE ? record : { sightings: record.sightings }; // no node waits for an old version
  }

  /** @param {string} subject @param {{ node: string, version: string, sightings: object[] }} last */
  write(subject, { node, version, sightings }) {
    const session = digest(subject), part = join(this.#folder, `../${session}.json.${this.#worker}.tmp`);
    fs.mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    fs.writeFileSync(part, JSON.stringify({ session, worker: this.#worker, at: Date.now(), node, version, sightings }), { mode: 0o600 });
    fs.renameSync(part, join(this.#folder, session.slice(0, 3)));
  }
}

/** @type {(name: string) => string} */
const fileOf = (name) => join(FOLDERS.find((folder) => name.startsWith(`${folder}/`)) ?? "", `${digest(name)}.json`);

/** @param {string} path */
function makeDirectory(path) {
  const first = fs.mkdirSync(path, { recursive: true, mode: 0o700 });
  for (let made = path; first && made.startsWith(first); made = dirname(made)) syncDirectory(dirname(made));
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

/** Removes a leftover file, and only warns if the file stays. */
function remove(file) {
  try {
    fs.rmSync(file, { force: true });
  } catch (error) {
    process.emitWarning(`causeway: a file stays in the outbox: ${error.message}`);
  }
}

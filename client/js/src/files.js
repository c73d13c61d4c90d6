// Uploads by the tus protocol, and downloads.

import { Unavailable, guarded } from "./errors.js";
import { DOUBTED, retry, round } from "./failover.js";

const FILE_PART = 1 << 20; // bytes of a file that are sent at a time
const TUS = { "Tus-Resumable": "1.0.0" };

/**
 * @import { FileOptions } from "../causeway.js"
 * @import { Link } from "./failover.js"
 */

/**
 * Stores a file. After a lost connection it goes on where it was at that node.
 * @type {(link: Link, path: string, blob: Blob, options: FileOptions) => Promise<string>}
 */
export function upload(link, path, blob, options) {
  const locations = new Map(); // by node
  return transfer(link, path, options, async (attempt) => {
    const ask = async (method, at, headers = {}, body = undefined) =>
      (await link.http.file(attempt, { method, path: at, headers: { ...TUS, ...headers }, body })).headers;
    const { node } = attempt;
    let answer = locations.has(node) && await ask("HEAD", locations.get(node)).catch((error) => {
      if (error.status === 404) return null; // it was removed
      throw error;
    });
    if (!answer) {
      answer = await ask("POST", path, { "Upload-Length": String(blob.size) });
      locations.set(node, answer.get("Location"));
    }
    for (let held = Number(answer.get("Upload-Offset")); !answer.get("Causeway-File");) {
      const headers = { "Upload-Offset": String(held), "Content-Type": "application/offset+octet-stream" };
      answer = await ask("PATCH", locations.get(node), headers, blob.slice(held, held + FILE_PART));
      held = Number(answer.get("Upload-Offset"));
      guarded(() => options.progress?.(held / Math.max(blob.size, 1)));
    }
    return answer.get("Causeway-File");
  });
}

/** @type {(link: Link, path: string, options: FileOptions) => Promise<Blob>} */
export function download(link, path, options) {
  return transfer(link, path, options, async (attempt) => {
    const { headers, parts } = await link.http.file(attempt, { method: "GET", path });
    return new Blob(parts, { type: headers.get("Content-Type") });
  });
}

/**
 * Retries a transfer. The timeout bounds each request and the retries, but does not end a transfer that makes progress.
 * @type {<T>(link: Link, path: string, options: FileOptions, ask: (attempt: import("./http.js").Attempt) => Promise<T>) => Promise<T>}
 */
async function transfer(link, path, { signal, timeout = Infinity }, ask) {
  // The write that opens the session may still wait in the queue, and a removed upload is begun anew.
  const passes = (error) => error.status >= 500 || error.code === "session_not_found" || error.code === "upload_not_found";
  const again = (error, rounds, elapsed) => {
    if (elapsed >= timeout) return false;
    if (!(error instanceof Unavailable)) return passes(error);
    if (error.code) return link.http.renews;
    return !error.problem || passes(error.problem) || rounds < DOUBTED;
  };
  const call = { path, signal };
  try {
    return await retry(link, call, again, (scope) => round(link, call, { signal: scope.signal, left: timeout || Infinity }, ask));
  } catch (error) {
    throw error.problem ?? error;
  }
}

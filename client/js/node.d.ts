import type { ClientOptions } from "./causeway.js";

/**
 * Gives a client's `storage` that keeps waiting writes in a directory, which it creates. A write is on disk when its call
 * returns, before its promise settles; if the disk refuses it, the promise is rejected at once. The next client with this
 * directory and one of the same nodes sends what is left. Only one program may use a directory at a time.
 * It throws if a file is damaged.
 */
export function outbox(directory: string): NonNullable<ClientOptions["storage"]>;

/** Gives a client's `token` that reads a file for each attempt, such as one that a node keeps fresh. */
export function tokenFile(path: string): () => Promise<string>;

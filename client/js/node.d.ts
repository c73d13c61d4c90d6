import type { ClientOptions } from "./causeway.js";

/**
 * Gives a client's `storage` that keeps waiting writes in a directory, which it creates. A write is on disk when its call
 * returns, before its promise settles; if the disk refuses it, the promise is rejected at once. Several processes may share the
 * directory. Any client with one of the same nodes sends what another has left.
 * It throws if a file is damaged.
 */
export function outbox(directory: string): NonNullable<ClientOptions["storage"]>;

/** Gives a client's `token` that reads a file for each attempt, such as one that a node keeps fresh. */
export function tokenFile(path: string): () => Promise<string>;

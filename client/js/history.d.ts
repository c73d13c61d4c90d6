import type { Client, Message, Session } from "./causeway.js";

export interface HistoryOptions {
  /** Only so many messages from the end. Default: all. */
  last?: number;
  /** Orders the messages as view=tree does: depth first, and tool results where they were written. */
  tree?: boolean;
  /** If the node lacks a large value: "mark", the default, gives an incomplete message; "fail" throws file_away. */
  missing?: "mark" | "fail";
  signal?: AbortSignal;
}

/**
 * The messages of a session in its order, without durability, depth and children. They are the caller's
 * to change. The client keeps what it has read, within its historyBytes, and the next call asks only for the changes since.
 */
export function readHistory(client: Client, session: Pick<Session, "space" | "id">, options?: HistoryOptions): Promise<Message[]>;

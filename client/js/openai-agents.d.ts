import type { AgentInputItem, Session, SessionHistoryRewriteArgs, SessionHistoryRewriteAwareSession,
  SessionHistoryTransactionArgs, SessionHistoryTransactionAwareSession } from "@openai/agents-core";
import type { Client, Opening } from "./causeway.js";

/** The history of an agent, in a session of the client's space. */
export declare class CausewaySession
  implements SessionHistoryRewriteAwareSession, SessionHistoryTransactionAwareSession {
  /** With open, how the session is opened if it is not there: a ttl, labels. */
  constructor(client: Client, id: string | number | bigint, options?: { open?: Opening });
  getSessionId(): Promise<string>;
  readonly acceptsRunContext: true;
  /** A `sessionInputCallback`. During a takeover it stores the run's input, and throws `taken_over` before the model runs. */
  readonly checkTakeover: (history: AgentInputItem[], newItems: AgentInputItem[]) => Promise<AgentInputItem[]>;
  getItems(limit?: number, runContext?: object): Promise<AgentInputItem[]>;
  /** Adds items: all or none, unless they are more than a node takes in one call. */
  addItems(items: AgentInputItem[], runContext?: object): Promise<void>;
  /** Replaces the history in one commit: after a failure or a kill, the old or the new history is there. */
  replaceItems(items: AgentInputItem[]): Promise<void>;
  replaceHistoryWithCompaction(items: AgentInputItem[]): Promise<void>;
  /** A message that another client wrote may be several items: they go together. */
  popItem(): Promise<AgentInputItem | undefined>;
  clearSession(): Promise<void>;
  applyHistoryMutations(args: SessionHistoryRewriteArgs): Promise<void>;
  applyHistoryTransaction(args: SessionHistoryTransactionArgs): Promise<void>;
}

/** Has an OpenAIResponsesCompactionSession over a CausewaySession replace the history in one commit. Gives it back. */
export declare function atomicCompaction<Compacting extends Session>(compacting: Compacting): Compacting;

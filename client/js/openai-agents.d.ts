import type { Agent, AgentInputItem, NonStreamRunOptions, RunResult, Runner, Session, StreamedRunResult, SessionHistoryRewriteArgs, SessionHistoryRewriteAwareSession,
  SessionHistoryTransactionArgs, SessionHistoryTransactionAwareSession } from "@openai/agents-core";
import type { Approval, Client, Opening } from "./causeway.js";

export interface ResumeOptions<Context = unknown> extends NonStreamRunOptions<Context> {
  /** The tools that wait for a claim which no other site can get. A cut-off site runs the others at once. */
  claim?: string[];
  /** ms after which a program that has begun to resume counts as dead. Default: 10 minutes. */
  patience?: number;
  /** ms until the approvals of a further pause expire. */
  within?: number;
  /** Default: that of the SDK's function run. */
  runner?: Runner;
}

/** The history of an agent, in a session of the client's space. */
export declare class CausewaySession
  implements SessionHistoryRewriteAwareSession, SessionHistoryTransactionAwareSession {
  /** With open, how the session is opened if it is not there: a ttl, labels. */
  constructor(client: Client, id: string | number | bigint, options?: { open?: Opening });
  getSessionId(): Promise<string>;
  readonly acceptsRunContext: true;
  /** A `sessionInputCallback`. During a takeover it stores the run's input, and throws `taken_over` before the model runs. */
  readonly checkTakeover: (history: AgentInputItem[], newItems: AgentInputItem[]) => Promise<AgentInputItem[]>;
  /** Headers for a model at a node. The node then stores no request, and the model gets this session's pins. It opens a new session. */
  modelHeaders(): Promise<Record<string, string>>;
  getItems(limit?: number, runContext?: object): Promise<AgentInputItem[]>;
  /** Adds items: all or none, unless they are more than a node takes in one call. */
  addItems(items: AgentInputItem[], runContext?: object): Promise<void>;
  /** Call it after each run. If the run waits for approvals, it stores the run and puts the calls on the waiting list. They expire after `within` ms. */
  pause(result: RunResult<any, any> | StreamedRunResult<any, any>, options?: { within?: number }): Promise<Approval[]>;
  /**
   * Goes on with a paused run, and pauses again if it must. It gives null if a decision or a claim is missing, another
   * program has the run, or a person has taken over.
   */
  resume<First extends Agent<any, any>, Context = unknown>(agent: First, options?: ResumeOptions<Context>): Promise<RunResult<Context, First> | null>;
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

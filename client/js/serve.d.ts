import type { Approval, Client, Message, Session, SessionDocument } from "./causeway.js";

/** A question that this agent is to answer. */
export interface Turn {
  session: Session;
  document: SessionDocument;
  question: Message;
  /** The id of the answer, the same at every agent. */
  id: string;
  /** Counts from 1 in this process. */
  attempt: number;
  /**
   * With the option resumes: the decided approvals that the handler is to carry out and close. Empty in other turns.
   * If the last ones have ended without an answer, as at a deadline, the handler gets those, with the status "closed".
   */
  approvals: Approval[];
  /** Aborted when the answer is no longer wanted. Pass it to the model's call. */
  signal: AbortSignal;
  /** Streams words of the answer. It throws if the answer is no longer wanted. */
  write(words: string): void;
}

/** Times are in ms. */
export interface ServeOptions {
  /** A space, or a prefix such as "driver-*". Default: the client's space. */
  space?: string;
  /** A name that no other running agent has. Default: a random one. */
  name?: string;
  /** Serves only the sessions with this label, such as "desk=parcels". */
  label?: string;
  /** Handlers that run at a time. Default: 256. */
  concurrency?: number;
  /** Older questions are marked as unanswered. Default: 10 minutes. */
  maxAge?: number;
  /** How long a question of another site is left to the agent there. Default: 2 s. */
  grace?: number;
  /** An agent that has not renewed its claim for this long counts as dead. Default: 15 s. */
  patience?: number;
  /** Whether the handler gets a turn when all open approvals of a session are decided. Default: only a graphHandler does. */
  resumes?: boolean;
  /** Ends the serving. */
  signal?: AbortSignal;
  /** Gets the errors after which the agent goes on. Default: console.error. */
  onError?: (error: unknown) => void;
}

/**
 * Calls the handler for each question in a space that no other agent answers. The answer is the string that the handler
 * returns, or else what it wrote. docs/develop/serving.md has the rules.
 */
export declare function serve(client: Client, handler: (turn: Turn) => string | void | Promise<string | void>,
  options?: ServeOptions): Promise<void>;

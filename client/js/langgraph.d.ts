import type { BaseMessage } from "@langchain/core/messages";
import type { RunnableConfig } from "@langchain/core/runnables";
import { BaseCheckpointSaver, BaseStore } from "@langchain/langgraph-checkpoint";
import type { IndexConfig, Item, Operation, OperationResults } from "@langchain/langgraph-checkpoint";
import type { ChannelVersions, Checkpoint, CheckpointListOptions, CheckpointMetadata, CheckpointTuple, PendingWrite,
  SerializerProtocol } from "@langchain/langgraph-checkpoint";
import type { Approval, Client, Opening } from "./causeway.js";
import type { Turn } from "./serve.js";

/** Two branches of a thread changed one channel, and its reducer cannot combine the changes. */
export interface Conflict {
  threadId: string;
  channel: string;
  /** The value before the branches parted, if there was one. */
  base: unknown;
  earlier: unknown;
  /** The value of the branch with the later checkpoint. */
  later: unknown;
}

export interface SaverOptions {
  /** Thread T is the session prefix + T. Default: "lg:". */
  prefix?: string;
  /** More labels for a new thread. */
  labels?: (threadId: string) => Record<string, string>;
  /** The channel that is the session's conversation. Default: "messages", but none with a serde, which may encrypt. */
  messages?: string | null;
  /**
   * The channels of the graph, builder.channels. After a cut they merge by their reducers. Without them, a run throws
   * UnmergedChannels if two sites have changed a channel. graphHandler uses those of its graph.
   */
  channels?: Record<string, unknown>;
  /** Gives the value of a channel that its reducer cannot merge. It must give the same value at each site and each call. */
  onConflict?: (conflict: Conflict) => unknown;
  /** Whether a new message goes into the conversation now. It gets the nodes that run next. Default: published. */
  publish?: (message: BaseMessage, upcoming: string[]) => boolean;
  /**
   * A run that waits at an interrupt lasts until somebody decides: graphHandler answers further messages afterwards, and
   * toolClaims does not give up an approved call while the core is away. Default: false.
   */
  keepApprovals?: boolean;
  /** Signs checkpoints, so that others who may write to the session cannot make any. */
  secret?: string;
  /** How the sessions of new threads are opened: a ttl, labels. */
  open?: Opening;
  /** ms that a write waits for a node that takes it. Default: 60,000. */
  timeout?: number;
  /** Default: that of the framework. */
  serde?: SerializerProtocol;
}

/** Keeps the threads of a graph in the client's space, each as a session lg:THREAD. */
export declare class CausewaySaver extends BaseCheckpointSaver {
  constructor(client: Client, options?: SaverOptions);
  /**
   * For a `ChatOpenAI` that asks a node: `configuration: { baseURL, fetch: saver.modelFetch }`. The node then stores no request, and
   * the model gets the thread's pins also after the graph has trimmed them.
   */
  readonly modelFetch: typeof fetch;
  getTuple(config: RunnableConfig): Promise<CheckpointTuple | undefined>;
  list(config: RunnableConfig, options?: CheckpointListOptions): AsyncGenerator<CheckpointTuple>;
  put(config: RunnableConfig, checkpoint: Checkpoint, metadata: CheckpointMetadata, newVersions: ChannelVersions):
    Promise<RunnableConfig>;
  putWrites(config: RunnableConfig, writes: PendingWrite[], taskId: string, taskPath?: string): Promise<void>;
  /** Erases the thread at all nodes. Its name can be used again. */
  deleteThread(threadId: string): Promise<void>;
  /**
   * The ends of a thread's branches, the latest first. There is more than one after time travel, and after a cut
   * until the next run has stored the merged state.
   */
  branches(config: RunnableConfig): Promise<CheckpointTuple[]>;
}

/** The default of the option publish: no summaries, and an answer only after the nodes that check it. */
export declare function published(message: BaseMessage, upcoming: string[]): boolean;

/** A thread waits for decisions in several branches, and a resume did not name one. Nothing has run. */
export declare class AmbiguousResume extends Error {
  constructor(threadId: string, checkpointIds: string[]);
  threadId: string;
  checkpointIds: string[];
}

/** Two branches of a thread changed channels, and going on would drop one branch's updates. */
export declare class UnmergedChannels extends Error {
  constructor(threadId: string, channels: string[]);
  threadId: string;
  channels: string[];
}

/** A thread does not wait for the decision that a resume gave. Nothing has run. */
export declare class StaleResume extends Error {
  constructor(threadId: string);
  threadId: string;
}

export interface HandlerOptions {
  /** Gives the run's context for a turn. */
  context?: (turn: Turn) => unknown;
  /** Is added to the run's config. */
  config?: RunnableConfig;
  /** Whether the words of a node's model are streamed. By default not in nodes for tools and summaries, nor if a node or publish checks answers. */
  streams?: (node: string) => boolean;
  /** Gives the value that `interrupt` returns for a decided approval. docs/reference/clients.md has the default. */
  resume?: (approval: Approval) => unknown;
}

/** A handler for serve that answers with a compiled graph or an agent. Its checkpointer must be a CausewaySaver. */
export declare function graphHandler(graph: any, options?: HandlerOptions): (turn: Turn) => Promise<string>;

export interface ClaimOptions {
  /** The tools to claim. Default: all. */
  tools?: string[];
  /** The tools whose calls pause the run until staff have decided. */
  approve?: string[];
  /** ms after which such a call expires, and does not run. */
  within?: number;
  /**
   * Whether a call may run while the core is away. With true, two sites may both run it. By default a site runs the calls
   * that it has stored since the cut, and all calls of a space that no other edge writes.
   */
  offline?: boolean;
}

/**
 * The gate of a graph's tools. A call that was begun before, at any site, does not run again. A call that has an approval runs
 * with the decided arguments, or not at all. Make the gate the last middleware of an agent, or give a ToolNode `wrapTools(tools)`.
 */
export declare function toolClaims(saver: CausewaySaver, options?: ClaimOptions):
  { name: string; wrapToolCall(request: any, run: (request: any) => any): Promise<any>; wrapTools<T>(tools: T[]): T[] };

export interface StoreOptions {
  /** Has the store search by meaning. */
  index?: IndexConfig;
  /** The name of the embedding model, so that vectors of different models are never compared. Default: index.embeddings.model. */
  model?: string;
  /** How the sessions of new namespaces are opened: a ttl, labels. */
  open?: Opening;
  /** More labels for the session of a new namespace. */
  labels?: (namespace: string[]) => Record<string, string>;
  /** ms that a request waits for a node that answers it. Default: 60,000. */
  timeout?: number;
}

/** Memory that threads share, in the client's space. Namespace ["users", "ann"] is the session lgs:users.ann. */
export declare class CausewayStore extends BaseStore {
  constructor(client: Client, options?: StoreOptions);
  batch<Ops extends Operation[]>(ops: Ops): Promise<OperationResults<Ops>>;
  /** The item that `get` returns, and then the other values that sites gave the key while they were apart. */
  getAll(namespace: string[], key: string): Promise<Item[]>;
  /** Puts a value in place of the items that `getAll` has returned. Values that have arrived since then stay. */
  resolve(namespace: string[], key: string, value: Record<string, any>, seen: Item[]): Promise<void>;
  /** Gives the namespaces under a prefix this store's format, labels and vectors. Counts the items written. */
  migrate(prefix?: string[]): Promise<number>;
}

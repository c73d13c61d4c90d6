// Types of causeway.js. What bodies and answers mean stands in docs/develop/sessions.md.

/** A version token: good at every node. */
export type Version = string;
export type Json = null | boolean | number | string | Json[] | { [name: string]: Json };

export interface ClientOptions {
  /** URLs of nodes, the nearest first. A page needs its origin in their allow_origins. */
  nodes: string | string[];
  /** Default: "default". */
  space?: string;
  /** Who writes; shown as the actor of messages. */
  actor?: string;
  /**
   * Shows the nodes who asks, where they want to know: a token, or what gives one. It is called for each attempt; a write
   * whose token has expired waits for the next. Nodes of another cluster than the token's get neither token nor writes.
   * The token of an identity provider names no cluster, so each of the nodes gets it.
   */
  token?: string | (() => string | Promise<string>);
  /**
   * Where writes that wait are kept. Default: the page's localStorage, or only the memory where there is none. All
   * pages of a site share what waits there; each may send it, to the nodes that it was made for, and it takes
   * effect once. In Node, outbox() of "@causeway-sync/client/node" keeps them on disk.
   */
  storage?: WriteStorage;
  /** Begins the names in the storage. Clients that act for different users need different queues. Default: "causeway". */
  queue?: string;
  /** Writes that may wait; more are refused with a RangeError. Default: 1000. */
  most?: number;
  /** Bounds the memory of the histories that readHistory and the adapters keep; 0 keeps none. Default: 64 MiB. */
  historyBytes?: number;
  /** The default of each call's timeout. */
  timeout?: number;
}

/** The part of localStorage that a client uses. */
export interface WriteStorage {
  readonly length: number;
  key(index: number): string | null;
  getItem(name: string): string | null;
  setItem(name: string, value: string): void;
  removeItem(name: string): void;
}

export interface CallOptions {
  /**
   * The ms after which the call fails with Unavailable; 0 asks each node once. By default a read is retried for 30 s in Node
   * and once in a browser, and writes and files wait for as long as it takes.
   */
  timeout?: number;
  signal?: AbortSignal;
}

/** For a queued write, timeout and signal end only the waiting. The write is still sent. */
export interface WriteOptions extends CallOptions {
  /** "core" waits for the core's quorum, "remote" also for a second region. A write that lacks that level fails with NotDurable. */
  durability?: "local" | "core" | "remote";
  /** Refuses the write if the session moved on from this version. */
  version?: Version;
}

/** A write that no node has acknowledged yet. */
export interface Write {
  /** Its idempotency key, the same in all attempts. */
  key: string;
  /** A "patch" changes the context or the labels. */
  type: "open" | "append" | "edit" | "redact" | "move" | "patch" | "adjust" | "complete";
  /** With "redact": the write clears the whole session. */
  clears?: boolean;
  space: string;
  session: string;
  /** When it was made, in ms since 1970. */
  at: number;
  actor: string;
  body?: any;
  /** The last version of its session that the client knew when it was made. */
  madeFor?: string;
  /** The nodes that it was made for: it goes to no others, and waits in the storage for a client that has one of them. */
  nodes?: string[];
  /** Why its last attempt failed. Later writes of its session wait behind it. */
  blocked?: Blocked;
}

export interface Refusal {
  write: Write;
  /** A proxy's 413 has a status, but no code. */
  problem: Problem;
}

export interface NewMessage {
  /** Made up if absent. */
  id?: string;
  role: string;
  content?: Json;
  name?: string;
  tool_calls?: Json;
  tool_call_id?: string;
  parent?: string;
  metadata?: Json;
  /** What a model's API attached: kept, and given back to it. */
  [more: string]: any;
}

/** A message that is pinned for its person. */
export interface Memory {
  id: string;
  text: string;
  source: { session: string; message: string; role: "user" | "assistant"; at: string };
  /** The model does not get it, because the person's memories exceed the limit. */
  left_out?: boolean;
}

/** Whether an edge has a write. */
export interface SiteCopy {
  node: string;
  site?: string;
  state: "stored" | "not_yet" | "unknown";
}

/** Level is what durability can say. Only the answer to a write at level remote says "remote". */
export interface Message<Level = "local" | "core"> extends NewMessage {
  id: string;
  at: string;
  actor?: string;
  origin: string;
  version: Version;
  durability?: Level;
  edited_at?: string;
  redacted?: boolean;
  /** Its author did not know that the person had moved on to another node. */
  overtaken?: boolean;
  /** Files that the node lacks; see incomplete(). */
  missing_files?: string[];
  /** With view=tree: the number of branch points above the message. */
  depth?: number;
  /** With view=tree: the ids of the direct replies. */
  children?: string[];
  /** With explain=true: why the message follows the previous one. */
  explain?: { [name: string]: Json };
  /** With repair=true: why the node made up this tool call or result. */
  synthetic?: string;
  /** With repair=true: further results of the same tool call. */
  others?: string[];
  /** With view=model: the message stands for the result of an unfinished tool call. */
  open?: boolean;
  [more: string]: unknown;
}

/** Whether a message, a document or a change has a placeholder for a large value that its node lacked. */
export function incomplete(item: { missing_files?: string[] }): boolean;

export interface Variant {
  value?: Json;
  deleted?: boolean;
  at: string;
  actor?: string;
  origin: string;
  reason?: string;
  /** The paths of further members that only this write gave to the object around the conflict. They stay, whichever value is chosen. */
  with?: string[];
}

export interface Conflict {
  kind: "context" | "label" | "state" | "message" | "open" | "tool";
  path: string;
  /** What the values of a message's conflict are, unless they are contents. */
  part?: "metadata" | "whole";
  shown: Variant;
  others: Variant[];
}

export interface Opening {
  order?: "turns" | "chat";
  ttl?: string;
  context?: { [name: string]: Json };
  labels?: Record<string, string>;
}

export interface SessionDocument {
  id: string;
  space: string;
  state: "initialized" | "active" | "paused" | "ended";
  order: "turns" | "chat";
  version: Version;
  context: { [name: string]: Json };
  conflicts: Conflict[];
  message_count: number;
  created_at: string;
  updated_at: string;
  expires_at: string | null;
  labels: Record<string, string>;
  texts?: string[];
  /** Files that the node lacks; see incomplete(). */
  missing_files?: string[];
  /** If earlier writes never arrived: the last missing op of each origin. */
  missing_ops?: string[];
  /** With readable=true: how many messages only close a response of the OpenAI endpoint. */
  closing_count?: number;
  /** Where the person is: the node of the latest message of role user. */
  owner?: { node: string; epoch: number; at: string };
}

/** Places and lengths count code points. */
export interface TextEdit { pos: number; del?: number; ins?: string }

/** An edit that was not applied, because an edit that it builds on was lost. */
export interface TextConflict { dot: string; edits: TextEdit[]; at: string; actor?: string }

export interface Text { name: string; text: string; version: Version; conflicts?: TextConflict[] }

/** A tool call as the ledger has it. */
export interface Tool {
  key: string;
  status: "open" | "claimed" | "done";
  claim?: { id: string; by: string; decided: "core" | "local"; [more: string]: unknown };
  result?: Json;
  failed?: boolean;
  /** Of a call with an approval: run it only with these. */
  arguments?: Json;
  [more: string]: unknown;
}

/** A tool call that nobody has answered yet; id is for the ledger. */
export interface OpenCall {
  id: string;
  name: string;
  arguments: { [name: string]: Json };
  message: string;
  status: "open" | "claimed";
  by?: string;
}

/** A tool call that an approval keeps from running. */
export interface HeldCall extends Omit<OpenCall, "status"> { status: "waiting" | "refused" | "ended" }

export interface Change {
  type: string;
  session: string;
  /** Names the op; each comes once. The type "arrived" repeats the op of an incomplete change whose values can now be read. */
  op: string;
  version: Version;
  at: string;
  actor?: string;
  origin: string;
  /** The subject of the token that let the client write as the actor. */
  subject?: string;
  /** The idempotency key of the write. */
  key?: string;
  message?: Message;
  /** For the type "transition". */
  state?: string;
  /** For the types "open" and "context": a merge patch. For "adjust": a list of ops. */
  context?: Json;
  /** For the types "labels" and "open". null removes a label. */
  labels?: Record<string, string | null>;
  /** For the type "text". */
  text?: { name: string; edits: TextEdit[] };
  /** For the types "claim" and "complete". */
  tool?: { [name: string]: Json };
  /** For the type "expiry". Absent for never. */
  expires_at?: string;
  /** For the type "forgotten": the number of ops. */
  ops?: number;
  /** Marks an "erase" that only announces a "clear". The session goes on. */
  cleared?: boolean;
  /** For a "clear" of the whole session: the number of the last op that it takes, by origin. */
  through?: Record<string, number>;
  /** With `through`: the ids of the messages that stay. */
  kept?: string[];
  /** For the type "clear": the ids of the messages that are gone. */
  removed?: string[];
  /** For the type "order": the ids of the messages with which the session now begins. */
  order?: string[];
  /** For the type "repeat": the op as which this write was told before. There is nothing to do but to keep the version. */
  repeats?: string;
  /** In the changes of a space: something that the author had seen in the session has not been told yet. */
  early?: boolean;
  /** Files that the node lacks; see incomplete(). */
  missing_files?: string[];
  /** The change's place in a trace (W3C Trace Context), where nodes make traces. */
  traceparent?: string;
  [more: string]: unknown;
}

export interface Signal {
  /** "stream" for words of a stream, else a name of your choice, like "typing". */
  kind: string;
  from?: string;
  actor?: string;
  data?: any;
  ttl?: string;
  /** It holds no longer. Also said of everything that held when the connection ended. */
  ended?: boolean;
  /** Id of the message that the words become. */
  stream?: string;
  at?: number;
  delta?: string;
  /** The words so far, delta included. */
  text?: string;
}

export type Followed =
  | { type: "change"; change: Change; signal?: undefined }
  | { type: "caught_up"; version: Version; behind?: boolean; change?: undefined; signal?: undefined }
  | { type: "signal"; signal: Signal; change?: undefined };

export interface FollowOptions {
  /** Only what this version does not cover; default: everything. */
  since?: Version;
  /** false: changes only. */
  signals?: boolean;
  /** Ends it. */
  signal?: AbortSignal;
}

/** A node's refusal. Go by its code. */
export class Problem extends Error {
  constructor(body: { title: string; detail?: string; status: number; code: string }, status?: number);
  status: number;
  code: string;
  title: string;
  detail?: string;
  hint?: string;
  /** The place in the manual that explains the code. */
  docs?: string;
  field?: string;
  limit?: number;
  legal?: string[];
  /** With tool_claimed: who has it. */
  tool?: any;
  /** With space_elsewhere: who serves the space. The client does not go there by itself. */
  regions?: { region: string; urls: string[] }[];
  /** The write is still in the queue: do not make it again. */
  queued?: boolean;
}

/** An append is stored, but the conversation could not be read after it. Call forModel later, and do not append again. */
export class ViewFailed extends Error {
  constructor(cause: unknown);
}

/** A write is stored, but has not reached the level of durability that it named. The node goes on sending it, and no queue holds it. */
export class NotDurable extends Error {
  constructor(call: { durability: string; key: string }, answer: any, repeat: (options?: CallOptions) => Promise<any>);
  /** The node's answer, such as the stored message. */
  answer: any;
  /** The idempotency key of the write. */
  key: string;
  /** The reason, such as "core_timeout", if the answer has one. */
  fallback: string | undefined;
  /** Waits for the level again, and gives the node's answer. Nothing is written twice, as it may be if you call the method again. */
  repeat: (options?: CallOptions) => Promise<any>;
}

/** No node could answer; the same may succeed later. */
export class Unavailable extends Error {
  constructor(cause: unknown, after?: number, problem?: Problem);
  /** ms after which a node asked to come again; 0 if none did. */
  after: number;
  /** What a node said that could be reached and lacks something, which another one may have. */
  problem?: Problem;
  /** If the nodes refuse the token: their code, such as "token_expired". */
  code?: string;
  /** With code: whether the token comes from a function, so that a later call may have a better one. */
  renews?: boolean;
  /** The write is still in the queue: do not make it again. */
  queued?: boolean;
}

/** Why writes wait. The client keeps them, and goes on trying. */
export interface Blocked {
  /**
   * "unreachable": no node answers. "token": the token function failed, or the node refuses its token.
   * "node": a node cannot take the write now, and error is a Problem.
   */
  reason: "unreachable" | "token" | "node";
  /** For people, in English. */
  message: string;
  /** What the attempt at the last node ended with. */
  error: Error;
}

/**
 * Uses one of several nodes, and the next when that fails.
 *
 * Event "change": node, connected, waiting or blocked has changed. Event "refused", a CustomEvent with { write, problem } as
 * its detail: a write that waited was refused; its body is JSON text. Event "held", with the same detail: a write
 * goes on waiting, because its space is placed in other regions than those of the nodes.
 */
export class Client extends EventTarget {
  constructor(options: ClientOptions);
  readonly space: string;
  /** Of the writes to come. */
  actor: string;
  readonly historyBytes: number;
  /** URL of the node in use. */
  readonly node: string;
  /** Whether the nodes could be reached when it was last tried. */
  readonly connected: boolean;
  /** Writes that no node has acknowledged yet, the oldest first. */
  readonly waiting: Write[];
  /** Why the write that has failed for longest did not get through; undefined if no waiting write has failed. */
  readonly blocked: Blocked | undefined;
  /** Copies of the last 100 refused writes, oldest first. Clearing or erasing a session drops its copies. */
  readonly refused: Refusal[];
  /** Drops the copy of the refused write with this key, or all copies. */
  discardRefused(key?: string): void;
  addEventListener(type: "refused" | "held", listener: (event: Event & { detail: Refusal }) => void,
    options?: Parameters<EventTarget["addEventListener"]>[2]): void;
  addEventListener(...args: Parameters<EventTarget["addEventListener"]>): void;
  removeEventListener(type: "refused" | "held", listener: (event: Event & { detail: Refusal }) => void,
    options?: Parameters<EventTarget["removeEventListener"]>[2]): void;
  removeEventListener(...args: Parameters<EventTarget["removeEventListener"]>): void;
  /** With open, the first write opens the session at a node that lacks it, or adds the labels that the session has never had. */
  session(id: string, options?: { space?: string; open?: Opening }): Session;
  /** Follows a session, or a whole space. */
  follow(options?: FollowOptions & { space?: string; session?: string }): AsyncGenerator<Followed, void, void>;
  status(): Promise<any>;
  /** Finds text in the messages that the node holds, and returns one page. Like other reads, it does not wait for queued writes. */
  search(query: string, options?: SearchOptions): Promise<SearchPage>;
  /** Erases one space's sessions with a label, such as "user=ann", also those that a cut-off site sends later.
   * The id names the request in its report; sessions counts those that the node had. other_spaces still have the label there. */
  eraseLabel(label: string, options?: WriteOptions & { space?: string; key?: string }):
    Promise<{ id: string; space: string; sessions: number; shared_sessions?: number; other_spaces?: string[]; durability: "local" | "core" | "remote" }>;
  /** eraseLabel in all spaces and regions. Ask a core node: an edge covers only its own spaces, and says so in not_covered.
   * With permitted, a token for some spaces erases in those. */
  eraseLabelEverywhere(label: string, options?: WriteOptions & { key?: string; permitted?: boolean }):
    Promise<{ id: string; spaces: Awaited<ReturnType<Client["eraseLabel"]>>[]; not_covered: string[] }>;
  /** The memories of a person in a space, oldest first. The default person is the subject of the token. */
  memories(options?: CallOptions & { user?: string; space?: string }): Promise<Memory[]>;
  /** Removes the memory with this id. Its message stays. */
  forget(memory: string, options?: CallOptions & { user?: string; space?: string }): Promise<void>;
  /** Has the edge delete its copy of a space as soon as the core has all of it. It returns whether the copy was deleted within wait ms.
   * If not, the edge deletes it later. */
  endVisit(space: string, options?: CallOptions & { wait?: number }): Promise<boolean>;
  /** The sessions that wait for a person, oldest first, in all spaces that the token may read. count includes those beyond the limit. */
  waitingSessions(options?: CallOptions & { limit?: number }): Promise<{ waiting: WaitingSession[]; count: number; incomplete?: boolean }>;
  /** Makes any call of the API at the first node that can answer it. Only a GET and a call with a key are retried. JSON.parse gets the reviver. */
  call(method: string, path: string,
    options?: WriteOptions & { body?: any; key?: string; signal?: AbortSignal; reviver?: Parameters<typeof JSON.parse>[1] }): Promise<any>;
  /** Stores a file at a path, and gives its id; see Session.putFile. */
  upload(path: string, file: Blob, options?: FileOptions): Promise<string>;
  /** Reads a file; see Session.file. */
  download(path: string, options?: CallOptions): Promise<Blob>;
  /** Tries again now instead of after the present pause. Pages do it when they are online or seen again. */
  retry(): void;
  /** Stops sending and following. What waits in the storage is sent by the next client; its promises here stay open.
   * Without a storage, the writes that wait and later ones are rejected. */
  close(): void;
}

/** docs/develop/search.md has the rules. */
export interface SearchOptions extends CallOptions {
  space?: string;
  /** With "all", the default, each term occurs somewhere in the session. */
  match?: "all" | "any";
  /** The default is "recent". "relevance" has one page. */
  order?: "recent" | "relevance";
  /** Only sessions with this key=value. */
  label?: string;
  session?: string;
  roles?: string[];
  except_roles?: string[];
  from?: Date | string;
  until?: Date | string;
  /** 0 to 5 neighbouring messages on each side of a hit. */
  around?: number;
  /** Hits in a page: 20 by default, at most 100. */
  limit?: number;
  /** next of the page before. */
  after?: string;
}

export interface SearchPage {
  hits: SearchHit[];
  /** Absent at the end. A page before the end may have no hits. */
  next?: string;
  complete: boolean;
  /** Why text was not searched, such as "history_away". */
  omitted?: string[];
}

export interface SearchHit {
  session: string;
  /** Absent for a tool's result that no message has asked for. */
  message?: string;
  role: string;
  at: string;
  score: number;
  /** As it was written: show it as text, never as HTML. */
  snippet: string;
  /** In code points, not UTF-16 units: a match is [...snippet].slice(from, to).join(""). */
  ranges: [from: number, to: number][];
  before?: SearchNeighbour[];
  after?: SearchNeighbour[];
}

/** A message beside a hit, with its first 500 characters. */
export interface SearchNeighbour {
  message: string;
  role: string;
  at: string;
  text: string;
}

export interface FileOptions extends CallOptions {
  /** Is told how much of the file a node has, from 0 to 1. */
  progress?: (part: number) => void;
}

/** A part of a message's content that names a file of the session. Views for models give it in the form of their API. */
export interface FilePart {
  type: "file";
  file: { file_id: string; filename: string; media_type: string; size: number };
  [more: string]: any;
}

/**
 * One session. Writes are made in their order; the promise of each is kept when a node has acknowledged it, or
 * broken by a Problem when it is refused. Reads, claims and erase are not queued, and fail with Unavailable.
 */
export class Session {
  constructor(client: Client, space: string, id: string, open?: Opening);
  readonly space: string;
  readonly id: string;
  /** Fails with file_away if the node lacks a large value of the context, unless missing is "mark". */
  document(options?: CallOptions & { missing?: "mark" | "fail" }): Promise<SessionDocument>;
  messages(query?: Record<string, string | number | boolean>, options?: CallOptions):
    Promise<{ messages: Message[]; next?: string; tokens?: number }>;

  message(id: string): Promise<Message>;

  /** Stores a photo, a recording or any other file. After a lost connection it goes on where it was. Messages name it by the part. */
  putFile(file: Blob, options?: FileOptions & { name?: string }): Promise<FilePart>;
  /** Reads a file by its file_id. One that has not come from another site yet is waited for. */
  file(id: string, options?: CallOptions): Promise<Blob>;

  /** The end of the conversation as the API of a model takes it; open lists the tool calls that are to be run first. */
  forModel(api: "openai" | "responses" | "anthropic" | "gemini" | "interactions", query?: Record<string, string | number | boolean>,
    options?: CallOptions): Promise<{
    messages: any[]; system?: any; last_role?: "user" | "assistant" | "tool"; open?: OpenCall[]; held?: HeldCall[]; tokens?: number; next?: string;
    missing_files?: string[];
  }>;

  /** Opens the session. If it exists, adds the labels that it has never had, and warns if the token may not. */
  open(body?: Opening, options?: WriteOptions): Promise<SessionDocument>;
  /** Waits for a second region. */
  append(message: NewMessage, options: WriteOptions & { durability: "remote" }): Promise<Message<"local" | "core" | "remote">>;
  /** With an id of your choice it is appended once, however often and wherever you try. */
  append(message: NewMessage, options?: WriteOptions): Promise<Message>;
  append(messages: NewMessage[], options?: WriteOptions): Promise<{ messages: Message[]; version: Version }>;
  /**
   * append and then forModel, in one request. If the node's read fails, a second request reads
   * the page. If that fails too, the error is a ViewFailed.
   */
  appendForModel(message: NewMessage | NewMessage[], api: Parameters<Session["forModel"]>[0],
    query?: Record<string, string | number | boolean>, options?: WriteOptions): ReturnType<Session["forModel"]>;
  editMessage(id: string, body: { content: Json; metadata?: Json }, options?: WriteOptions): Promise<Message>;
  /** Keeps a message in the history that a model gets, or takes that pin away. The token needs the role "system". */
  pin(id: string, pinned?: boolean, options?: WriteOptions): Promise<Message>;
  /** Pins a message for its person: the model gets it in her other conversations in the space. */
  remember(id: string, options?: CallOptions): Promise<Memory>;
  /** Asks a core node which edges have a version, such as that of a message; default: all writes so far. It waits up to wait ms until
   * each edge has it, or the edge with the name site. */
  sites(options?: CallOptions & { version?: string; site?: string; wait?: number }): Promise<SiteCopy[]>;
  redact(id: string, options?: WriteOptions): Promise<Message>;
  move(to: "active" | "paused" | "ended" | "reopened", options?: WriteOptions): Promise<SessionDocument>;
  /** Takes away what the session has at this node. What others write at the same time stays. It waits behind the session's
   * queued writes. If there are none and no node answers, it fails like a read. */
  clear(options?: CallOptions): Promise<SessionDocument>;
  /** Replaces the messages with the given ids, and the answers that they had regenerated, in one commit.
   * `{ keep: id }` keeps a stored message at its place in the list. */
  compact(replaces: string[], messages: (NewMessage | { keep: string })[], options?: WriteOptions): Promise<{ messages: string[]; version: Version }>;
  /** Erases the session and the earlier ones of its name at all nodes. The name can be used again. */
  erase(): Promise<{ session: string; erased: true; version: Version }>;
  /** Sets labels, and removes those whose value is null. Other labels stay. */
  label(labels: Record<string, string | null>, options?: WriteOptions): Promise<SessionDocument>;
  /** A merge patch of the context. */
  patch(context: { [name: string]: Json }, options?: WriteOptions): Promise<SessionDocument>;
  adjust(ops: { op: "add" | "insert" | "remove"; path: string; by?: number; value?: Json }[],
    options?: WriteOptions): Promise<SessionDocument>;

  /** One that nobody has written yet is empty. */
  text(name: string): Promise<Text>;
  /**
   * Makes edits, each on what the one before it left, on the text that you have, and gives the text as it is now: with
   * yours and with what others did meanwhile. After base_unknown and base_too_old, read the text again.
   */
  edit(text: Text, edits: TextEdit[], options?: WriteOptions): Promise<Text>;

  /**
   * Claims a tool call before its side effect; refused with tool_claimed while somebody else has it. If the status is
   * "done", result has what came of it. Else carry it out, and complete it. A node that cannot rule out a second executor
   * refuses with no_arbiter. With fallback true it grants the claim instead, and with false only the core decides.
   */
  claim(call: string, body?: { by?: string; tool?: string; arguments?: Json; over?: string; fallback?: boolean;
    approval?: { call: string; message?: string }; decides?: boolean },
    options?: CallOptions): Promise<Tool>;
  /** Stores what came of a claimed call; waits for a node like every write. */
  complete(tool: Tool, result: Json, failed?: boolean, options?: WriteOptions): Promise<Tool>;

  /** The session's approvals, the oldest first. With open, only those without an outcome. */
  approvals(options?: CallOptions & { open?: boolean }): Promise<Approval[]>;
  /**
   * Puts a tool call or a question on the waiting list. message is the id of the calling message. A repeat changes nothing.
   * After `within` ms the call is neither decided nor granted.
   */
  askApproval(call: string, body: { tool?: string; arguments?: Json; message?: string; question?: Json; within?: number },
    options?: CallOptions): Promise<Approval>;
  /** Says why a decision cannot be carried out. The approval stays open, and the session is listed as failed. */
  failApproval(call: string, reason: string, details?: { message?: string }, options?: CallOptions): Promise<Approval>;
  /** Stores a decision; the verdict "change" needs arguments. It throws `already_decided` if the node knows another decision. */
  decide(call: string, verdict: Decision["verdict"], details?: { arguments?: Json; reason?: string; message?: string },
    options?: CallOptions): Promise<Approval>;
  /** Stores how an approval ended, and the arguments that were run. */
  closeApproval(call: string, state: Exclude<Outcome["state"], "expired">, details?: { arguments?: Json; message?: string }, options?: CallOptions): Promise<Approval>;

  /** Says something to whoever follows the session now. It comes back to this client too. */
  signal(body: { kind: string; from?: string; data?: Json; ttl?: string; ended?: boolean }
    | { stream: string; delta?: string; at?: number; ended?: boolean }): Promise<{}>;
  /** Begins a message whose words are heard while they are written. Default role: "assistant". */
  answer(message?: Partial<NewMessage>): Answer;
  /**
   * Gives each change once, each after what it depends on, whichever nodes bring them; go on later from the version of
   * the last one. A message whose acknowledgement got lost may come as two changes, under one message id.
   */
  follow(options?: FollowOptions): AsyncGenerator<Followed, void, void>;

  /**
   * Stops the agents in this conversation, and lists it as waiting for a reply. Default: the client's actor.
   * `answer` is the id of an answer that goes on; the session of a turn sets it.
   */
  takeOver(by?: string, options?: { answer?: string }): Promise<SessionDocument>;
  /** Ends all takeovers that the node knows, so that agents answer again. */
  handBack(by?: string): Promise<SessionDocument>;
  /** Appends a person's reply, which answers all questions that the node has, and ends a wait for one. */
  reply(text: string): Promise<Message>;
  /** Has an agent try the questions with these ids again, however old they are. Default: all unanswered ones. */
  askAgain(...questions: string[]): Promise<SessionDocument>;
  /** Puts the session on the waiting list, or takes it off. If the node refuses the label, that is logged once. A fresh document saves a read. */
  setWaiting(reason: WaitingReason, waits: boolean, document?: SessionDocument): Promise<SessionDocument>;
}

export type WaitingReason = "handoff" | "approval" | "failed";

/** A session that waits for a person. */
export interface WaitingSession {
  space: string;
  id: string;
  reasons: WaitingReason[];
  since: string;
  labels: Record<string, string>;
  /** Those without an outcome. */
  approvals?: Approval[];
  /** The page had no room for all of them. */
  more_approvals?: boolean;
  /** An edge that is away, and without which the call of an approval cannot be claimed. */
  waits_for?: string;
}

/** A tool call or a question that a person has to decide. */
export interface Approval {
  call: string;
  /** The id of the message that made the call. */
  message?: string;
  tool?: string;
  /** As the model proposed them. */
  arguments?: Json;
  question?: Json;
  asked_at: string;
  /** From then on the call is neither decided nor granted. */
  deadline?: string;
  status: "waiting" | "decided" | "closed";
  /** The one that counts: a refusal before all others, else the earliest. */
  decision?: Decision;
  /** Several if sites decided without knowing of each other. */
  decisions: Decision[];
  /** The first claim of the call that a node has granted. */
  granted?: { at: string; node: string };
  /** Why the program cannot carry out the decision. */
  failure?: { reason?: string; at: string; node: string };
  outcome?: Outcome;
  other_outcomes?: Outcome[];
  redacted?: boolean;
}

export interface Decision {
  verdict: "approve" | "change" | "refuse";
  arguments?: Json;
  reason?: string;
  by?: string;
  /** Of the token, if that differs from by. */
  subject?: string;
  at: string;
  node: string;
}

export interface Outcome { state: "ran" | "unknown" | "handed" | "refused" | "dropped" | "expired"; arguments?: Json; at?: string; node?: string }

/** A question that the agents have given up. */
export interface Unanswered {
  /** The id of its message. */
  question: string;
  /** "failed", "expired" or "takeover". */
  reason: string;
  retrying: boolean;
}

/** The questions that the agents have given up, sorted by id. */
export function unanswered(document: Pick<SessionDocument, "context">): Unanswered[];

/** Who has taken the conversation over, and since when; undefined while agents answer. `except` leaves out the takeovers of one answer's handler. */
export function takenOver(document: Pick<SessionDocument, "context">, options?: { except?: string }): { by: string; from: string; answer?: string } | undefined;

/** Whether an agent wrote the message while a human had the conversation. It stays true after the hand-back. */
export function missedTakeover(message: Pick<Message, "role" | "metadata" | "redacted" | "at"> & { id?: string },
  document: Pick<SessionDocument, "context">): boolean;

/** A message in the making. */
export interface Answer {
  readonly id: string;
  /** Adds words. Some may not be heard; the message has all. */
  write(words: string): void;
  /** Sends no more words and stores nothing. Listeners keep the words until the stream ends, or another agent goes on. */
  stop(): Promise<void>;
  /** Appends the message. */
  done(options?: WriteOptions): Promise<Message>;
}

/** Makes edits on a text, such as those of a change. */
export function applyEdits(text: string, edits: TextEdit[]): string;

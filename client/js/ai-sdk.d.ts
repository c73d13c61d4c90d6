import type { ToolSet, UIMessage, UIMessageChunk } from "ai";
import type { Client, Opening } from "./causeway.js";

export interface ChatStore<Message extends UIMessage = UIMessage> {
  /** Gives the id of a new chat. The chat gets the labels, such as `user`, beside those of the store's `open`. */
  createChat(options?: { labels?: Record<string, string> }): Promise<string>;
  /** A chat that is not there is empty. */
  loadChat(chatId: string): Promise<Message[]>;
  /**
   * Appends what is new and edits what changed. It throws `session_erased` for the list of a chat that was erased.
   * During a takeover it stores a list that ends with a question, and throws `taken_over`: do not call the model then.
   * It throws `approval_waits` or `already_decided` for a list in which the page approves a call.
   */
  saveChat(chat: { chatId: string; messages: Message[] }): Promise<void>;
}

export interface StoreOptions {
  /** How the sessions are opened: a ttl, labels. */
  open?: Opening;
  /** ms after which an approval expires. Default: never. */
  within?: number;
  /** Lets a page approve its own calls with `addToolApprovalResponse`. The SDK then runs them without the gate. */
  pageApproves?: boolean;
}

/** Give it the route's options of `streamText`. It takes those that concern the run of a tool. */
export interface Continuation {
  [option: string]: unknown;
  chatId: string;
  tools: ToolSet;
  /** The tools that wait for a claim which no other site can get. A cut-off site runs the others at once. */
  claim?: string[];
  /** ms after which a program that has begun a call counts as dead. Default: 10 minutes. */
  patience?: number;
}

export interface ChatApprovals<Message extends UIMessage = UIMessage> {
  /**
   * Has the SDK run the calls that staff have approved, stores results and refusals, and gives the list for the model's next call.
   * It gives null if a decision or a claim is missing, another program has the call, a person has taken over, or the chat has gone on.
   */
  continueChat(options: Continuation): Promise<Message[] | null>;
}

export interface ChatStreams {
  /** Streams the text of an answer to all sites. Give it the stream of `consumeSseStream`. */
  streamChat(chat: { chatId: string; stream: ReadableStream<string> }): Promise<void>;
  /**
   * The answer that is under way, from its beginning, or null. `after` is the id of the page's last message. `wait` is
   * how many ms an open question may take to get its first word; default: 10,000.
   */
  resumeChat(chatId: string, options?: { after?: string | null; wait?: number }): Promise<ReadableStream<UIMessageChunk> | null>;
}

export interface ChatModel {
  /** The `headers` of `streamText` for a model at a node. The model then gets the chat's pins, and the chat notes a fallback's answer. */
  modelHeaders(chatId: string): Promise<Record<string, string>>;
}

/** Keeps chats in the client's space, each as a session. */
export declare function chatStore<Message extends UIMessage = UIMessage>(client: Client, options?: StoreOptions):
  ChatStore<Message> & ChatStreams & ChatApprovals<Message> & ChatModel;

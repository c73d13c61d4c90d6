import type { UIMessage, UIMessageChunk } from "ai";
import type { Client, Opening } from "./causeway.js";

export interface ChatStore<Message extends UIMessage = UIMessage> {
  /** Gives the id of a new chat. The chat gets the labels, such as `user`, beside those of the store's `open`. */
  createChat(options?: { labels?: Record<string, string> }): Promise<string>;
  /** A chat that is not there is empty. */
  loadChat(chatId: string): Promise<Message[]>;
  /**
   * Appends what is new and edits what changed. It throws `session_erased` for the list of a chat that was erased.
   * During a takeover it stores a list that ends with a question, and throws `taken_over`: do not call the model then.
   */
  saveChat(chat: { chatId: string; messages: Message[] }): Promise<void>;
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

/** Keeps chats in the client's space, each as a session. With open, how the sessions are opened: a ttl, labels. */
export declare function chatStore<Message extends UIMessage = UIMessage>(client: Client, options?: { open?: Opening }):
  ChatStore<Message> & ChatStreams;

// Compiled by TestTypeScriptDeclarations: programs written for the causeway.d.ts of a release still compile.
import * as now from "./today.js";
import * as was from "./causeway.js";

/** An error here names what is gone or different: each type must do where the wanted one did. */
type Fits<Wanted, Given extends Wanted> = Given;

/** Parameters of functions may not become narrower; those of methods could. Of overloads it takes the last. */
type AsFunction<T> = T extends (...args: infer A) => infer R ? (...args: A) => R : T;

// Two names for one thing: of one alias the checker compares only the arguments.
type Before<T> = { [K in keyof T]: AsFunction<T[K]> };
type Today<T> = { [K in keyof T]: AsFunction<T[K]> };

export const names: typeof was = now;

export type Used = [
  Fits<Before<was.Client>, Today<now.Client>>,
  Fits<Before<was.Session>, Today<now.Session>>,
  Fits<Before<was.Answer>, Today<now.Answer>>,
  Fits<Before<was.Problem>, Today<now.Problem>>,
  Fits<Before<was.Unavailable>, Today<now.Unavailable>>,
  Fits<typeof was.applyEdits, typeof now.applyEdits>,
];

export type Made = [
  Fits<ConstructorParameters<typeof now.Client>, ConstructorParameters<typeof was.Client>>,
  Fits<ConstructorParameters<typeof now.Session>, [now.Client, string, string, was.Opening?]>, // the client is the library's own
  Fits<ConstructorParameters<typeof now.Problem>, ConstructorParameters<typeof was.Problem>>,
  Fits<ConstructorParameters<typeof now.Unavailable>, ConstructorParameters<typeof was.Unavailable>>,
];

/** What programs read. */
export type Read = [
  Fits<was.Version, now.Version>, Fits<was.Json, now.Json>, Fits<was.Write, now.Write>, Fits<was.Message, now.Message>,
  Fits<was.Variant, now.Variant>, Fits<was.Conflict, now.Conflict>, Fits<was.SessionDocument, now.SessionDocument>,
  Fits<was.Text, now.Text>, Fits<was.TextEdit, now.TextEdit>, Fits<was.Tool, now.Tool>, Fits<was.Change, now.Change>,
  Fits<was.Signal, now.Signal>, Fits<was.Followed, now.Followed>,
];

/** What programs write. */
export type Written = [
  Fits<now.Version, was.Version>, Fits<now.Json, was.Json>, Fits<now.ClientOptions, was.ClientOptions>,
  Fits<now.WriteOptions, was.WriteOptions>, Fits<now.NewMessage, was.NewMessage>, Fits<now.Opening, was.Opening>,
  Fits<now.Text, was.Text>, Fits<now.TextEdit, was.TextEdit>, Fits<now.Tool, was.Tool>,
  Fits<now.FollowOptions, was.FollowOptions>,
];

/** The overloads that AsFunction leaves out. */
export const append = (to: now.Session, message: was.NewMessage, options: was.WriteOptions): Promise<was.Message> =>
  to.append(message, options);

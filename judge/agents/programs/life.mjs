// A program's line to the tester, which is its model and its bank.

export const DEATH = new Error("the program is dead");
export const answers = new Map(); // the resolver of each question, by its number
let numbers = 0;

export const send = (message) => process.stdout.write(JSON.stringify(message) + "\n");

/** A program from its start to its death. A dead program reaches neither the node nor the bank. */
export class Life {
  death = new AbortController();
  fuse = Infinity; // the requests that are left before the program dies

  /** @param {string} name @param {Record<string, any>} program */
  constructor(name, program) {
    this.name = name;
    this.program = program;
    this.claimed = program.guard === "claim" ? ["refund"] : [];
    this.deadline = program.within ? { within: program.within * 1000 } : {};
    this.patience = program.patience * 1000;
  }

  /** The options of serve. */
  get serving() {
    const { agent: name, label } = this.program;
    return { name, label, grace: 300, patience: this.patience, signal: this.death.signal, onError: this.report };
  }

  /** @param {string} what @param {Record<string, any>} fields */
  tell(what, fields = {}) { send({ is: what, life: this.name, ...fields }); }

  /** @param {any} error */
  report = (error) => this.tell("error", { text: `${error}${error?.cause ? `: ${error.cause}` : ""}` });

  /** @param {string} what @param {Record<string, any>} fields */
  async ask(what, fields) {
    const id = numbers++, { promise, resolve } = Promise.withResolvers();
    answers.set(id, resolve);
    this.tell(what, { id, ...fields });
    const answer = await promise;
    if (!answer) this.death.abort(DEATH);
    this.death.signal.throwIfAborted();
    return answer;
  }

  /** The client calls this before each request. The nodes need no token. */
  token = () => {
    if (--this.fuse === 0) {
      this.death.abort(DEATH);
      this.tell("died");
    }
    this.death.signal.throwIfAborted();
    return "";
  };

  /** @param {unknown} history @param {string} tool */
  model(history, tool) { return this.ask("model", { history: JSON.stringify(history), tools: [tool] }); }

  /** @param {Record<string, any>} given */
  async pay(given) { return (await this.ask("pay", { arguments: given })).text; }
}

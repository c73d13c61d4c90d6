// The files of a conversation. A picture is shown at once. Another file may be large, so it is fetched only to be saved.
import { h, plain, save } from "./ui.js";

const RETRY = 5000; // ms until a picture that did not come is asked for again
const TALLEST = 320; // pixels of a picture in the conversation

export class Attachments {
  #app;
  #session;
  #pictures = new Map(); // address and size by id; undefined while a picture is fetched, or if the browser cannot show it
  #stop = new AbortController();

  /** @param {any} app @param {import("./causeway.js").Session} session */
  constructor(app, session) {
    [this.#app, this.#session] = [app, session];
  }

  close() {
    this.#stop.abort();
    for (const picture of this.#pictures.values()) if (picture) URL.revokeObjectURL(picture.src);
    this.#pictures.clear();
  }

  /**
   * @param {{ id?: string, name?: string, media_type?: string, text?: string }} piece text is the URL of a file that is kept elsewhere
   * @param {string[]} missing the files that have not come to this node
   */
  draw({ id, name = "file", media_type: media, text: url }, missing = []) {
    if (!id?.startsWith("sha256-")) return h("p", { className: "soft" }, [name, media, url].filter(Boolean).join(" · "));
    if (missing.includes(id)) return h("p", { className: "soft" }, `${name}: has not come to this node yet`);
    if (media?.startsWith("image/") && !this.#pictures.has(id)) this.#show(id);
    const picture = this.#pictures.get(id);
    const button = this.#app.button(`Save ${plain(name)}`, async () => save(await this.#fetch(id), name), { key: `save ${id}` });
    const image = picture && h("img", { key: "picture", alt: name, src: picture.src, width: picture.width, height: picture.height });
    return h("p", { className: "file" }, image, button);
  }

  /** @param {string} id */
  #fetch(id) {
    return this.#session.file(id, { signal: this.#stop.signal });
  }

  /** Draws a picture once its size is known, so the page does not jump. After a failure the button stays, and tells the reason. @param {string} id */
  async #show(id) {
    this.#pictures.set(id, undefined);
    try {
      const file = await this.#fetch(id),
        bitmap = await createImageBitmap(file),
        scale = Math.min(1, TALLEST / bitmap.height),
        [width, height] = [Math.ceil(bitmap.width * scale), Math.ceil(bitmap.height * scale)];
      bitmap.close();
      if (this.#stop.signal.aborted) return;
      this.#pictures.set(id, { src: URL.createObjectURL(file), width, height });
    } catch (error) {
      const unreadable = error.name === "InvalidStateError";
      if (!unreadable) setTimeout(() => this.#pictures.delete(id), RETRY); // at once, each drawing would ask again
      return;
    }
    this.#app.draw();
  }
}

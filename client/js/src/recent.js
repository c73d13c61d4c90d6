const MOST = 10_000;

/** A map that drops the entry that was set longest ago. @extends {Map<string, any>} */
export class Recent extends Map {
  /** @param {string} key @param {any} value */
  set(key, value) {
    this.delete(key);
    if (this.size >= MOST) this.delete(this.keys().next().value);
    return super.set(key, value);
  }
}

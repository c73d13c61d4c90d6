// Follows every link of the open console and presses every button. The node is the judge: each refusal is a fault.

/**
 * @param {string} space of the conversations and rollouts that are opened
 * @returns {Promise<string>} JSON with the views that were opened, the buttons that were pressed, and the faults
 */
window.walk = async (space) => {
  const { app } = await import(new URL("console.js", location.href));
  const all = (selector) => [...document.querySelectorAll(selector)];
  const faults = new Set(),
    pressed = new Set(),
    addresses = new Set([location.hash || "#"]),
    buttons = new Map(); // by address: those that the page had before any press
  let doing = "the first screen",
    requests = 0;

  const realFetch = fetch,
    realClick = HTMLElement.prototype.click;
  window.fetch = async (url, options) => {
    const method = options?.method ?? "GET",
      counts = Number(!/\/events\b|[?&]wait=/.test(url)); // these stay open
    requests += counts;
    const response = await realFetch(url, options).finally(() => (requests -= counts));
    // A read may find that something is gone.
    if (method === "GET" ? [401, 403].includes(response.status) : response.status >= 400 && response.status < 500) {
      faults.add(`${doing}: ${method} ${url}: ${await response.clone().text()}`);
    }
    return response;
  };
  HTMLAnchorElement.prototype.click = function () {
    if (!this.download) realClick.call(this); // an export leaves no file behind
  };

  const isBusy = () => requests || (app.client.waiting.length && !app.client.blocked) || all("[aria-disabled=true]").length;
  const isReading = () => !all("#state:not(:empty)").length && /Asking the node|Searching …/.test(document.querySelector("main").innerText);
  async function awaitRest() {
    const deadline = Date.now() + 60000;
    while (isBusy() || isReading()) {
      if (Date.now() > deadline) throw new Error(`${doing}: the page stays busy, with ${requests} requests: ${document.body.innerText}`);
      await new Promise((done) => setTimeout(done, 5));
    }
  }

  async function settle() {
    await awaitRest();
    await app.look();
    await awaitRest();
    for (const shown of all("main > .card.bad, .notice, .signin, #failures .card")) faults.add(`${doing}: ${shown.innerText}`);
    for (const dismiss of all("#failures button")) dismiss.click();
    for (const { hash } of all("header a[href^='#'], main a[href^='#']")) {
      if ((/^#(?:session|rollout)\/(\w+)/.exec(hash)?.[1] ?? space) === space) addresses.add(hash || "#");
    }
  }

  /** Opens a view anew, so that it offers nothing that the last press has made stale. */
  async function open(address) {
    doing = address;
    for (const hash of ["#nowhere", address]) {
      history.replaceState(null, "", hash);
      dispatchEvent(new Event("hashchange"));
    }
    await settle();
  }

  const offered = () => all("main button").filter(({ textContent }) => textContent !== "Cancel");
  const describe = (button) => `${button.textContent} ${button.closest(".card")?.querySelector("h2, h3")?.firstChild.textContent}`;

  /** Fills in the form of a button, presses it, and agrees to its question. */
  async function press(button) {
    const before = offered().map(({ textContent }) => textContent);
    doing = `${location.hash}, ${button.textContent}`;
    pressed.add(button.textContent);
    for (const field of button.form?.querySelectorAll("textarea, input:not([type])") ?? []) {
      field.value ||= "x";
      field.dispatchEvent(new Event("input"));
    }
    button.click();
    document.querySelector("#confirm[open] .danger")?.click();
    await settle();
    const next = offered().find(({ textContent }) => !before.includes(textContent) && !pressed.has(textContent));
    if (next) await press(next);
  }

  /** Presses, on each page, the buttons that a pattern selects. A text counts once for each heading above it. */
  async function pressAll(pattern) {
    for (const [address, texts] of buttons) {
      for (const text of texts) {
        if (!pattern.test(text)) continue;
        await open(address);
        const button = offered().find((one) => describe(one) === text);
        if (button) await press(button);
      }
    }
  }

  await settle();
  if (addresses.has("#sessions")) addresses.add(`#sessions?words=user%3Deve-${space}`);
  for (const address of addresses) {
    await open(address);
    buttons.set(address, new Set(offered().map(describe)));
  }
  await pressAll(/^(?!Erase|Find|Remove user)/); // the label leads to the page of a person
  await pressAll(/^Erase/);
  window.fetch = realFetch;
  const views = new Set([...addresses].map((address) => /^#\w*/.exec(address)[0]));
  return JSON.stringify({ views: [...views], pressed: [...pressed], faults: [...faults] });
};

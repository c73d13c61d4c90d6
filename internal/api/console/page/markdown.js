// Renders the Markdown of a model's answer. markdown-it parses the text, and this module makes elements from the tokens.
// No string is parsed as HTML, and nothing is loaded: raw HTML stays text, and an image becomes a link.
import markdownit from "./markdown-it.js";

/** @typedef {import("./markdown-it.js").Token} Token */

// A text beyond the first two bounds is shown as it was written, so that one message cannot freeze the page.
const MAX_LENGTH = 50_000;
const MAX_BLOCK_TOKENS = 20_000;
const MAX_DEPTH = 24; // of nested elements; deeper content is shown without its formatting

const containers = new Set(["p", "blockquote", "ul", "ol", "li", "em", "strong", "s", "table", "thead", "tbody", "tr", "th", "td"]);
const allowed = (/** @type {string} */ address) => /^(https?:\/\/|mailto:)/i.test(address);

const parser = markdownit({ html: false, linkify: true });
parser.validateLink = allowed; // any other link stays text

/**
 * @param {string} text
 * @returns {DocumentFragment} to be put into an element of the class "markdown"; see markdown.css
 */
export function markdown(text) {
  const fragment = new DocumentFragment();
  const tokens = text.length > MAX_LENGTH ? [] : parser.parse(text, {});
  if (tokens.length && tokens.length <= MAX_BLOCK_TOKENS) build(fragment, tokens);
  else fragment.append(element("p", "verbatim", text));
  return fragment;
}

/**
 * @param {ParentNode} root
 * @param {Token[]} tokens
 */
function build(root, tokens) {
  const open = [root];
  for (const token of tokens) {
    const parent = open[open.length - 1];
    if (token.nesting < 0) open.pop();
    else if (token.nesting > 0) open.push(token.hidden || open.length > MAX_DEPTH ? parent : parent.appendChild(container(token)));
    else if (token.type === "inline") build(parent, token.children ?? []);
    else parent.append(leaf(token));
  }
}

/** @param {Token} token */
function container(token) {
  if (token.type === "link_open") return link(String(token.attrGet("href")));
  if (token.type === "heading_open") return element("p", "heading"); // the outline of the page is not the model's to change
  const alignment = /center|right/.exec(String(token.attrGet("style")))?.[0];
  const made = element(containers.has(token.tag) ? token.tag : "span", alignment);
  if (made instanceof HTMLOListElement) made.start = Number(token.attrGet("start") ?? 1);
  if (made instanceof HTMLTableElement) made.tabIndex = 0; // a wide table scrolls, also by keyboard
  return made;
}

/** @param {Token} token */
function leaf(token) {
  switch (token.type) {
    case "softbreak":
    case "hardbreak":
      return element("br");
    case "hr":
      return element("hr");
    case "code_inline":
      return element("code", "", token.content);
    case "code_block":
    case "fence":
      return element("pre", "", token.content);
    case "image":
      return link(String(token.attrGet("src")), token.content ? `Image: ${token.content}` : "Image");
    default:
      return token.content;
  }
}

/** @param {string} address */
function link(address, text = "") {
  if (!allowed(address)) return element("span", "", text); // the parser lets an empty address pass
  return Object.assign(element("a", "", text), { href: address, title: address, target: "_blank", rel: "noopener noreferrer" });
}

/** @param {string} tag */
function element(tag, className = "", text = "") {
  const made = document.createElement(tag);
  if (className) made.className = className;
  made.textContent = text;
  return made;
}

/**
 * The words of a Markdown text without their formatting, in one line.
 * @param {string} text
 */
export function unformatted(text) {
  const fragment = markdown(text);
  for (const block of fragment.querySelectorAll("p, li, br, pre, th, td")) block.before(" ");
  return fragment.textContent.trim();
}

// JSON whose numbers keep their digits. A JavaScript number would turn the account 9007199254740993 into another one.

const { rawJSON, isRawJSON } = /** @type {any} */ (JSON);

/** Whether this browser can do that. */
export const keepsNumbers = Boolean(rawJSON);

/**
 * A reviver for JSON.parse. JSON.stringify writes each number of the result as the text had it.
 * @param {string} _name
 * @param {unknown} value
 * @param {{ source?: string }} [context]
 */
export function keepNumbers(_name, value, context) {
  return keepsNumbers && typeof value === "number" && String(value) !== context.source ? rawJSON(context.source) : value;
}

/** JSON in lines. Characters that reorder the text around them are escaped. @param {unknown} value */
export const exactText = (value, indent = 2) =>
  JSON.stringify(value, null, indent).replace(/\p{Bidi_Control}/gu, (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** @param {unknown} value */
export const isObject = (value) => value instanceof Object && !Array.isArray(value) && !isRawJSON?.(value);

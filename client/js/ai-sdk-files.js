// Shows a page the pictures and files that other clients have stored. It is no part of what the package offers.

import { textsIn } from "./adapter.js";
import { inlineFile, storedFile } from "./file-parts.js";

/** The parts with stored or inline files in a user's message that another client wrote. Links are not among them. */
export const filesIn = ({ role, content, metadata }) =>
  (!metadata?.ui && role === "user" && Array.isArray(content) ? content.filter((part) => storedFile(part) || inlineFile(part)?.url) : []);

/** Whether a part of a page's list stands for another client's file. saveChat does not write such a part over that file. */
export const standsForFile = (part) => part?.providerMetadata?.causeway?.file === true;

/** The SDK's parts for a content into which insertFiles has put the stored files. */
export function uiPartsOf(content) {
  return content.flatMap((part) => {
    const file = inlineFile(part), mark = (file || part?.stored) && { providerMetadata: { causeway: { file: true } } };
    if (file?.url) return [{ type: "file", ...file, ...mark }];
    return textsIn([file ?? part]).map((text) => ({ type: "text", text, ...mark }));
  });
}

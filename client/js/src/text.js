// Texts, whose places count code points.

export const length = (text) => [...text].length; // in code points

/** Makes edits of a text, whose places count code points. */
export function applyEdits(text, edits) {
  let points = [...text];
  for (const { pos, del = 0, ins = "" } of edits) {
    points = [...points.slice(0, pos), ...ins, ...points.slice(pos + del)];
  }
  return points.join("");
}

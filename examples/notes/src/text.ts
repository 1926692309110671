/** Binds a textarea to a Yjs text. A rich editor brings its own binding, such as y-codemirror.next or y-prosemirror. */
import type * as Y from "yjs";

/** A textarea would drop carriage returns, and so move all later positions. */
const shownText = (text: string): string => text.replaceAll("\r", " ");
const isSecondHalf = (text: string, index: number): boolean => /[\udc00-\udfff]/.test(text.charAt(index));

export function bindText(area: HTMLTextAreaElement, text: Y.Text): void {
  area.value = shownText(text.toJSON());

  area.addEventListener("input", () => {
    const before = shownText(text.toJSON());
    const after = area.value;
    // The edit ends at the cursor. That tells which of several equal characters is the new one.
    const tailMax = Math.min(before.length, after.length - area.selectionEnd);
    let tail = 0;
    while (tail < tailMax && before.at(-1 - tail) === after.at(-1 - tail)) tail += 1;
    if (isSecondHalf(after, after.length - tail)) tail -= 1;
    let head = 0;
    while (head < Math.min(before.length, after.length) - tail && before[head] === after[head]) head += 1;
    if (head > 0 && isSecondHalf(after, head)) head -= 1;
    text.doc?.transact(() => {
      text.delete(head, before.length - tail - head);
      text.insert(head, after.slice(head, after.length - tail));
    }, area);
  });

  text.observe(({ delta, transaction }) => {
    if (transaction.origin === area) return;
    let index = 0;
    for (const { retain = 0, delete: removed = 0, insert } of delta) {
      const inserted = typeof insert === "string" ? shownText(insert) : "";
      index += retain;
      area.setRangeText(inserted, index, index + removed, "preserve");
      index += inserted.length;
    }
  });
}

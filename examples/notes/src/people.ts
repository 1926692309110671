/** The names and cursors of the others who are online. Yjs calls this awareness; it is never stored. */
import type { Awareness } from "y-protocols/awareness";
import * as Y from "yjs";
import { create, find } from "./dom.ts";

const NAME_LENGTH_MAX = 24;

export function showPeople(area: HTMLTextAreaElement, text: Y.Text, awareness: Awareness): void {
  const input = find("#name", HTMLInputElement);
  input.value = localStorage.getItem("name") ?? "";
  awareness.setLocalStateField("name", input.value);
  input.oninput = () => {
    localStorage.setItem("name", input.value);
    awareness.setLocalStateField("name", input.value);
  };

  // A relative position stays at its character while others edit.
  const shareCursor = (): void =>
    awareness.setLocalStateField("cursor", Y.createRelativePositionFromTypeIndex(text, area.selectionEnd));
  for (const event of ["focus", "input", "selectionchange"]) area.addEventListener(event, shareCursor);

  // Each cursor is in an invisible copy of the text, which lies over the textarea and wraps as it does.
  const layers = find("#cursors", HTMLElement);
  const followScroll = (): void => layers.style.setProperty("--scroll", `${-area.scrollTop}px`);
  function render(): void {
    const others = [...awareness.getStates()].filter(([id]) => id !== awareness.clientID);
    find("#people", HTMLElement).replaceChildren(...others.map(([id, state]) => tag("b", id, state["name"])));
    const cursors = others.flatMap(([id, state]) => {
      const index = indexOf(state["cursor"], awareness.doc);
      if (index === undefined) return [];
      return create("div", {}, area.value.slice(0, index), tag("i", id, state["name"]), area.value.slice(index));
    });
    layers.replaceChildren(...cursors);
  }
  area.addEventListener("scroll", followScroll);
  awareness.on("change", render);
  text.observe(render);
  render();
}

function tag(kind: "b" | "i", id: number, name: unknown): HTMLElement {
  const shown = typeof name === "string" && name.trim() !== "" ? name.slice(0, NAME_LENGTH_MAX) : "Guest";
  const element = create(kind, {}, create("span", {}, shown));
  element.style.setProperty("--hue", String(id % 360));
  return element;
}

/** `undefined` if the other browser has sent no cursor, or something that is not one. */
function indexOf(cursor: unknown, doc: Y.Doc): number | undefined {
  try {
    return Y.createAbsolutePositionFromRelativePosition(Y.createRelativePositionFromJSON(cursor), doc)?.index;
  } catch {
    return undefined;
  }
}

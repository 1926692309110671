import { json } from "aspen";
import { viewPrefix, type SharedDocument } from "aspen/docs-crdt";
import { create, find } from "./dom.ts";
import { showProblem } from "./status.ts";

interface Item {
  readonly text: string;
  readonly isDone: boolean;
}

/** Each item has a key of its own, so items that people add at the same time never replace each other. */
export function showList(notes: SharedDocument): void {
  const items = viewPrefix(notes, "list/", { codec: json<Item | null>(), onError: showProblem });
  const list = find("#list", HTMLElement);
  let savingCount = 0;

  /** The view shows a change at once. The list is busy until the change is stored too. */
  async function save(key: string, item: Item): Promise<void> {
    savingCount += 1;
    list.ariaBusy = "true";
    try {
      await notes.put(key, JSON.stringify(item));
    } finally {
      savingCount -= 1;
      list.ariaBusy = String(savingCount > 0);
    }
  }

  function row(key: string, { text, isDone }: Item): HTMLElement {
    const box = create("input", { id: `done ${key}`, type: "checkbox", checked: isDone });
    box.onchange = () => save(key, { text, isDone: box.checked }).catch(showFailure);
    const remove = create("button", { id: `remove ${key}`, ariaLabel: `Remove ${text}` }, "×");
    remove.onclick = () => notes.delete(key).catch(showFailure);
    return create("li", {}, create("label", {}, box, create("span", {}, text)), remove);
  }

  function render(): void {
    const focused = list.querySelector(":focus")?.id;
    // Other browsers wrote these values, so they may have any shape.
    const rows = [...items.getSnapshot()].flatMap(([key, item]) =>
      typeof item?.text === "string" ? row(key, item) : [],
    );
    list.replaceChildren(...rows);
    if (focused !== undefined) document.getElementById(focused)?.focus();
  }

  function showFailure(error: unknown): void {
    showProblem(error);
    render();
  }

  const input = find("#item", HTMLInputElement);
  find("#add", HTMLFormElement).onsubmit = (event) => {
    event.preventDefault();
    const text = input.value.trim();
    if (text === "") return;
    input.value = "";
    save(`list/${Date.now()}-${crypto.randomUUID()}`, { text, isDone: false }).catch((error: unknown) => {
      input.value ||= text;
      showProblem(error);
    });
  };
  items.subscribe(render);
  render();
}

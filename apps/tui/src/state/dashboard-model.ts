/**
 * The state of the whole dashboard, and what each event does to it. Screens know nothing of each other.
 *
 * US1  A key goes to one place: the open dialog, else the help or the command bar, else the screen, else the dashboard.
 * US2  Bindings that write are refused until the user has allowed writes, and if the ticket lacks the access.
 * US3  Esc closes what is open on the screen, and then leads to the screen before, however this one was reached.
 */
import { wrapWords } from "@aspenjs/operator/internal";
import { limits } from "../limits.ts";
import type { Destination, Effect, KeyBinding, Notice, Screen, ScreenContext, Step } from "../screens/screen.ts";
import { helpLines } from "../view/help.ts";
import type { Appearance } from "../view/line.ts";
import { CLUSTER_UNKNOWN, withSample, type ClusterView } from "./cluster-view.ts";
import {
  openDialog,
  pasteInDialog,
  pressInDialog,
  type DialogOutcome,
  type DialogSize,
  type OpenDialog,
} from "./dialog.ts";
import { typedCharacter, type KeyPress } from "./key-press.ts";
import { moveInList } from "./list-position.ts";
import { editField, EMPTY_FIELD, pasteText, type TextField } from "./text-field.ts";
import { hasPrefixes, missingAccessText } from "./ticket-scope.ts";

/** What is open on top of the screen: nothing, the help, the command bar or a dialog. */
export type Layer =
  | { readonly kind: "none" }
  | { readonly kind: "help"; readonly top: number }
  | { readonly kind: "command"; readonly field: TextField }
  | { readonly kind: "dialog"; readonly open: OpenDialog };

export interface DashboardModel {
  readonly columns: number;
  readonly rows: number;
  readonly nowMs: number;
  readonly appearance: Appearance;
  readonly mayWrite: boolean;
  readonly cluster: ClusterView;
  /** The key and the title of each tab. */
  readonly tabs: readonly string[];
  /** The name of the screen that is shown. */
  readonly screen: string;
  /** The screens that Esc returns to, most recent last. `previous` is the screen that the `-` key switches to. */
  readonly trail: readonly string[];
  readonly previous: string | undefined;
  readonly states: Readonly<Record<string, unknown>>;
  readonly layer: Layer;
  readonly notice: (Notice & { readonly untilMs: number }) | undefined;
  /** Why the last effect of the screen has failed. */
  readonly problem: string | undefined;
}

export type DashboardEvent =
  | { readonly kind: "pressed"; readonly press: KeyPress }
  | { readonly kind: "pasted"; readonly text: string }
  | { readonly kind: "resized"; readonly columns: number; readonly rows: number }
  | { readonly kind: "ticked" }
  | { readonly kind: "clusterChanged"; readonly update: (view: ClusterView, nowMs: number) => ClusterView }
  | {
      readonly kind: "screenChanged";
      readonly screen: string;
      readonly update: (state: unknown, context: ScreenContext) => Step<unknown>;
    }
  | { readonly kind: "effectFailed"; readonly problem: string }
  | { readonly kind: "dialogChanged"; readonly update: (open: OpenDialog) => OpenDialog | undefined }
  /** A dialog's action has ended and may have changed the cluster, so the screen reloads. */
  | { readonly kind: "acted" }
  | { readonly kind: "noticed"; readonly notice: Notice };

/** A side effect that the model asks the running dashboard to carry out. */
export type DashboardRequest =
  | { readonly kind: "run"; readonly screen: string; readonly effect: Effect<unknown> }
  /** Ends all effects of the screen. */
  | { readonly kind: "leave"; readonly screen: string }
  | { readonly kind: "review" | "act"; readonly open: OpenDialog }
  | { readonly kind: "closeDialog" }
  | { readonly kind: "redraw" }
  | { readonly kind: "quit" };

export interface Transition {
  readonly model: DashboardModel;
  readonly requests: readonly DashboardRequest[];
}

export type Screens = readonly Screen<unknown>[];

/** The rows that the header and the footer take. */
const FRAME_ROWS = 2;
const ALL_TABS_ROWS_MIN = 16;

export function initialModel(
  screens: Screens,
  given: Pick<DashboardModel, "columns" | "rows" | "nowMs" | "appearance">,
): DashboardModel {
  return {
    ...given,
    mayWrite: false,
    cluster: CLUSTER_UNKNOWN,
    screen: screens[0]?.name ?? "",
    tabs: tabsOf(screens).map(({ title }, at) => `${TAB_KEYS[at]} ${title}`),
    trail: [],
    previous: undefined,
    states: Object.fromEntries(screens.map(({ name, initial }) => [name, initial])),
    layer: { kind: "none" },
    notice: undefined,
    problem: undefined,
  };
}

/**
 * Wraps the tab labels into as many rows as they need. A terminal with few rows gets only the row of the selected tab.
 */
export function tabRowsOf({ tabs, columns, rows }: DashboardModel, selected = ""): readonly string[] {
  const all = wrapWords(tabs, columns - 1);
  return rows >= ALL_TABS_ROWS_MIN ? all : [all.find((row) => row.includes(selected)) ?? ""];
}

export function contextOf(model: DashboardModel): ScreenContext {
  const { columns, nowMs, appearance, cluster, problem } = model;
  const rows = Math.max(1, model.rows - FRAME_ROWS - tabRowsOf(model).length - (showsPrefixes(model) ? 1 : 0));
  return { columns, rows, nowMs, appearance, cluster, problem };
}

/** Whether to show the ticket's key prefixes below the tabs. They explain why the screens list only some keys. */
export function showsPrefixes({ cluster }: DashboardModel): boolean {
  return cluster.connection.kind === "connected" && hasPrefixes(cluster.ticket);
}

export function updateDashboard(model: DashboardModel, event: DashboardEvent, screens: Screens): Transition {
  switch (event.kind) {
    case "pressed":
      return press(model, event.press, screens);
    case "pasted":
      return paste(model, event.text, screens);
    case "resized":
      return only({ ...model, columns: event.columns, rows: event.rows });
    case "ticked":
      return tick(model, screens);
    case "clusterChanged": {
      const cluster = event.update(model.cluster, model.nowMs);
      const isNowConnected = cluster.connection.kind === "connected" && model.cluster.connection.kind !== "connected";
      // Once connected, the screen is reopened so that it loads what it could not read without a connection.
      return isNowConnected ? reopen({ ...model, cluster }, screens, undefined) : only({ ...model, cluster });
    }
    case "screenChanged": {
      const step = event.update(model.states[event.screen], contextOf(model));
      return takeStep({ ...model, problem: undefined }, event.screen, step, screens);
    }
    case "effectFailed":
      return only(withNotice({ ...model, problem: event.problem }, { text: event.problem, tone: "bad" }));
    case "dialogChanged": {
      if (model.layer.kind !== "dialog") return only(model);
      const open = event.update(model.layer.open);
      return only({ ...model, layer: open === undefined ? { kind: "none" } : { kind: "dialog", open } });
    }
    case "acted":
      return reopen(model, screens, undefined);
    case "noticed":
      return only(withNotice(model, event.notice));
  }
}

const DIGIT_KEYS = ["1", "2", "3", "4", "5", "6", "7", "8", "9"];
/**
 * The keys that open the tabs, in the order of the tabs. No screen binds these letters, no SQL query starts with one of
 * them, and without Shift they only move the selection.
 */
export const TAB_KEYS: readonly KeyPress[] = [...DIGIT_KEYS, "H", "J", "K"];

/** The screens that have a tab and a command. */
export function tabsOf(screens: Screens): Screens {
  return screens.filter(({ partOf }) => partOf === undefined);
}

export function screenNamed(screens: Screens, name: string): Screen<unknown> | undefined {
  return screens.find((screen) => screen.name === name || screen.aliases?.includes(name) === true);
}

function only(model: DashboardModel): Transition {
  return { model, requests: [] };
}

function withNotice(model: DashboardModel, notice: Notice): DashboardModel {
  return { ...model, notice: { ...notice, untilMs: model.nowMs + limits.noticeMs } };
}

function tick(model: DashboardModel, screens: Screens): Transition {
  const { notice, nowMs } = model;
  const isOver = notice !== undefined && nowMs >= notice.untilMs;
  const cluster = withSample(model.cluster, nowMs);
  const next: DashboardModel = { ...model, cluster, notice: isOver ? undefined : notice };
  const step = screenNamed(screens, model.screen)?.ticked?.(model.states[model.screen], contextOf(next));
  return step === undefined ? only(next) : takeStep(next, model.screen, step, screens);
}

function press(model: DashboardModel, key: KeyPress, screens: Screens): Transition {
  if (key === "ctrl-c") return { model, requests: [{ kind: "quit" }] };
  if (key === "ctrl-l") return { model, requests: [{ kind: "redraw" }] };
  switch (model.layer.kind) {
    case "dialog":
      return settleDialog(model, pressInDialog(model.layer.open, key, dialogSizeOf(model)));
    case "help":
      return only({ ...model, layer: pressInHelp(model, model.layer.top, key, screens) });
    case "command":
      return pressInCommand(model, model.layer.field, key, screens);
    case "none":
      return pressInScreen({ ...model, notice: undefined, problem: undefined }, key, screens);
  }
}

const DIALOG_MARGIN = 2;

export function dialogSizeOf(model: DashboardModel): DialogSize {
  const { columns, rows, appearance } = contextOf(model);
  return { columns: columns - 2 * DIALOG_MARGIN, rows: rows - 1, appearance };
}

function pressInHelp(model: DashboardModel, top: number, key: KeyPress, screens: Screens): Layer {
  const { columns, rows } = contextOf(model);
  const screen = screenNamed(screens, model.screen);
  const count = screen === undefined ? 1 : helpLines(screen, columns).length - rows + 1;
  const moved = moveInList({ selected: top, top }, key, { count, rows });
  return moved === undefined ? { kind: "none" } : { kind: "help", top: moved.selected };
}

function pressInScreen(model: DashboardModel, key: KeyPress, screens: Screens): Transition {
  const screen = screenNamed(screens, model.screen);
  // While the ticket is refused the screen is hidden, so it gets no keys.
  if (screen === undefined || model.cluster.connection.kind === "refused") {
    return pressGlobal(model, key, screens) ?? only(model);
  }
  const state = model.states[screen.name];
  const context = contextOf(model);
  if (key === "esc") {
    const closing = screen.back?.(state, context);
    return closing === undefined ? goBack(model, screens) : takeStep(model, screen.name, closing, screens);
  }
  const isTyping = screen.isTyping?.(state, key) === true;
  if (!isTyping || typedCharacter(key) === undefined) {
    const binding = screen.bindings.find(({ keys }) => keys.includes(key));
    // While the user types in a text field, Delete and Ctrl-D edit the text and do not delete the selected row.
    if (binding !== undefined && !(isTyping && binding.isWrite === true)) {
      return runBinding(model, { screen, binding, key }, screens);
    }
  }
  if (!isTyping) {
    const transition = pressGlobal(model, key, screens);
    if (transition !== undefined) return transition;
  }
  const step = screen.typed?.(state, key, context);
  return step === undefined ? only(model) : takeStep(model, screen.name, step, screens);
}

/** Returns to the previous screen, however this one was reached, or else to the first screen (US3). */
function goBack(model: DashboardModel, screens: Screens): Transition {
  const screen = model.trail.at(-1) ?? screens[0]?.name ?? model.screen;
  const isAtStart = model.trail.length === 0 && screen === model.screen;
  return isAtStart ? only(model) : open(model, { screen }, screens, model.trail.slice(0, -1));
}

interface BoundPress {
  readonly screen: Screen<unknown>;
  readonly binding: KeyBinding<unknown>;
  readonly key: KeyPress;
}

/** Runs the binding of a key, but refuses one that writes until the user has allowed writes (US2). */
function runBinding(model: DashboardModel, { screen, binding, key }: BoundPress, screens: Screens): Transition {
  if (binding.isWrite === true) {
    const locked = model.mayWrite ? undefined : "read-only: press w to allow writes";
    const text = missingAccessText(model.cluster.ticket, screen.writeAccess ?? "write") ?? locked;
    if (text !== undefined) return only(withNotice(model, { text, tone: "warning" }));
  }
  return takeStep(model, screen.name, binding.run(model.states[screen.name], contextOf(model), key), screens);
}

function pressGlobal(model: DashboardModel, key: KeyPress, screens: Screens): Transition | undefined {
  const tab = tabsOf(screens)[TAB_KEYS.indexOf(key)];
  if (tab !== undefined) return open(model, { screen: tab.name }, screens);
  switch (key) {
    case "0": {
      const others = tabsOf(screens).slice(DIGIT_KEYS.length);
      const next = others[(others.findIndex(({ name }) => name === model.screen) + 1) % others.length];
      return next && open(model, { screen: next.name }, screens);
    }
    case ":":
      return only({ ...model, layer: { kind: "command", field: EMPTY_FIELD } });
    case "?":
      return only({ ...model, layer: { kind: "help", top: 0 } });
    case "w": {
      const mayWrite = !model.mayWrite;
      const missing = mayWrite ? missingAccessText(model.cluster.ticket, "write") : undefined;
      if (missing !== undefined) return only(withNotice(model, { text: missing, tone: "warning" }));
      const text = mayWrite ? "writes are allowed; press w to forbid them again" : "read-only again";
      return only(withNotice({ ...model, mayWrite }, { text, tone: mayWrite ? "warning" : "good" }));
    }
    case "q":
      return { model, requests: [{ kind: "quit" }] };
    case "-":
      return model.previous === undefined ? only(model) : open(model, { screen: model.previous }, screens);
    default:
      return undefined;
  }
}

function pressInCommand(model: DashboardModel, field: TextField, key: KeyPress, screens: Screens): Transition {
  const closed: DashboardModel = { ...model, layer: { kind: "none" } };
  if (key === "esc" || (key === "backspace" && field.text === "")) return only(closed);
  if (key === "tab") {
    const name = tabsOf(screens).find((screen) => screen.name.startsWith(field.text))?.name ?? field.text;
    return only({ ...model, layer: { kind: "command", field: { text: name, cursor: name.length } } });
  }
  if (key !== "enter") {
    return only({ ...model, layer: { kind: "command", field: editField(field, key) ?? field } });
  }
  const [, name = "", target = ""] = /^\s*(\S*)\s*(.*)$/s.exec(field.text) ?? [];
  if (name === "") return only(closed);
  if (name === "q" || name === "quit") return { model: closed, requests: [{ kind: "quit" }] };
  if (name === "help") return only({ ...model, layer: { kind: "help", top: 0 } });
  const screen = screenNamed(screens, name) ?? tabsOf(screens).find((tab) => tab.name.startsWith(name));
  if (screen !== undefined) {
    return open(closed, target === "" ? { screen: screen.name } : { screen: screen.name, target }, screens);
  }
  const names = tabsOf(screens)
    .map((candidate) => candidate.name)
    .join(", ");
  return only(withNotice(closed, { text: `no screen is called ${name}; there are ${names}`, tone: "bad" }));
}

function paste(model: DashboardModel, text: string, screens: Screens): Transition {
  const { layer } = model;
  switch (layer.kind) {
    case "dialog":
      return only({ ...model, layer: { kind: "dialog", open: pasteInDialog(layer.open, text) } });
    case "command":
      return only({ ...model, layer: { kind: "command", field: pasteText(layer.field, text) } });
    case "help":
      return only(model);
    case "none": {
      const screen = screenNamed(screens, model.screen);
      const state = model.states[model.screen];
      // Text that is pasted outside a text field is ignored, because each of its characters would act as a key press.
      if (screen?.isTyping?.(state, text.slice(0, 1)) !== true) return only(model);
      if (model.cluster.connection.kind === "refused") return only(model);
      const step = screen.pasted?.(state, text, contextOf(model));
      return step === undefined ? only(model) : takeStep(model, screen.name, step, screens);
    }
  }
}

function trailTo({ trail, screen }: DashboardModel, to: Destination): readonly string[] {
  return to.screen === screen ? trail : [...trail, screen].slice(-limits.trailScreens);
}

/** Opens another screen, and cancels the effects of the screen that is left. */
function open(model: DashboardModel, to: Destination, screens: Screens, trail = trailTo(model, to)): Transition {
  const { screen: before } = model;
  const opened: DashboardModel = {
    ...model,
    screen: to.screen,
    trail,
    problem: undefined,
    previous: before === to.screen ? model.previous : before,
  };
  const { model: next, requests } = reopen(opened, screens, to.target);
  return { model: next, requests: [{ kind: "leave", screen: before }, ...requests] };
}

function reopen(model: DashboardModel, screens: Screens, target: string | undefined): Transition {
  const step = screenNamed(screens, model.screen)?.opened?.(model.states[model.screen], contextOf(model), target);
  return step === undefined ? only(model) : takeStep(model, model.screen, step, screens);
}

function takeStep(model: DashboardModel, screen: string, step: Step<unknown>, screens: Screens): Transition {
  const states = { ...model.states, [screen]: step.state };
  const noticed = step.notice === undefined ? model : withNotice(model, step.notice);
  const stepped: DashboardModel = { ...noticed, states };
  const requests = (step.effects ?? []).map((effect) => ({ kind: "run", screen, effect }) as const);
  if (step.dialog !== undefined) {
    const { model: next, requests: more } = settleDialog(stepped, openDialog(step.dialog));
    return { model: next, requests: [...requests, ...more] };
  }
  if (step.open === undefined || model.screen !== screen) return { model: stepped, requests };
  const { model: next, requests: more } = open(stepped, step.open, screens);
  return { model: next, requests: [...requests, ...more] };
}

function settleDialog(model: DashboardModel, outcome: DialogOutcome): Transition {
  if (outcome.kind === "closed") {
    return { model: { ...model, layer: { kind: "none" } }, requests: [{ kind: "closeDialog" }] };
  }
  const next: DashboardModel = { ...model, layer: { kind: "dialog", open: outcome.open } };
  return outcome.kind === "open" ? only(next) : { model: next, requests: [{ kind: outcome.kind, open: outcome.open }] };
}

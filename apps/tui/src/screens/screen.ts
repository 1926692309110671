/**
 * A screen: its state, its keys, and its lines as functions of both. Everything that needs the cluster or a file is an
 * effect, which the dashboard runs and whose result comes back as an update of the state.
 */
import type { TicketAccess } from "@aspenjs/protocol";
import type { Resources } from "../cluster/resources.ts";
import type { Dialog } from "../state/dialog.ts";
import type { KeyPress } from "../state/key-press.ts";
import type { ClusterView } from "../state/cluster-view.ts";
import type { Appearance, Line, Tone } from "../view/line.ts";

/** What a screen may read besides its own state. */
export interface ScreenContext {
  /** The current time of the monotonic clock. */
  readonly nowMs: number;
  /** The width and height that are available for the screen's own lines, in characters. */
  readonly columns: number;
  readonly rows: number;
  readonly appearance: Appearance;
  readonly cluster: ClusterView;
  /** Why the last effect of the screen has failed, until the screen gets data or a key is pressed. */
  readonly problem: string | undefined;
}

export interface Notice {
  readonly text: string;
  readonly tone: Tone;
}

/** Another screen, and what to select there. */
export interface Destination {
  readonly screen: string;
  readonly target?: string;
}

/** What a screen returns for an event: its next state, and any effects, notice, screen or dialog that should follow. */
export interface Step<State> {
  readonly state: State;
  readonly effects?: readonly Effect<State>[];
  readonly notice?: Notice;
  readonly open?: Destination;
  readonly dialog?: Dialog | undefined;
}

/**
 * What a running effect may use. Its signal is aborted when the screen starts another effect in the same slot, or when
 * the user leaves the screen.
 */
export interface EffectContext<State> extends Resources {
  /** Updates the state of the screen. Does nothing once the signal is aborted. */
  apply(this: void, update: (state: State, context: ScreenContext) => Step<State>): void;
}

export interface Effect<State> {
  /** Names the kind of work. Starting an effect cancels the screen's running effect that has the same slot. */
  readonly slot: string;
  /** Whether the effect is dropped if its slot is busy, instead of cancelling the running effect. */
  readonly isPeriodic?: boolean;
  /** Does the work. If it rejects with an `AspenError`, the message is shown as a notice. */
  run(context: EffectContext<State>): Promise<void>;
}

export interface KeyBinding<State> {
  readonly keys: readonly KeyPress[];
  /** Says what the key does, for the help page. */
  readonly does: string;
  /** Whether the key changes the cluster, and so works only after the user has allowed writes. */
  readonly isWrite?: boolean;
  /** A word or two for the key in the bottom line. Without it, only the help page lists the key. */
  readonly hint?: string | undefined;
  run(state: State, context: ScreenContext, press: KeyPress): Step<State>;
}

export interface Screen<State> {
  /** The name by which the command bar opens the screen, as in `:keys`. */
  readonly name: string;
  /** Other names that the command bar accepts for the screen. */
  readonly aliases?: readonly string[];
  readonly title: string;
  /**
   * For a detail screen, which has no tab of its own: the name of the screen that opens it, whose tab stays selected.
   */
  readonly partOf?: string;
  /** The access that a ticket needs for the bindings that write. The default is `write`. */
  readonly writeAccess?: TicketAccess;
  readonly initial: State;
  readonly bindings: readonly KeyBinding<State>[];
  /** Called when the screen is opened, also after an action has changed the cluster. */
  opened?(state: State, context: ScreenContext, target: string | undefined): Step<State>;
  /** Called about once a second while the screen is shown. */
  ticked?(state: State, context: ScreenContext): Step<State>;
  /**
   * Handles Esc by closing what is open on the screen. Returns `undefined` if nothing is open, and Esc then leads to
   * the previous screen.
   */
  back?(state: State, context: ScreenContext): Step<State> | undefined;
  /** Whether a typed character goes to a text field, and not to the bindings. */
  isTyping?(state: State, press: KeyPress): boolean;
  /** Called for keys that no binding takes. */
  typed?(state: State, press: KeyPress, context: ScreenContext): Step<State>;
  pasted?(state: State, text: string, context: ScreenContext): Step<State>;
  /** Draws the screen, in at most `context.rows` lines. */
  lines(state: State, context: ScreenContext): readonly Line[];
}

/** The keys that delete what is selected, on every screen. */
export const DELETE_KEYS: readonly KeyPress[] = ["d", "ctrl-d", "x", "delete"];

/** The room for the rows of a list, below its heading. */
export function listRowsOf({ rows }: ScreenContext): number {
  return Math.max(1, rows - 1);
}

/** An effect that makes one call and updates the state with the result. */
export function callEffect<State, Result>(
  slot: string,
  call: (resources: Resources) => Promise<Result>,
  update: (state: State, result: Result, context: ScreenContext) => Step<State>,
): Effect<State> {
  return {
    slot,
    run: async (context) => {
      const result = await call(context);
      context.apply((state, screen) => update(state, result, screen));
    },
  };
}

/**
 * Marks an effect that a tick starts. If it cancelled the previous one, a read that takes longer than a tick would never
 * deliver its data or its error.
 */
export function periodic<State>(effect: Effect<State>): Effect<State> {
  return { ...effect, isPeriodic: true };
}

/** A key that opens a dialog, if writes are allowed and there is something to act on. */
export function action<State>(
  keys: readonly KeyPress[],
  does: string,
  hint: string | undefined,
  dialogOf: (state: State, context: ScreenContext) => Dialog | undefined,
): KeyBinding<State> {
  return { keys, does, hint, isWrite: true, run: (state, context) => ({ state, dialog: dialogOf(state, context) }) };
}

/**
 * Returns a variant of `action` whose dialogs act on the selected row, and which does nothing if no row is selected.
 */
export function rowActions<State, Row>(selectedOf: (state: State, context: ScreenContext) => Row | undefined) {
  return (keys: readonly KeyPress[], does: string, hint: string, dialogOf: (row: Row, view: ClusterView) => Dialog) =>
    action<State>(keys, does, hint, (state, context) => {
      const row = selectedOf(state, context);
      return row === undefined ? undefined : dialogOf(row, context.cluster);
    });
}

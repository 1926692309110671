/**
 * Dialogs for actions: fields to fill in, then a page that says what will happen, then the action and its result.
 *
 * UD1  Nothing changes before the user has seen what will happen and has agreed to it.
 * UD2  An action that may cost the quorum, or deletes more than can be undone, needs its object to be typed.
 */
import { UsageError } from "@aspenjs/operator/internal";
import type { Resources } from "../cluster/resources.ts";
import { spanOf, toned, wrapText, type Appearance, type Line } from "../view/line.ts";
import type { KeyPress } from "./key-press.ts";
import { editField, EMPTY_FIELD, fieldLine, fieldWith, pasteText, type TextField } from "./text-field.ts";

export type FieldValues = Readonly<Record<string, string>>;

export interface DialogField {
  readonly name: string;
  readonly label: string;
  readonly initial?: string;
  /** Explains what may be entered. It is shown below the field while the field has the focus. */
  readonly hint?: string;
}

/** The description of what an action will do, which the user has to confirm. */
export interface Review {
  readonly lines: readonly string[];
  /**
   * The text that the user must type to confirm a dangerous action, such as a node's ID (UD2). Without it, `y`
   * confirms.
   */
  readonly proof?: string;
}

/** What an action may use. Its signal is aborted when the user stops waiting for the action. */
export interface ActionContext extends Resources {
  /** Shows a line of progress in the dialog. */
  readonly report: (progress: string) => void;
}

/** A result that stays on the screen for the user to read or copy, such as a new ticket. */
export interface ResultPage {
  readonly title: string;
  readonly notes: readonly string[];
  readonly text: string;
  /** The text as a QR code, shown if the terminal has room for it. */
  readonly code: readonly Line[];
}

export type ActionResult =
  | { readonly kind: "done"; readonly text: string }
  | { readonly kind: "page"; readonly page: ResultPage };

export interface Dialog {
  readonly title: string;
  readonly fields?: readonly DialogField[];
  /**
   * Checks the fields, and describes what the action will do.
   * @throws UsageError to let the user correct the fields, or AspenError to close the dialog with its message
   */
  review(values: FieldValues, resources: Resources): Promise<Review> | Review;
  /**
   * Carries out the action after the user has confirmed it.
   * @throws AspenError whose message is shown as a notice
   */
  act(values: FieldValues, context: ActionContext): Promise<ActionResult>;
}

export type DialogStage =
  | { readonly kind: "fields"; readonly problem: string | undefined }
  | { readonly kind: "reviewing" }
  | { readonly kind: "review"; readonly review: Review; readonly typed: TextField; readonly problem?: string }
  | { readonly kind: "acting"; readonly progress: string }
  | { readonly kind: "page"; readonly page: ResultPage; readonly top: number };

export interface DialogSize {
  readonly columns: number;
  readonly rows: number;
  readonly appearance: Appearance;
}

export interface OpenDialog {
  readonly dialog: Dialog;
  readonly texts: readonly TextField[];
  readonly active: number;
  readonly stage: DialogStage;
}

/** What the dashboard does next for the dialog. */
export type DialogOutcome =
  | { readonly kind: "open"; readonly open: OpenDialog }
  | { readonly kind: "review"; readonly open: OpenDialog }
  | { readonly kind: "act"; readonly open: OpenDialog }
  | { readonly kind: "closed" };

export function openDialog(dialog: Dialog): DialogOutcome {
  const fields = dialog.fields ?? [];
  const texts = fields.map(({ initial = "" }) => fieldWith(initial));
  const open: OpenDialog = { dialog, texts, active: 0, stage: { kind: "fields", problem: undefined } };
  return fields.length === 0 ? startReview(open) : { kind: "open", open };
}

export function valuesOf({ dialog, texts }: OpenDialog): FieldValues {
  return Object.fromEntries((dialog.fields ?? []).map(({ name }, at) => [name, texts[at]?.text ?? ""]));
}

export function pressInDialog(open: OpenDialog, press: KeyPress, size: DialogSize): DialogOutcome {
  const { stage } = open;
  if (press === "esc") return { kind: "closed" };
  switch (stage.kind) {
    case "fields":
      return pressInFields(open, press);
    case "review":
      return pressInReview(open, stage, press);
    case "page":
      return pressInPage(open, stage, press, size);
    case "reviewing":
    case "acting":
      return { kind: "open", open };
  }
}

export function pasteInDialog(open: OpenDialog, text: string): OpenDialog {
  const { stage, active } = open;
  if (stage.kind === "review") return { ...open, stage: { ...stage, typed: pasteText(stage.typed, text) } };
  if (stage.kind !== "fields") return open;
  return { ...open, texts: open.texts.map((field, at) => (at === active ? pasteText(field, text) : field)) };
}

function startReview(open: OpenDialog): DialogOutcome {
  return { kind: "review", open: { ...open, stage: { kind: "reviewing" } } };
}

function pressInFields(open: OpenDialog, press: KeyPress): DialogOutcome {
  const { texts, active } = open;
  const last = texts.length - 1;
  if (press === "enter" && active === last) return startReview(open);
  if (press === "enter" || press === "tab" || press === "down") {
    return { kind: "open", open: { ...open, active: Math.min(last, active + 1) } };
  }
  if (press === "shift-tab" || press === "up") {
    return { kind: "open", open: { ...open, active: Math.max(0, active - 1) } };
  }
  const edited = editField(texts[active] ?? EMPTY_FIELD, press);
  if (edited === undefined) return { kind: "open", open };
  return { kind: "open", open: { ...open, texts: texts.map((field, at) => (at === active ? edited : field)) } };
}

function pressInReview(
  open: OpenDialog,
  stage: Extract<DialogStage, { readonly kind: "review" }>,
  press: KeyPress,
): DialogOutcome {
  const { review, typed } = stage;
  const act: DialogOutcome = { kind: "act", open: { ...open, stage: { kind: "acting", progress: "" } } };
  if (review.proof === undefined) {
    if (press === "y" || press === "Y") return act;
    return press === "n" || press === "N" ? { kind: "closed" } : { kind: "open", open };
  }
  if (press === "enter") {
    if (typed.text.trim() === review.proof) return act;
    return { kind: "open", open: { ...open, stage: { ...stage, problem: `that is not ${review.proof}` } } };
  }
  const edited = editField(typed, press);
  if (edited === undefined) return { kind: "open", open };
  return { kind: "open", open: { ...open, stage: { kind: "review", review, typed: edited } } };
}

function pressInPage(
  open: OpenDialog,
  stage: Extract<DialogStage, { readonly kind: "page" }>,
  press: KeyPress,
  size: DialogSize,
): DialogOutcome {
  const pageRows = Math.max(1, size.rows - PAGE_FRAME_ROWS);
  const moves: Readonly<Record<KeyPress, number>> = {
    up: -1,
    down: 1,
    k: -1,
    j: 1,
    pageup: -pageRows,
    pagedown: pageRows,
  };
  const move = moves[press];
  if (move === undefined) return press === "enter" || press === "q" ? { kind: "closed" } : { kind: "open", open };
  const top = Math.max(0, Math.min(pageLines(stage.page, size).length - pageRows, stage.top + move));
  return { kind: "open", open: { ...open, stage: { ...stage, top } } };
}

/** Moves the dialog to the stage in which the user reads what will happen, and confirms it. */
export function withReview(open: OpenDialog, review: Review): OpenDialog {
  return { ...open, stage: { kind: "review", review, typed: EMPTY_FIELD } };
}

/**
 * Returns the dialog to its fields with the error's message, or `undefined` if the user cannot correct the error there.
 */
export function withProblem(open: OpenDialog, error: Error): OpenDialog | undefined {
  if (!(error instanceof UsageError) || open.texts.length === 0) return undefined;
  return { ...open, stage: { kind: "fields", problem: error.message } };
}

/** The rows of a result page that do not scroll: the title, a blank line and the line of keys. */
const PAGE_FRAME_ROWS = 3;

export function dialogLines(open: OpenDialog, size: DialogSize): readonly Line[] {
  const { stage, dialog } = open;
  const { columns: width, rows, appearance } = size;
  const wrapped = (texts: readonly string[]): readonly Line[] =>
    texts.flatMap((text) => wrapText(text, width).map((line) => [line]));
  const title: Line = [toned("strong", stage.kind === "page" ? stage.page.title : dialog.title)];
  switch (stage.kind) {
    case "fields":
      return [
        title,
        [],
        ...fieldLines(open, width),
        [],
        ...problemLines(stage.problem, width),
        keyLine("Enter next  Esc cancel"),
      ];
    case "reviewing":
      return [title, [], [appearance.isAscii ? "checking..." : "checking…"]];
    case "review": {
      const { proof, lines } = stage.review;
      const question: readonly Line[] =
        proof === undefined
          ? [[toned("accent", "y"), " do it   ", toned("accent", "n"), " or Esc cancel"]]
          : [[`Type ${proof} and press Enter to do it, or Esc: `, ...fieldLine(stage.typed, 20)]];
      return [title, [], ...wrapped(lines), [], ...problemLines(stage.problem, width), ...question];
    }
    case "acting":
      return [
        title,
        [],
        ...wrapped([stage.progress === "" ? "working" : stage.progress]),
        [],
        keyLine("Esc stops waiting"),
      ];
    case "page":
      return [
        title,
        [],
        ...pageLines(stage.page, size).slice(stage.top, stage.top + rows - PAGE_FRAME_ROWS),
        keyLine("Up and Down scroll  Esc closes"),
      ];
  }
}

function pageLines({ notes, text, code }: ResultPage, { columns, rows, appearance }: DialogSize): readonly Line[] {
  const shown = notes.flatMap((note) => wrapText(note, columns).map((line): Line => [line]));
  const document = Array.from({ length: Math.ceil(text.length / columns) }, (_, at): Line => {
    return [text.slice(at * columns, (at + 1) * columns)];
  });
  if (code.length === 0 || appearance.isAscii) return [...shown, [], ...document];
  const codeColumns = spanOf(code[0]?.[0] ?? "").text.length;
  // The QR code is shown only if it fits completely, because a partial code cannot be scanned.
  if (codeColumns <= columns && code.length <= rows - PAGE_FRAME_ROWS) return [...code, ...shown, ...document];
  const needed = `A terminal of ${codeColumns + 4}x${code.length + 7} also shows a QR code.`;
  return [...shown, [], ...document, [], [toned("faint", needed)]];
}

function fieldLines({ dialog, texts, active }: OpenDialog, width: number): readonly Line[] {
  const fields = dialog.fields ?? [];
  const labelWidth = Math.max(...fields.map(({ label }) => label.length)) + 2;
  return fields.flatMap(({ label, hint }, at): readonly Line[] => {
    const field = texts[at] ?? EMPTY_FIELD;
    const isActive = at === active;
    const shown = isActive ? fieldLine(field, width - labelWidth) : [field.text];
    const line: Line = [toned(isActive ? "accent" : "faint", label.padEnd(labelWidth)), ...shown];
    const hints = hint === undefined || !isActive ? [] : wrapText(hint, width - labelWidth);
    return [line, ...hints.map((text) => [" ".repeat(labelWidth), toned("faint", text)])];
  });
}

function problemLines(problem: string | undefined, width: number): readonly Line[] {
  return problem === undefined ? [] : [...wrapText(problem, width).map((line) => [toned("bad", line)]), []];
}

function keyLine(text: string): Line {
  return [toned("faint", text)];
}

/** A key in the form that bindings and help use: `up`, `enter`, `ctrl-l`, or the character itself. */
export type KeyPress = string;

/** The character that a key types, if it types one. */
export function typedCharacter(press: KeyPress): string | undefined {
  return Array.from(press).length === 1 ? press : undefined;
}

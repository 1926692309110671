/** Maps the text that opens a quotation or a comment in SQL to the text that closes it. */
const ENDS: Readonly<Record<string, string>> = { "'": "'", '"': '"', "`": "`", "[": "]", "--": "\n", "/*": "*/" };

/** Splits text into statements at semicolons outside of quotations and comments. The text may arrive in pieces. */
export class StatementSplitter {
  #text = "";
  #position = 0;
  /** The text that closes the current quotation or comment, or `undefined` outside of one. */
  #end: string | undefined;
  #isBlank = true;

  /** Whether a statement has started and not ended. */
  get isPending(): boolean {
    return !this.#isBlank || this.#end !== undefined;
  }

  /** Returns the statements that end in this text, without their semicolons. */
  add(text: string): string[] {
    this.#text += text;
    const statements: string[] = [];
    while (this.#position < this.#text.length) {
      const statement = this.#step();
      if (statement !== undefined) statements.push(statement);
    }
    return statements;
  }

  /** Returns the last statement of the input, whose semicolon is optional. */
  finish(): string | undefined {
    const rest = this.#text.trim();
    const isBlank = this.#isBlank;
    this.clear();
    return isBlank ? undefined : rest;
  }

  clear(): void {
    this.#text = "";
    this.#position = 0;
    this.#end = undefined;
    this.#isBlank = true;
  }

  #step(): string | undefined {
    if (this.#end !== undefined) {
      const found = this.#text.indexOf(this.#end, this.#position);
      this.#position = found < 0 ? this.#text.length : found + this.#end.length;
      if (found >= 0) this.#end = undefined;
      return undefined;
    }
    const pair = this.#text.slice(this.#position, this.#position + 2);
    const opening = pair in ENDS ? pair : pair.slice(0, 1);
    this.#end = ENDS[opening];
    this.#position += this.#end === undefined ? 1 : opening.length;
    if (opening === ";") return this.#cut();
    const isComment = opening.length === 2;
    if (!isComment && opening.trim() !== "") this.#isBlank = false;
    return undefined;
  }

  #cut(): string | undefined {
    const statement = this.#text.slice(0, this.#position - 1).trim();
    const rest = this.#text.slice(this.#position);
    const isBlank = this.#isBlank || statement === "";
    this.clear();
    this.#text = rest;
    return isBlank ? undefined : statement;
  }
}

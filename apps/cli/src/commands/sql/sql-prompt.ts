import type { ReadConsistency, SqlStore } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { errorMessage } from "../../error-message.ts";
import type { Prompt } from "../../terminal/host.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { sqlReport } from "./sql-report.ts";
import { StatementSplitter } from "./statement-splitter.ts";

/** The options that apply to every query of the command. */
export interface QueryOptions {
  readonly consistency: ReadConsistency;
  /** The deadline of each query, in milliseconds. */
  readonly timeout: number;
}

const FIRST_PREFIX = "aspen> ";
const NEXT_PREFIX = "  ...> ";

const HELP = `End each statement with a semicolon; it may span several lines. Ctrl-C discards the input or stops the running query.
.tables          list the views
.schema          list their columns
.timer on|off    show the duration of each query
.help            show this help
.quit            exit, as Ctrl-D does
`;
const TABLES = "kv  leases\n";
const SCHEMA = `kv(key TEXT, value BLOB, value_text TEXT, version INTEGER, create_revision INTEGER, mod_revision INTEGER, lease_id INTEGER, large_value TEXT, deadline_ms INTEGER, remaining_ms INTEGER)
leases(lease_id INTEGER, ttl_ms INTEGER, deadline_ms INTEGER, key_count INTEGER)
`;

/** Runs statements and dot commands that the user enters. Errors are printed, and the prompt continues. */
export class SqlPrompt {
  readonly #invocation: Invocation;
  readonly #store: SqlStore;
  readonly #prompt: Prompt;
  readonly #options: QueryOptions;
  readonly #splitter = new StatementSplitter();
  #isTimed = false;

  constructor(invocation: Invocation, store: SqlStore, prompt: Prompt, options: QueryOptions) {
    this.#invocation = invocation;
    this.#store = store;
    this.#prompt = prompt;
    this.#options = options;
  }

  async run(): Promise<void> {
    for (;;) {
      const line = await this.#prompt.read(this.#splitter.isPending ? NEXT_PREFIX : FIRST_PREFIX);
      if (line.kind === "ended") return;
      if (line.kind === "interrupted") this.#splitter.clear();
      else if (!this.#splitter.isPending && line.text.trim().startsWith(".")) {
        if ((await this.#runDotCommand(line.text.trim())) === "quit") return;
      } else await this.#runStatements(this.#splitter.add(`${line.text}\n`));
    }
  }

  async #runDotCommand(command: string): Promise<"quit" | void> {
    const { errors } = this.#invocation.host.terminal;
    switch (command) {
      case ".quit":
      case ".exit":
        return "quit";
      case ".help":
        return errors.write(HELP);
      case ".tables":
        return errors.write(TABLES);
      case ".schema":
        return errors.write(SCHEMA);
      case ".timer on":
      case ".timer off":
        this.#isTimed = command === ".timer on";
        return undefined;
      default:
        return errors.write(`unknown command ${command}; enter .help for a list\n`);
    }
  }

  async #runStatements(statements: readonly string[]): Promise<void> {
    for (const sql of statements) {
      const abort = new AbortController();
      const stopListening = this.#prompt.onInterrupt(() => abort.abort());
      const { host } = this.#invocation;
      const startMs = host.nowMs();
      try {
        const { consistency, timeout } = this.#options;
        const options = { deadlineMs: timeout, signal: abort.signal };
        await this.#invocation.print(sqlReport(await this.#store.query({ sql, consistency }, options)));
        if (this.#isTimed) this.#invocation.hint(`${Math.round(host.nowMs() - startMs)} ms`);
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        await host.terminal.errors.write(abort.signal.aborted ? "interrupted\n" : errorMessage(error, undefined));
      } finally {
        stopListening();
      }
      if (abort.signal.aborted) return;
    }
  }
}

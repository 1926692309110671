import type { Page } from "playwright-core";
import { EXPORTS_GLOBAL } from "./site.ts";

type Callable = (...parameters: never[]) => unknown;
type ParametersOf<Value> = Value extends (...parameters: infer List) => unknown ? List : never;
type ResultOf<Value> = Value extends (...parameters: never[]) => infer Result ? Awaited<Result> : never;
type Outcome = { readonly value: unknown } | { readonly error: Readonly<Record<string, unknown>> };

/** A tab whose page script exports `Exports`. */
export class Tab<Exports> {
  /** Playwright's page object, for anything that this class does not offer. */
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  /**
   * Waits until the page script has run. The `load` event does not wait for `import()`, so a test that went offline
   * directly after that event could abort the download of the script.
   */
  async whenImported(): Promise<void> {
    await this.page.evaluate(async (global) => void (await Reflect.get(globalThis, global)), EXPORTS_GLOBAL);
  }

  /**
   * Calls an exported function in the page. Arguments and results are copied: JSON values, `undefined`, `bigint` and typed
   * arrays. An error arrives with its `name`, `message`, `code` and `stack`.
   */
  async call<Name extends keyof Exports & string>(
    name: Name,
    ...parameters: ParametersOf<Exports[Name]>
  ): Promise<ResultOf<Exports[Name]>> {
    const outcome = await this.page.evaluate(callInPage, [EXPORTS_GLOBAL, name, parameters] as const);
    if ("error" in outcome) throw Object.assign(new Error(), outcome.error);
    return outcome.value as ResultOf<Exports[Name]>;
  }

  /** Resolves when the page script has run again. */
  async reload(): Promise<void> {
    await this.page.reload();
    await this.whenImported();
  }

  async close(): Promise<void> {
    await this.page.close();
  }
}

/** Playwright sends this function's text to the page and runs it there, so it must use nothing else of this module. */
async function callInPage([global, name, parameters]: readonly [string, string, unknown]): Promise<Outcome> {
  try {
    const exports = await (Reflect.get(globalThis, global) as Promise<Record<string, Callable | undefined>>);
    const called = exports[name];
    if (called === undefined) throw new Error(`the page script exports no function ${name}`);
    return { value: await called(...(parameters as never[])) };
  } catch (error) {
    if (!(error instanceof Error)) return { error: { message: String(error) } };
    const code: unknown = Reflect.get(error, "code");
    return { error: { name: error.name, message: error.message, stack: error.stack, code } };
  }
}

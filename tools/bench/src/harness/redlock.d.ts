/** Declares the types of `redlock`, because the `exports` of its manifest do not lead to its own types. */
declare module "redlock" {
  export class ExecutionError extends Error {}

  class Redlock {
    constructor(clients: readonly object[], settings: { readonly retryCount: number });
    acquire(names: string[], durationMs: number): Promise<{ release(): Promise<unknown> }>;
  }
  export { Redlock as default };
}

/** An operation without a handler does not compile. This file is never run: the `types` step of `pnpm verify` checks it. */
import type { RequestKind } from "@aspenjs/protocol";
import type { ClientServiceDeps } from "../src/clients/client-service.ts";

type Served = ClientServiceDeps["handlers"];
declare const complete: Served;
declare function serve(handlers: Served): void;
declare function handles(kinds: Readonly<Record<Exclude<RequestKind, "hello">, unknown>>): void;

const { deleteBlob: _deleteBlob, ...incomplete } = complete;

handles(complete);
serve({ ...incomplete, deleteBlob: () => 1 });
// @ts-expect-error: `deleteBlob` has no handler
serve(incomplete);
// @ts-expect-error: the response to `deleteBlob` is a number
serve({ ...incomplete, deleteBlob: () => "deleted" });

/** An incomplete definition does not compile. This file is never run: the `types` step of `pnpm verify` checks it. */
import type { DocumentOperation } from "../src/documents/document-operations.ts";
import { COUNT, KEY, message } from "../src/operations/field.ts";
import type { AnswerOfKind, REQUEST_KINDS, RequestByKind, RequestKind } from "../src/operations/operation-table.ts";
import { operation, ROUTING, type KeyScope, type Operation } from "../src/operations/operation.ts";

/** The names of the fields that an object may leave out. */
type Optional<Shape> = { [Name in keyof Shape]-?: object extends Pick<Shape, Name> ? Name : never }[keyof Shape];
type Same<Left, Right> = 0 extends 1 & Left ? false : [Left, Right] extends [Right, Left] ? true : false;
declare function holds<_Claim extends true>(): void;

const complete = {
  request: message("count", { key: KEY }),
  answer: COUNT,
  tag: 0,
  access: "read",
  scope: (): KeyScope => "allKeys",
  routing: ROUTING.read,
  retry: "repeatable",
} as const;
const { scope: _scope, ...withoutScope } = complete;
const { access: _access, ...withoutAccess } = complete;

operation(complete);
// @ts-expect-error: it has no key scope
operation(withoutScope);
// @ts-expect-error: it has no access
operation(withoutAccess);
// @ts-expect-error: an empty object is no scope
operation({ ...complete, scope: () => ({}) });
// @ts-expect-error: the scope is that of another request
operation({ ...complete, scope: ({ keys }: { keys: string[] }) => ({ keys, ranges: [] }) });

type Count = Operation<{ kind: "count" }, number>;
holds<Same<Optional<Count>, never>>();
holds<Same<Optional<Count["routing"]>, never>>();
holds<Same<Optional<DocumentOperation<{ kind: "count" }, number, 0>>, never>>();

holds<Same<RequestByKind["removeNode"], { kind: "removeNode"; nodeId: number }>>();
holds<Same<AnswerOfKind<"issueTicket">, string>>();
holds<Same<(typeof REQUEST_KINDS)[number], RequestKind>>();

import type { Context } from "./context.ts";

type Members = Record<string, unknown>;

/**
 * Creates an object, such as a queue, that stays usable when the client's cluster is replaced. Its methods then go to a
 * new object in the new context, so nothing that the first one has cached or reserved is used again.
 * @param create returns an object whose methods are its own properties, or those of objects inside it
 */
export function acrossEpochs<Made extends object>(context: Context, create: (context: Context) => Made): Made {
  if (context.epoch === undefined) return create(context);
  let owner = context.current;
  const first = create(owner);
  let latest = first;
  redirect(first as Members, () => {
    if (owner.isReplaced) {
      latest = create(owner.current);
      owner = owner.current;
    }
    return latest as Members;
  });
  return first;
}

function redirect(first: Members, latest: () => Members): void {
  for (const name of Object.keys(first)) {
    const member = first[name];
    if (typeof member === "object" && member !== null) redirect(member as Members, () => latest()[name] as Members);
    if (typeof member !== "function") continue;
    first[name] = function (this: unknown, ...given: unknown[]): unknown {
      const target = latest();
      return Reflect.apply(target === first ? member : (target[name] as typeof member), this, given) as unknown;
    };
  }
}

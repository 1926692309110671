import { unknownOutput, type UnknownOutput, type View } from "../../model.ts";
import { keysOf, type MapInput, type MapOutput, type MapStep, type MapTransaction } from "./operations.ts";
import { executedSteps } from "./transaction.ts";

type MapView = View<MapInput, MapOutput>;

/** `Model.viewsOf` of the map: one view for each key. */
export function mapViewsOf(input: MapInput, output: MapOutput | UnknownOutput): readonly MapView[] {
  switch (input.kind) {
    case "setMany": {
      const values = new Map(input.entries);
      return [...values].map(([key, value]) => ({ name: key, input: { kind: "set", key, value }, output }));
    }
    case "deleteMany": {
      const keys = [...new Set(input.keys)];
      return keys.map((key) => ({
        name: key,
        input: { kind: "delete", key },
        output: countOfOneKey(output, keys.length),
      }));
    }
    case "scan":
      return keysOf(input).map((key) => ({ name: key, input: { kind: "get", key }, output: valueInScan(output, key) }));
    case "transaction": {
      if (output === unknownOutput) return keysOf(input).flatMap((key) => viewsWithoutOutput(input, key));
      return keysOf(input).map((key) => viewWithOutput(input, output, key));
    }
    default:
      return [{ name: input.key, input, output }];
  }
}

/**
 * Derives the output for one key from the count of a deletion of several keys. The count says something about a single
 * key only if none or all of the keys were present.
 */
function countOfOneKey(output: MapOutput | UnknownOutput, keyCount: number): MapOutput | UnknownOutput {
  if (output === unknownOutput || output.kind !== "count") return output;
  if (output.count === 0 || output.count === keyCount) return { kind: "count", count: output.count === 0 ? 0 : 1 };
  return { kind: "done" };
}

function valueInScan(output: MapOutput | UnknownOutput, key: string): MapOutput | UnknownOutput {
  if (output === unknownOutput || output.kind !== "entries") return output;
  return { kind: "value", value: output.entries.find(([name]) => name === key)?.[1] };
}

/**
 * Reduces a transaction with a known output to one key. If it failed, its conditions are kept only if all are on this
 * key, because otherwise the false one may have been on another key.
 */
function viewWithOutput(input: MapTransaction, output: MapOutput, name: string): MapView {
  const { succeeded, steps, values } = executedSteps(input, output);
  const isThisKey = ({ key }: { readonly key: string }): boolean => key === name;
  const gets = steps.filter(({ kind }) => kind === "get");
  const seen = { kind: "transacted", values: values.filter((_, index) => gets[index]?.key === name) } as const;
  const ran = steps.filter(isThisKey);
  if (!succeeded && input.conditions.every(isThisKey)) {
    return { name, input: { ...input, success: [], failure: ran }, output: { ...seen, succeeded } };
  }
  const conditions = succeeded ? input.conditions.filter(isThisKey) : [];
  return {
    name,
    input: { kind: "transaction", conditions, success: ran, failure: [] },
    output: { ...seen, succeeded: true },
  };
}

/**
 * Reduces a transaction without an answer to one key. If conditions on other keys decide, either branch may have run.
 * That gives two views, each of which may have taken effect. This also allows both to take effect, which is impossible,
 * but it excludes nothing that is possible.
 */
function viewsWithoutOutput({ conditions, success, failure }: MapTransaction, name: string): readonly MapView[] {
  const viewOf = (input: Omit<MapTransaction, "kind">): MapView => {
    return { name, input: { kind: "transaction", ...input }, output: unknownOutput };
  };
  const isThisKey = ({ key }: { readonly key: string }): boolean => key === name;
  const changing = (steps: readonly MapStep[]): MapStep[] => {
    return steps.filter((step) => step.kind !== "get" && isThisKey(step));
  };
  const ofThisKey = { conditions: conditions.filter(isThisKey), success: changing(success) };
  if (conditions.every(isThisKey)) return [viewOf({ ...ofThisKey, failure: changing(failure) })];
  const ifSucceeded = viewOf({ ...ofThisKey, failure: [] });
  if (changing(failure).length === 0) return [ifSucceeded];
  const ifFailed = viewOf({ conditions: [], success: changing(failure), failure: [] });
  return ofThisKey.success.length === 0 ? [ifFailed] : [ifSucceeded, ifFailed];
}

import { unknownOutput, type UnknownOutput } from "../../model.ts";
import { isSameScalar } from "../scalar.ts";
import { executionPathsOf, type ExecutionPath } from "./execution-paths.ts";
import { keysOf, type MapCondition, type MapInput, type MapOutput } from "./operations.ts";
import type { MapValues } from "./transaction.ts";

/** `Model.mayMatter` of the map: whether some execution path of the effect matters to some path of the operation. */
export function mapEffectMayMatter(effect: MapInput, input: MapInput, output: MapOutput | UnknownOutput): boolean {
  const keys = keysOf(effect);
  if (!keysOf(input).some((key) => keys.includes(key))) return false;
  const paths = executionPathsOf(input, output);
  return executionPathsOf(effect, unknownOutput).some((first) => paths.some((second) => pathMayMatter(first, second)));
}

function pathMayMatter(first: ExecutionPath, second: ExecutionPath): boolean {
  if (isImpossibleAfter(first, second)) return false;
  if (dependsOn(second, first.changes)) return true;
  // From here on, the second path does not depend on the first one's changes. If it overwrites some of them, the first
  // path matters only if others survive.
  const keys = [...first.changes.keys()];
  const overwrittenCount = keys.filter((key) => second.changes.has(key)).length;
  if (overwrittenCount > 0) return overwrittenCount < keys.length;
  // The two paths change different keys. Their order matters only if the first operation would take another path when
  // it runs after the second.
  return dependsOn(first, second.changes);
}

/** Whether the first path leaves a state in which the second one cannot be taken. */
function isImpossibleAfter({ required, changes }: ExecutionPath, second: ExecutionPath): boolean {
  const isKnown = (key: string): boolean => changes.has(key) || required.has(key);
  const isTrue = ({ key, expected }: MapCondition): boolean => {
    return isSameScalar(changes.has(key) ? changes.get(key) : required.get(key), expected);
  };
  if ([...second.required].some(([key, expected]) => isKnown(key) && !isTrue({ key, expected }))) return true;
  return second.excluded.some((group) => group.every((condition) => isKnown(condition.key) && isTrue(condition)));
}

function dependsOn({ required, excluded }: ExecutionPath, changes: MapValues): boolean {
  for (const key of changes.keys()) {
    if (required.has(key) || excluded.some((group) => group.some((condition) => condition.key === key))) return true;
  }
  return false;
}

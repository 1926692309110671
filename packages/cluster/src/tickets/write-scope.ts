import { unreachable, type KeyRange, type TransactionCommand, type WriteCommand } from "@aspenjs/api";

interface WriteReach {
  readonly keys?: readonly string[];
  readonly ranges?: readonly KeyRange[];
}

/** The keys that a write reads or changes. */
export function reachOfWrite(command: WriteCommand): WriteReach {
  switch (command.kind) {
    case "setMulti":
      return { keys: command.pairs.map((pair) => pair.key) };
    case "deleteMulti":
      return { keys: command.keys };
    case "deleteRange":
      return { ranges: [command.range] };
    case "transaction":
      return reachOfTransaction(command);
    case "leaseGrant":
    case "leaseRevoke":
      return {};
    case "set":
    case "delete":
    case "compareAndSwap":
    case "compareAndDelete":
      return { keys: [command.key] };
    default:
      return unreachable(command);
  }
}

function reachOfTransaction({ compares, success, failure }: TransactionCommand): WriteReach {
  const operations = [...success, ...failure];
  return {
    keys: [...compares, ...operations].flatMap((item) => ("key" in item ? [item.key] : [])),
    ranges: operations.flatMap((operation) => ("range" in operation ? [operation.range] : [])),
  };
}

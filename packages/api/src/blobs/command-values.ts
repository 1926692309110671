import type { Compare, TransactionOperation } from "../writes/transaction.ts";
import type { WriteCommand } from "../writes/write-command.ts";

/** A value that a command writes, or only compares with the current one. */
export type ValueUse = "stored" | "compared";

/** Every write passes here, so nothing is allocated. */
export function visitCommandValues(
  command: WriteCommand,
  visit: (value: Uint8Array, use: ValueUse, key: string) => void,
): void {
  switch (command.kind) {
    case "set":
      return visit(command.value, "stored", command.key);
    case "setMulti":
      for (const { key, value } of command.pairs) visit(value, "stored", key);
      return;
    case "compareAndSwap":
      visit(command.value, "stored", command.key);
      if (command.expected.kind === "value") visit(command.expected.value, "compared", command.key);
      return;
    case "compareAndDelete":
      if (command.expected.kind === "value") visit(command.expected.value, "compared", command.key);
      return;
    case "transaction":
      for (const compare of command.compares) {
        if (compare.target === "value") visit(compare.value, "compared", compare.key);
      }
      for (const branch of [command.success, command.failure]) {
        for (const operation of branch) if (operation.kind === "set") visit(operation.value, "stored", operation.key);
      }
      return;
    default:
  }
}

/** The command with other values. */
export function mapCommandValues(command: WriteCommand, map: (value: Uint8Array) => Uint8Array): WriteCommand {
  const mapExpected = <Compared extends Extract<WriteCommand, { kind: "compareAndSwap" | "compareAndDelete" }>>(
    compared: Compared,
  ): Compared => {
    const { expected } = compared;
    return expected.kind === "value"
      ? { ...compared, expected: { kind: "value", value: map(expected.value) } }
      : compared;
  };
  const mapCompare = (compare: Compare): Compare =>
    compare.target === "value" ? { ...compare, value: map(compare.value) } : compare;
  const mapOperation = (operation: TransactionOperation): TransactionOperation =>
    operation.kind === "set" ? { ...operation, value: map(operation.value) } : operation;
  switch (command.kind) {
    case "set":
      return { ...command, value: map(command.value) };
    case "setMulti":
      return { ...command, pairs: command.pairs.map((pair) => ({ ...pair, value: map(pair.value) })) };
    case "compareAndSwap":
      return mapExpected({ ...command, value: map(command.value) });
    case "compareAndDelete":
      return mapExpected(command);
    case "transaction":
      return {
        ...command,
        compares: command.compares.map(mapCompare),
        success: command.success.map(mapOperation),
        failure: command.failure.map(mapOperation),
      };
    default:
      return command;
  }
}

import { Option } from "commander";

/**
 * Returns the option `--compatible` of `aspen kv get`. With `-o jsonl`, release 0.1.0 printed the whole result for one
 * key, where later releases print the entry alone.
 */
export function compatibleOption(): Option {
  return new Option("--compatible <release>", "print one key with -o jsonl as that release did").choices(["0.1.0"]);
}

import { InvalidArgumentError } from "commander";

export function wholeNumber(text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 1) throw new InvalidArgumentError("a whole number from 1");
  return value;
}

export function wholeNumbers(text: string): readonly number[] {
  return text.split(",").map(wholeNumber);
}

export function someOf<Name extends string>(names: readonly Name[]): (text: string) => readonly Name[] {
  return (text) =>
    text.split(",").map((given) => {
      const name = names.find((known) => known === given);
      if (name === undefined) throw new InvalidArgumentError(`some of ${names.join(", ")}`);
      return name;
    });
}

export interface FencedBlock {
  readonly language: string;
  readonly code: string;
}

const FENCED_BLOCK = /^```(?<language>\w+)\r?\n(?<code>[\s\S]*?)^```\s*$/gm;

/** The fenced blocks of a README that name their language. */
export function fencedBlocks(readme: string): readonly FencedBlock[] {
  return [...readme.matchAll(FENCED_BLOCK)].map(({ groups }) => ({
    language: groups?.["language"] ?? "",
    code: groups?.["code"] ?? "",
  }));
}

/** The packages that a README installs: those that it gives to `aspen-pack`, and those of its first `npm install`. */
export function readmeInstallation(readme: string): string[] {
  const words = /^npm install ([^#\r\n]+)/m.exec(readme)?.[1]?.trim().split(/ +/) ?? [];
  const packed = /^npx .* aspen-pack ([^#\r\n]+)/m.exec(readme)?.[1]?.trim().split(/ +/) ?? [];
  return [
    ...packed.map((word) => `@aspenjs/${word.replace(/\/.*/, "")}`),
    ...words.filter((word) => !word.startsWith("-") && !word.startsWith("./")),
  ];
}

/** The first fenced `ts` block of a README: the example that a reader pastes first, and that therefore must run. */
export function readmeExample(readme: string): string | undefined {
  return fencedBlocks(readme).find(({ language }) => language === "ts")?.code;
}

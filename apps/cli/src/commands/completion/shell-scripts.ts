/**
 * Generates the completion scripts. They list all commands and options, so that pressing Tab does not start Node.js.
 */
import { unreachable } from "@aspenjs/runtime/internal";
import type { CommandPlace, SuggestedOption } from "./command-tree.ts";

export const SHELLS = ["bash", "zsh", "fish"] as const;
export type Shell = (typeof SHELLS)[number];

export function completionScript(shell: Shell, places: readonly CommandPlace[]): string {
  switch (shell) {
    case "bash":
      return bashScript(places);
    case "zsh":
      return zshScript(places);
    case "fish":
      return fishScript(places);
    default:
      return unreachable(shell);
  }
}

function bashScript(places: readonly CommandPlace[]): string {
  return `# bash completion for aspen. For this shell: source <(aspen completion bash)
_aspen() {
  local word=\${COMP_WORDS[COMP_CWORD]} place= position
  for ((position = 1; position < COMP_CWORD; position++)); do
    case "$place \${COMP_WORDS[position]}" in
      ${patternOf(places.flatMap(({ paths }) => paths).filter((path) => path !== ""))}) place+=" \${COMP_WORDS[position]}" ;;
    esac
  done
  case "$place \${COMP_WORDS[COMP_CWORD - 1]}" in
${valueCases(places, (choices) => `COMPREPLY=($(compgen -W ${quoted(choices.join(" "))} -- "$word")); return`, "return")}
  esac
  local commands= options=
  case "$place" in
${places.map(bashCase).join("\n")}
  esac
  [[ $word == -* ]] && commands=$options
  COMPREPLY=($(compgen -W "$commands" -- "$word"))
}
complete -o default -F _aspen aspen
`;
}

function bashCase({ paths, commands, options }: CommandPlace): string {
  const names = commands.map(({ name }) => name).join(" ");
  const flags = options.flatMap((option) => option.flags).join(" ");
  return `    ${patternOf(paths)}) commands=${quoted(names)} options=${quoted(flags)} ;;`;
}

function zshScript(places: readonly CommandPlace[]): string {
  const entries = (items: readonly { readonly name: string; readonly summary: string }[]): string =>
    items.map(({ name, summary }) => quoted(`${name.replaceAll(":", "\\:")}:${summary}`)).join(" ");
  const cases = places.map(({ paths, commands, options }) => {
    const flags = options.flatMap((option) => option.flags.map((name) => ({ name, summary: option.summary })));
    return `    ${patternOf(paths)}) commands=(${entries(commands)}) options=(${entries(flags)}) ;;`;
  });
  return `#compdef aspen
# zsh completion for aspen. Write it to a file "_aspen" in a folder of $fpath, or, after compinit: source <(aspen completion zsh)
_aspen() {
  local place= word
  for word in "\${(@)words[2,CURRENT-1]}"; do
    case "$place $word" in
      ${patternOf(places.flatMap(({ paths }) => paths).filter((path) => path !== ""))}) place+=" $word" ;;
    esac
  done
  case "$place $words[CURRENT-1]" in
${valueCases(places, (choices) => `compadd -- ${choices.join(" ")}; return`, "_files; return")}
  esac
  local -a commands options
  case "$place" in
${cases.join("\n")}
  esac
  if [[ $PREFIX == -* ]]; then
    _describe -o option options
  elif (($#commands)); then
    _describe command commands
  else
    _files
  fi
}
if [[ $funcstack[1] == _aspen ]]; then
  _aspen "$@"
else
  compdef _aspen aspen
fi
`;
}

function fishScript(places: readonly CommandPlace[]): string {
  const lines = places.flatMap(({ paths, commands, options }) => {
    const condition = `-n ${quoted(`__aspen_is_at ${paths.map(quotedInside).join(" ")}`)}`;
    return [
      ...commands.map(({ name, summary }) => `complete -c aspen ${condition} -f -a ${name} -d ${quoted(summary)}`),
      ...options.map((option) => `complete -c aspen ${condition} ${fishOption(option)}`),
    ];
  });
  return `# fish completion for aspen. Write it to ~/.config/fish/completions/aspen.fish
set -g __aspen_places ${places.flatMap(({ paths }) => paths.filter((path) => path !== "").map(quoted)).join(" ")}
function __aspen_is_at
    set -l place ""
    for word in (commandline -opc)[2..]
        contains -- "$place $word" $__aspen_places; and set place "$place $word"
    end
    contains -- "$place" $argv
end
${lines.join("\n")}
`;
}

function fishOption({ flags, summary, takesValue, choices }: SuggestedOption): string {
  const names = flags.map((flag) => (flag.startsWith("--") ? `-l ${flag.slice(2)}` : `-s ${flag.slice(1)}`));
  const value = !takesValue ? [] : choices.length === 0 ? ["-r"] : ["-x", "-a", quoted(choices.join(" "))];
  return [...names, ...value, "-d", quoted(summary)].join(" ");
}

/**
 * Generates the `case` branches that complete the value of an option: with its choices if it has any, otherwise with
 * files.
 */
function valueCases(
  places: readonly CommandPlace[],
  offer: (choices: readonly string[]) => string,
  otherwise: string,
): string {
  const cases = places.flatMap(({ paths, options }) =>
    options
      .filter(({ takesValue }) => takesValue)
      .map(({ flags, choices }) => {
        const patterns = paths.flatMap((path) => flags.map((flag) => `${path} ${flag}`));
        return `    ${patternOf(patterns)}) ${choices.length === 0 ? otherwise : offer(choices)} ;;`;
      }),
  );
  return cases.join("\n");
}

function patternOf(paths: readonly string[]): string {
  return paths.map((path) => `"${path}"`).join(" | ");
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

function quotedInside(text: string): string {
  return `"${text}"`;
}

import { Argument, type Command } from "commander";
import { AspenCommand, programOf } from "../../invocation/aspen-command.ts";
import { commandPlaces } from "./command-tree.ts";
import { completionScript, SHELLS, type Shell } from "./shell-scripts.ts";

export function completionCommand(): AspenCommand {
  return new AspenCommand("completion")
    .summary("print a script that completes commands in a shell")
    .description("Prints a script with which a shell completes the commands, options and choices of aspen.")
    .addArgument(new Argument("<shell>", "the shell").choices(SHELLS))
    .examples(
      ["aspen completion bash > ~/.local/share/bash-completion/completions/aspen", "for every new shell"],
      ["source <(aspen completion bash)", "for this one"],
      ["aspen completion zsh > ~/.zfunc/_aspen", "in a folder of $fpath"],
      "aspen completion fish > ~/.config/fish/completions/aspen.fish",
    )
    .run(async ({ host }, shell: Shell, _options: object, command: Command) => {
      await host.terminal.output.write(completionScript(shell, commandPlaces(programOf(command))));
    });
}

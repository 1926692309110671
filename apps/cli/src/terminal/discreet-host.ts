import { secretsIn, withoutSecrets, withoutToken } from "@aspenjs/runtime/internal";
import type { Host, OutputStream } from "./host.ts";

/**
 * Returns a host that hides tickets, credentials in URLs and secrets from the command line on standard error. Errors and
 * hints repeat the user's words, and standard error often ends up in a log. Bytes pass unchanged, because they are
 * content or the output of another program.
 */
export function discreetHost(host: Host, words: readonly string[]): Host {
  const secrets = secretsIn(words);
  const shown = (text: string): string => withoutSecrets(withoutSecrets(withoutToken(text), secrets));
  const { errors } = host.terminal;
  const methods: Pick<OutputStream, "write" | "show"> = {
    write: (chunk) => errors.write(typeof chunk === "string" ? shown(chunk) : chunk),
    show: (text) => errors.show(shown(text)),
  };
  const terminal = { ...host.terminal, errors: Object.assign(Object.create(errors) as OutputStream, methods) };
  return Object.create(host, { terminal: { value: terminal } }) as Host;
}

import type { Pass } from "./pass.ts";

const CHECK_INTERVAL_MS = 60_000;

function storedPass(): Pass | undefined {
  const text = localStorage.getItem("pass");
  return text === null ? undefined : (JSON.parse(text) as Pass);
}

/** The server issues a ticket only if the stored one ends soon. The lock keeps two tabs from getting one each. */
function refreshPass(): Promise<Pass> {
  return navigator.locks.request("pass", async () => {
    const stored = storedPass();
    const query = stored === undefined ? "" : `?document=${stored.documentId}&expires=${stored.expiresAtMs}`;
    const response = await fetch(`/api/ticket${query}`, { method: "POST", signal: AbortSignal.timeout(10_000) });
    if (response.status === 204 && stored !== undefined) return stored;
    if (!response.ok) throw new Error(`The server gave no ticket (status ${response.status}). Reload to try again.`);
    const pass = (await response.json()) as Pass;
    localStorage.setItem("pass", JSON.stringify(pass));
    return pass;
  });
}

/** Only the first visit waits for the server. */
export async function loadPass(): Promise<Pass> {
  return storedPass() ?? (await refreshPass());
}

/** Stores new tickets for the next start, and calls `onReplaced` when the one in use is about to end. */
export function keepPassFresh(used: Pass, onReplaced: () => void): void {
  const check = (): void =>
    void refreshPass().then(
      ({ documentId, ticket }) => {
        const isEnding = Date.now() + 2 * CHECK_INTERVAL_MS > used.expiresAtMs;
        if (documentId !== used.documentId || (isEnding && ticket !== used.ticket)) onReplaced();
      },
      (error: unknown) => console.info("The ticket was not renewed, and stays in use:", error),
    );
  setInterval(check, CHECK_INTERVAL_MS);
  addEventListener("online", check);
  check();
}

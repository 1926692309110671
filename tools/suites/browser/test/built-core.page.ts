import { AspenError, connect } from "@aspenjs/client/core";

export async function tour(ticket: string, namespace: string) {
  const aspen = await connect(() => ticket, { deadlineMs: 60_000 });
  const user = aspen.namespace(namespace).json<{ name: string }>();
  const mirror = await user.mirror("");
  await user.put("profile", { name: "Ada" });
  await mirror.sync();
  const mirrored = mirror.get("profile");
  const refusal = await aspen.put("k".repeat(1_025), "").catch((error: unknown) => error);
  await aspen.close();
  return { mirrored, hasLock: "lock" in aspen, isRefusalKnown: AspenError.isCode(refusal, "key_too_large") };
}

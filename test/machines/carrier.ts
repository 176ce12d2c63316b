/** The carrier check of a service, run alone on a guest. */
import type { Guest } from "./guest.ts";

/** Returns why the check calls the host unfit. @param enter goes before the command, to run it in a network namespace */
export async function carrierCause(
  guest: Guest,
  nic: string,
  enter = "",
): Promise<string | undefined> {
  const parameters = `OCF_RESKEY_attribute=carrier OCF_RESKEY_holder=address OCF_RESKEY_interfaces=${nic}`;
  // The kernel reports a change of the carrier up to a second late, while packets already pass.
  const state = await guest.must(`sleep 2; rm -f /run/carrier
${parameters} OCF_RESKEY_state=/run/carrier ${enter} quorate agent Fitness start > /dev/null 2>&1
cat /run/carrier`);
  return JSON.parse(state).cause;
}

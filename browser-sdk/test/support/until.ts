/** A pause that takes longer was a stall of this process, in which what is waited for could not get on either. */
const PAUSE_MAX_MS = 100;

/** Awaits a condition; fails with its name when it does not come true in time. */
export async function until(
  what: string,
  condition: () => boolean | Promise<boolean>,
  withinMs = 30_000,
): Promise<void> {
  let end = Date.now() + withinMs;
  while (!(await condition())) {
    const now = Date.now();
    if (now > end) throw new Error(`not in time: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
    end += Math.max(0, Date.now() - now - PAUSE_MAX_MS);
  }
}

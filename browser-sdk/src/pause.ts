/** Lets the page answer in between long work. Not one that is hidden: nobody waits for it, and its timers may take a minute each. */
export async function pause(): Promise<void> {
  if (!globalThis.document?.hidden) await new Promise((resolve) => setTimeout(resolve));
}

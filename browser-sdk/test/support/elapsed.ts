import { onTestFinished, vi } from 'vitest';

/** Halts `performance.now()` at 0 for the test that runs. Gives what lets some milliseconds pass; the wall clock is not concerned. */
export function haltElapsed(): (ms: number) => void {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  return (ms) => void vi.advanceTimersByTime(ms);
}

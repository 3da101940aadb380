import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { HybridClock } from './clock.ts';
import { COUNTER_MAX, compareStamps } from './stamp.ts';

describe('the clock', () => {
  it('never gives a stamp twice, nor one that is not greater, whatever the wall clock does', () => {
    const steps = fc.array(fc.tuple(fc.integer({ min: 0, max: 50 }), fc.boolean()));
    fc.assert(
      fc.property(steps, (walls) => {
        let wall = 0;
        const clock = new HybridClock(() => wall, 'w');
        let last = clock.next();
        for (const [ms, isSeen] of walls) {
          wall = ms;
          if (isSeen) clock.observe(ms, COUNTER_MAX);
          const next = clock.next();
          expect(compareStamps(next, last)).toBeGreaterThan(0);
          last = next;
        }
      }),
    );
  });

  it('borrows the next millisecond when the counter is full', () => {
    const clock = new HybridClock(() => 7, 'w');
    clock.observe(7, COUNTER_MAX);
    expect(clock.next()).toEqual({ ms: 8, counter: 0, writer: 'w' });
  });

  it('goes on behind what an earlier run gave out', () => {
    const clock = new HybridClock(() => 5, 'w');
    clock.resume(9);
    expect(clock.next().ms).toBe(10);
  });

  it('stays as it is while the server’s time is within what the round trip leaves open', () => {
    const clock = new HybridClock(() => 10_000, 'w');
    clock.correct(9_901, 200);
    clock.correct(9_999, 200);
    expect(clock.offsetMs).toBe(0);
    clock.correct(15_000, 200);
    expect(clock.offsetMs).toBe(5_100);
    clock.correct(14_950, 200);
    expect(clock.offsetMs).toBe(5_100);
  });

  it('does not go back by half of a sleep for an answer that finds it a little ahead', () => {
    const clock = new HybridClock(() => 100_000_000, 'w');
    clock.correct(100_000_000 - 28_800_000 - 5, 28_800_000);
    expect(clock.offsetMs).toBe(-1_005);
  });

  it('has an offset kept for later pages only where the round trip cannot be why', () => {
    const kept: number[] = [];
    const clock = new HybridClock(() => 100_000_000, 'w');
    clock.assume(-5_000, (ms) => kept.push(ms));
    expect(clock.nowMs()).toBe(99_995_000);
    clock.correct(99_994_990, 20); // as assumed
    clock.correct(99_999_200, 0); // the wall clock was set nearly right
    clock.correct(70_000_000, 28_800_000); // the answer was read behind a night's sleep
    expect(kept).toEqual([-5_000, 0, 0]);
  });

  it('leaves what is kept as it is behind a late answer that contradicts nothing', () => {
    const kept: number[] = [];
    const clock = new HybridClock(() => 100_000_000, 'w');
    clock.assume(-300_000, (ms) => kept.push(ms));
    clock.correct(99_400_000, 600_000);
    expect([clock.offsetMs, kept]).toEqual([-300_000, []]);
  });

  it('goes on without a server though a wall clock that was ahead is set right', () => {
    const passed = vi.spyOn(performance, 'now').mockReturnValue(5);
    let wall = 8_000_000;
    const clock = new HybridClock(() => wall, 'w');
    clock.correct(1_000_000, 0);
    expect(clock.next().ms).toBe(1_000_000);
    passed.mockReturnValue(60_005);
    wall = 1_060_000;
    expect(clock.next()).toEqual({ ms: 1_060_000, counter: 0, writer: 'w' });
    passed.mockRestore();
  });

  it('follows the server, and goes back to what was observed when it was ahead', () => {
    const clock = new HybridClock(() => 1_000_000, 'w');
    clock.observe(400_000, 2);
    expect(clock.next().ms).toBe(1_000_000);
    clock.correct(300, 0);
    clock.rewind();
    expect(clock.next()).toEqual({ ms: 400_000, counter: 3, writer: 'w' });
  });
});

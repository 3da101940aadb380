/**
 * The runs of a costly property: `./topgun test` makes a quarter of them, each time other ones. Not for one with a fixed seed, nor
 * one that must find a planted bug.
 */
export function sampled(runs: number): number {
  return process.env.TOPGUN_TEST_SAMPLED === undefined ? runs : Math.ceil(runs / 4);
}

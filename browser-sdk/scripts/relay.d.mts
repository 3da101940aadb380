export function relay(
  url: string,
  kbitPerSecond: number,
  roundTripMs: number,
): Promise<{ readonly url: string; readonly connections: number; readonly bytes: number }>;

/* The times of a connection. Bundlers inline the constants of a file that imports nothing. */

export const ANSWER_WITHIN_MS = 10_000;
/** Less than a server waits for HELLO. */
export const TOKEN_WITHIN_MS = 8_000;
export const PATIENCE_MS_MAX = 300_000;
/** What a link is taken to carry at least: 32 kbit/s. */
export const BYTES_PER_MS_MIN = 4;
/** While it waits for long: a server, or a proxy, closes what is silent for a minute. */
export const SIGN_EVERY_MS = 20_000;
/** Of a node that is connected to, while there are others. */
export const HOP_AFTER_MS = 3_000;
/** Spreads over the other nodes' time the clients of one that is gone. */
export const HOP_JITTER_MS = 100;
export const PING_AFTER_MS = 15_000;
/** Of a node that was sent something and has said nothing since. */
export const HURRIED_PING_AFTER_MS = 3_000;
/** Less than a cluster takes to give up a node, behind which the last one asks for a new greeting. */
export const STABLE_AFTER_MS = 5_000;

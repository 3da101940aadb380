import { isSecure, socketUrlOrNone } from './options.ts';

/** Of what a server tells, as many are kept. */
const TOLD_MAX = 100;

/** Where a client can connect to: first what the application configured, then what a server told. */
export class Addresses {
  /** The first that was told and cannot be used, because it is without TLS. */
  ignored: string | undefined;

  readonly #own: readonly string[];
  readonly #isSecure: boolean;
  readonly #random: () => number;
  #told: readonly string[] = [];
  /** Since the last that proved good, or since all were tried. */
  readonly #tried: Set<string> = new Set();
  #current: string;
  #isProven = false;
  #stays = false;

  /** `isPageSecure` is of a page that came over TLS, whose browser allows no socket without. */
  constructor(own: readonly string[], isPageSecure: boolean, random: () => number = Math.random) {
    this.#own = own;
    this.#current = own[0] as string;
    // Nor is a token that was meant for TLS sent without.
    this.#isSecure = isPageSecure || own.every(isSecure);
    this.#random = random;
  }

  get current(): string {
    return this.#current;
  }

  /** Whether it was told of two other nodes, which may write to two disks without the current one. */
  get hasTwoOthers(): boolean {
    return this.#told.filter((url) => url !== this.#current).length > 1;
  }

  get hasUntried(): boolean {
    return this.#all.some((url) => url !== this.#current && !this.#tried.has(url));
  }

  /** Takes the place of all that was told before. */
  tell(urls: readonly string[]): void {
    const told = urls.slice(0, TOLD_MAX).flatMap(socketUrlOrNone);
    const isUsable = (url: string): boolean => !this.#isSecure || isSecure(url);
    this.ignored = told.find((url) => !isUsable(url));
    // In an order of its own, or all the clients of a node that dies would go to the same one.
    this.#told = told
      .filter(isUsable)
      .map((url): [number, string] => [this.#random(), url])
      .sort(([a], [b]) => a - b)
      .map(([, url]) => url);
  }

  /** Goes on to one that was not tried; if there is none it gives false, and begins with the first again. */
  next(): boolean {
    const stays = this.#stays;
    this.#stays = this.#isProven = false;
    if (stays) return true;
    this.#tried.add(this.#current);
    const untried = this.#all.find((url) => !this.#tried.has(url));
    if (!untried) this.#tried.clear();
    this.#current = untried ?? (this.#own[0] as string);
    return !!untried;
  }

  /** The current one has proved good, so when it is lost each of the others may be tried at once. */
  settle(): void {
    this.#tried.clear();
    this.#isProven = true;
  }

  /** The current one has asked for a new greeting, so it is next if it has proved good: at another node all maps would be compared. */
  stay(): void {
    this.#stays = this.#isProven;
  }

  get #all(): readonly string[] {
    return [...this.#own, ...this.#told];
  }
}

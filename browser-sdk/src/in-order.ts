/**
 * Hands on values in the order in which they are given, though some are only promised: at once if nothing is waited for.
 * Behind an action that throws none may run any more.
 */
export function inOrder(): <T>(value: T | Promise<T>, action: (value: T) => void) => void {
  let last: Promise<void> | undefined;
  return (value, action) => {
    if (!last && !(value instanceof Promise)) {
      action(value);
      return;
    }
    const done: Promise<void> = Promise.all([value, last]).then(([ready]) => {
      if (last === done) last = undefined;
      action(ready);
    });
    last = done;
  };
}

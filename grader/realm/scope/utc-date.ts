/**
 * A `Date` whose local time zone is UTC, as it is in the workers of Node. A browser has no setting
 * for that. Each realm needs a class of its own, because `globals.ts` changes and freezes it.
 */

type DateArguments = Parameters<typeof Date.UTC>;

export function createUtcDate(): object {
  function UtcDate(...args: DateArguments): Date {
    return Reflect.construct(Date, args.length > 1 ? [Date.UTC(...args)] : args, new.target);
  }
  const { prototype, ...statics } = Object.getOwnPropertyDescriptors(Date);
  const members = Object.getOwnPropertyDescriptors(Date.prototype);
  UtcDate.prototype = Object.create(Object.prototype, members);
  for (const name of Object.keys(members)) {
    const builtin = Reflect.get(Date.prototype, name);
    if (/^[gs]etUTC/.test(name)) UtcDate.prototype[name.replace('UTC', '')] = builtin;
    if (!name.startsWith('toLocale')) continue;
    UtcDate.prototype[name] = function (this: Date, locales: unknown, options?: object) {
      return builtin.call(this, locales, { timeZone: 'UTC', ...options });
    };
  }
  Object.assign(UtcDate.prototype, {
    getTimezoneOffset: () => 0,
    toDateString: formatter(formatDay),
    toTimeString: formatter(formatTime),
    toString: formatter((text) => `${formatDay(text)} ${formatTime(text)}`),
  });
  return Object.defineProperties(UtcDate, statics);
}

/** Builds a `Date` method that reformats `toUTCString()`: `Mon, 01 Jan 2024 00:00:00 GMT`. */
const formatter = (format: (utcText: string) => string) =>
  function (this: Date): string {
    return Number.isNaN(this.getTime()) ? this.toUTCString() : format(this.toUTCString());
  };

const formatDay = (text: string) => text.replace(/(\w+), (\d+) (\w+) (\S+) .*/, '$1 $3 $2 $4');

const formatTime = (text: string) => `${text.slice(-12)}+0000 (Coordinated Universal Time)`;

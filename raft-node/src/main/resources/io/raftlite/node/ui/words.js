/* Writes numbers, times and names as people read them. */

const whole = new Intl.NumberFormat("en", {maximumFractionDigits: 0});
const fine = [2, 1].map(digits =>
  new Intl.NumberFormat("en", {minimumFractionDigits: digits, maximumFractionDigits: digits}));
const clock = new Intl.DateTimeFormat("en-GB", {hour: "2-digit", minute: "2-digit", second: "2-digit"});

export const UNKNOWN = "–";

const isKnown = value => typeof value === "number" && Number.isFinite(value);

/* Small numbers have two digits or three, so that they keep their width. */
const measure = value => value >= 10 ? whole.format(value) : fine[value < 1 ? 0 : 1].format(value);

export const number = value => !isKnown(value) ? UNKNOWN : Number.isInteger(value) ? whole.format(value) : measure(value);

/* The end of an index, if all of it would be too wide for a column. */
export const shortIndex = index => index < 10_000 ? whole.format(index) : `…${String(index).slice(-3)}`;

export const millis = value => isKnown(value) ? `${measure(value)} ms` : UNKNOWN;

export function size(bytes) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${number(bytes / 1024 ** power)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

export const timeOfDay = time => clock.format(time);

export const plural = (count, one) => `${whole.format(count)} ${one}${count === 1 ? "" : "s"}`;

export function ago(milliseconds) {
  const seconds = Math.round(milliseconds / 1000);
  return seconds < 60 ? `${seconds} s ago` : `${Math.floor(seconds / 60)} min ${seconds % 60} s ago`;
}

/* A time span in its two largest units. */
export function span(milliseconds) {
  const seconds = Math.max(0, Math.ceil(milliseconds / 1000));
  const parts = [[seconds / 86_400, "d"], [seconds / 3600 % 24, "h"], [seconds / 60 % 60, "min"], [seconds % 60, "s"]];
  const first = parts.findIndex(([amount]) => amount >= 1);
  return parts.slice(first).slice(0, 2).map(([amount, unit]) => `${Math.floor(amount)} ${unit}`).join(" ");
}

export const list = names => names.length < 2
  ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names[names.length - 1]}`;

/* A name that fits into a shape: the host without its domain and group, or the end of an address. */
export function shortName(name, length = 9) {
  const plain = name.replace(/^https?:\/\//, "").replace(/(\/groups)?\/[a-z0-9_-]+$/, "");
  const host = /^[\d.:[\]a-f]+$/i.test(plain) ? plain : plain.replace(/\.[^:]*/, "");
  return host.length <= length ? host : `…${host.slice(1 - length)}`;
}

/* Terms cycle through eight colours, as on the page of a simulated run. */
export const termClass = term => isKnown(term) && term > 0 ? `term-${(term - 1) % 8}` : "term-none";

/* Quotes a text as one shell argument. */
export const quoted = text => /^[\w.:/@%+-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;

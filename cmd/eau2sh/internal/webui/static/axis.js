// The axes of charts: where values are, and round ones to label.

/** @typedef {{at: (value: number) => number, ticks: [value: number, label: string][]}} Axis */

/** @param {Iterable<number>} values some may be NaN @returns {[number, number]} */
export function extent(values) {
  let [least, most] = [Infinity, -Infinity];
  for (const value of values) {
    if (value < least) least = value;
    if (value > most) most = value;
  }
  if (least > most) return [0, 1];
  const margin = most - least > Math.abs(most) * 1e-12 + 1e-300 ? 0 : Math.abs(most) > 1e-290 ? Math.abs(most) / 100 : 1;
  return [least - margin, most + margin];
}

/** Returns a number as the label of a bar. @param {number} n */
export function rounded(n) {
  const size = Math.abs(n);
  if (size >= 1e9 || (size < 1e-4 && n !== 0)) return n.toLocaleString('en', { notation: size > 1 && size < 1e15 ? 'compact' : 'scientific', maximumSignificantDigits: 4 });
  return n.toLocaleString('en', size < 100 ? { maximumSignificantDigits: 4 } : { maximumFractionDigits: size < 1e4 ? 2 : 0 });
}

/** Returns the least of 1, 2 and 5 times a power of ten that is at least x. @param {number} x */
function roundStep(x) {
  const power = 10 ** Math.floor(Math.log10(x));
  return [1, 2, 5].map((n) => n * power).find((step) => step >= x) ?? 10 * power;
}

/** @param {number} least @param {number} most @param {number} step @param {number} [origin] */
function multiples(least, most, step, origin = 0) {
  const first = Math.ceil((least - origin) / step - 1e-9);
  const length = Math.min(100, Math.floor((most - origin) / step + 1e-9) - first + 1) || 0;
  return Array.from({ length }, (_, i) => origin + (first + i) * step);
}

/** @param {[number, number]} values @param {[number, number]} pixels */
const scale = ([least, most], [from, to]) => (/** @type {number} */ value) => from + ((value - least) / (most - least)) * (to - from);

/**
 * @param {[number, number]} values
 * @param {[number, number]} pixels
 * @param {number} spacing of the labels in pixels
 * @param {boolean} widen the axis to round numbers
 * @returns {Axis}
 */
export function numberAxis([least, most], pixels, spacing, widen) {
  const step = roundStep((most - least) / Math.max(2, Math.abs(pixels[1] - pixels[0]) / spacing));
  if (widen) [least, most] = [Math.floor(least / step) * step, Math.ceil(most / step) * step];
  const size = Math.max(-least, most);
  const format = new Intl.NumberFormat('en', {
    notation: size >= 1e15 || size < 1e-5 ? 'scientific' : step >= 10_000 ? 'compact' : 'standard',
    maximumSignificantDigits: 13,
    useGrouping: size >= 10_000, // not in years
  });
  return { at: scale([least, most], pixels), ticks: multiples(least, most, step).map((value) => [value, format.format(value + 0)]) };
}

const day = 86_400_000;
const timeSteps = [1, 5, 15, 60, 300, 900, 3600, 10_800, 21_600].map((s) => s * 1000).concat(day, 2 * day, 7 * day, 14 * day);

/**
 * @param {[number, number]} values in milliseconds since 1970, shown in UTC
 * @param {[number, number]} pixels
 * @returns {Axis}
 */
export function timeAxis([least, most], pixels) {
  const wanted = (most - least) / Math.max(2, (pixels[1] - pixels[0]) / 90);
  const step = timeSteps.find((s) => s >= wanted);
  /** @param {number} time */
  const month = (time) => new Date(time).getUTCFullYear() * 12 + new Date(time).getUTCMonth();
  const months = [1, 2, 3, 6].find((n) => n * 30 * day >= wanted) ?? 12 * Math.max(1, roundStep(wanted / 365 / day));
  const times = step
    ? multiples(least, most, step, step >= 7 * day ? 4 * day : 0) // weeks begin on Mondays
    : multiples(month(least - 1) + 1, month(most), months).map((m) => new Date(0).setUTCFullYear(Math.floor(m / 12), m % 12));
  /** @param {number} time */
  const label = (time) => {
    const iso = new Date(time).toISOString();
    if (!step) return iso.slice(0, months >= 12 ? 4 : 7);
    return time % day === 0 ? iso.slice(0, 10) : iso.slice(11, step < 60_000 ? 19 : 16);
  };
  return { at: scale([least, most], pixels), ticks: times.map((time) => [time, label(time)]) };
}

/* Numbers, sizes and times as text. */

export function bytes(value) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${unit === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${units[unit]}`;
}

/* A size as the value and the unit of a tile. */
export function size(value) {
  return value === undefined ? ['–'] : bytes(value).split(' ');
}

export function count(value) {
  return Math.round(value).toLocaleString('en');
}

export function rate(value) {
  return `${value >= 0.05 && value < 10 ? value.toFixed(1) : count(value)}/s`;
}

export function span(ms) {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172800) return `${Math.round(seconds / 3600)} h`;
  return `${count(seconds / 86400)} days`;
}

export function clock(ms) {
  return new Date(ms).toLocaleTimeString([], { hour: '2-digit', minute: '2-digit', second: '2-digit', hour12: false });
}

export function moment(ms) {
  return new Date(Number(ms)).toLocaleString([], { year: 'numeric', month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', hour12: false, timeZoneName: 'short' });
}

export function millis(value) {
  return value >= 1000 ? `${+(value / 1000).toFixed(1)} s` : `${+value.toPrecision(value < 10 ? 2 : 3)} ms`;
}

export function percent(fraction) {
  return `${Math.round(100 * fraction)}%`;
}

export function plural(number, noun) {
  return `${count(number)} ${noun}${Number(number) === 1 ? '' : 's'}`;
}

/* A sentence from the control plane, with the pages' word for a server that sends no heartbeats. */
export function reworded(text) {
  return text.replace(/\b(is|been) silent\b/g, '$1 down');
}

/* The name of an enum constant as words: STREAM_NEW_IMAGE becomes "new image". */
export function words(constant) {
  return constant.replace(/^(STREAM|INDEX|EXPIRY)_/, '').replaceAll('_', ' ').toLowerCase();
}

/* Clients choose keys and some names. A control or format character could hide or reorder the text around it. */
export function visible(text) {
  return text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (found) => `\\u{${found.codePointAt(0).toString(16)}}`);
}

// Formats figures for display.

export const count = value => value === null || value === undefined ? '–' : Number(value).toLocaleString('en');

export function bytes(value) {
  if (value === null || value === undefined) {
    return '–';
  }
  const units = ['B', 'KiB', 'MiB', 'GiB'];
  let unit = 0;
  let left = value;
  while (left >= 1024 && unit < units.length - 1) {
    left /= 1024;
    unit++;
  }
  return (unit === 0 ? left : left.toFixed(1)) + ' ' + units[unit];
}

export function duration(millis) {
  if (millis === null || millis === undefined) {
    return 'no expiry';
  }
  const seconds = millis / 1000;
  return seconds < 120 ? seconds.toFixed(1) + ' s'
    : seconds < 7200 ? (seconds / 60).toFixed(1) + ' min' : (seconds / 3600).toFixed(1) + ' h';
}

export const hitRatio = (hits, misses) => hits + misses ? (100 * hits / (hits + misses)).toFixed(1) + ' %' : '–';

export const sum = values => values.reduce((all, value) => all + Number(value), 0);

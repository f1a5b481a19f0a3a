// Derives rates and quantiles from successive polls, and draws them.

import {$, element} from './dom.js';
import {sum} from './format.js';

export const POLL_MS = 2000;
const POINTS = 120;
const MINUTES = Math.round(POLL_MS * POINTS / 60_000);
/** Clients report every two seconds, so the read rate is a mean over this many polls. */
const RATE_POLLS = 5;

const charts = {operations: [], latency: [], lag: []};

/** Prometheus text to [{name, labels, value}]. */
function parseMetrics(text) {
  const found = [];
  for (const line of text.split('\n')) {
    const parts = /^([a-zA-Z_:][\w:]*)(?:\{(.*)\})? (\S+)$/.exec(line);
    if (parts && parts[1].startsWith('concord_')) {
      const labels = {};
      for (const label of (parts[2] || '').matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)) {
        labels[label[1]] = label[2];
      }
      found.push({name: parts[1], labels, value: Number(parts[3])});
    }
  }
  return found;
}

function total(samples, name) {
  return samples.filter(each => each.name === name).reduce((sum, each) => sum + each.value, 0);
}

function quantile(before, now, name, q) {
  const difference = new Map();
  for (const [samples, sign] of [[now, 1], [before, -1]]) {
    for (const each of samples) {
      if (each.name === name + '_bucket') {
        const le = each.labels.le === '+Inf' ? Infinity : Number(each.labels.le);
        difference.set(le, (difference.get(le) || 0) + sign * each.value);
      }
    }
  }
  const bounds = [...difference.keys()].sort((a, b) => a - b);
  const all = difference.get(Infinity) || 0;
  if (all <= 0) {
    return null;
  }
  let below = 0;
  let bound = 0;
  for (const le of bounds) {
    const upTo = difference.get(le);
    if (upTo >= q * all) {
      const width = (le === Infinity ? bound : le) - bound;
      return 1000 * (bound + width * (upTo > below ? (q * all - below) / (upTo - below) : 1));
    }
    below = upTo;
    bound = le;
  }
  return null;
}

/** Returns the number of reads for each pair of a member and a cache. */
function readCounters(usage) {
  return new Map(usage.members.flatMap(member => (member.caches || []).map(each =>
    [JSON.stringify([member.id, each.cache]), sum([each.hits, each.misses])])));
}

let intervals = [];
/** Compares only counters that both polls have, so that a member that leaves, returns or restarts causes no spike. */
function readRate(before, now, seconds) {
  const reads = sum([...now].map(([key, value]) => Math.max(0, value - (before.get(key) ?? value))));
  intervals = [...intervals, {reads, seconds}].slice(-RATE_POLLS);
  return sum(intervals.map(each => each.reads)) / sum(intervals.map(each => each.seconds));
}

let last = null;
/** @param at when the figures were requested; a response that waits for a member is no newer for that */
export function chart(at, text, usage) {
  if (last && at - last.at < POLL_MS / 2) { // the refresh after a user action is too early for a rate
    return;
  }
  const now = {at, samples: parseMetrics(text), reads: readCounters(usage)};
  const lag = total(now.samples, 'concord_raft_lag_seconds') * 1000;
  add('lag', [lag]);
  if (last) {
    const seconds = (now.at - last.at) / 1000;
    const rate = (...names) => Math.max(0, names.reduce((sum, name) =>
      sum + total(now.samples, name) - total(last.samples, name), 0) / seconds);
    add('operations', [rate('concord_cache_puts_total', 'concord_cache_removals_total'),
      readRate(last.reads, now.reads, seconds)]);
    add('latency', [quantile(last.samples, now.samples, 'concord_append_seconds', 0.5),
      quantile(last.samples, now.samples, 'concord_append_seconds', 0.95)]);
  }
  last = now;
  draw('operations', ['writes', 'reads']);
  draw('latency', ['p50', 'p95']);
  draw('lag', ['lag']);
}

function add(name, values) {
  charts[name].push(values);
  if (charts[name].length > POINTS) {
    charts[name].shift();
  }
}

function short(value) {
  return value === null || value === undefined ? '–' : value === 0 ? '0' : value >= 100 ? Math.round(value).toLocaleString('en')
    : value.toFixed(value >= 10 ? 1 : 2);
}

function svg(name, attributes, text) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  Object.entries(attributes).forEach(([key, value]) => made.setAttribute(key, value));
  if (text !== undefined) {
    made.textContent = text;
  }
  return made;
}

function draw(name, titles) {
  const points = charts[name];
  const picture = $(name);
  const width = Math.max(200, picture.clientWidth);
  const height = Math.max(80, picture.clientHeight);
  const left = 46;
  const classes = ['one', 'two'];
  const highest = Math.max(1, ...points.flat().filter(value => value !== null));
  picture.setAttribute('viewBox', '0 0 ' + width + ' ' + height);
  const yOf = part => 10 + (height - 32) * (1 - part);
  const parts = [svg('text', {x: left, y: height - 4}, MINUTES + ' min ago'),
    svg('text', {x: width, y: height - 4, 'text-anchor': 'end'}, 'now')];
  if (!points.flat().some(value => value !== null)) {
    parts.push(svg('text', {x: (left + width) / 2, y: yOf(0.5) - 8, 'text-anchor': 'middle'}, 'no measurement yet'));
  }
  for (const part of [0, 0.5, 1]) {
    const y = yOf(part);
    parts.push(svg('line', {x1: left, x2: width, y1: y, y2: y, class: 'grid'}));
    parts.push(svg('text', {x: left - 4, y: y + 4, 'text-anchor': 'end'}, short(highest * part)));
  }
  const step = (width - left) / (POINTS - 1);
  titles.forEach((title, series) => {
    const line = [];
    points.forEach((values, i) => {
      const value = values[series];
      if (value !== null && value !== undefined) {
        const x = left + (POINTS - points.length + i) * step;
        line.push(x.toFixed(1) + ',' + yOf(value / highest).toFixed(1));
      }
    });
    parts.push(svg('polyline', {points: line.join(' '), class: classes[series]}));
  });
  picture.replaceChildren(...parts);
  const newest = points.length ? points[points.length - 1] : [];
  $(name + '-legend').replaceChildren(...titles.map((title, series) =>
    element('span', title + ' ' + short(newest[series]), classes[series])));
}

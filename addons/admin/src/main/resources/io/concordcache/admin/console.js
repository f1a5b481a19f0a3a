'use strict';

const EVERY_MS = 2000;
const POINTS = 120;
const MINUTES = Math.round(EVERY_MS * POINTS / 60_000);
/** Clients report every two seconds, so the read rate is a mean over this many polls. */
const RATE_POLLS = 5;
const LOOK_MS = 15_000;
/** Longer than it takes to add a member. */
const CHANGE_MS = 130_000;
const NO_TOKEN = 'This server requires a valid token. Press Token to enter one.';
const $ = id => document.getElementById(id);

// Theme

const dark = matchMedia('(prefers-color-scheme: dark)');
function theme() {
  const chosen = localStorage.getItem('concord-theme');
  document.documentElement.dataset.theme = chosen || (dark.matches ? 'dark' : 'light');
}
theme();
dark.addEventListener('change', theme);
$('theme').addEventListener('click', () => {
  localStorage.setItem('concord-theme', document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark');
  theme();
});

// Calls

const token = () => sessionStorage.getItem('concord-token') || '';
let asking = null;
let declined = false;
/** Whether the user gave a token. */
function askToken(why) {
  const dialog = $('ask-token');
  if (!asking) {
    asking = new Promise(done => dialog.addEventListener('close', () => {
      asking = null;
      const input = dialog.querySelector('input');
      const given = dialog.returnValue === 'ok';
      if (given) {
        sessionStorage.setItem('concord-token', input.value.trim());
        declined = false;
      }
      input.value = '';
      done(given);
    }, {once: true}));
    dialog.returnValue = '';
    $('ask-token-why').textContent = why;
    dialog.showModal();
  }
  return asking;
}

/** Parses JSON, keeping numbers that JavaScript would round as strings. */
function parsed(json) {
  return JSON.parse(json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]{15,}/g, part =>
    part[0] === '"' || String(Number(part)) === part ? part : '"' + part + '"'));
}

class NoAnswer extends Error {}

async function call(method, path, body) {
  const headers = {};
  if (token()) {
    headers.Authorization = 'Bearer ' + token();
  }
  if (body !== undefined) {
    headers['Content-Type'] = 'application/json';
  }
  try {
    const answer = await fetch(path, {method, headers, body: body === undefined ? undefined : JSON.stringify(body),
      signal: AbortSignal.timeout(method === 'GET' ? LOOK_MS : CHANGE_MS)});
    const text = await answer.text();
    const isJson = (answer.headers.get('Content-Type') || '').includes('json');
    return {status: answer.status, ok: answer.ok, isJson, content: isJson ? parsed(text) : text};
  } catch (e) {
    throw new NoAnswer('This member does not respond.');
  }
}

/** Returns parsed JSON or text; prompts for a token if the server requires one. */
async function ask(method, path, body) {
  const used = token();
  const answer = await call(method, path, body);
  if (answer.status === 401 && !declined) {
    if (token() !== used || await askToken(used ? 'This server rejected the token. Try another.'
      : 'This server requires a token.')) {
      return ask(method, path, body);
    }
    declined = true;
  }
  if (answer.status === 401) {
    throw new Error(NO_TOKEN);
  }
  if (!answer.ok) {
    throw new Error(answer.isJson && answer.content.detail ? answer.content.detail
      : 'The server responded with status ' + answer.status + '.');
  }
  return answer.content;
}

/** Shows the error of a user action. */
function say(text) {
  banner($('message'), text);
}

function banner(place, text) {
  if (place.textContent !== text) {
    place.textContent = text;
  }
  place.hidden = !text;
}

/** Runs a user action and reports its failure. */
async function act(what) {
  try {
    say('');
    await what();
    await refresh();
  } catch (e) {
    say(e.message);
  }
}

function confirmed(what) {
  const dialog = $('confirm');
  const from = document.activeElement.dataset.id;
  $('confirm-what').textContent = what;
  dialog.returnValue = 'no';
  dialog.showModal();
  return new Promise(done =>
    dialog.addEventListener('close', () => {
      const again = document.querySelector('[data-id="' + CSS.escape(from || '') + '"]');
      if (again) {
        again.focus();
      }
      done(dialog.returnValue === 'ok');
    }, {once: true}));
}

// Identity

let grants = [];
const administers = () => grants.some(each => each.caches === '*' && each.roles.includes('admin'));

let knownToken = null;
async function who() {
  const used = token();
  const me = await ask('GET', '/v1/me');
  knownToken = token() === used ? used : null;
  grants = me.grants;
  $('me').textContent = me.name;
  $('me').title = grants.map(each => each.roles.join(', ') + ' for ' + each.caches).join('; ');
  showWhatMayBeDone();
}

function showWhatMayBeDone() {
  document.querySelectorAll('.needs-admin').forEach(each => { each.hidden = !administers(); });
}
showWhatMayBeDone();

$('token').addEventListener('click', async () => {
  if (await askToken('The token is sent with each request from this page.')) {
    await act(() => {});
  }
});

// Tables

function element(name, text, className) {
  const made = document.createElement(name);
  if (text !== undefined && text !== null) {
    made.textContent = text;
  }
  if (className) {
    made.className = className;
  }
  return made;
}

function button(text, className, action) {
  const made = element('button', text, className);
  made.type = 'button';
  made.addEventListener('click', action);
  return made;
}

function row(...cells) {
  const made = document.createElement('tr');
  made.append(...cells);
  return made;
}

const count = value => value === null || value === undefined ? '–' : Number(value).toLocaleString('en');

function bytes(value) {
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

function duration(millis) {
  if (millis === null || millis === undefined) {
    return 'no expiry';
  }
  const seconds = millis / 1000;
  return seconds < 120 ? seconds.toFixed(1) + ' s'
    : seconds < 7200 ? (seconds / 60).toFixed(1) + ' min' : (seconds / 3600).toFixed(1) + ' h';
}

/** Only cells that differ are replaced, so that a button stays under the pointer and keeps the focus. */
function fill(body, data, make) {
  const heads = [...body.closest('table').querySelectorAll('th')];
  const rows = data.map(make);
  const focused = body.contains(document.activeElement);
  rows.forEach((made, i) => {
    [...made.cells].forEach((cell, column) => { cell.dataset.label = heads[column].textContent; });
    const old = body.rows[i];
    if (!old) {
      body.append(made);
    } else if (old.cells.length !== made.cells.length) {
      old.replaceWith(made);
    } else {
      [...made.cells].forEach((cell, column) => {
        if (!cell.isEqualNode(old.cells[column])) {
          const active = old.cells[column].contains(document.activeElement) ? document.activeElement.dataset.id : null;
          old.cells[column].replaceWith(cell);
          [...cell.querySelectorAll('button')].filter(each => each.dataset.id === active).forEach(each => each.focus());
        }
      });
    }
  });
  while (body.rows.length > rows.length) {
    body.lastElementChild.remove();
  }
  if (focused && !body.contains(document.activeElement)) {
    body.closest('.scroll').focus();
  }
}

function named(made, id) {
  made.dataset.id = id;
  return made;
}

function memoryCell(memory) {
  if (!memory) {
    return element('td', '–', 'number');
  }
  const cell = element('td', bytes(memory.usedBytes) + ' ', 'number memory');
  const bar = element('meter');
  bar.value = Math.round(100 * memory.dataBytes / memory.dataLimitBytes) / 100;
  if (memory.dataBytes - memory.evictableBytes > 0.9 * memory.dataLimitBytes) {
    bar.high = 0.89;
  }
  bar.title = 'Data: ' + bytes(memory.dataBytes) + ' of ' + bytes(memory.dataLimitBytes) + ', '
    + bytes(memory.evictableBytes) + ' evictable';
  bar.setAttribute('aria-label', bar.title);
  cell.append(element('small', 'of ' + bytes(memory.maxBytes)), bar);
  return cell;
}

function memberRow(member) {
  // A learner that does not respond keeps its Raft role.
  const isSilent = member.role === 'unreachable' || (member.role === 'replica' && member.lastIndex === null);
  const actions = element('td', null, 'actions');
  if (administers()) {
    if (member.role === 'follower') {
      actions.append(named(button('Make leader', '', () => act(async () => {
        if (await confirmed('Transfer leadership to ' + member.id + '?')) {
          await ask('POST', '/v1/leader', {member: member.id});
        }
      })), 'lead ' + member.id));
    }
    actions.append(named(button('Remove', 'danger', () => act(async () => {
      if (await confirmed('Remove the member ' + member.id + '? It can rejoin only with an empty directory.')) {
        await ask('DELETE', '/v1/members/' + encodeURIComponent(member.id));
      }
    })), 'remove ' + member.id));
  }
  return row(
    element('td', member.id), element('td', member.address, 'wide'), element('td', member.role, 'role-' + member.role),
    element('td', member.release || 'unknown', 'wide'),
    element('td', count(isSilent || member.term < 0 ? null : member.term), 'number wide'), element('td', count(member.appliedIndex), 'number'),
    element('td', count(member.lastIndex), 'number wide'), element('td', count(isSilent ? null : member.entries), 'number'),
    memoryCell(member.memory),
    element('td', member.problem || member.warning, 'problem'), actions);
}

function clientRow(member) {
  const cells = (figures, style) => figures.map(figure => element('td', count(figure), style));
  return row(
    element('td', member.id), ...cells([member.connectedClients, member.localHits, member.remoteReads, member.lapsedLeases], 'number'),
    ...cells([member.clients, member.copies, member.awaitedDrops], 'number wide'));
}

function eachClientRow(client) {
  return row(
    element('td', client.address ?? 'hidden'), element('td', client.release ?? 'unknown'), element('td', client.members.join(', '), 'wide'),
    element('td', client.certificateExpires ?? '–', 'wide'),
    element('td', client.delaysWrites ? 'by ' + count(client.writeDelayMillis) + ' ms' : 'no', client.delaysWrites ? 'problem' : ''));
}

function shardRow(shard) {
  const slots = count(shard.slots) + (shard.slots === shard.targetSlots ? '' : ' of ' + count(shard.targetSlots));
  return row(
    element('td', shard.name),
    element('td', shard.state + (shard.health === 'up' ? '' : ', ' + shard.health), shard.health === 'up' ? '' : 'role-unreachable'),
    element('td', shard.servers.join(', '), 'wide'), element('td', slots, 'number'), element('td', count(shard.entries), 'number'),
    element('td', bytes(shard.bytes), 'number'), element('td', shard.problem, 'problem'));
}

/** @param view null in a cluster that never had added shards */
function showShards(view) {
  $('shards').hidden = !view || view.shards.length < 2;
  if (!view) {
    return;
  }
  fill($('shard-rows'), view.shards, shardRow);
  banner($('shard-problem'), view.problem || '');
  $('rebalance').hidden = !view.rebalancing;
  $('rebalance-text').textContent = 'Rebalancing' + (view.slotsToMove ? ', ' + count(view.slotsToMove) + ' slots to move' : '');
  if (view.progress === null) {
    $('rebalance-bar').removeAttribute('value');
  } else {
    $('rebalance-bar').value = view.progress;
  }
}

const hitRatio = (hits, misses) => hits + misses ? (100 * hits / (hits + misses)).toFixed(1) + ' %' : '–';

const entriesOf = new Map();
/** @param reads undefined if no member has counted the cache yet */
function cacheRow(cache, reads) {
  entriesOf.set(cache.name, cache.entries);
  const bounds = [];
  if (cache.maxEntries !== null) {
    bounds.push(count(cache.maxEntries));
  }
  if (cache.maxBytes !== null) {
    bounds.push(bytes(cache.maxBytes));
  }
  const name = document.createElement('td');
  name.append(named(button(cache.name, 'link', () => browse(cache.name)), 'browse ' + cache.name));
  if (cache.partitioned) {
    name.append(' ', element('small', 'partitioned'));
  }
  const actions = element('td', null, 'actions');
  if (cache.roles.includes('write')) {
    actions.append(named(button('Clear', 'danger', () => act(async () => {
      const known = entriesOf.get(cache.name);
      if (await confirmed('Remove all ' + (known === null ? '' : count(known) + ' ') + 'entries of the cache ' + cache.name + '?')) {
        await ask('DELETE', '/v1/caches/' + encodeURIComponent(cache.name) + '/entries');
      }
    })), 'clear ' + cache.name));
  }
  return row(
    name, element('td', count(cache.entries), 'number'), element('td', bytes(cache.bytes), 'number'),
    element('td', bounds.join(', ') || '–', 'number wide'), element('td', cache.ttl, 'number wide'),
    element('td', count(reads?.hits), 'number'), element('td', hitRatio(Number(reads?.hits), Number(reads?.misses)), 'number'),
    element('td', count(cache.puts), 'number wide'), element('td', count(cache.evictions), 'number wide'),
    element('td', count(cache.expirations), 'number wide'), actions);
}

const sum = values => values.reduce((all, value) => all + Number(value), 0);

function showUncountedMembers(usage) {
  const unknown = usage.members.filter(member => !member.caches).map(member => member.id);
  banner($('partial'), unknown.length ? 'Reads and hits at ' + unknown.join(', ')
    + ' are unknown and left out: no response, or an older release.' : '');
}

const mayWrite = new Set();
function cacheNames(caches) {
  mayWrite.clear();
  caches.filter(each => each.roles.includes('write')).forEach(each => mayWrite.add(each.name));
  const select = $('look-up').elements.cache;
  const names = caches.map(each => each.name);
  if ([...select.options].map(each => each.value).join('\n') !== names.join('\n')) {
    const chosen = select.value;
    select.replaceChildren(...names.map(name => new Option(name, name)));
    if (names.includes(chosen)) {
      select.value = chosen;
    }
  }
}

// Hibernate regions

/**
 * Adds up some roles of a region. The region's own counts can be higher, because releases before 0.5.0 report no roles, or lower,
 * because they come from another response.
 *
 * @param counts the region's item in the status, if any
 */
function summarize(name, roles, counts) {
  return {
    name, roles, counts,
    hits: Math.max(sum(roles.map(role => role.hits)), counts ? sum([counts.localHits, counts.remoteHits]) : 0),
    misses: Math.max(sum(roles.flatMap(role => Object.values(role.misses))), counts?.misses ?? 0),
    verifiedHits: sum(roles.map(role => role.verifiedHits)),
    wrongHits: sum(roles.map(role => role.wrongHits)),
    hasRemedy: roles.some(role => role.remedy)
  };
}

const summarizeRole = role => summarize(role.role, [role]);

/** A region that is only written counts as used, because commits wait for it. */
const isUsed = summary => sum([summary.hits, summary.misses, summary.verifiedHits, summary.wrongHits, summary.counts?.waits ?? 0]) > 0;

/** Orders regions as the server orders roles, in RoleUses.BY_LOSS. */
const byLoss = (a, b) => b.wrongHits - a.wrongHits || b.hasRemedy - a.hasRemedy || b.misses - a.misses || b.hits - a.hits
  || a.name.localeCompare(b.name, 'en');

/** Lets a class name wrap after its dots. */
function wrappingName(tag, name) {
  const made = element(tag);
  made.append(...name.match(/[^.]*\.?/g).flatMap(part => [part, element('wbr')]));
  return made;
}

function figureCell(figure, details) {
  const cell = element('td', figure, 'number detailed');
  cell.append(...details.map(detail => element('small', detail)));
  return cell;
}

function waitCell({counts, hits}) {
  if (!counts) {
    return element('td');
  }
  const time = millis => millis < 1000 ? millis.toFixed(millis < 10 ? 3 : 0) + ' ms' : duration(millis);
  const waited = Number(counts.waitedMillis);
  return figureCell(hits ? time(waited / hits) : '–',
    [count(counts.waits) + (counts.waits === 1 ? ' wait' : ' waits'), time(waited) + ' in total']);
}

/** @param kind 'region', or 'role' for a row below that of its region */
function summaryRow(summary, kind) {
  const {roles, counts, hits, misses, verifiedHits, wrongHits} = summary;
  const role = roles.length === 1 ? roles[0] : null;
  const name = element('td', null, 'name ' + kind);
  name.append(wrappingName('span', summary.name));
  if (role && role.role !== summary.name) {
    name.append(wrappingName('small', role.role));
  }
  if (role?.remedy) {
    name.append(element('p', role.remedy, 'remedy'));
  }
  const reasons = Object.entries(role?.misses ?? {}).sort((a, b) => b[1] - a[1]);
  return row(
    name, element('td', hitRatio(hits, misses), 'number ratio'),
    figureCell(count(hits), counts ? [count(counts.localHits) + ' local', count(counts.remoteHits) + ' remote'] : []),
    figureCell(count(misses), reasons.map(([reason, times]) => count(times) + ' ' + reason)),
    waitCell(summary), element('td', count(roles.length ? verifiedHits : null), 'number'),
    element('td', count(verifiedHits || wrongHits ? wrongHits : null), wrongHits ? 'number wrong' : 'number'));
}

function regionRows(region) {
  const roles = region.roles.length > 1 ? region.roles : [];
  return [summaryRow(region, 'region'), ...roles.map(role => summaryRow(summarizeRole(role), 'role'))];
}

function showRegions(status, usage) {
  const counts = new Map(status.regions.map(region => [region.cache, region]));
  const rolesByCache = new Map([...status.regions, ...usage.roles].map(each => [each.cache, []]));
  usage.roles.forEach(role => rolesByCache.get(role.cache).push(role));
  const used = [];
  const unused = [];
  rolesByCache.forEach((roles, cache) => {
    const name = cache.replace(/^hibernate:/, '');
    const describe = role => role.role + (role.role === name ? '' : ' in ' + name);
    const isShown = role => roles.length === 1 || isUsed(summarizeRole(role));
    const region = summarize(name, roles.filter(isShown), counts.get(cache));
    if (isUsed(region)) {
      used.push(region);
      unused.push(...roles.filter(role => !isShown(role)).map(describe));
    } else {
      unused.push(...(roles.length ? roles.map(describe) : [name]));
    }
  });
  fill($('region-rows'), used.sort(byLoss).flatMap(regionRows), made => made);
  banner($('unused-count'), count(unused.length) + ' unused');
  banner($('unused-names'), unused.sort().join(', '));
  $('unused').hidden = unused.length === 0;
  $('regions').hidden = rolesByCache.size === 0;
}

// Charts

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
function chart(at, text, usage) {
  if (last && at - last.at < EVERY_MS / 2) { // the refresh after a user action is too early for a rate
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

// Entries

let shownKey = null;
let nextPage = null;
let pageOf = null;

// Without a type the server uses the cache's key type.
function entryPath(cache, key, type, more = '') {
  return '/v1/caches/' + encodeURIComponent(cache) + '/entries/' + encodeURIComponent(key) + more
    + (type ? (more.includes('?') ? '&' : '?') + 'key-type=' + type : '');
}

async function show(cache, key, type) {
  shownKey = {cache, key, type};
  const entry = await ask('GET', entryPath(cache, key, type));
  $('entry-key').textContent = entry.key;
  const facts = {Cache: cache, Type: entry.type, Version: entry.version, Size: bytes(entry.size),
    'Expires in': duration(entry.ttlMillis)};
  $('entry-facts').replaceChildren(...Object.entries(facts).flatMap(([name, value]) =>
    [element('dt', name), element('dd', value)]));
  $('entry-value').textContent = String(entry.value);
  $('set-ttl').hidden = !mayWrite.has(cache);
  $('entry').hidden = false;
}

async function browse(cache, after) {
  await act(async () => {
    $('look-up').elements.cache.value = cache;
    const page = await ask('GET', '/v1/caches/' + encodeURIComponent(cache) + '/entries?limit=50'
      + (after ? '&after=' + after : ''));
    pageOf = cache;
    nextPage = page.next;
    $('page-rows').replaceChildren();
    fill($('page-rows'), page.entries, entry => {
      const key = element('td', null, 'text');
      key.append(button(entry.key, 'link', () => act(() => show(cache, entry.keyHex, 'hex'))));
      return row(key, element('td', String(entry.value), 'text'),
        element('td', duration(entry.ttlMillis), 'number'), element('td', bytes(entry.size), 'number wide'));
    });
    if (!page.entries.length) {
      $('page-rows').append(row(element('td', 'no entries')));
    }
    $('page').hidden = false;
    $('next').disabled = !nextPage;
  });
}

$('look-up').addEventListener('submit', event => {
  event.preventDefault();
  const fields = event.target.elements;
  $('entry').hidden = true;
  act(() => show(fields.cache.value, fields.key.value, fields.type.value));
});
$('browse').addEventListener('click', () => {
  const cache = $('look-up').elements.cache.value;
  if (cache) {
    browse(cache);
  }
});
$('next').addEventListener('click', () => browse(pageOf, nextPage));
$('set-ttl').addEventListener('submit', event => {
  event.preventDefault();
  const {cache, key, type} = shownKey;
  act(async () => {
    const ttl = encodeURIComponent(event.target.elements.ttl.value.trim());
    await ask('PUT', entryPath(cache, key, type, '/ttl?ttl=' + ttl));
    await show(cache, key, type);
  });
});
$('delete-entry').addEventListener('click', () => {
  const {cache, key, type} = shownKey;
  act(async () => {
    if (await confirmed('Delete the entry ' + $('entry-key').textContent + ' of the cache ' + cache + '?')) {
      await ask('DELETE', entryPath(cache, key, type));
      $('entry').hidden = true;
    }
  });
});
$('add-member').addEventListener('submit', event => {
  event.preventDefault();
  const form = event.target;
  act(async () => {
    await ask('POST', '/v1/members', {member: form.elements.member.value.trim()});
    form.reset();
  });
});

// Polling

function pill(good, text) {
  $('health').classList.toggle('good', good);
  $('health').classList.toggle('bad', !good);
  if ($('health').textContent !== text) {
    $('health').textContent = text;
  }
}

/** Describes the cluster's problem in a sentence; empty if there is none. */
function condition(health, members, full) {
  const away = members.filter(member => member.role === 'unreachable').map(member => member.id);
  const names = (away.length === 1 ? 'Member ' : 'Members ') + away.join(', ')
    + (away.length === 1 ? ' does' : ' do') + ' not respond';
  if (away.length && away.length * 2 >= members.length) {
    return names + ': without a quorum, reads and writes fail until more members are back.';
  }
  if (!health.leader) {
    return 'The members are electing a leader; reads and writes wait for it.';
  }
  if (!health.healthy) {
    return 'This member cannot serve' + (health.lastError ? ': ' + health.lastError : '.');
  }
  const other = away.length ? names + '; the others still serve reads and writes.' : health.lastError || '';
  if (!full) {
    return other;
  }
  const warning = full[0].toUpperCase() + full.slice(1) + '.';
  const rest = other.replace(full, '').replace(/^; |; $/, ''); // the health may repeat the warning
  return rest ? warning + ' ' + rest : warning;
}

async function lookAtHealth() {
  const health = (await call('GET', '/health/ready')).content;
  const up = health.leaderUptimeMillis === null ? '' : ' for ' + duration(health.leaderUptimeMillis);
  pill(health.healthy, (health.healthy ? 'healthy' : 'not healthy') + ', '
    + (health.leader ? 'leader ' + health.leader + up : 'no leader'));
  return health;
}

/** Whether the last poll found that caches can be listed, which needs a quorum of the home shard. */
let listsCaches = true;

function describeFeatureLevel(status) {
  const off = status.featuresOff.length ? ' Off until the upgrade is finalized: ' + status.featuresOff.join(', ') + '.' : '';
  return 'The feature level is ' + (status.featureLevel ?? 'unknown') + '.' + off;
}

function showStatus(health, status) {
  $('cluster').textContent = status.cluster + (status.self ? ' at ' + status.self : '');
  document.title = 'Concord ' + status.cluster;
  fill($('member-rows'), status.members, memberRow);
  $('feature-level').textContent = describeFeatureLevel(status);
  fill($('client-rows'), status.members, clientRow);
  $('state').classList.toggle('warn', health.healthy);
  $('each-client').hidden = !status.clients.length;
  fill($('each-client-rows'), status.clients, eachClientRow);
  $('elections').textContent = status.recentElections === null ? '' : 'Leader changes in the last hour: ' + status.recentElections + '.';
  const expiry = status.members.map(member => member.certificateExpires).filter(Boolean).sort()[0];
  $('certificates').textContent = expiry ? 'The first of the members’ certificates expires at ' + expiry + '.' : '';
  const warnings = status.warnings.map(warning => warning[0].toUpperCase() + warning.slice(1) + '.');
  $('health').classList.toggle('warn', warnings.length > 0);
  banner($('state'), [condition(health, status.members, status.memoryWarning), ...warnings].filter(Boolean).join(' '));
  const isAddedShard = status.shard === 'added';
  $('added-shard').hidden = !isAddedShard;
  $('caches').hidden = isAddedShard;
  $('entries').hidden = isAddedShard;
  listsCaches = health.quorum && !isAddedShard;
}

async function lookAtUsage() {
  const at = performance.now();
  const [metrics, usage] = await Promise.all([ask('GET', '/metrics'), ask('GET', '/v1/usage')]);
  chart(at, metrics, usage);
  showUncountedMembers(usage);
  return usage;
}

async function lookAtCaches(usage) {
  const reads = new Map((await usage).caches.map(each => [each.cache, each]));
  const caches = (await ask('GET', '/v1/caches')).caches;
  fill($('cache-rows'), caches, cache => cacheRow(cache, reads.get(cache.name)));
  cacheNames(caches);
  $('no-caches').hidden = caches.length > 0;
}

/** Marks a promise whose failure matters only if it is awaited later. */
function started(promise) {
  promise.catch(() => {});
  return promise;
}

/** The health and the status wait a second for a member that hangs, so the other parts do not wait for them. */
async function look() {
  const checked = started(lookAtHealth());
  if (token() !== knownToken) {
    await who();
  }
  const usage = started(lookAtUsage());
  const caches = listsCaches ? started(lookAtCaches(usage)) : null;
  const [health, status] = await Promise.all([checked, ask('GET', '/v1/status')]);
  showStatus(health, status);
  showRegions(status, await usage);
  if (listsCaches) {
    showShards(status.shard === 'home' ? await ask('GET', '/v1/shards') : null);
    await (caches ?? lookAtCaches(usage));
  }
}

let seen = null;
/** Refreshes the page; never throws. */
async function refresh() {
  let text = NO_TOKEN;
  if (!declined) {
    try {
      await look();
      seen = new Date();
      document.body.classList.remove('stale');
      return;
    } catch (e) {
      text = e.message;
      if (e instanceof NoAnswer) {
        pill(false, 'no response');
        document.body.classList.toggle('stale', seen !== null);
        text += (seen ? ' The data shown is from ' + seen.toLocaleTimeString() + '.' : '')
          + ' Retrying every ' + EVERY_MS / 1000 + ' seconds.';
      }
    }
  }
  $('state').classList.remove('warn');
  banner($('state'), text);
}

async function loop() {
  const began = performance.now();
  if (!document.hidden) {
    await refresh();
  }
  setTimeout(loop, Math.max(EVERY_MS / 4, began + EVERY_MS - performance.now()));
}

loop();

// The console's entry point. It polls the admin port, and hands the responses to the modules that show them.

import {dismiss, noteAvailability, onOutdated} from './js/actions.js';
import {showCaches} from './js/caches.js';
import {POLL_MS, chart} from './js/charts.js';
import {showMembers, showShards} from './js/cluster.js';
import {$, banner} from './js/dom.js';
import {showHealth, showHealthUnknown} from './js/health.js';
import {ask, token} from './js/http.js';
import {showRegions} from './js/regions.js';
import {askForToken, onToken, showIdentity} from './js/session.js';
import {applyTheme, toggleTheme} from './js/theme.js';

const main = document.querySelector('main');

/** Aborts the running poll. Only one runs at a time, so that an older response never replaces a newer one. */
let poll = new AbortController();
let timer = null;
/** When a poll last succeeded; null if the page shows no data. */
let seen = null;
/** Whether the last poll found that caches can be listed, which needs a quorum of the home shard. */
let listsCaches = true;

/** Removes what was read with the previous token. */
function forget() {
  seen = null;
  main.hidden = true;
  showIdentity(null);
  showCaches([], []);
  showRegions({regions: []}, {roles: []});
  main.querySelectorAll('tbody').forEach(body => body.replaceChildren());
  showHealthUnknown('…', '');
  dismiss();
}

async function lookAtUsage(get) {
  const at = performance.now();
  const [metrics, usage] = await Promise.all([get('/metrics'), get('/v1/usage')]);
  chart(at, metrics, usage);
  const unknown = usage.members.filter(member => !member.caches).map(member => member.id);
  banner($('partial'), unknown.length ? 'Reads and hits at ' + unknown.join(', ')
    + ' are unknown and left out: no response.' : '');
  return usage;
}

async function lookAtCaches(get, usage) {
  const counted = (await usage).caches;
  showCaches((await get('/v1/caches')).caches, counted);
}

/** Marks a promise whose failure matters only if it is awaited later. */
function started(promise) {
  promise.catch(() => {});
  return promise;
}

/** The health and the status wait a second for a member that hangs, so the other parts do not wait for them. */
async function look(get) {
  if (main.hidden) {
    showIdentity(await get('/v1/me'));
    main.hidden = false;
  }
  const usage = started(lookAtUsage(get));
  const caches = listsCaches ? started(lookAtCaches(get, usage)) : null;
  const [health, status] = await Promise.all([get('/health/ready', 503), get('/v1/status')]);
  const isAddedShard = status.shard === 'added';
  showHealth(health, status);
  showMembers(status);
  $('added-shard').hidden = !isAddedShard;
  $('caches').hidden = isAddedShard;
  $('entries').hidden = isAddedShard;
  listsCaches = health.quorum && !isAddedShard;
  showRegions(status, await usage);
  if (listsCaches) {
    showShards(status.shard === 'home' ? await get('/v1/shards') : null);
    await (caches ?? lookAtCaches(get, usage));
  }
  noteAvailability(health.healthy);
}

function showRejection() {
  forget();
  showHealthUnknown('not signed in', 'This server requires a valid token. Press Token to enter one.');
  askForToken(token() ? 'This server rejected the token. Try another.' : 'This server requires a token.');
}

function showFailure(error) {
  noteAvailability(false);
  document.body.classList.toggle('stale', seen !== null);
  showHealthUnknown(error.status === 0 ? 'no response' : 'health unknown', error.message.replace(/\.?$/, '.')
    + (seen ? ' The data shown is from ' + seen.toLocaleTimeString() + '.' : '') + ' Retrying every ' + POLL_MS / 1000 + ' seconds.');
}

/** Polls now and then periodically, until the server rejects the token. Never throws. */
async function refresh() {
  clearTimeout(timer);
  poll.abort();
  const {signal} = poll = new AbortController();
  const began = performance.now();
  try {
    if (!document.hidden) {
      await look((path, accepted) => ask('GET', path, {accepted, signal}));
      seen = new Date();
      document.body.classList.remove('stale');
    }
  } catch (e) {
    if (signal.aborted) {
      return;
    }
    poll.abort();
    if (e.status === 401) {
      showRejection();
      return;
    }
    showFailure(e);
  }
  timer = setTimeout(refresh, Math.max(POLL_MS / 4, began + POLL_MS - performance.now()));
}

applyTheme();
$('theme').addEventListener('click', toggleTheme);
onOutdated(refresh);
onToken(() => {
  forget();
  refresh();
});
refresh();

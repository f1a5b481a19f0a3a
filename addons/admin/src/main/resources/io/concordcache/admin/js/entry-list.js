// Lists the entries of a cache, one page at a time.

import {read, reportUnlessShowing} from './actions.js';
import {$, banner, button, element, onSubmit} from './dom.js';
import {entryButtonId, onEntryChanged, openEntry} from './entry-panel.js';
import {bytes, duration} from './format.js';
import {ask, entriesPath} from './http.js';
import {fill, row, sorter} from './tables.js';

const PAGE_SIZE = 50;

/** The latest request: a cache, a key filter, and the last key of each earlier page. Responses to other requests are ignored. */
let latest = null;
/** The request whose response is displayed, with that response as `page`. */
let shown = null;

const sorted = sorter($('page-rows'), render, {
  Key: entry => entry.key, Value: entry => String(entry.value), TTL: entry => entry.ttlMillis ?? Infinity, Size: entry => entry.size
});

/** Closes the list if its cache, or the one that is being listed, matches. */
export function closeList(matches = () => true) {
  if (latest && matches(latest.cache)) {
    latest = null;
    shown = null;
    $('page').hidden = true;
    ['page-head', 'page-rows'].forEach(id => $(id).replaceChildren());
  }
}

function render() {
  const {cache, filter, cursors, page} = shown;
  $('page-head').textContent = 'Entries of ' + cache.name;
  fill($('page-rows'), sorted(page.entries), entry => {
    const key = element('td', null, 'text');
    key.append(button(entry.key, 'link', entryButtonId(cache, entry), () => openEntry(cache, entry.keyHex, 'hex')));
    return row(key, element('td', String(entry.value), 'text value'),
      element('td', duration(entry.ttlMillis), 'number'), element('td', bytes(entry.size), 'number'));
  });
  banner($('no-entries'), page.entries.length ? '' : filter ? "No key contains '" + filter + "'." : 'The cache has no entries.');
  $('page-number').textContent = 'Page ' + (cursors.length + 1);
  $('previous').disabled = !cursors.length;
  $('next').disabled = !page.next;
  $('page').hidden = false;
}

/** Returns whether the page is now displayed. */
async function load({cache, filter, cursors}) {
  const mine = latest = {cache, filter, cursors};
  let page;
  try {
    page = await ask('GET', entriesPath(cache) + '?' + new URLSearchParams(
      {limit: PAGE_SIZE, ...(filter && {'key-contains': filter}), ...(cursors.length && {after: cursors.at(-1)})}));
  } catch (e) {
    if (latest === mine) {
      closeList();
      throw e;
    }
  }
  if (latest !== mine) {
    return false;
  }
  if (!page.entries.length && !page.next && cursors.length) {
    return load({cache, filter, cursors: []});
  }
  if (shown?.cache.id !== cache.id || shown.filter !== filter) {
    $('key-filter').elements.text.value = filter;
  }
  shown = {...mine, page};
  render();
  return true;
}

function turnTo(request) {
  return read(async () => {
    if (await load(request)) {
      $('page-head').focus({preventScroll: true});
      $('page').scrollIntoView({block: 'start'});
    }
  });
}

export function openList(cache) {
  $('key-filter').reset();
  return turnTo({cache, filter: '', cursors: []});
}

/** Reads the page again if it belongs to this cache. */
export function reloadList(cache) {
  if (latest?.cache.name === cache.name) {
    load(latest).catch(reportUnlessShowing);
  }
}

onEntryChanged(reloadList);
onSubmit($('key-filter'), fields => read(() => load({cache: shown.cache, filter: fields.text.value, cursors: []})));
$('previous').addEventListener('click', () => turnTo({...shown, cursors: shown.cursors.slice(0, -1)}));
$('next').addEventListener('click', () => turnTo({...shown, cursors: [...shown.cursors, shown.page.next]}));

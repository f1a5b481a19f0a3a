// Shows the table of caches, and opens their entries.

import {change} from './actions.js';
import {$, banner, button, confirmed, element, onSubmit} from './dom.js';
import {closeList, openList, reloadList} from './entry-list.js';
import {closeEntry, openEntry} from './entry-panel.js';
import {bytes, count, hitRatio} from './format.js';
import {ask, entriesPath} from './http.js';
import {compare, fill, row, sorter} from './tables.js';

const choice = $('look-up').elements.cache;

/** The caches of the last poll by name, each with the `reads` of all members if one has counted it. */
let caches = new Map();

const sorted = sorter($('cache-rows'), render, {
  Cache: cache => cache.name, Entries: cache => cache.entries, Bytes: cache => cache.bytes, Hits: cache => cache.reads?.hits,
  'Hit ratio': ({reads}) => reads?.hits / (Number(reads?.hits) + Number(reads?.misses)),
  Puts: cache => cache.puts, Evicted: cache => cache.evictions, Expired: cache => cache.expirations
});

/** The list and the panel always belong to the same cache. */
function select(cache) {
  choice.value = cache.name;
  closeList(other => other.id !== cache.id);
  closeEntry(other => other.id !== cache.id);
}

function browse(cache) {
  select(cache);
  closeEntry();
  openList(cache);
}

async function clear(cache) {
  const all = cache.entries === null ? 'all' : 'all ' + count(cache.entries);
  if (await confirmed('Remove ' + all + ' entries of the cache ' + cache.name + '?')) {
    await change(async () => {
      try {
        await ask('DELETE', entriesPath(cache), {version: cache.id});
      } finally {
        closeEntry(other => other.id === cache.id);
        reloadList(cache);
      }
    });
  }
}

function cacheRow(cache) {
  // A button outlives the poll that created it, so it looks its cache up when it is pressed.
  const action = (text, style, run) => button(text, style, style + ' ' + cache.id, () => run(caches.get(cache.name)));
  const bounds = [cache.maxEntries !== null && count(cache.maxEntries), cache.maxBytes !== null && bytes(cache.maxBytes)];
  const name = element('td');
  name.append(action(cache.name, 'link', browse));
  if (cache.partitioned) {
    name.append(' ', element('small', 'partitioned'));
  }
  const actions = element('td', null, 'actions');
  if (cache.roles.includes('write')) {
    actions.append(action('Clear', 'danger', clear));
  }
  const figures = [count(cache.entries), bytes(cache.bytes), bounds.filter(Boolean).join(', ') || '–', cache.ttl, count(cache.reads?.hits),
    hitRatio(Number(cache.reads?.hits), Number(cache.reads?.misses)), count(cache.puts), count(cache.evictions), count(cache.expirations)];
  return row(name, ...figures.map(figure => element('td', figure, 'number')), actions);
}

function render() {
  const filter = $('cache-filter').value.toLowerCase();
  const matching = [...caches.values()].filter(cache => cache.name.toLowerCase().includes(filter));
  fill($('cache-rows'), sorted(matching), cacheRow);
  banner($('no-caches'), matching.length ? '' : caches.size ? 'No cache has such a name.' : 'There are no caches yet.');
}

function showChoices(names) {
  if ([...choice.options].map(each => each.value).join('\n') !== names.join('\n')) {
    const chosen = choice.value;
    choice.replaceChildren(...names.map(name => new Option(name, name)));
    if (chosen) {
      choice.value = chosen; // selects nothing if that cache is gone
    }
  }
}

/** @param counted the item `caches` of the usage */
export function showCaches(all, counted) {
  const reads = new Map(counted.map(each => [each.cache, each]));
  caches = new Map(all.toSorted((a, b) => compare(a.name, b.name)).map(cache => [cache.name, {...cache, reads: reads.get(cache.name)}]));
  render();
  showChoices([...caches.keys()]);
  const isGone = cache => caches.get(cache.name)?.id !== cache.id;
  closeList(isGone);
  closeEntry(isGone);
}

$('cache-filter').addEventListener('input', render);

onSubmit($('look-up'), fields => {
  const cache = caches.get(choice.value);
  select(cache);
  openEntry(cache, fields.key.value, fields.type.value);
});

$('browse').addEventListener('click', () => {
  if (choice.reportValidity()) {
    browse(caches.get(choice.value));
  }
});

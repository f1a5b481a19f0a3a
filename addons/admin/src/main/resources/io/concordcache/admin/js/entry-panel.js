// Shows one entry, and changes it only if it still has the version that is shown.

import {change, read} from './actions.js';
import {$, buttonWithId, confirmed, element, onSubmit} from './dom.js';
import {bytes, duration} from './format.js';
import {ask, entriesPath, segment} from './http.js';

const STRING = 'java.lang.String';
const NUMBERS_AND_BOOLEAN = /^java\.(lang\.(Boolean|Byte|Short|Integer|Long|Float|Double)|math\.Big(Integer|Decimal))$/;

const panel = $('entry');
const editor = $('edit-value').elements.text;

/** The cache and the entry that the panel displays; only `render` and `closeEntry` set it. */
let shown = null;
/** The user's latest request, with its cache. The responses to earlier ones do not touch the panel. */
let latest = null;
/** Whether the editor holds a JSON string, because a text area would turn carriage returns into line feeds. */
let isEscaped = false;
let listener = () => {};

export const entryButtonId = (cache, entry) => 'open ' + cache.id + ' ' + entry.keyHex;

/** Sets the function that is called with a cache whose list of entries may be outdated. */
export function onEntryChanged(action) {
  listener = action;
}

/** Closes the panel if its cache, or that of the entry which is being opened, matches. */
export function closeEntry(matches = () => true) {
  if (latest && matches(latest.cache)) {
    latest = null;
    shown = null;
    panel.hidden = true;
    showEditor(false);
    ['entry-key', 'entry-facts', 'entry-value'].forEach(id => $(id).replaceChildren());
  }
}

const isEditable = entry => entry.type === STRING ? entry.complete : NUMBERS_AND_BOOLEAN.test(entry.type);

function showEditor(isOpen) {
  const mayWrite = shown?.cache.roles.includes('write');
  $('edit-value').hidden = !isOpen;
  $('entry-actions').hidden = isOpen || !mayWrite;
  if (!isOpen) {
    editor.value = '';
  }
}

function render(cache, entry, keepsDraft) {
  const wasEditing = keepsDraft && shown.entry.type === entry.type && !$('edit-value').hidden;
  shown = {cache, entry};
  $('entry-key').textContent = entry.key;
  const facts = {Cache: cache.name, Type: entry.type, Version: entry.version, Size: bytes(entry.size),
    'Expires in': duration(entry.ttlMillis), 'Read at': new Date().toLocaleTimeString()};
  $('entry-facts').replaceChildren(...Object.entries(facts).flatMap(([name, value]) => [element('dt', name), element('dd', value)]));
  $('entry-value').textContent = String(entry.value);
  $('edit').hidden = !isEditable(entry);
  $('not-editable').hidden = isEditable(entry);
  $('set-ttl').reset();
  showEditor(wasEditing && isEditable(entry));
  panel.hidden = false;
}

/** Runs the user's latest request. The panel takes no input meanwhile, because what it displays is about to change. */
async function occupy(cache, work) {
  const mine = latest = {cache};
  const isLatest = () => latest === mine;
  panel.inert = true;
  try {
    await work(isLatest);
  } finally {
    if (isLatest()) {
      panel.inert = false;
      ($('edit-value').hidden ? panel : editor).focus({preventScroll: true});
      panel.scrollIntoView({block: 'nearest'});
    }
  }
}

/** @param type empty for the cache's key type */
export function openEntry(cache, key, type) {
  return read(() => occupy(cache, async isLatest => {
    try {
      const entry = await ask('GET', entriesPath(cache) + '/' + segment(key) + (type ? '?key-type=' + type : ''));
      if (isLatest()) {
        render(cache, entry, false);
      }
    } catch (e) {
      if (isLatest()) {
        closeEntry();
        if (e.status === 404) {
          listener(cache);
        }
        throw e;
      }
    }
  }));
}

function pathOf({cache, entry}, suffix = '', parameters = {}) {
  return entriesPath(cache) + '/' + entry.keyHex + suffix + '?' + new URLSearchParams({'key-type': 'hex', ...parameters});
}

/** Reads the entry again, and returns whether it exists. */
async function reread(target, isLatest, keepsDraft) {
  try {
    const entry = await ask('GET', pathOf(target));
    if (isLatest()) {
      render(target.cache, entry, keepsDraft);
    }
    return true;
  } catch (e) {
    if (isLatest()) {
      closeEntry();
    }
    if (e.status !== 404) {
      throw e;
    }
    return false;
  }
}

const describe = ({cache, entry}) => "entry '" + entry.key + "' of the cache '" + cache.name + "'";

/** Sends a change on the condition that the entry has the version that the user has seen, and then shows the result. */
function changeEntry(target, method, {suffix, parameters, json} = {}) {
  return occupy(target.cache, async isLatest => {
    try {
      await ask(method, pathOf(target, suffix, parameters), {json, version: target.entry.version});
    } catch (e) {
      if (e.status === 404 && isLatest()) {
        closeEntry();
      }
      if (e.status !== 412) {
        throw e;
      }
      const exists = await reread(target, () => isLatest() && shown === target, true);
      throw new Error('Your change was not applied, because the ' + describe(target)
        + (exists ? ' has changed since it was shown. Check its current value, and then try again.' : ' no longer exists.'));
    } finally {
      listener(target.cache);
    }
    if (method !== 'DELETE') {
      await reread(target, isLatest, false);
    } else if (isLatest()) {
      closeEntry();
    }
  });
}

function editedText() {
  if (shown.entry.type !== STRING) {
    return editor.value.trim();
  }
  if (!isEscaped) {
    return editor.value;
  }
  try {
    if (editor.value.trim().startsWith('"')) {
      return JSON.parse(editor.value);
    }
  } catch (e) {
    // reported below
  }
  throw new Error('The text is not a JSON string. Keep it in double quotes, and write line breaks as \\r and \\n.');
}

$('edit').addEventListener('click', () => {
  const text = String(shown.entry.value);
  isEscaped = text.includes('\r');
  $('edit-escaped').hidden = !isEscaped;
  showEditor(true);
  editor.value = isEscaped ? JSON.stringify(text) : text;
  editor.focus({preventScroll: true});
  $('edit-value').scrollIntoView({block: 'nearest'});
});

$('cancel-edit').addEventListener('click', () => {
  showEditor(false);
  $('edit').focus();
});

onSubmit($('edit-value'), () => change(() =>
  changeEntry(shown, 'PUT', {parameters: {'value-type': shown.entry.type, ttl: 'keep'}, json: editedText()})));

onSubmit($('set-ttl'), fields => change(() => changeEntry(shown, 'PUT', {suffix: '/ttl', parameters: {ttl: fields.ttl.value.trim()}})));

$('delete-entry').addEventListener('click', async () => {
  const target = shown;
  if (await confirmed('Delete the ' + describe(target) + '?')) {
    await change(() => changeEntry(target, 'DELETE'));
  }
});

$('close-entry').addEventListener('click', () => {
  const opener = buttonWithId(entryButtonId(shown.cache, shown.entry)) ?? $('look-up').elements.key;
  closeEntry();
  opener.focus();
});

// Asks for a token, and knows who the user is.

import {$} from './dom.js';
import {MALFORMED_TOKEN, isWellFormedToken, setToken} from './http.js';

const dialog = $('ask-token');
const input = dialog.querySelector('input');
let grants = [];

export const administers = () => grants.some(each => each.caches === '*' && each.roles.includes('admin'));

/** @param me the response of /v1/me, or null if the user is unknown */
export function showIdentity(me) {
  grants = me?.grants ?? [];
  $('me').textContent = me?.name ?? '';
  $('me').title = grants.map(each => each.roles.join(', ') + ' for ' + each.caches).join('; ');
  $('add-member').hidden = !administers();
}

export function askForToken(why) {
  if (!dialog.open) {
    $('ask-token-why').textContent = why;
    input.value = '';
    dialog.showModal();
  }
}

/** Calls the function whenever the user has entered a token. */
export function onToken(action) {
  dialog.querySelector('form').addEventListener('submit', event => {
    const text = input.value.trim();
    input.value = '';
    if (event.submitter.value !== 'ok') {
      return;
    }
    if (isWellFormedToken(text)) {
      setToken(text);
      action();
    } else {
      event.preventDefault();
      $('ask-token-why').textContent = MALFORMED_TOKEN;
      input.focus();
    }
  });
}

$('token').addEventListener('click', () => askForToken('The token is sent with each request from this page.'));

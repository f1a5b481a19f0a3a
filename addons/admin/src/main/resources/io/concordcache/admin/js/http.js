// Sends requests to the admin port with the tab's token.

const READ_TIMEOUT_MS = 15_000;
/** Longer than it takes to add a member. */
const CHANGE_TIMEOUT_MS = 130_000;

export const token = () => sessionStorage.getItem('concord-token') || '';
export const setToken = text => sessionStorage.setItem('concord-token', text);
export const isWellFormedToken = text => /^[!-~]*$/.test(text);
export const MALFORMED_TOKEN = 'A token has only printable ASCII characters and no spaces. Check the keyboard layout, or paste the token.';

export class RequestError extends Error {
  /** @param status the HTTP status, or 0 if there was no response */
  constructor(message, method, status) {
    super(message);
    this.status = status;
    this.isUnavailable = [0, 503, 504].includes(status);
    this.mayBeApplied = method !== 'GET' && [0, 504].includes(status);
  }
}

/** Encodes one segment of a path. A browser would resolve a segment of dots, and so address something else. */
export function segment(name) {
  if (name === '.' || name === '..') {
    throw new Error("A browser cannot send the name '" + name + "' in a URL. Use the concord command instead.");
  }
  return encodeURIComponent(name);
}

export const entriesPath = cache => '/v1/caches/' + segment(cache.name) + '/entries';

/** Returns the response with its text, whatever its status is. Throws if the signal is aborted before that. */
export async function send(method, path, {headers = {}, body, signal} = {}) {
  if (!isWellFormedToken(token())) {
    throw new RequestError(MALFORMED_TOKEN, method, 401);
  }
  const timeout = AbortSignal.timeout(method === 'GET' ? READ_TIMEOUT_MS : CHANGE_TIMEOUT_MS);
  const request = new Request(path, {method, body, signal: AbortSignal.any(signal ? [signal, timeout] : [timeout]),
    headers: token() ? {...headers, Authorization: 'Bearer ' + token()} : headers});
  try {
    const response = await fetch(request);
    const text = await response.text();
    signal?.throwIfAborted();
    return {response, text};
  } catch (e) {
    throw new RequestError('This member does not respond.'
      + (method === 'GET' ? '' : ' The change may or may not have been applied.'), method, 0);
  }
}

const NUMBER_OF_ENTRY = /("value":)(-?\d[\d.eE+-]*)/;
const STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/;
const LONG_NUMBER = /-?\d[\d.eE+-]{15,}/;
const JSON_PART = new RegExp([NUMBER_OF_ENTRY, STRING, LONG_NUMBER].map(each => each.source).join('|'), 'g');

/** Parses JSON. An entry's number, such as 1.10, and any number that JavaScript would round stay text. */
function parse(json) {
  return JSON.parse(json.replace(JSON_PART, (part, field, number) => field ? field + '"' + number + '"'
    : part[0] === '"' || String(Number(part)) === part ? part : '"' + part + '"'));
}

/**
 * Returns the parsed JSON or the text of a successful response.
 *
 * @param options.version makes a change conditional on the version of an entry, or on the id of a cache
 * @param options.accepted a status that counts as success
 */
export async function ask(method, path, {json, version, accepted, signal} = {}) {
  const headers = {};
  if (json !== undefined) {
    headers['Content-Type'] = 'application/json';
  }
  if (version !== undefined) {
    headers['If-Match'] = '"' + version + '"';
  }
  const {response, text} = await send(method, path, {headers, body: JSON.stringify(json), signal});
  const content = response.headers.get('Content-Type')?.includes('json') ? parse(text) : text;
  if (!response.ok && response.status !== accepted) {
    throw new RequestError(content.detail || 'The server responded with status ' + response.status + '.', method, response.status);
  }
  return content;
}

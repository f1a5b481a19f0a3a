// The API page, which has a form for each operation of the OpenAPI document.

import {$, confirmed, element, onSubmit} from './js/dom.js';
import {segment, send, setToken, token} from './js/http.js';
import {applyTheme} from './js/theme.js';

const REQUIRED_ROLES = {
  none: 'Requires no access role.',
  any: 'Requires any access role on any cache.',
  read: 'Requires the access role read on the cache.',
  write: 'Requires the access role write on the cache.',
  admin: 'Requires the access role admin on the cache.',
  cluster: 'Requires the access role admin on all caches.'
};
const LONGEST_CONFIRMED_BODY = 300;

function field(name, input, meaning) {
  const label = element('label', name);
  label.append(input, element('small', meaning));
  return label;
}

function select(values) {
  const made = element('select');
  made.append(...values.map(each => new Option(each, each)));
  return made;
}

function parameterInput(parameter) {
  const input = parameter.schema.enum ? select(['', ...parameter.schema.enum]) : element('input');
  input.required = !!parameter.required;
  input.autocomplete = 'off';
  return input;
}

function describeFields(schema) {
  const list = element('dl', null, 'note');
  for (const [name, about] of Object.entries(schema.properties ?? {})) {
    list.append(element('dt', name), element('dd', about.description));
  }
  return list;
}

/** Returns the URL and the headers that the inputs describe. */
function target(path, inputs) {
  let url = path;
  const query = new URLSearchParams();
  const headers = {};
  for (const {parameter, input: {value}} of inputs) {
    if (parameter.in === 'path') {
      url = url.replace('{' + parameter.name + '}', segment(value));
    } else if (value && parameter.in === 'query') {
      query.set(parameter.name, value);
    } else if (/[^ -~]/.test(value)) {
      throw new Error('The header ' + parameter.name + ' may have only printable ASCII characters.');
    } else if (value) {
      headers[parameter.name] = value;
    }
  }
  return {url: url + (query.size ? '?' + query : ''), headers};
}

function question(about, method, url, body = '') {
  const excerpt = body.length > LONGEST_CONFIRMED_BODY ? body.slice(0, LONGEST_CONFIRMED_BODY) + '…' : body;
  return (about.summary + '?\n\n' + method + ' ' + url + '\n' + excerpt).trim();
}

/** Builds a form that sends one request and shows the response. A request that changes something needs confirmation. */
function operation(method, path, about) {
  const summary = element('summary');
  summary.append(element('b', method), ' ' + path + ' ', element('small', about.summary));
  const form = element('form');
  const inputs = about.parameters.map(parameter => ({parameter, input: parameterInput(parameter)}));
  form.append(...inputs.map(({parameter, input}) =>
    field(parameter.name + (parameter.in === 'header' ? ' (header)' : ''), input, parameter.description)));
  const content = about.requestBody?.content;
  const type = content && select(Object.keys(content));
  const body = content && element('textarea');
  if (content) {
    const {schema, example} = content[type.value];
    body.value = JSON.stringify(example, null, 2);
    form.append(field('Content-Type (header)', type, 'format of the body'), field('body', body, schema.description), describeFields(schema));
  }
  const submit = element('p', null, 'submit');
  submit.append(element('button', 'Call'));
  form.append(submit);

  const answer = element('pre');
  answer.hidden = true;
  const show = text => {
    answer.textContent = text;
    answer.hidden = false;
    answer.scrollIntoView({block: 'nearest'});
  };
  let isWaiting = false;
  onSubmit(form, async () => {
    if (isWaiting) {
      return;
    }
    isWaiting = true;
    try {
      const {url, headers} = target(path, inputs);
      const request = content ? {headers: {...headers, 'Content-Type': type.value}, body: body.value} : {headers};
      if (method === 'GET' || about['x-role'] === 'read' || await confirmed(question(about, method, url, request.body))) {
        show('Waiting for the response…');
        const {response, text} = await send(method, url, request);
        show([response.status + ' for ' + method + ' ' + url, ...[...response.headers].map(each => each.join(': ')), '', text].join('\n'));
      }
    } catch (e) {
      show(e.message);
    } finally {
      isWaiting = false;
    }
  });

  const notes = element('p', about.description ? about.description + ' ' : '');
  notes.append(element('span', REQUIRED_ROLES[about['x-role']], 'required-role'));
  const box = element('details', null, 'operation');
  box.append(summary, notes, form, answer);
  return box;
}

applyTheme();
$('token').value = token();
$('token').addEventListener('input', () => setToken($('token').value.trim()));

fetch('/openapi.json', {signal: AbortSignal.timeout(15_000)}).then(got => got.json()).then(api => {
  $('operations').append(element('p', api.info.description));
  for (const [path, {parameters = [], ...methods}] of Object.entries(api.paths)) {
    for (const [method, about] of Object.entries(methods)) {
      $('operations').append(operation(method.toUpperCase(), path, {...about, parameters: parameters.concat(about.parameters ?? [])}));
    }
  }
}).catch(() => $('operations').append(
  element('p', 'The API description could not be loaded: this member does not respond. Reload the page.')));

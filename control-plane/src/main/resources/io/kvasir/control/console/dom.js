/* The elements that pages are made of. Text is never parsed as markup. */
import { count, percent, span, words } from './format.js';

const TOAST_MS = 6000;
const TONES = { active: 'good', available: 'good', alive: 'good', reachable: 'good', healthy: 'good', on: 'good', completed: 'good', failed: 'bad', unavailable: 'bad', down: 'bad', unreachable: 'bad', expired: 'bad' };
let toastTimer;

export const dark = matchMedia('(prefers-color-scheme: dark)');
export const byId = (id) => document.getElementById(id);
const present = (each) => each !== null && each !== undefined && each !== false && each !== '';

export function h(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
    else if (present(value)) element.setAttribute(name, value);
  }
  element.append(...children.flat(Infinity).filter(present));
  return element;
}

/* Replaces the children that differ, so that a refresh keeps the focus and most selected text. */
export function fill(element, ...children) {
  const focused = element.contains(document.activeElement) && document.activeElement.dataset.key;
  const wanted = [...h('div', {}, children).childNodes];
  const shown = [...element.childNodes];
  shown.slice(wanted.length).forEach((node) => node.remove());
  wanted.forEach((node, i) => {
    if (!shown[i]) element.append(node);
    else if (!shown[i].isEqualNode(node)) shown[i].replaceWith(node);
  });
  if (focused) element.querySelector(`[data-key="${CSS.escape(focused)}"]`)?.focus({ preventScroll: true });
}

export const tell = (id, text) => fill(byId(id), text);
export const quiet = (...text) => h('p', { class: 'quiet' }, text);
export const link = (href, text) => h('a', { href, 'data-key': href }, text);
export const nodeLink = (id) => id && link(`#/nodes/${encodeURIComponent(id)}`, id);
export const button = (text, onclick, attributes = {}) => h('button', { type: 'button', onclick, ...attributes }, text);
export const field = (label, control) => h('label', { class: 'field' }, h('span', {}, label), control);
export const input = (attributes) => h('input', { type: 'text', autocomplete: 'off', spellcheck: 'false', ...attributes });
export const search = (label, oninput) => input({ type: 'search', placeholder: label, 'aria-label': label, oninput });
export const row = (...children) => h('div', { class: 'row' }, children);
export const tone = (state) => TONES[words(state)] ?? 'warn';
export const pill = (state) => h('span', { class: `pill ${tone(state)}` }, words(state));
export const reachability = (isReachable) => pill(isReachable === undefined ? 'unknown' : isReachable ? 'reachable' : 'unreachable');
export const tile = (label, value, note) => h('div', {}, h('dt', {}, label), h('dd', {}, value, note && h('small', {}, ` ${note}`)));

export function card(title, tools, ...content) {
  return h('section', { class: 'card', 'aria-label': title }, h('div', { class: 'bar' }, h('h2', {}, title), tools), content);
}

export function facts(values) {
  return h('dl', { class: 'facts' }, Object.entries(values).filter(([, value]) => present(value)).map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]));
}

export function progress({ fraction, etaMs }) {
  return h('span', { class: 'meter' }, h('progress', { max: 1, value: fraction, 'aria-label': 'Progress' }), percent(fraction), etaMs >= 0 && `, ${span(etaMs)} left`);
}

export function select(options, chosen, attributes = {}) {
  return h('select', attributes, Object.entries(options).map(([value, text]) => new Option(text, value, false, value === chosen)));
}

export function choice(label, options, chosen, onChange) {
  return h('fieldset', { class: 'choice', 'aria-label': label, onchange: (event) => onChange(event.target.value) },
    Object.entries(options).map(([value, text]) => h('label', {}, h('input', { type: 'radio', name: label, value, checked: value === chosen }), h('span', {}, text))));
}

/* A column of figures, which is right-aligned and sortable. */
export function figure(label, value, format) {
  return [label, (each) => (value(each) === undefined ? '–' : format(Number(value(each)))), value];
}

/*
 * A table with `show(rows)` and `say(text)`. Each column is [label, cell of a row, figure of a row].
 * `expand` turns a row into several that are sorted together. Rows beyond `rowsMax` appear on request.
 */
export function grid(id, columns, empty, { expand = (each) => [each], rowsMax = Infinity } = {}) {
  let rows = [];
  let order;
  let limit = rowsMax;
  const body = h('tbody', { id });
  const head = columns.map(([label, , value]) => h('th', { scope: 'col', class: value && 'number' }, value ? button(label, () => sort(value)) : label));
  const table = h('table', { hidden: true }, h('thead', {}, h('tr', {}, head)), body);
  const note = quiet('Loading…');
  const more = button('Show more', showAll, { class: 'link more', hidden: true });
  const element = h('div', { class: 'scroll', tabindex: 0, role: 'group', 'aria-label': id }, table, more, note);
  function sort(value) {
    order = order === value ? undefined : value;
    head.forEach((cell, i) => { cell.ariaSort = order && columns[i][2] === order ? 'descending' : null; });
    draw();
  }
  function showAll() {
    limit = Infinity;
    draw();
    element.focus({ preventScroll: true });
  }
  function draw() {
    table.hidden = rows.length === 0;
    const sorted = order ? [...rows].sort((a, b) => (order(b) ?? -1) - (order(a) ?? -1)) : rows;
    fill(body, sorted.slice(0, limit).flatMap(expand).map((each) => h('tr', {}, columns.map(([, cell, value]) => h('td', { class: value && 'number' }, cell(each))))));
    more.hidden = rows.length <= limit;
    if (!more.hidden) fill(more, `Show ${count(rows.length - limit)} more`);
  }
  function show(latest, remark = latest.length ? '' : empty) {
    rows = latest;
    draw();
    fill(note, remark);
  }
  return Object.assign(element, { show, say: (text) => show([], text) });
}

/* A form that runs one submission at a time, and shows its failure above its last child. */
export function form(submit, ...children) {
  const problem = h('p', { class: 'notice bad', role: 'alert' });
  const element = h('form', { onsubmit: run }, children.slice(0, -1), problem, children.at(-1));
  async function run(event) {
    event.preventDefault();
    if (element.ariaBusy) return;
    element.ariaBusy = 'true';
    fill(problem);
    try {
      await submit(event.submitter?.value);
    } catch (failure) {
      fill(problem, failure.message);
      if (element.isConnected) problem.scrollIntoView({ block: 'nearest' });
      else toast(failure.message);
    }
    element.ariaBusy = null;
  }
  return element;
}

const openDialogs = () => [...document.querySelectorAll('dialog[open]')];

/*
 * A modal dialog with a button for each action. It stays open if the action fails or returns false. Resolves to whether one succeeded.
 * A dialog is not opened twice, as it would be by a double click on a button that first loads its content.
 */
export function dialog(title, content, actions = {}) {
  if (openDialogs().some((each) => each.ariaLabel === title)) return Promise.resolve(false);
  const names = Object.keys(actions);
  let hasSucceeded = false;
  let running;
  async function act(name) {
    hasSucceeded = await actions[name]() !== false;
    if (hasSucceeded) element.close();
  }
  const fields = form((name) => (running = act(name)), content,
    h('div', { class: 'actions' }, button(names.length ? 'Cancel' : 'Close', () => element.close()),
      names.map((name) => h('button', { value: name, class: ['Delete', 'Discard', 'Turn off'].includes(name) ? 'danger' : 'primary' }, name))));
  const element = h('dialog', { 'aria-label': title, oncancel }, h('h2', {}, title), fields);
  const entries = () => JSON.stringify([...fields.querySelectorAll('input:not([name=confirmation]), select, textarea')].map((each) => each.value));
  const initial = entries();
  async function oncancel(event) {
    event.preventDefault();
    const isSent = fields.ariaBusy && element === openDialogs().at(-1);
    if (isSent || entries() === initial || await confirmed('Discard your edits?', quiet(title), 'Discard')) element.close();
  }
  document.body.append(element);
  element.showModal();
  return new Promise((resolve) => element.addEventListener('close', async () => {
    element.remove();
    // Closing does not stop a request that has been sent.
    await Promise.allSettled([running]);
    resolve(hasSucceeded);
  }));
}

/* Closes a dialog, but asks first if that would lose edits. */
const dismiss = (element) => element.dispatchEvent(new Event('cancel', { cancelable: true }));
export const dismissDialogs = () => openDialogs().forEach(dismiss);

// Browsers let a dialog reject only the first of several Escapes in a row, so the key is handled here.
addEventListener('keydown', (event) => {
  const top = event.key === 'Escape' && !event.isComposing && openDialogs().at(-1);
  if (!top) return;
  event.preventDefault();
  dismiss(top);
});

export const confirmed = (question, details, verb) => dialog(question, details, { [verb]: () => true });

export function toast(text) {
  tell('toast', text);
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => tell('toast', ''), TOAST_MS);
}

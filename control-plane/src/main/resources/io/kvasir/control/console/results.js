/* Pages of items, with a column for each attribute. */
import { button, card, dialog, fill, grid, h, quiet, row, toast } from './dom.js';
import { count, millis, plural } from './format.js';
import { TYPES, summary, toText, typeOf, visible } from './values.js';

export const PAGE_ITEMS = 50;
const COLUMNS_MAX = 30;
const CELL_CHARS_MAX = 200;

/* A filter can leave responses empty. This bounds what one click reads. */
const REQUESTS_MAX = 20;

/* A card with `start(read)` and `reload()`. `read(cursor)` resolves to {items, next, scanned}, and for a write to {items, outcome}. */
export function results(keyNames = [], open = viewItem) {
  const status = h('p', { id: 'result-status', class: 'quiet', role: 'status' });
  const content = h('div', {});
  const turn = (cursors) => load(shown.read, cursors).catch((failure) => toast(failure.message));
  const previous = button('Previous', () => turn(shown.cursors.slice(0, -1)), { hidden: true });
  const next = button('Next', () => turn([...shown.cursors, shown.next]), { hidden: true });
  const element = Object.assign(card('Results', row(status, previous, next), content), { hidden: true });
  let shown;
  let latest;

  async function load(read, cursors) {
    const page = { read, cursors, items: [], scanned: 0, next: cursors.at(-1) };
    const startedAt = performance.now();
    latest = page;
    for (let i = 0; i === 0 || (page.next && page.items.length < PAGE_ITEMS && i < REQUESTS_MAX); i++) {
      const part = await read(page.next);
      page.items.push(...part.items.map((item) => item.attributes));
      page.scanned += part.scanned ?? 0;
      page.next = part.next;
      page.outcome = part.outcome;
    }
    if (latest !== page) return;
    shown = page;
    element.hidden = false;
    previous.hidden = cursors.length === 0;
    next.hidden = !page.next;
    fill(status, cursors.length > 0 && `Page ${cursors.length + 1}: `, page.outcome ?? plural(page.items.length, 'item'),
      page.scanned > page.items.length && ` of ${count(page.scanned)} read`, ` in ${millis(performance.now() - startedAt)}`);
    const hadFocus = element.contains(document.activeElement);
    content.replaceChildren(page.outcome && page.items.length === 0 ? h('div', {}) : itemGrid(page, keyNames, open));
    if (hadFocus && (document.activeElement === document.body || document.activeElement.hidden)) content.firstChild.focus();
  }
  function start(read) {
    element.hidden = true;
    return load(read, []);
  }
  return Object.assign(element, { start, reload: () => shown && turn(shown.cursors) });
}

function itemGrid({ items, next }, keyNames, open) {
  const names = [...new Set([...keyNames, ...items.flatMap(Object.keys).sort()])];
  const cell = (value) => h('code', { class: `value type-${typeOf(value)}`, title: TYPES[typeOf(value)] }, summary(value).slice(0, CELL_CHARS_MAX));
  const table = grid('items', [
    ['', (item) => button('Open', () => open(item), { class: 'link', 'aria-haspopup': 'dialog' })],
    ...names.slice(0, COLUMNS_MAX).map((name) => [h('span', { class: 'value' }, visible(name)), (item) => Object.hasOwn(item, name) && cell(item[name])]),
  ], next ? 'No match so far. Next continues the search.' : 'No items.');
  table.show(items, names.length > COLUMNS_MAX ? `${COLUMNS_MAX} of ${count(names.length)} attributes. Open an item to see all of them.` : undefined);
  return table;
}

export function viewItem(item, remark) {
  dialog('Item', [quiet(remark), Object.entries(item).map(([name, value]) => h('div', {}, h('h3', {}, visible(name), h('span', { class: 'quiet' }, TYPES[typeOf(value)])), h('pre', {}, toText(value))))]);
}

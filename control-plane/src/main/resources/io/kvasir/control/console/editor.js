/* The dialogs that create, change and delete an item. Each resolves to whether it changed the table. */
import { call, change } from './api.js';
import { button, confirmed, dialog, h, input, row, select, toast } from './dom.js';
import { viewItem } from './results.js';
import { EXAMPLES, Placeholders, TYPES, fromText, keyText, keysOf, summary, toText, typeOf, visible } from './values.js';

const ROWS_MAX = 10;
const SHOWN_CHARS_MAX = 300;
const keyOf = (table, item) => Object.fromEntries(keysOf(table).map(({ name }) => [name, item[name]]));

export function createItem(table) {
  const fields = attributeFields(keysOf(table).map((key) => attribute({ ...key, isKey: true })));
  return dialog(`New item in ${table.name}`, fields, {
    async Save() {
      const attributes = Object.fromEntries(fields.read());
      const placeholders = new Placeholders();
      const conditionExpression = `attribute_not_exists(${placeholders.name(keysOf(table)[0].name)})`;
      return await confirmed(`Add this item to ${table.name}?`, h('pre', {}, keyText(keyOf(table, attributes))), 'Add')
        && write('PutItem', { table: table.name, item: { attributes }, conditionExpression, ...placeholders }, 'An item with this key exists already.');
    },
  });
}

/* Reads the item again, because the listed one may be old or an index's projection. */
export async function editItem(table, listed) {
  const key = keyOf(table, listed);
  const target = { table: table.name, key: { attributes: key } };
  const { item, message } = await call('GetItem', { ...target, options: { consistency: 'STRONG' } }).catch((failure) => failure);
  if (!item) return viewItem(listed, message ?? 'The item has been deleted.');
  const names = new Set([...Object.keys(key), ...Object.keys(item.attributes).sort()]);
  const before = new Map([...names].map((name) => [name, item.attributes[name]]));
  const fields = attributeFields([...before].map(([name, value]) => attribute({ name, type: typeOf(value), value, isKey: Object.hasOwn(key, name) })));
  return dialog(`Item in ${table.name}`, fields, {
    Save: () => update(target, before, fields.read()),
    Delete: async () => await confirmed(`Delete this item from ${table.name}?`, h('pre', {}, keyText(key)), 'Delete') && write('DeleteItem', target),
  });
}

/* Writes only the changed attributes, and only if they still have the values that the user saw. */
async function update(target, before, after) {
  const changed = [...new Set([...before.keys(), ...after.keys()])].filter((name) => before.get(name) !== after.get(name));
  if (changed.length === 0) return true;
  const placeholders = new Placeholders();
  const conditions = [`attribute_exists(${placeholders.name(Object.keys(target.key.attributes)[0])})`];
  const clauses = { SET: [], REMOVE: [] };
  for (const name of changed) {
    const path = placeholders.name(name);
    conditions.push(before.has(name) ? `${path} = ${placeholders.value(before.get(name))}` : `attribute_not_exists(${path})`);
    if (after.has(name)) clauses.SET.push(`${path} = ${placeholders.value(after.get(name))}`);
    else clauses.REMOVE.push(path);
  }
  const updateExpression = Object.entries(clauses).filter(([, actions]) => actions.length).map(([verb, actions]) => `${verb} ${actions.join(', ')}`).join(' ');
  const line = (tag, sign, name, value) => value && h(tag, {}, `${sign} ${visible(name)}: ${summary(value, true)}`.replace(new RegExp(`^(.{${SHOWN_CHARS_MAX}}).+`, 's'), '$1…'));
  const differences = changed.map((name) => [line('del', '−', name, before.get(name)), line('ins', '+', name, after.get(name))]);
  return await confirmed(`Change this item in ${target.table}?`, h('pre', {}, keyText(target.key.attributes), differences), 'Change')
    && write('UpdateItem', { ...target, updateExpression, conditionExpression: conditions.join(' AND '), ...placeholders },
      'Nothing was saved, because the item was changed or deleted after you opened it. Open it again.');
}

async function write(method, request, conflict) {
  try {
    await change(method, { ...request, clientRequestToken: crypto.getRandomValues(new Uint32Array(3)).join('-') });
  } catch (failure) {
    throw failure.code === 'CONDITION_FAILED' ? new Error(conflict) : failure;
  }
  toast(method === 'DeleteItem' ? 'Item deleted.' : 'Item saved.');
}

function attributeFields(initial) {
  const rows = h('div', { class: 'attributes' }, initial);
  function read() {
    const item = new Map();
    for (const [name, value] of [...rows.children].map((each) => each.read())) {
      if (item.has(name)) throw new Error(`The attribute ${visible(name)} appears twice.`);
      item.set(name, value);
    }
    return item;
  }
  const add = button('Add attribute', () => rows.appendChild(attribute({ type: 'S' })).querySelector('input').focus());
  return Object.assign(h('div', { class: 'stack' }, rows, row(add)), { read });
}

function attribute({ name, type, value, isKey = false }) {
  const shown = name === undefined ? 'the new attribute' : visible(name);
  const initial = value ? toText(value) : '';
  const label = name === undefined ? input({ 'aria-label': 'Attribute name', placeholder: 'Name', required: true }) : h('strong', {}, shown);
  const kind = select(TYPES, type, { 'aria-label': `Type of ${shown}`, disabled: isKey, onchange: () => { text.placeholder = EXAMPLES[kind.value]; } });
  const text = h('textarea', {
    'aria-label': `Value of ${shown}`, rows: Math.min(ROWS_MAX, initial.split('\n').length), spellcheck: 'false',
    placeholder: EXAMPLES[type], required: isKey, readonly: isKey && Boolean(value),
  }, initial);
  // A text area normalizes line breaks, so an untouched value is not read back from it.
  const untouched = text.value;
  const read = () => [name ?? label.value, value && text.value === untouched && kind.value === type ? value : fromText(name ?? label.value, kind.value, text.value)];
  const element = h('div', {}, label, kind, text, isKey ? h('span', { class: 'quiet' }, 'key') : button('×', () => element.remove(), { 'aria-label': `Remove ${shown}` }));
  return Object.assign(element, { read });
}

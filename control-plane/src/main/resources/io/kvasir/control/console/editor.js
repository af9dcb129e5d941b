/* The dialogs that create, change and delete an item. Each calls `refresh` whenever the listed items may have become old. */
import { allowedActions } from './actions.js';
import { call, change } from './api.js';
import { button, confirmed, dialog, h, input, row, select, toast } from './dom.js';
import { viewItem } from './results.js';
import { EXAMPLES, Placeholders, TYPES, differences, fromText, keyText, keysOf, nameOf, summary, toText, typeOf, visible } from './values.js';

const ROWS_MAX = 10;
const CONTEXT_CHARS = 40;

/* An expression has at most 300 operators. */
const COMPARED_ATTRIBUTES_MAX = 140;
const CHANGED = 'because the item has changed since you opened it. Open it again.';
const keyOf = (table, item) => Object.fromEntries(keysOf(table).map(({ name }) => [name, item[name]]));
const readItem = async (target) => (await call('GetItem', { ...target, options: { consistency: 'STRONG' } })).item?.attributes;

/* The writes of one dialog. After an unknown outcome, a repeat has the same token, so it returns the first attempt's result. */
class Writer {
  #unknownTokens = new Map();
  #refresh;

  constructor(refresh) {
    this.#refresh = refresh;
  }

  async write(method, request, conflict) {
    const text = JSON.stringify(request);
    const clientRequestToken = this.#unknownTokens.get(text) ?? crypto.getRandomValues(new Uint32Array(3)).join('-');
    try {
      const response = await change(method, { ...request, clientRequestToken });
      toast(method === 'DeleteItem' ? 'Item deleted.' : 'Item saved.');
      return response;
    } catch (failure) {
      const note = this.#unknownTokens.size > 0 ? ' An earlier attempt may have been applied.' : '';
      if (failure.unknown) this.#unknownTokens.set(text, clientRequestToken);
      throw failure.unknown ? failure : new Error((failure.code === 'CONDITION_FAILED' ? conflict : failure.message) + note);
    } finally {
      this.#refresh();
    }
  }

  /* A write with an unknown outcome can take effect after its error. */
  close() {
    if (this.#unknownTokens.size > 0) this.#refresh();
  }
}

export async function createItem(table, refresh) {
  const fields = attributeFields(keysOf(table).map((key) => attribute({ ...key, isKey: true })));
  const writer = new Writer(refresh);
  await dialog(`New item in ${table.name}`, fields, {
    async Save() {
      const attributes = fields.read();
      const placeholders = new Placeholders();
      const conditionExpression = `attribute_not_exists(${placeholders.name(keysOf(table)[0].name)})`;
      return await confirmed(`Add this item to ${table.name}?`, h('pre', {}, keyText(keyOf(table, attributes))), 'Add')
        && writer.write('PutItem', { table: table.name, item: { attributes }, conditionExpression, ...placeholders }, 'An item with this key exists already.');
    },
  });
  writer.close();
}

/* Reads the item again, because the listed one may be old or an index's projection. */
export async function editItem(table, listed, refresh) {
  const key = keyOf(table, listed);
  const target = { table: table.name, key: { attributes: key } };
  const may = await allowedActions(table.name);
  if (!may('GetItem')) return viewItem(listed);
  let before;
  try {
    before = await readItem(target);
  } catch (failure) {
    return viewItem(listed, failure.message);
  }
  if (!before) {
    refresh();
    return viewItem(listed, 'The item has been deleted.');
  }
  if (!may('UpdateItem', 'DeleteItem')) return viewItem(before);
  const names = new Set([...Object.keys(key), ...Object.keys(before).sort()]);
  const fields = attributeFields([...names].map((name) => attribute({ name, type: typeOf(before[name]), value: before[name], isKey: Object.hasOwn(key, name) })));
  const writer = new Writer(refresh);
  await dialog(`Item in ${table.name}`, fields, {
    ...may('UpdateItem') && { Save: () => update(writer, target, before, fields.read()) },
    ...may('DeleteItem') && { Delete: () => remove(writer, target, before, refresh) },
  });
  return writer.close();
}

/* The condition that the item exists, and that some attributes are still as the user saw them. */
function unchanged(placeholders, target, before, names) {
  return [`attribute_exists(${placeholders.name(Object.keys(target.key.attributes)[0])})`, ...names.map((name) => (Object.hasOwn(before, name)
    ? `${placeholders.name(name)} = ${placeholders.value(before[name])}` : `attribute_not_exists(${placeholders.name(name)})`))].join(' AND ');
}

/* Writes only the changed attributes. */
async function update(writer, target, before, after) {
  const found = differences(before, after);
  const changed = [...new Set(found.map((each) => each.attribute))];
  if (changed.length === 0) return true;
  const placeholders = new Placeholders();
  const conditionExpression = unchanged(placeholders, target, before, changed);
  const clauses = { SET: [], REMOVE: [] };
  for (const name of changed) {
    if (Object.hasOwn(after, name)) clauses.SET.push(`${placeholders.name(name)} = ${placeholders.value(after[name])}`);
    else clauses.REMOVE.push(placeholders.name(name));
  }
  const updateExpression = Object.entries(clauses).filter(([, actions]) => actions.length).map(([verb, actions]) => `${verb} ${actions.join(', ')}`).join(' ');
  return await confirmed(`Change this item in ${target.table}?`, h('pre', {}, keyText(target.key.attributes), found.map(differenceLines)), 'Change')
    && writer.write('UpdateItem', { ...target, updateExpression, conditionExpression, ...placeholders }, `This change was not saved, ${CHANGED}`);
}

/* The old and the new value, without most of the text that both begin and end with. */
function differenceLines({ path, before, after }) {
  const [old, latest] = [before, after].map((value) => (value ? [...summary(value, true)] : []));
  const shorter = Math.min(old.length, latest.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && old[head] === latest[head]) head++;
  while (head + tail < shorter && old.at(-1 - tail) === latest.at(-1 - tail)) tail++;
  function line(tag, sign, value, chars) {
    const end = chars.length - tail;
    const part = (from, to) => chars.slice(Math.max(0, from), to).join('');
    return h(tag, {}, `${sign} ${path}: `, head > CONTEXT_CHARS && '…', part(head - CONTEXT_CHARS, head), h(shorter ? 'strong' : 'span', {}, part(head, end)),
      part(end, end + CONTEXT_CHARS), tail > CONTEXT_CHARS && '…', before && after && typeOf(before) !== typeOf(after) && ` (${TYPES[typeOf(value)].toLowerCase()})`);
  }
  return [before && line('del', '−', before, old), after && line('ins', '+', after, latest)];
}

/*
 * A condition cannot detect an added attribute, nor compare all those of a wide item. So the item is also read just before the delete.
 * A change that falls between the two is shown, so that the user can put it back.
 */
async function remove(writer, target, before, refresh) {
  if (!await confirmed(`Delete this item from ${target.table}?`, h('pre', {}, keyText(target.key.attributes)), 'Delete')) return false;
  const conflict = `Nothing was deleted, ${CHANGED}`;
  const current = await readItem(target);
  if (!current || differences(before, current).length > 0) {
    refresh();
    if (current) throw new Error(conflict);
    return toast('The item is already deleted.');
  }
  const placeholders = new Placeholders();
  const conditionExpression = unchanged(placeholders, target, before, Object.keys(before).sort().slice(0, COMPARED_ATTRIBUTES_MAX));
  const deleted = (await writer.write('DeleteItem', { ...target, conditionExpression, ...placeholders, returnValues: 'ALL_OLD' }, conflict)).attributes?.attributes;
  if (deleted && differences(before, deleted).length > 0) viewItem(deleted, 'Another client changed the item just before it was deleted. This was its last state.');
  return true;
}

function attributeFields(initial) {
  const rows = h('div', { class: 'attributes' }, initial);
  function read() {
    const item = new Map();
    for (const [name, value] of [...rows.children].map((each) => each.read())) {
      if (item.has(name)) throw new Error(`The attribute ${visible(name)} appears twice.`);
      item.set(name, value);
    }
    return Object.fromEntries(item);
  }
  const add = button('Add attribute', () => rows.appendChild(attribute({ type: 'S' })).querySelector('input').focus());
  return Object.assign(h('div', { class: 'stack' }, rows, row(add)), { read });
}

/* A text area turns carriage returns into line feeds. It shows them as ␍ instead, or as another sign if the text has that one. */
function returnSign(text) {
  const used = new Set(text);
  let code = '␍'.codePointAt(0);
  while (used.has(String.fromCodePoint(code))) code++;
  return String.fromCodePoint(code);
}

function attribute({ name, type, value, isKey = false }) {
  const shown = name === undefined ? 'the new attribute' : visible(name);
  const initial = value ? toText(value) : '';
  const sign = initial.includes('\r') ? returnSign(initial) : '\r';
  const label = name === undefined ? input({ 'aria-label': 'Attribute name', placeholder: 'Name', required: true }) : h('strong', {}, shown);
  const kind = select(TYPES, type, { 'aria-label': `Type of ${shown}`, disabled: isKey, onchange: () => { text.placeholder = EXAMPLES[kind.value]; } });
  const text = h('textarea', {
    'aria-label': `Value of ${shown}`, rows: Math.min(ROWS_MAX, initial.split('\n').length), spellcheck: 'false',
    placeholder: EXAMPLES[type], required: isKey, readonly: isKey && Boolean(value),
  }, initial.replaceAll('\r', sign));
  function read() {
    const [typedName, typed] = [name ?? nameOf(label.value), text.value.replaceAll(sign, '\r')];
    return [typedName, value && typed === initial && kind.value === type ? value : fromText(typedName, kind.value, typed)];
  }
  const element = h('div', {}, label, kind, text, isKey ? h('span', { class: 'quiet' }, 'key') : button('×', () => element.remove(), { 'aria-label': `Remove ${shown}` }),
    sign !== '\r' && h('small', { class: 'quiet' }, `${sign} stands for a carriage return.`));
  return Object.assign(element, { read });
}

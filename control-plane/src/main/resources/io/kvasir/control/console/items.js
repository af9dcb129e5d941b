/* Queries and scans of a table or index. */
import { call, get } from './api.js';
import { button, card, choice, field, fill, form, h, input, quiet, row, select } from './dom.js';
import { createItem, editItem } from './editor.js';
import { PAGE_ITEMS, results } from './results.js';
import { KEY_TYPES, Placeholders, fromText, keysOf, visible } from './values.js';

const SORT_OPERATORS = { '=': '=', '<': '<', '<=': '≤', '>': '>', '>=': '≥', between: 'between', begins_with: 'begins with' };
const FILTER_OPERATORS = { ...SORT_OPERATORS, '<>': '≠', contains: 'contains', attribute_exists: 'exists', attribute_not_exists: 'does not exist' };
const FILTERED_ITEMS = 250;

export function itemsPage(page, name) {
  if (page.dataDenial) return h('p', { class: 'notice' }, page.dataDenial);
  const content = h('div', { class: 'stack' }, quiet('Loading…'));
  let table;
  page.poll(2000, async () => table ?? (await get('table', { name })).table, (found) => {
    if (table) return;
    table = found;
    fill(content, explorer(table));
    content.querySelector('form').requestSubmit();
  }, (message) => fill(content, h('p', { class: 'notice bad' }, message)));
  return content;
}

function explorer(table) {
  let method = 'Scan';
  const afterChange = (isChanged) => isChanged && found.reload();
  const found = results(keysOf(table).map((key) => key.name), (item) => editItem(table, item).then(afterChange));
  const source = select({ '': 'Table', ...Object.fromEntries(table.indexes.filter((index) => !index.vector).map((index) => [index.name, `Index ${index.name}`])) }, '', { name: 'source', onchange: () => showKeys(method) });
  const direction = select({ '': 'Ascending', backward: 'Descending' });
  const order = Object.assign(field('Order', direction), { hidden: true });
  const keys = h('div', { id: 'keys', class: 'stack' });
  const filters = h('div', { id: 'filters', class: 'stack' });

  function showKeys(chosen) {
    method = chosen;
    order.hidden = method === 'Scan';
    const { partitionKey, sortKey } = table.indexes.find((index) => index.name === source.value) ?? { partitionKey: keysOf(table).slice(0, 1), sortKey: keysOf(table).slice(1) };
    keys.replaceChildren(...(method === 'Scan' ? [] : [...partitionKey.map((key) => condition({ '=': '=' }, key, true)), ...sortKey.map((key) => condition(SORT_OPERATORS, key))]));
  }
  function run() {
    const placeholders = new Placeholders();
    const expression = (rows) => [...rows.children].flatMap((each) => each.read(placeholders)).join(' AND ');
    const filterExpression = expression(filters);
    const query = method === 'Query' && { keyConditionExpression: expression(keys), backward: direction.value !== '' };
    const request = { table: table.name, index: source.value, filterExpression, limit: filterExpression ? FILTERED_ITEMS : PAGE_ITEMS, options: { consistency: 'STRONG' }, ...query, ...placeholders };
    return found.start(async (exclusiveStartKey) => {
      const part = await call(query ? 'Query' : 'Scan', { ...request, exclusiveStartKey });
      return { items: part.items, next: part.lastEvaluatedKey, scanned: part.scannedCount };
    });
  }
  const addFilter = button('Add filter', () => filters.appendChild(condition(FILTER_OPERATORS)).querySelector('input').focus());
  return [card('Find items', button('Create item', () => createItem(table).then(afterChange)), form(run,
    row(choice('Method', { Scan: 'Scan', Query: 'Query' }, method, showKeys), field('Source', source), order), keys, filters,
    row(h('button', { class: 'primary' }, 'Run'), addFilter))), found];
}

/* The fields of a condition on a key attribute, or without `key` on any attribute. */
function condition(operators, key, required = false) {
  const name = input({ name: 'attribute', required: true, disabled: Boolean(key), value: key && visible(key.name) });
  const operator = select(operators, '=', { name: 'operator', disabled: required, onchange: showOperands });
  const type = select({ ...KEY_TYPES, BOOL: 'Boolean' }, key?.type, { name: 'type', disabled: Boolean(key) });
  const operands = [field('Value', input({ name: 'value', required, placeholder: key && !required && 'any' })), field('And', input({}))];
  const element = row(field(required ? 'Partition key' : key ? 'Sort key' : 'Attribute', name), field('Condition', operator), field('Type', type), operands, !key && button('Remove', () => element.remove()));

  function showOperands() {
    operands[0].hidden = operator.value.startsWith('attribute');
    operands[1].hidden = operator.value !== 'between';
  }
  function read(placeholders) {
    const attribute = key?.name ?? name.value;
    const texts = operands.filter((each) => !each.hidden).map((each) => each.control.value);
    if (key && texts.every((text) => text === '')) return [];
    const terms = [placeholders.name(attribute), ...texts.map((text) => placeholders.value(fromText(attribute, type.value, text)))];
    if (operator.value === 'between') return `${terms[0]} BETWEEN ${terms[1]} AND ${terms[2]}`;
    return /\w/.test(operator.value) ? `${operator.value}(${terms.join(', ')})` : terms.join(` ${operator.value} `);
  }
  showOperands();
  return Object.assign(element, { read });
}

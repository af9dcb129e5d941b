/* Queries and scans of a table or index. */
import { allowedActions } from './actions.js';
import { call, get } from './api.js';
import { button, card, choice, field, fill, form, h, input, quiet, row, select } from './dom.js';
import { createItem, editItem } from './editor.js';
import { PAGE_ITEMS, results } from './results.js';
import { KEY_TYPES, Placeholders, fromText, keysOf, pathsOf, visible } from './values.js';

const SORT_OPERATORS = { '=': '=', '<': '<', '<=': '≤', '>': '>', '>=': '≥', between: 'between', begins_with: 'begins with' };
const FILTER_OPERATORS = { ...SORT_OPERATORS, '<>': '≠', contains: 'contains', attribute_exists: 'exists', attribute_not_exists: 'does not exist' };
const NEGATIONS = ['<>', 'attribute_not_exists'];
const FILTERED_ITEMS = 250;

export function itemsPage(page, name) {
  if (page.dataDenial) return h('p', { class: 'notice' }, page.dataDenial);
  const content = h('div', { class: 'stack' }, quiet('Loading…'));
  let ready;
  page.poll(2000, async () => ready ?? { ...await get('table', { name }), may: await allowedActions(name) }, (found) => {
    if (ready) return;
    if (found.table.state === 'CREATING') {
      fill(content, h('p', { class: 'notice warn' }, `${name} is being ${found.restored ? 'restored' : 'created'}. Its items appear here when that has finished.`));
      return;
    }
    ready = found;
    fill(content, explorer(found.table, found.may));
    if (found.may('Scan')) content.querySelector('form').requestSubmit();
  }, (message) => fill(content, h('p', { class: 'notice bad' }, message)));
  return content;
}

function explorer(table, may) {
  const methods = ['Scan', 'Query'].filter((each) => may(each));
  let [method] = methods;
  const found = results(keysOf(table).map((key) => key.name), (item) => editItem(table, item, found.reload));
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
  /* A key has no nested values, and a global index rejects a filter on an attribute that it does not project. */
  function mayFilter([name, ...steps]) {
    const index = table.indexes.find((each) => each.name === source.value);
    if ([...keysOf(table), ...index?.partitionKey ?? [], ...index?.sortKey ?? []].some((key) => key.name === name)) return steps.length === 0;
    return index?.scope !== 'GLOBAL' || index.projection.all || index.projection.include?.names.includes(name);
  }
  function run() {
    const placeholders = new Placeholders();
    const expression = (rows) => [...rows.children].flatMap((each) => each.read(placeholders, mayFilter)).join(' AND ');
    const filterExpression = expression(filters);
    const query = method === 'Query' && { keyConditionExpression: expression(keys), backward: direction.value !== '' };
    const request = { table: table.name, index: source.value, filterExpression, limit: filterExpression ? FILTERED_ITEMS : PAGE_ITEMS, options: { consistency: 'STRONG' }, ...query, ...placeholders };
    return found.start(async (exclusiveStartKey) => {
      const part = await call(query ? 'Query' : 'Scan', { ...request, exclusiveStartKey });
      return { items: part.items, next: part.lastEvaluatedKey, scanned: part.scannedCount };
    });
  }
  const addFilter = button('Add filter', () => filters.appendChild(condition(FILTER_OPERATORS)).querySelector('input').focus());
  const creation = may('PutItem') && button('Create item', () => createItem(table, found.reload));
  if (!method) return card('Find items', creation, quiet('Your policies allow neither Scan nor Query on this table.'));
  showKeys(method);
  return [card('Find items', creation, form(run,
    row(choice('Method', Object.fromEntries(methods.map((each) => [each, each])), method, showKeys), field('Source', source), order), keys, filters,
    row(h('button', { class: 'primary' }, 'Run'), addFilter))), found];
}

/* The fields of a condition on a key attribute, or without `key` on any attribute. */
function condition(operators, key, required = false) {
  const name = input({ name: 'attribute', required: true, disabled: Boolean(key), value: key && visible(key.name), placeholder: 'name, map.key or list[0]' });
  const operator = select(operators, '=', { name: 'operator', disabled: required, onchange: showOperands });
  const type = select({ ...KEY_TYPES, BOOL: 'Boolean' }, key?.type, { name: 'type', disabled: Boolean(key) });
  const operands = [field('Value', input({ name: 'value', required, placeholder: key && !required && 'any' })), field('And', input({}))];
  const element = row(field(required ? 'Partition key' : key ? 'Sort key' : 'Attribute', name), field('Condition', operator), field('Type', type), operands, !key && button('Remove', () => element.remove()));

  function showOperands() {
    operands[0].hidden = operator.value.startsWith('attribute');
    operands[1].hidden = operator.value !== 'between';
  }
  function read(placeholders, mayFilter) {
    const texts = operands.filter((each) => !each.hidden).map((each) => each.control.value);
    if (key && texts.every((text) => text === '')) return [];
    const values = texts.map((text) => placeholders.value(fromText(key?.name ?? name.value.trim(), type.value, text)));
    const paths = key ? [[key.name]] : pathsOf(name.value);
    const tests = (paths.some(mayFilter) ? paths.filter(mayFilter) : paths).map((path) => comparison(operator.value, [placeholders.path(path), ...values]));
    return tests.length === 1 ? tests : `(${tests.join(NEGATIONS.includes(operator.value) ? ' AND ' : ' OR ')})`;
  }
  showOperands();
  return Object.assign(element, { read });
}

function comparison(operator, terms) {
  if (operator === 'between') return `${terms[0]} BETWEEN ${terms[1]} AND ${terms[2]}`;
  return /\w/.test(operator) ? `${operator}(${terms.join(', ')})` : terms.join(` ${operator} `);
}

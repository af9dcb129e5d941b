/* The list of tables, and the dialog that creates one. */
import { offered } from './actions.js';
import { change, get } from './api.js';
import { button, card, dialog, field, figure, grid, h, input, link, pill, row, search, select, toast } from './dom.js';
import { bytes, count, rate, span } from './format.js';
import { isShown, isSystem, showsSystemTables, systemSwitch, tableOf } from './system.js';
import { KEY_TYPES, nameOf } from './values.js';

const ROWS_MAX = 100;
const TYPING_MS = 200;
export const FIGURES = [
  figure('Items', (each) => each.items, count),
  figure('Size', (each) => each.itemBytes, bytes),
  figure('Partitions', (each) => each.partitions, count),
  figure('Read units', (each) => each.readUnits, rate),
  figure('Write units', (each) => each.writeUnits, rate),
];
export const STATE = ['State', (each) => [pill(each.state), each.lagMs >= 1000 && ` ${span(each.lagMs)} behind`]];
const COLUMNS = [
  ['Name', ({ name }) => (name.includes('/') ? h('p', { class: 'nested' }, name.split('/')[1]) : h('p', {}, link(`#/tables/${name}`, name)))],
  STATE,
  ['Features', (each) => [each.name.includes('/') ? 'global index' : isSystem(each.name) && 'system table', each.expiresBy && 'TTL', each.stream && 'stream'].filter(Boolean).join(', ')],
  ...FIGURES,
];

export function tablesPage(page) {
  let byTable;
  let typing;
  const tables = grid('tables', COLUMNS, 'No tables.', { expand: (table) => byTable.get(table.name), rowsMax: ROWS_MAX });
  const filter = search('Filter by name', () => {
    clearTimeout(typing);
    typing = setTimeout(reload, TYPING_MS);
  });
  // The control plane keeps the cluster's document ready, whereas a search reads all tables.
  const load = (contains) => (contains || showsSystemTables ? get('tables', { contains }) : get('cluster'));
  const reload = page.poll(2000, () => load(filter.value.trim()), (found) => {
    const name = filter.value.trim();
    byTable = Map.groupBy(found.tables, (each) => tableOf(each.name));
    byTable.forEach((rows) => rows.sort((a, b) => a.name.includes('/') - b.name.includes('/')));
    tables.show(found.tables.filter((each) => !each.name.includes('/') && isShown(each.name)),
      found.tables.length < found.tableCount
        ? [`Only the largest ${found.tables.length} of ${count(found.tableCount)} tables and indexes are listed. `, name && link(`#/tables/${name}`, `Open ${name}`)] : undefined);
  }, tables.say);
  return card('Tables and global indexes', row(systemSwitch(reload), filter, !page.dataDenial && offered(button('Create table', createTable, { class: 'primary' }), 'CreateTable')), tables);
}

export function tableName(value) {
  return input({ name: 'table', value, required: true, pattern: '[\\w.\\-]{3,255}', title: '3 to 255 letters, digits, _ . and -' });
}

function keyFields(label, required) {
  const name = input({ required, placeholder: !required && 'optional' });
  const type = select(KEY_TYPES);
  return Object.assign(row(field(label, name), field('Type', type)), { read: () => (name.value.trim() ? [{ name: nameOf(name.value), type: type.value }] : []) });
}

export function indexFields(isRemovable = false) {
  const name = tableName();
  const keys = [keyFields('Partition key', true), keyFields('Sort key', false)];
  const element = h('div', { class: isRemovable ? 'group' : 'stack' }, row(field('Index name', name), isRemovable && button('Remove', () => element.remove())), keys);
  return Object.assign(element, { read: () => ({ name: name.value, scope: 'GLOBAL', partitionKey: keys[0].read(), sortKey: keys[1].read(), projection: { all: {} } }) });
}

function createTable() {
  const name = tableName();
  const keys = [keyFields('Partition key', true), keyFields('Sort key', false)];
  const indexes = h('div', { class: 'stack' });
  const add = button('Add global index', () => indexes.appendChild(indexFields(true)).querySelector('input').focus());
  dialog('Create a table', [field('Name', name), keys, indexes, row(add)], {
    async Create() {
      const keySchema = { partitionKey: keys[0].read()[0], sortKey: keys[1].read()[0] };
      await change('CreateTable', { table: name.value, keySchema, indexes: [...indexes.children].map((each) => each.read()) });
      toast(`Created ${name.value}.`);
      location.hash = `#/tables/${name.value}`;
    },
  });
}

/* The list of tables, and the dialog that creates one. */
import { change } from './api.js';
import { button, card, dialog, field, figure, grid, h, input, link, pill, row, select, toast } from './dom.js';
import { bytes, count, rate, span } from './format.js';
import { KEY_TYPES } from './values.js';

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
  ['Features', (each) => [each.name.includes('/') && 'global index', each.expiresBy && 'TTL', each.stream && 'stream'].filter(Boolean).join(', ')],
  ...FIGURES,
];

export function tablesPage(page) {
  let cluster = { tables: [] };
  const tables = grid('tables', COLUMNS, 'No tables.', (table) => [table, ...cluster.tables.filter((each) => each.name.startsWith(`${table.name}/`))]);
  const filter = input({ type: 'search', placeholder: 'Filter by name', 'aria-label': 'Filter by name', oninput: () => show(cluster) });
  function show(latest) {
    cluster = latest;
    const name = filter.value.trim();
    tables.show(cluster.tables.filter((each) => !each.name.includes('/') && each.name.toLowerCase().includes(name.toLowerCase())),
      cluster.tables.length < cluster.tableCount
        ? [`Only the largest ${cluster.tables.length} of ${count(cluster.tableCount)} tables and indexes are listed. `, name && link(`#/tables/${name}`, `Open ${name}`)] : undefined);
  }
  page.onCluster(show);
  return card('Tables and global indexes', row(filter, !page.dataDenial && button('Create table', createTable, { class: 'primary' })), tables);
}

export function tableName(value) {
  return input({ name: 'table', value, required: true, pattern: '[\\w.\\-]{3,255}', title: '3 to 255 letters, digits, _ . and -' });
}

function keyFields(label, required) {
  const name = input({ required, placeholder: !required && 'optional' });
  const type = select(KEY_TYPES);
  return Object.assign(row(field(label, name), field('Type', type)), { read: () => (name.value.trim() ? [{ name: name.value.trim(), type: type.value }] : []) });
}

function indexFields() {
  const name = tableName();
  const keys = [keyFields('Partition key', true), keyFields('Sort key', false)];
  const element = h('div', { class: 'group' }, row(field('Index name', name), button('Remove', () => element.remove())), keys);
  return Object.assign(element, { read: () => ({ name: name.value, scope: 'GLOBAL', partitionKey: keys[0].read(), sortKey: keys[1].read(), projection: { all: {} } }) });
}

function createTable() {
  const name = tableName();
  const keys = [keyFields('Partition key', true), keyFields('Sort key', false)];
  const indexes = h('div', { class: 'stack' });
  const add = button('Add global index', () => indexes.appendChild(indexFields()).querySelector('input').focus());
  dialog('Create a table', [field('Name', name), keys, indexes, row(add)], {
    async Create() {
      const keySchema = { partitionKey: keys[0].read()[0], sortKey: keys[1].read()[0] };
      await change('CreateTable', { table: name.value, keySchema, indexes: [...indexes.children].map((each) => each.read()) });
      toast(`Created ${name.value}.`);
      location.hash = `#/tables/${name.value}`;
    },
  });
}

/* The dialogs that change and delete a table. Each resolves to whether it did. */
import { change } from './api.js';
import { dialog, field, fill, h, input, quiet, row, select, toast } from './dom.js';
import { indexFields } from './tables.js';
import { nameOf } from './values.js';

const VIEWS = { STREAM_NEW_AND_OLD_IMAGES: 'New and old images', STREAM_NEW_IMAGE: 'New image', STREAM_OLD_IMAGE: 'Old image', STREAM_KEYS_ONLY: 'Keys only' };
const RETENTION_HOURS = 24;
const RETENTION_HOURS_MAX = 720;
const number = (attributes) => input({ type: 'number', min: 1, ...attributes });

const modeOf = (settings) => (settings?.provisioned ? 'provisioned' : 'onDemand');

export const streamOf = (table) => table.streams.find((each) => each.state !== 'STREAM_DISABLED');

async function update(table, changes) {
  const { warnings } = await change('UpdateTable', { table: table.name, ...changes });
  toast([`Changed ${table.name}.`, ...warnings].join(' '));
}

/* A field whose `check()` fails unless the user has typed a name. */
function typedName(name) {
  const typed = input({ name: 'confirmation', required: true });
  function check() {
    if (typed.value !== name) throw new Error(`To confirm, type ${name}.`);
  }
  return Object.assign(field(['Type ', h('strong', {}, name), ' to confirm'], typed), { check });
}

/* Changes the capacity of a table, or of one of its global indexes. As in DynamoDB, the indexes have their table's mode. */
export function changeCapacity(table, index) {
  const { provisioned, onDemand, throughput } = index ?? table.settings ?? {};
  const mode = select({ onDemand: 'On demand', provisioned: 'Provisioned' }, modeOf(table.settings), { name: 'mode', disabled: Boolean(index), onchange: showUnits });
  const following = () => table.indexes.filter((each) => !index && each.scope === 'GLOBAL' && !each.vector && each.state !== 'INDEX_DELETING' && modeOf(each) !== mode.value);
  const note = quiet();
  const units = row();
  const isScaled = throughput?.readScaling?.unitsMax > 0 || throughput?.writeScaling?.unitsMax > 0;
  function showUnits() {
    const limit = (name) => number({ name, value: onDemand?.[name] > 0 && onDemand[name], placeholder: 'no limit' });
    const fixed = (name) => number({ name, value: provisioned?.[name], required: true });
    units.replaceChildren(...(mode.value === 'provisioned'
      ? [field('Read units/s', fixed('readUnits')), field('Write units/s', fixed('writeUnits'))]
      : [field('Maximum read units/s', limit('readUnitsMax')), field('Maximum write units/s', limit('writeUnitsMax'))]));
    const names = following().map((each) => each.name).join(', ');
    fill(note, names && `These indexes also become ${mode.value === 'provisioned' ? 'provisioned, each with the same units' : 'on demand, without a maximum'}: ${names}.`);
  }
  showUnits();
  return dialog(`Capacity of ${(index ?? table).name}`, [field(index ? 'Mode of the table' : 'Mode', mode), units, note,
    isScaled && quiet('Auto scaling is on, and sets the provisioned units. Change its bounds with ', h('code', {}, 'kvasir table autoscale'), '.')], {
    Save() {
      const capacity = { [mode.value]: Object.fromEntries([...units.querySelectorAll('input')].map((each) => [each.name, Number(each.value)])) };
      const updates = (indexes, wanted) => ({ indexChanges: indexes.map((each) => ({ update: { index: each.name, ...wanted } })) });
      return update(table, index ? updates([index], capacity) : { ...capacity, ...updates(following(), capacity.provisioned ? capacity : { onDemand: {} }) });
    },
  });
}

export function changeStream(table) {
  const stream = streamOf(table);
  const view = select(VIEWS, stream?.view, { name: 'view', disabled: Boolean(stream) });
  const hours = number({ name: 'retention', value: stream?.retentionHours ?? RETENTION_HOURS, max: RETENTION_HOURS_MAX, required: true });
  const send = (streamChange) => update(table, { streamChange });
  return dialog(`Stream of ${table.name}`, [row(field('Records hold', view), field('Retention in hours', hours)),
    stream && quiet('A shorter retention deletes older records. A stream that is turned off cannot be resumed.')], stream
    ? { Save: () => send({ retentionHours: Number(hours.value) }), 'Turn off': () => send({ disable: {} }) }
    : { 'Turn on': () => send({ enable: { view: view.value, retentionHours: Number(hours.value) } }) });
}

export function changeTtl(table) {
  if (['EXPIRY_ENABLING', 'EXPIRY_ENABLED'].includes(table.expiryStatus)) {
    return dialog(`Turn off TTL for ${table.name}?`, h('p', {}, 'Items will no longer expire.'), { 'Turn off': () => update(table, { timeToLiveAttribute: '' }) });
  }
  const attribute = input({ name: 'attribute', required: true, pattern: '.*\\S.*' });
  const name = typedName(table.name);
  return dialog(`Turn on TTL for ${table.name}?`, [h('p', {}, 'An item is deleted once this attribute is a time in the past, in epoch seconds. That includes existing items.'), field('Attribute', attribute), name], {
    'Turn on'() {
      name.check();
      return update(table, { timeToLiveAttribute: nameOf(attribute.value) });
    },
  });
}

export function changeProtection(table) {
  const deletionProtection = !table.settings?.deletionProtection;
  const verb = deletionProtection ? 'Turn on' : 'Turn off';
  return dialog(`${verb} deletion protection?`, h('p', {}, `While it is on, nobody can delete ${table.name}.`), { [verb]: () => update(table, { deletionProtection }) });
}

/* The index starts with the capacity of a provisioned table. */
export function createIndex(table) {
  const index = indexFields();
  return dialog(`New global index of ${table.name}`, [index, quiet('It projects all attributes, and can be read once the existing items are backfilled.')], {
    Create: () => update(table, { indexChanges: [{ create: { ...index.read(), provisioned: table.settings?.provisioned } }] }),
  });
}

export function deleteIndex(table, index) {
  const name = typedName(index.name);
  return dialog(`Delete the index ${index.name}?`, [h('p', {}, `Requests that read it will fail. The items of ${table.name} are kept.`), name], {
    Delete() {
      name.check();
      return update(table, { indexChanges: [{ delete: index.name }] });
    },
  });
}

export function deleteTable(table) {
  const name = typedName(table.name);
  return dialog(`Delete the table ${table.name}?`, [h('p', {}, 'This deletes all its items and indexes, and cannot be undone. Its backups are kept.'), name], {
    async Delete() {
      name.check();
      await change('DeleteTable', { table: table.name });
      toast(`Deleted ${table.name}.`);
      location.hash = '#/tables';
    },
  });
}

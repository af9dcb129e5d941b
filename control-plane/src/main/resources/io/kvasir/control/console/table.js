/* The overview of one table. */
import { offered } from './actions.js';
import { call, get } from './api.js';
import { backupCards } from './backups.js';
import { changeCapacity, changeProtection, changeStream, changeTtl, createIndex, deleteIndex, deleteTable, streamOf } from './changes.js';
import { trafficCharts } from './charts.js';
import { button, card, facts, figure, fill, grid, h, pill, progress, quiet, tile } from './dom.js';
import { count, millis, moment, percent, size, span, words } from './format.js';
import { isSystem } from './system.js';
import { FIGURES, STATE } from './tables.js';
import { keyText, keysOf, visible } from './values.js';

const STATUS_MS = 10000;
const POLICY_ACTIONS = new Map([[deleteTable, 'DeleteTable'], [changeTtl, 'UpdateTimeToLive']]);
const lag = (ms) => (ms < 60000 ? millis(ms) : span(ms));
const keyNames = (keys) => keys.map((key) => `${visible(key.name)} (${key.type})`).join(', ');

export function tablePage(page, name) {
  const denial = isSystem(name) ? 'Kvasir manages this table.' : page.tableDenial;
  let latest;
  // A button outlives the refreshes that leave it unchanged, so it must not capture the table.
  const action = (text, label, open, style = 'link') => !denial
    && offered(button(text, async () => await open(latest) && reload(), { class: style, disabled: !latest, 'aria-label': label, 'data-key': label, 'aria-haspopup': 'dialog' }),
      POLICY_ACTIONS.get(open) ?? 'UpdateTable', name);
  const deletion = action('Delete table', 'Delete table', deleteTable, 'danger');
  const creation = action('Create index', 'Create index', createIndex, '');
  const notice = h('p', { id: 'notice', class: 'notice warn' });
  const totals = h('dl', { id: 'totals', class: 'tiles' });
  const settings = h('div', { id: 'settings' });
  const indexes = grid('indexes', indexColumns(action), 'The table has no secondary indexes.');
  let hitRate = NaN;
  const reload = page.poll(2000, () => load(name), ({ table, figures, restore }) => {
    latest = table;
    if (!denial) [deletion, creation].forEach((each) => each.removeAttribute('disabled'));
    fill(notice, restore && ['Restoring ', restore.progress && progress(restore.progress), ` ${restore.error}`]);
    fill(totals, tiles(figures[0]));
    fill(settings, settingsOf(table, hitRate, action));
    indexes.show(table.indexes.map((index) => ({ items: index.size?.items, itemBytes: index.size?.bytes, ...figures.find((each) => each.name === `${name}/${index.name}`), ...index })));
  }, (message) => {
    fill(notice, message);
    fill(totals);
    indexes.say(message);
  });
  const charts = trafficCharts(page, name, (traffic) => {
    const lastMinute = (series) => series.slice(-12).reduce((sum, value) => sum + value, 0);
    hitRate = Math.min(1, lastMinute(traffic.cached) / lastMinute(traffic.reads));
  });
  return [notice, totals, charts,
    h('div', { class: 'pair' }, card('Settings', deletion, settings, quiet(denial)), hotKeys(page, name)),
    card('Indexes', creation, indexes),
    h('div', { class: 'pair' }, groups(page, name), regions(page, name)), backupCards(page, name)];
}

async function load(name) {
  const found = await get('table', { name });
  if (found.restored && found.table.state === 'CREATING') {
    found.restore = await call('DescribeRestore', { targetTable: name }).catch((failure) => ({ error: failure.message }));
  }
  return found;
}

function tiles(own) {
  return [
    tile('State', pill(own.state)),
    tile('Items', own.items === undefined ? '–' : count(own.items)),
    tile('Size', ...size(own.itemBytes)),
    tile('Partitions', count(own.partitions)),
    tile('Reads', count(own.readUnits), 'units/s'),
    tile('Writes', count(own.writeUnits), 'units/s'),
  ];
}

function capacity({ provisioned, onDemand, throughput }) {
  const units = (kind) => {
    const scaling = throughput?.[`${kind}Scaling`];
    return `${scaling?.unitsMax > 0 ? `${count(scaling.unitsMin)} to ${count(scaling.unitsMax)}` : count(provisioned[`${kind}Units`])} ${kind} units/s`;
  };
  const limit = (kind) => (onDemand?.[`${kind}UnitsMax`] > 0 ? `, at most ${count(onDemand[`${kind}UnitsMax`])} ${kind} units/s` : '');
  return provisioned ? `provisioned: ${units('read')}, ${units('write')}` : `on demand${limit('read')}${limit('write')}`;
}

function indexColumns(action) {
  const onIndex = ({ name }, text, label, open) => action(text, `${label} ${name}`, (table) => open(table, table.indexes.find((each) => each.name === name)));
  const isGlobal = (index) => index.scope === 'GLOBAL';
  return [
    ['Name', (index) => h('p', {}, h('strong', {}, index.name), ` ${words(index.scope)}`)],
    STATE,
    ['Key', (index) => h('p', {}, index.vector ? `${visible(index.vector.attribute)} (vector of ${index.vector.dimensions})` : keyNames([...index.partitionKey, ...index.sortKey]))],
    ['Projection', ({ projection }) => h('p', {}, projection.all ? 'all' : ['keys', ...projection.include?.names ?? []].map(visible).join(', '))],
    ['Capacity', (index) => h('p', {}, isGlobal(index) ? [capacity(index), ' ', onIndex(index, 'Change', 'Change capacity of', changeCapacity)] : 'the table’s')],
    ...FIGURES,
    ['', (index) => isGlobal(index) && onIndex(index, 'Delete', 'Delete', deleteIndex)],
  ];
}

function settingsOf(table, hitRate, action) {
  const changeable = (text, what, open) => [h('span', {}, text), action('Change', `Change ${what}`, open)];
  const { settings = { tags: [] } } = table;
  const cache = settings.tags.find((tag) => tag.key === 'kvasir:cache');
  const stream = streamOf(table);
  return facts({
    'Partition key': keyNames(keysOf(table).slice(0, 1)),
    'Sort key': keyNames(keysOf(table).slice(1)),
    Capacity: changeable(capacity(settings), 'capacity', changeCapacity),
    Cache: cache ? `at most ${cache.value} stale${hitRate >= 0 ? `; served ${percent(hitRate)} of reads in the last minute` : ''}` : 'off',
    Stream: changeable(stream ? `${words(stream.view)}, kept for ${stream.retentionHours} h` : 'off', 'stream', changeStream),
    TTL: changeable(table.expiryStatus === 'EXPIRY_DISABLED' ? 'off' : `${visible(settings.timeToLiveAttribute)} (${words(table.expiryStatus)})`, 'TTL', changeTtl),
    'Deletion protection': changeable(settings.deletionProtection ? 'on' : 'off', 'deletion protection', changeProtection),
    Created: moment(table.createdAtMs),
  });
}

function hotKeys(page, table) {
  const keys = grid('hot-keys', [
    ['Partition key', (each) => h('code', { class: 'value' }, keyText(each.key.attributes))],
    ['Ranking', (each) => each.kind],
    figure('Requests', (each) => each.requests, count),
    figure('Share', (each) => each.share, percent),
  ], 'No recent requests.');
  const top = (found, kind) => found[kind]?.partitionKeys.slice(0, 5).map((each) => ({ ...each, kind, share: each.requests / found[kind].requests })) ?? [];
  const show = (found) => (found.mode === 'INSIGHTS_DISABLED'
    ? keys.say(['Contributor Insights is off. Turn it on with ', h('code', {}, `kvasir table hot-keys ${table} --enable`), '.'])
    : keys.show([...top(found, 'accessed'), ...top(found, 'throttled')]));
  if (page.dataDenial) keys.say(page.dataDenial);
  else page.poll(STATUS_MS, () => call('ListHotKeys', { table }), show, keys.say);
  return card('Hot keys', null, keys);
}

function groups(page, table) {
  const list = grid('groups', [
    ['Group', (group) => h('p', {}, h('strong', {}, group.name), group.gap && [' ', pill('missed changes')])],
    figure('Lag', (group) => group.lagMs, lag),
    figure('Shards behind', (group) => group.shardsBehind, count),
    figure('Batches leased', (group) => group.batchesLeased, count),
  ], 'No consumer group reads this table.');
  page.poll(STATUS_MS, () => call('ListGroups', { table }), (found) => list.show(found.groups), list.say);
  return card('Stream groups', null, list);
}

function regions(page, table) {
  const list = grid('regions', [
    ['Region', (replica) => [h('strong', {}, replica.region), replica.local && ' (here)']],
    ['State', (replica) => [pill(replica.state), replica.scanPercent !== undefined && progress({ fraction: replica.scanPercent / 100 }), h('p', {}, replica.error)]],
    figure('Lag', (replica) => replica.lagMs, lag),
    figure('Conflicts', (replica) => replica.conflicts, count),
  ], 'The table has no replicas in other regions.');
  page.poll(STATUS_MS, () => call('ListReplicas', { table }), (found) => list.show(found.replicas, found.strong ? 'Strongly consistent.' : undefined), list.say);
  return card('Regions', null, list);
}

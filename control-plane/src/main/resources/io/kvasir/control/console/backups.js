/* Backups and point-in-time recovery, of one table or of all. */
import { offered } from './actions.js';
import { call, change } from './api.js';
import { button, card, dialog, field, figure, fill, grid, h, input, pill, progress, quiet, toast } from './dom.js';
import { bytes, count, moment, plural, span } from './format.js';
import { tableName } from './tables.js';

/* Listing reads the archives, so it is repeated often only while a backup is in progress. */
const IDLE_MS = 30000;
const BUSY_MS = 2000;
const PAGES_MAX = 10;
const ROWS_MAX = 50;

export const backupsPage = (page) => backupCards(page, '');

export function backupCards(page, table) {
  const action = (needed, source, key, onClick) => !page.dataDenial && offered(button('Restore', onClick, { 'data-key': key }), needed, source);
  const backups = grid('backups', [
    ['Name', (each) => h('p', { title: each.id }, h('strong', {}, each.name || each.id))],
    ['Table', (each) => h('p', {}, each.table?.name)],
    ['State', (each) => [pill(each.state), each.state === 'CREATING' && each.progress && progress(each.progress), h('p', {}, each.error)]],
    ['Time', (each) => moment(each.timeMs)],
    ['Archive', (each) => each.archive],
    figure('Items', (each) => each.progress?.items, count),
    figure('Stored', (each) => each.storedBytes, bytes),
    ['', (each) => each.state === 'AVAILABLE' && action('RestoreTableFromBackup', each.table.name, each.id, () => restore(each.table.name, quiet(`The backup is from ${moment(each.timeMs)}.`), () => ({ backupId: each.id })))],
  ], 'No backups.', { rowsMax: ROWS_MAX });
  const recovery = grid('recovery', [
    ['Table', (each) => h('p', {}, h('strong', {}, each.table))],
    ['State', (each) => [pill(each.deleted ? 'table deleted' : each.enabled ? 'on' : 'off'), each.scan && progress(each.scan), h('p', {}, each.error)]],
    ['Restorable', windows],
    ['Archive', (each) => each.archive],
    figure('Days', (each) => each.days, count),
    ['', (each) => each.windows.length > 0 && action('RestoreTableToPointInTime', each.table, each.tableId, () => restoreToTime(each))],
  ], ['Off. Turn it on with ', h('code', {}, `kvasir table recovery ${table || 'TABLE'} on`), '.'], { rowsMax: ROWS_MAX });
  let timer;
  const reload = page.poll(IDLE_MS, () => listBackups(table), ({ all, isComplete }) => {
    backups.show(all.sort((a, b) => b.timeMs - a.timeMs), isComplete ? undefined : ['There are more: see ', h('code', {}, 'kvasir backup list'), '.']);
    clearTimeout(timer);
    if (all.some((each) => each.state === 'CREATING')) timer = setTimeout(reload, BUSY_MS);
  }, backups.say);
  page.poll(IDLE_MS, () => listRecovery(table), recovery.show, recovery.say);
  const creation = !page.dataDenial && offered(button('Create backup', () => createBackup(table).then(reload)), 'CreateBackup', table);
  return [!table && !page.isRestricted && scheduleCard(page), card('On-demand backups', creation, backups), card('Point-in-time recovery', null, recovery)];
}

function scheduleCard(page) {
  const schedule = grid('schedule', [
    ['Keeps', (each) => each.schedule.split(',').map((term) => h('p', {}, h('code', {}, term)))],
    ['State', (each) => pill(scheduleState(each))],
    ['Newest restorable state', (each) => [each.restorableMs && h('p', {}, h('strong', {}, `${span(each.timeMs - each.restorableMs)} old`), ` at most (${each.oldestTable})`), affected('None yet', each.unprotected)]],
    ['Last run', (each) => Number(each.lastRunMs) > 0 && moment(each.lastRunMs)],
    ['Next run', (each) => Number(each.nextRunMs) > 0 && moment(each.nextRunMs)],
    figure('Verified backups', (each) => each.backups, count),
  ], ['Off. Turn it on with ', h('code', {}, 'kvasir backup schedule daily=7 weekly=4'), '.']);
  const notice = h('div', { class: 'notice warn stack' });
  page.poll(IDLE_MS, () => call('DescribeSchedule', {}), (status) => {
    schedule.show(status.schedule ? [status] : []);
    fill(notice, affected('Overdue', status.missed), affected('Damaged', status.damaged), [status.error, ...status.findings].map((text) => text && h('p', {}, text)));
  }, schedule.say);
  return card('Schedule', null, schedule, notice);
}

function scheduleState(status) {
  if (status.blocked || status.missed?.count) return 'overdue';
  if (status.damaged?.count) return 'damaged';
  return status.running ? 'running' : 'on';
}

function affected(label, tables) {
  if (!tables?.count) return null;
  const more = tables.count - tables.names.length;
  return h('p', {}, `${label}: ${tables.names.join(', ')}${more > 0 ? ` and ${plural(more, 'other table')}` : ''}`);
}

function windows(status) {
  return status.windows.map((each) => h('p', {}, `${moment(each.fromMs)} to ${moment(each.toMs)}`));
}

async function listRecovery(table) {
  return table ? [await call('DescribeRecovery', { table })].filter((status) => status.enabled) : (await call('ListRecoverableTables', {})).tables;
}

async function listBackups(table) {
  const all = [];
  let exclusiveStartId = '';
  for (let pages = 0; pages === 0 || (exclusiveStartId && pages < PAGES_MAX); pages++) {
    const found = await call('ListBackups', { table, exclusiveStartId });
    all.push(...found.backups);
    exclusiveStartId = found.lastEvaluatedId;
  }
  return { all, isComplete: !exclusiveStartId };
}

function createBackup(table) {
  const name = input({ placeholder: 'optional' });
  return dialog(`Back up ${table || 'all tables'}?`, field('Backup name', name), {
    'Back up': () => change('CreateBackup', { name: name.value.trim(), ...(table ? { tables: [table] } : { allTables: true }) }),
  });
}

function restoreToTime(status) {
  const time = input({ type: 'datetime-local', step: 1 });
  restore(status.table, [field('Time in your time zone; empty for the latest', time), h('div', { class: 'quiet' }, windows(status))],
    () => ({ table: status.table, tableId: status.tableId, timeMs: time.value ? new Date(time.value).getTime() : undefined }));
}

function restore(table, details, source) {
  const target = tableName(`${table}-restored`);
  dialog(`Restore ${table} to a new table?`, [field('New table', target), details], {
    async Restore() {
      await change('RestoreTable', { source: source(), targetTable: target.value });
      toast(`The restore to ${target.value} has started.`);
      location.hash = `#/tables/${target.value}`;
    },
  });
}

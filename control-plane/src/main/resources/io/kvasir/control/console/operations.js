/* The progress of the cluster's operations, of the routers' jobs, and of bulk jobs. */
import { call, get } from './api.js';
import { card, figure, grid, h, link, pill, progress, quiet } from './dom.js';
import { bytes, count, moment, reworded, span, words } from './format.js';

const ROWS_MAX = 20;
const BULK_KIND = 'bulk-operation';
const KIND = ['Kind', (each) => h('span', { class: 'pill' }, each.kind)];
const SUBJECT = ['Subject', (each) => h('p', {}, each.subject, each.goal && `: ${each.goal}`)];
const REASON = ['Reason', (each) => h('p', {}, reworded(each.reason ?? '–'))];
const RUNNING = [
  KIND,
  SUBJECT,
  REASON,
  ['Step', (each) => h('p', {}, each.step)],
  ['Progress', (each) => Number.isFinite(each.fraction) && [progress(each), each.bytesTotal > 0 && quiet(`${bytes(each.bytesDone)} of ${bytes(each.bytesTotal)}`)]],
  ['Duration', (each) => each.begunAt && duration(each)],
];
const ENDED = [
  KIND,
  SUBJECT,
  REASON,
  ['Result', (each) => each.step],
  ['Duration', duration],
  ['Ended', (each) => `${span(each.now - each.endedAt)} ago`],
];
const BULK = [
  ['Job', (job) => [h('strong', {}, words(job.kind), job.dryRun && ', dry run'), h('code', { class: 'value quiet' }, job.id), job.rewind && rewindDetails(job)]],
  ['Table', (job) => h('p', {}, link(`#/tables/${job.table}`, job.table))],
  ['State', (job) => [pill(job.state), isRunning(job) && h('div', {}, progress(job)), quiet(job.error || job.firstFailure)]],
  ['Started', (job) => [moment(job.startTimeMs), quiet(isRunning(job) ? `${span(Date.now() - job.startTimeMs)} ago` : `took ${span(job.endTimeMs - job.startTimeMs)}`)]],
  figure('Read', (job) => job.readItems, count),
  figure('Changed', (job) => job.changedItems, count),
  figure('Skipped', (job) => job.skippedItems, count),
  figure('Failed', (job) => job.failedItems, count),
];
const isRunning = (job) => Number(job.endTimeMs) === 0;

function rewindDetails({ rewind, ...job }) {
  const canUndo = job.kind === 'REWIND' && !job.dryRun && !isRunning(job) && Number(job.changedItems) > 0;
  return [
    quiet(rewind.undoes ? `of ${rewind.undoes}` : `to ${moment(rewind.timeMs)}`),
    quiet(`${count(rewind.revertedItems)} reverted, ${count(rewind.recreatedItems)} put back, ${count(rewind.deletedItems)} deleted`),
    canUndo && h('p', { class: 'quiet' }, 'Undo: ', h('code', {}, `kvasir table rewind ${job.table} --undo ${job.id}`)),
  ];
}

function duration({ begunAt, endedAt, now, inherited }) {
  return `${inherited ? '≥ ' : ''}${span((endedAt ?? now) - begunAt)}`;
}

/* An operation of the cluster as one line. */
export function summary({ subject, goal, step, reason }) {
  return `${subject}: ${goal} (${step})${reason ? `. Reason: ${reworded(reason)}` : ''}`;
}

export function operationsPage(page) {
  const ended = grid('ended', ENDED, 'None under this leader of the control plane.', { rowsMax: ROWS_MAX });
  const bulk = grid('bulk', BULK, 'None.', { rowsMax: ROWS_MAX });
  page.onCluster(({ operations, at }) => ended.show(operations.filter((each) => each.endedAt).map((each) => ({ ...each, now: at }))), ended.say);
  page.poll(5000, () => call('ListBulkOperations', {}), (found) => bulk.show(found.operations.sort((a, b) => isRunning(b) - isRunning(a)),
    found.lastEvaluatedId ? ['There are older ones: see ', h('code', {}, 'kvasir bulk list'), '.'] : undefined), bulk.say);
  return [card('Cluster operations in progress', null, runningOperations(page, ROWS_MAX, (job) => !job.kind.startsWith(BULK_KIND))), card('Bulk jobs', null, bulk), card('Recently ended', null, ended)];
}

export function runningOperations(page, rowsMax, isListed = () => true) {
  const list = grid('operations', RUNNING, 'None.', { rowsMax });
  let jobs = [];
  page.poll(3000, () => get('routers'), (reports) => {
    jobs = reports.filter(({ server }) => server.alive).flatMap(({ server, jobs: own }) => own.filter(isListed).map((job) => ({ ...job, kind: job.kind.startsWith(BULK_KIND) ? BULK_KIND : job.kind, subject: job.table ? [link(`#/tables/${job.table}`, job.table), h('code', { class: 'value quiet' }, job.id)] : job.id, step: `runs on ${server.id}` })));
  }, () => { jobs = []; });
  page.onCluster(({ operations, operationsRunning, at }) => {
    const running = operations.filter((each) => !each.endedAt).map((each) => ({ ...each, now: at, fraction: each.bytesDone / each.bytesTotal }));
    list.show([...jobs, ...running], running.length < operationsRunning ? `${count(operationsRunning - running.length)} more are not listed.` : undefined);
  }, (message) => list.show(jobs, message));
  return list;
}

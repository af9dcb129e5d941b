/* The partitions, and the planner's reasons for leaving them as they are. */
import { get } from './api.js';
import { button, card, choice, dialog, facts, field, figure, fill, form, grid, h, input, nodeLink, pill, quiet, row, toast } from './dom.js';
import { bytes, clock, count, millis, plural, rate, reworded } from './format.js';
import { summary } from './operations.js';
import { tableNames } from './system.js';

const LOADED_MAX = 200;
const ROWS_MAX = 20;
const COLUMNS = [
  ['Partition', ({ id }) => button(id, () => explain(id).catch((failure) => toast(failure.message)), { class: 'link', 'data-key': id, 'aria-haspopup': 'dialog' })],
  ['Tables', (each) => h('p', {}, tableNames(each))],
  ['Leader', (each) => nodeLink(each.leader) || pill('none known')],
  ['Replicas', (each) => [each.replicas.map((replica) => `${replica.node} `), !each.settled && pill('changing')]],
  ['Notes', (each) => quiet(reworded(each.whyNot.join('; ')))],
  figure('Size', (each) => each.storedBytes, bytes),
  figure('Read units', (each) => each.readUnits, rate),
  figure('Write units', (each) => each.writeUnits, rate),
];
const list = (reasons) => h('ul', { class: 'reasons' }, reasons.map((reason) => h('li', {}, reason)));

export function partitionsPage(page) {
  const planner = h('div', {});
  const id = input({ placeholder: 'p7', pattern: 'p?[0-9]{1,18}', required: true });
  page.onCluster(({ plan, mapVersion }) => fill(planner,
    quiet(`The last plan took ${millis(plan.tookMs)}, made ${plural(plan.actions, 'change')} and rejected ${plural(plan.rejections, 'candidate')}. The map has version ${count(mapVersion)}.`),
    list(plan.whyNot.map((each) => [h('strong', {}, each.subject), ` ${each.candidate}: ${reworded(each.reason)}`]))), (message) => fill(planner, quiet(message)));
  return [partitionsCard(page),
    !page.isRestricted && card('Planner', null, planner, form(() => explain(id.value), row(field('Partition', id), h('button', {}, 'Explain'))))];
}

/* The partitions of the cluster, or those with a replica on one node. */
export function partitionsCard(page, node = '') {
  let order = 'heat';
  const partitions = grid('partitions', node ? COLUMNS.toSpliced(2, 0, ['Role', (each) => roleOn(node, each)]) : COLUMNS, page.isRestricted ? 'No partition holds only tables that you may view.' : 'No partitions.', { rowsMax: ROWS_MAX });
  const reload = page.poll(4000, () => get('partitions', { order, limit: LOADED_MAX, node }),
    (found) => partitions.show(found.partitions, found.count > LOADED_MAX ? `The first ${LOADED_MAX} of ${count(found.count)} partitions.` : undefined), partitions.say);
  const orders = choice('Order', { heat: 'Busiest', size: 'Largest', key: 'By key' }, order, (chosen) => {
    order = chosen;
    reload();
  });
  return card(node ? 'Partitions' : 'Placement and load', orders, partitions);
}

/* A node that is down cannot report that it has lost a leadership. */
function roleOn(node, { leader, replicas }) {
  const role = replicas.find((replica) => replica.node === node)?.role;
  return role === 'leader' && leader !== node ? 'former leader' : role;
}

async function explain(id) {
  const [{ partitions: [found] }, { operations }] = await Promise.all([get('partitions', { id }), get('cluster')]);
  if (!found) throw new Error(`There is no partition ${id}.`);
  const own = operations.filter((each) => `${each.subject} ${each.goal}`.split(' ').includes(found.id));
  dialog(`Partition ${found.id}`, [facts({
    Keys: h('code', {}, `${found.start || '(start)'} to ${found.end || '(end)'}`),
    Tables: tableNames(found) || 'none',
    Size: found.leader ? bytes(found.storedBytes) : 'unknown',
    Load: found.leader ? `${rate(found.readUnits)} read and ${rate(found.writeUnits)} write units` : 'unknown',
    Replicas: found.replicas.map((replica) => `${replica.node} (${replica.role})`).join(', '),
  }), own.length > 0 && [h('h3', {}, 'Recent operations'), list(own.map((each) => `${clock(each.begunAt)} ${each.kind} ${summary(each)}`))],
  found.whyNot.length > 0 && [h('h3', {}, 'Planner decisions'), list(found.whyNot.map(reworded))]]);
}

/* One node: its state, the figures that reveal a slow one, its partitions, and its slow requests and events. */
import { activity } from './activity.js';
import { get } from './api.js';
import { chart } from './charts.js';
import { card, fill, h, pill, reachability, tile } from './dom.js';
import { count, millis, size, span } from './format.js';
import { partitionsCard } from './partitions.js';

const CHARTS = [
  { title: 'CPU of its machine', format: (value) => `${Math.round(value)}%`, series: [['cpu', 'Busy', 'blue']] },
  { title: 'Delays', format: millis, series: [['sync', 'Disk sync', 'violet'], ['pause', 'Pauses', 'amber']] },
  { title: 'Leaders', format: count, series: [['leaders', 'Partitions', 'teal']] },
];

export function nodePage(page, name) {
  const notice = h('p', { id: 'cause', class: 'notice warn' });
  const totals = h('dl', { id: 'totals', class: 'tiles' });
  const charts = CHARTS.map((each) => chart(page, each));
  page.poll(3000, () => get('node', { name }), (history) => charts.forEach((each) => each.show(history)), (message) => charts.forEach((each) => each.expire(message)));
  page.onCluster(({ nodes }) => {
    const node = nodes.find((each) => each.id === name);
    fill(notice, node?.slow && `This node is slow: ${node.slow}.`);
    fill(totals, node && [tile('State', nodeState(node)), tile('Zone', node.zone || '–'), tile('Replicas', count(node.replicas)),
      tile('Leaders', node.leaders === undefined ? '–' : count(node.leaders)), tile('Stored', ...size(node.storedBytes)), tile('Disk free', ...size(node.diskFreeBytes))]);
  }, (_, { stored }) => {
    fill(notice);
    fill(totals, tile('State', reachability(stored?.servers.find((each) => each.role === 'node' && each.id === name)?.reachable)));
  });
  return [notice, totals, card('Peaks of each 5 s', null, h('div', { class: 'charts' }, charts)), partitionsCard(page, name), activity(page, name)];
}

export function nodeState(node) {
  if (!node.health) return reachability(node.reachable);
  if (node.health === 'unknown') return pill('no heartbeat yet');
  const states = [node.health === 'dead' && 'down', node.slow && 'slow', node.maintenance && 'maintenance', node.draining && 'draining'].filter(Boolean);
  return [(states.length ? states : ['alive']).map((state) => [pill(state), ' ']), node.health === 'dead' && node.silentMs >= 0 && h('small', {}, `for ${span(node.silentMs)}`)];
}

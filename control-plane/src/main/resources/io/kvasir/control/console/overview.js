/* The overview: health, traffic, nodes and work in progress. */
import { trafficCharts } from './charts.js';
import { card, figure, fill, grid, h, link, nodeLink, tile, tone } from './dom.js';
import { bytes, count, percent, rate, reworded, size } from './format.js';
import { heatMap } from './heat.js';
import { nodeState } from './node.js';
import { runningOperations } from './operations.js';
import { isSystem } from './system.js';

const NODES_MAX = 12;
const OPERATIONS_MAX = 5;
const NODES = [
  ['Name', (node) => h('strong', { title: node.address }, nodeLink(node.id))],
  ['Zone', (node) => node.zone || '–'],
  ['State', nodeState],
  ['Version', (node) => node.version || '–'],
  ['Disk', disk],
  figure('Replicas', (node) => node.replicas, count),
  figure('Leaders', (node) => node.leaders, count),
  figure('Stored', (node) => node.storedBytes, bytes),
  figure('CPU', (node) => node.cpuLoad, percent),
  figure('Read units', (node) => node.readUnits, rate),
  figure('Write units', (node) => node.writeUnits, rate),
];
const isSound = (node) => node.health === 'alive' && !node.slow;

export function overviewPage(page) {
  const problems = h('ul', { id: 'problems', class: 'stack' });
  const totals = h('dl', { id: 'totals', class: 'tiles' });
  const nodes = grid('nodes', NODES, 'No node has registered yet.', { rowsMax: NODES_MAX });
  page.onHealth((health) => fill(problems, (health?.summary ?? health)?.problems.map(problem)));
  page.onCluster((cluster) => {
    const versions = new Map(cluster.health?.servers.filter((server) => server.role === 'node').map((node) => [node.id, node.version]));
    fill(totals, tiles(cluster));
    nodes.show(cluster.nodes.map((node) => ({ ...node, version: versions.get(node.id) })).sort((a, b) => isSound(a) - isSound(b)),
      cluster.nodes.length < cluster.nodeCount ? `${cluster.nodes.length} of ${count(cluster.nodeCount)} nodes: those that are down, then the fullest.` : undefined);
  }, (message, { stored }) => {
    fill(totals);
    nodes.show(stored?.servers.filter((server) => server.role === 'node').map((node) => ({ ...node, address: node.grpcAddress })) ?? [], `The figures are unknown: ${message}.`);
  });
  return [problems, totals, !page.isRestricted && trafficCharts(page), card('Nodes', link('#/servers', 'All servers'), nodes), heatMap(page),
    card('Operations in progress', link('#/operations', 'All operations'), runningOperations(page, OPERATIONS_MAX))];
}

function problem({ verdict, reason, nextStep }) {
  const withCode = (text) => text.split('`').map((part, i) => (i % 2 ? h('code', {}, part) : part));
  return h('li', { class: `notice ${reason.startsWith('warning') ? 'warn' : tone(verdict)}` }, h('strong', {}, withCode(reworded(reason))), h('p', {}, 'Next step: ', withCode(nextStep)));
}

function tiles(cluster) {
  const sum = (name) => cluster.nodes.reduce((total, node) => total + (node[name] ?? 0), 0);
  const bound = (name) => (cluster.nodes.length < cluster.nodeCount || cluster.nodes.some((node) => node[name] === undefined) ? '≥ ' : '');
  const [stored, unit] = size(sum('storedBytes'));
  const isComplete = cluster.tables.length === cluster.tableCount;
  return [
    tile('Nodes alive', [cluster.nodes.some((node) => node.health === 'unknown') && '≥ ', count(cluster.nodesAlive)], `of ${count(cluster.nodeCount)}`),
    isComplete ? tile('Tables', count(cluster.tables.filter((table) => !table.name.includes('/') && !isSystem(table.name)).length)) : tile('Tables and GSIs', count(cluster.tableCount)),
    tile('Partitions', count(cluster.partitions)),
    !cluster.restricted && [
      tile('Stored, all replicas', bound('storedBytes') + stored, unit),
      tile('Reads', bound('readUnits') + count(sum('readUnits')), 'units/s'),
      tile('Writes', bound('writeUnits') + count(sum('writeUnits')), 'units/s'),
    ],
  ];
}

function disk(node) {
  const used = 1 - node.diskFreeBytes / node.diskBytes;
  return node.diskBytes > 0 && h('span', { class: 'meter stacked' },
    h('progress', { max: 1, value: used, 'aria-label': `Disk of ${node.id}`, class: used > 0.85 && 'amber' }),
    `${bytes(node.diskFreeBytes)} of ${bytes(node.diskBytes)} free`);
}

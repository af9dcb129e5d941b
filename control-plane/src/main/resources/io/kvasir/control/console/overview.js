/* The overview: health, traffic, servers and work in progress. */
import { get } from './api.js';
import { trafficCharts } from './charts.js';
import { card, figure, fill, grid, h, nodeLink, pill, progress, tile, tone } from './dom.js';
import { bytes, count, percent, rate, span } from './format.js';
import { heatMap } from './heat.js';
import { nodeState } from './node.js';

const NAME = ['Name', (server) => h('strong', {}, server.id)];
const VERSION = ['Version', (server) => server.version || '–'];
const ADDRESS = ['Address', (server) => server.grpcAddress];
const STATE = ['State', (server) => [pill(server.alive ? 'alive' : 'silent'), server.leads && ' leader']];
const NODES = [
  ['Name', (node) => h('strong', { title: node.address }, nodeLink(node.id))],
  ['Zone', (node) => node.zone || '–'],
  ['State', nodeState],
  VERSION,
  ['Disk', disk],
  figure('Replicas', (node) => node.replicas, count),
  figure('Leaders', (node) => node.leaders, count),
  figure('Stored', (node) => node.storedBytes, bytes),
  figure('CPU', (node) => node.cpuLoad, percent),
  figure('Read units', (node) => node.readUnits, rate),
  figure('Write units', (node) => node.writeUnits, rate),
];

export function overviewPage(page) {
  const problems = h('ul', { id: 'problems', class: 'stack' });
  const totals = h('dl', { id: 'totals', class: 'tiles' });
  const nodes = grid('nodes', NODES, 'No node has registered yet.');
  const routers = grid('routers', [NAME, STATE, VERSION, ADDRESS], 'No router is connected to this control plane.');
  const members = grid('members', [NAME, STATE, VERSION, ADDRESS], 'Not known.');
  const running = operationsGrid('operations');
  const ended = operationsGrid('ended');
  let jobs = [];
  page.onHealth((health) => fill(problems, health?.problems.map(problem)));
  page.onCluster((cluster) => {
    const servers = (role) => cluster.health?.servers.filter((server) => server.role === role) ?? [];
    const versions = new Map(servers('node').map((node) => [node.id, node.version]));
    const operations = cluster.operations.map((each) => ({ ...each, now: cluster.at, fraction: each.bytesDone / each.bytesTotal }));
    fill(totals, tiles(cluster));
    nodes.show(cluster.nodes.map((node) => ({ ...node, version: versions.get(node.id) })),
      cluster.nodes.length < cluster.nodeCount ? `${cluster.nodes.length} of ${count(cluster.nodeCount)} nodes: silent ones, then the fullest.` : undefined);
    members.show(servers('control-plane').map((member) => ({ ...member, leads: member.id === cluster.leader })));
    running.show([...operations.filter((each) => !each.endedAt), ...jobs]);
    ended.show(operations.filter((each) => each.endedAt));
  });
  page.poll(3000, () => get('routers'), (reports) => {
    routers.show(reports.map((report) => report.server));
    jobs = reports.flatMap((report) => report.jobs.map((job) => ({ ...job, subject: job.id, step: `runs on ${report.server.id}` })));
  });
  return [problems, totals, trafficCharts(page), card('Nodes', null, nodes), heatMap(page),
    h('div', { class: 'pair' }, card('Routers', null, routers), card('Control planes', null, members)),
    card('Operations in progress', null, running, h('details', {}, h('summary', {}, 'Recently ended'), ended))];
}

function problem({ verdict, reason, nextStep }) {
  const withCode = (text) => text.split('`').map((part, i) => (i % 2 ? h('code', {}, part) : part));
  return h('li', { class: `notice ${reason.startsWith('warning') ? 'warn' : tone(verdict)}` }, h('strong', {}, withCode(reason)), h('p', {}, 'Next step: ', withCode(nextStep)));
}

function tiles(cluster) {
  const sum = (name) => cluster.nodes.reduce((total, node) => total + node[name], 0);
  const isComplete = cluster.tables.length === cluster.tableCount;
  return [
    tile('Nodes alive', count(cluster.nodesAlive), `of ${count(cluster.nodeCount)}`),
    isComplete ? tile('Tables', count(cluster.tables.filter((table) => !table.name.includes('/')).length)) : tile('Tables and GSIs', count(cluster.tableCount)),
    tile('Partitions', count(cluster.partitions)),
    tile('Stored, all replicas', ...bytes(sum('storedBytes')).split(' ')),
    tile('Reads', count(sum('readUnits')), 'units/s'),
    tile('Writes', count(sum('writeUnits')), 'units/s'),
  ];
}

function disk(node) {
  const used = 1 - node.diskFreeBytes / node.diskBytes;
  return node.diskBytes > 0 && h('span', { class: 'meter stacked' },
    h('progress', { max: 1, value: used, 'aria-label': `Disk of ${node.id}`, class: used > 0.85 && 'amber' }),
    `${bytes(node.diskFreeBytes)} of ${bytes(node.diskBytes)} free`);
}

function operationsGrid(id) {
  return grid(id, [
    ['Kind', (each) => h('span', { class: 'pill' }, each.kind)],
    ['Subject', (each) => h('p', {}, each.subject, each.goal && `: ${each.goal}`)],
    ['Step', (each) => [h('p', {}, each.step), !each.endedAt && Number.isFinite(each.fraction) && progress(each)]],
    ['Duration', (each) => each.begunAt && [span((each.endedAt ?? each.now) - each.begunAt), each.endedAt && `, ${span(each.now - each.endedAt)} ago`]],
  ], 'None.');
}

/* Machines, routers, control planes and nodes, with their certificates. */
import { get } from './api.js';
import { button, card, dialog, facts, figure, fill, grid, h, nodeLink, pill, quiet, reachability, row, search } from './dom.js';
import { count, moment, span } from './format.js';

const ROWS_MAX = 20;
const NAME = ['Name', ({ id, role }) => h('strong', {}, role === 'node' ? nodeLink(id) : id)];
const CERTIFICATES = ['Certificates', certificates];
const SERVERS = [
  NAME,
  ['State', (server) => [liveness(server), server.leads && ' leader']],
  ['Address', (server) => server.grpcAddress || '–'],
  ['Version', (server) => server.version || '–'],
  CERTIFICATES,
];
const MACHINES = [
  NAME,
  ['State', (machine) => [liveness(machine), machine.state !== 'ACTIVE' && [' ', pill(machine.state)]]],
  ['Host', (machine) => machine.host],
  ['Control plane', (machine) => (machine.voter ? 'voter' : '–')],
  CERTIFICATES,
  figure('Replicas', (machine) => machine.replicas, count),
];
const ROLES = [['router', 'Routers'], ['control-plane', 'Control planes'], ['node', 'Nodes']];

export function serversPage(page) {
  let found;
  let leader;
  const filter = search('Filter by name or address', () => found && show(found));
  const notice = h('p', { class: 'notice' });
  const machines = grid('machines', MACHINES, 'None.', { rowsMax: ROWS_MAX });
  const machinesCard = Object.assign(card('Machines', null, machines), { hidden: true });
  const lists = ROLES.map(([role, title]) => ({ role, title, list: grid(`${role}s`, SERVERS, 'None.', { rowsMax: ROWS_MAX }) }));
  function show(latest) {
    found = latest;
    const { leaderIsNew, outage } = found;
    const matches = (each) => `${each.id} ${each.host ?? each.grpcAddress}`.toLowerCase().includes(filter.value.trim().toLowerCase());
    const ofRole = (role) => found.servers.filter((server) => server.role === role);
    const nodes = new Map(ofRole('node').map((node) => [node.id, node]));
    fill(notice, outage && `These are the last known servers, because ${outage}. `, found.servers.length < found.serverCount && `${count(found.servers.length)} of ${count(found.serverCount)} servers are listed, those with problems first.`);
    machinesCard.hidden = found.machines.length === 0;
    // The servers of a machine share its name and its certificates.
    machines.show(found.machines.filter(matches).sort((a, b) => a.alive - b.alive).map((machine) => ({ certificates: [], ...nodes.get(machine.id), ...machine, role: 'machine', leaderIsNew })));
    lists.forEach(({ role, list }) => list.show(ofRole(role).filter(matches).map((server) => ({ ...server, leaderIsNew, leads: role === 'control-plane' && server.id === leader }))));
  }
  page.onCluster((cluster) => { leader = cluster.leader; }, () => { leader = undefined; });
  page.poll(3000, () => get('servers'), show, (outage, { stored }) => {
    if (stored) return show({ ...stored, outage });
    found = undefined;
    fill(notice);
    return [machines, ...lists.map(({ list }) => list)].forEach((list) => list.say(outage));
  });
  return [row(filter), notice, machinesCard, lists.map(({ title, list }) => card(title, null, list))];
}

/* Only a leader knows which servers are alive, and only once they have had the time to report to it. */
function liveness({ alive, reachable, leaderIsNew }) {
  if (alive === undefined) return reachability(reachable);
  return pill(alive ? 'alive' : leaderIsNew ? 'unknown' : 'down');
}

/* The certificate that expires first, which opens the details of all. */
function certificates(server) {
  const [first] = [...server.certificates].sort((a, b) => a.expiresAt - b.expiresAt);
  if (!first) return server.tls === 'off' ? 'TLS is off' : '–';
  const key = `${server.role} ${server.id} ${server.grpcAddress} ${server.certificates.map((each) => each.expiresAt)}`;
  const problems = new Set(server.certificates.flatMap(problemsOf));
  return h('p', {}, button(validity(first), () => showCertificates(server), { class: 'link', 'data-key': key, 'aria-haspopup': 'dialog' }), [...problems].map((each) => [' ', pill(each)]));
}

function validity({ expiresAt }) {
  const leftMs = expiresAt - Date.now();
  return leftMs > 0 ? `valid for ${span(leftMs)}` : `invalid for ${span(-leftMs)}`;
}

function problemsOf({ expiresAt, expiring, rejected }) {
  return [expiresAt <= Date.now() ? 'expired' : expiring && 'expires soon', rejected && 'new file rejected'].filter(Boolean);
}

function showCertificates(server) {
  dialog(`Certificates of ${server.id}`, [!server.alive && quiet('It is down. This is its last report.'), server.certificates.map((each) => [
    h('h3', {}, each.setting, h('span', {}, problemsOf(each).map(pill))),
    facts({ Expires: moment(each.expiresAt), Issuer: each.issuer, Hosts: each.names.join(', ') }),
  ])]);
}

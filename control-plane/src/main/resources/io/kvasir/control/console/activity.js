/* What explains slowness: latency by operation, slow requests and events, for the cluster or one node. */
import { get } from './api.js';
import { card, figure, grid, h, nodeLink, pill } from './dom.js';
import { clock, millis, rate, visible, words } from './format.js';
import { summary } from './operations.js';
import { joinSlowRequests } from './slow.js';
import { isShown, systemSwitch } from './system.js';

const SHOWN_MAX = 30;
/* One request in a minute must not look like none. */
const rareRate = (value) => (value > 0 && value < 0.05 ? `${value.toPrecision(1)}/s` : rate(value));
const LATENCY = [
  ['Operation', (each) => h('strong', {}, each.operation)],
  figure('Requests', (each) => each.requests, rareRate),
  figure('p50', (each) => each.p50, millis),
  figure('p99', (each) => each.p99, millis),
  figure('Client errors', (each) => each.rejected, rareRate),
  figure('Throttled', (each) => each.throttled, rareRate),
  figure('Server errors', (each) => each.failed, rareRate),
];
const SLOW = [
  ['Time', (each) => clock(each.at)],
  ['Table', (each) => h('p', {}, each.tables.join(', ') || '–')],
  ['Operation', (each) => each.operation],
  ['User', (each) => h('span', { class: 'value' }, visible(each.user || '–'))],
  ['Router', (each) => each.router ?? '–'],
  ['Partition', (each) => each.partition || '–'],
  ['Node', (each) => nodeLink(each.node) || '–'],
  figure('Total', (each) => each.totalMs, millis),
  ['Spent in', (each) => h('p', {}, Object.entries(each.stages).filter(([, ms]) => ms > 0).sort((a, b) => b[1] - a[1])
    .map(([stage, ms]) => `${words(stage)} ${millis(ms)}`.replaceAll(' ', '\u00a0')).join(', '))],
];
const EVENTS = [
  ['Time', (each) => clock(each.at)],
  ['Event', (each) => (['down', 'slow', 'alive', 'healthy'].includes(each.kind) ? pill(each.kind) : h('span', { class: 'pill' }, each.kind))],
  ['Details', (each) => h('p', {}, nodeLink(each.node), ` ${each.text}`)],
];

export function activityPage(page) {
  if (page.isRestricted) return activity(page);
  const latency = grid('latency', LATENCY, 'No item requests in the last minute.');
  page.poll(5000, () => get('latency'), (rows) => latency.show(rows), latency.say);
  return [card('Latency by operation, in the worst 5 s of the last minute', null, latency), activity(page)];
}

export function activity(page, node) {
  const slow = grid('slow', SLOW, 'None in the last 15 minutes.');
  const events = grid('events', EVENTS, 'None.');
  const newest = (rows) => rows.filter((each) => !node || each.node === node || each.text?.split(/[^\w.-]+/).includes(node))
    .sort((a, b) => b.at - a.at).slice(0, SHOWN_MAX);
  // The routers' slow requests are known without a leader, too.
  const ofLeader = () => Promise.all([get('events'), get('cluster')]).then(([found, { operations }]) => ({ ...found, operations }), (failure) => ({ failure }));
  const reload = page.poll(3000, () => Promise.all([get('routers'), ofLeader()]), ([routers, found]) => {
    const requests = joinSlowRequests(routers.flatMap((report) => report.slowRequests), found.slowRequests ?? []);
    slow.show(newest(requests.filter((each) => each.tables.some(isShown))));
    if (found.failure) events.say(found.failure.message);
    else events.show(newest(eventsOf(found)));
  }, (message) => [slow, events].forEach((list) => list.say(message)));
  return [card('Slow requests', systemSwitch(reload), slow), card('Events', null, events)];
}

function eventsOf({ events, operations }) {
  const work = operations.filter((each) => each.kind !== 'leader').map((each) => ({ at: each.endedAt ?? each.begunAt, kind: each.kind, text: summary(each) }));
  return [...events.map((each) => (each.kind === 'silent' ? { ...each, kind: 'down' } : each)), ...work];
}

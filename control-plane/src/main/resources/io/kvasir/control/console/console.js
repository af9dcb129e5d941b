/* The console's frame: navigation, polling and the health verdict. */
import { forgetActions } from './actions.js';
import { activityPage } from './activity.js';
import { get } from './api.js';
import { backupsPage } from './backups.js';
import { byId, dark, dismissDialogs, fill, h, link, nodeLink, tell, tone } from './dom.js';
import { clock, millis, percent, words } from './format.js';
import { itemsPage } from './items.js';
import { loadPage } from './load.js';
import { nodePage } from './node.js';
import { operationsPage } from './operations.js';
import { overviewPage } from './overview.js';
import { partiqlPage } from './partiql.js';
import { partitionsPage } from './partitions.js';
import { serversPage } from './servers.js';
import { tablePage } from './table.js';
import { tablesPage } from './tables.js';

const CLUSTER_MS = 2000;
const P99_MS_MAX = 1000;
const CPU_MAX = 0.9;
const PAGES = new Map([
  ['activity', ['Activity', activityPage]],
  ['load', ['Load', loadPage]],
  ['tables', ['Tables', tablesPage]],
  ['partiql', ['PartiQL', partiqlPage]],
  ['backups', ['Backups', backupsPage]],
  ['operations', ['Operations', operationsPage]],
  ['servers', ['Servers', serversPage]],
  ['partitions', ['Partitions', partitionsPage]],
]);
const troubles = new Map();
let session;
let cluster;
let outage;
let health;
let latency = [];
let page;

/* The subscriptions of one page, which end when the user leaves it. */
class Page {
  #life = new AbortController();
  dataDenial = session?.dataDenial;
  tableDenial = session?.tableDenial;
  isRestricted = session?.restricted;

  /* Loads at once and then periodically. Returns a function that loads again now, and supersedes a load in flight. */
  poll(periodMs, load, show, showFailure) {
    const { signal } = this.#life;
    let timer;
    let loads = 0;
    const once = async () => {
      const number = ++loads;
      const isCurrent = () => number === loads && !signal.aborted;
      let failure;
      try {
        const result = await load();
        if (isCurrent()) show(result);
      } catch (thrown) {
        failure = thrown;
      }
      if (!isCurrent()) return;
      if (!showFailure) trouble(load, failure);
      else if (failure) showFailure(failure.message, failure);
      // A repeated denial would fill the audit log.
      if (!['PERMISSION_DENIED', 'UNAUTHENTICATED'].includes(failure?.code)) schedule();
    };
    const schedule = () => {
      clearTimeout(timer);
      timer = setTimeout(() => (document.hidden ? schedule() : once()), periodMs);
    };
    this.onLeave(() => {
      clearTimeout(timer);
      trouble(load);
    });
    once();
    return once;
  }

  /* While the cluster's document is unavailable, `showFailure` must remove what `show` has presented as current. */
  onCluster(show, showFailure) {
    this.#on(window, 'cluster', () => (cluster ? show(cluster) : outage && showFailure(outage.message, outage)));
  }

  onHealth(show) {
    this.#on(window, 'cluster', () => show(health));
  }

  onRestyle(draw) {
    const sizes = new ResizeObserver(() => requestAnimationFrame(() => this.#life.signal.aborted || draw()));
    sizes.observe(document.querySelector('header'));
    this.onLeave(() => sizes.disconnect());
    this.#on(dark, 'change', draw);
  }

  onLeave(action) {
    this.#life.signal.addEventListener('abort', action);
  }

  leave() {
    this.#life.abort();
  }

  #on(source, event, action) {
    source.addEventListener(event, action, { signal: this.#life.signal });
  }
}

function trouble(source, failure) {
  if (failure) troubles.set(source, failure.message);
  else troubles.delete(source);
  byId('trouble').hidden = troubles.size === 0;
  tell('trouble', troubles.size > 0 && `What is shown may be old: ${[...new Set(troubles.values())].join('; ')}`);
}

function tableWithTabs(name, showsItems) {
  const tab = (path, text, isCurrent) => h('a', { href: `#/tables/${name}${path}`, 'aria-current': isCurrent && 'page' }, text);
  return [h('nav', { class: 'tabs', 'aria-label': 'Table' }, tab('', 'Overview', !showsItems), tab('/items', 'Items', showsItems)),
    (showsItems ? itemsPage : tablePage)(page, name)];
}

function navigate() {
  const [, section = '', name, tab] = location.hash.split('/');
  const details = new Map([['tables', () => tableWithTabs(name, tab === 'items')], ['nodes', () => nodePage(page, name)]]);
  const [title, build] = name && details.has(section) ? [name, details.get(section)] : PAGES.get(section) ?? ['Overview', overviewPage];
  page?.leave();
  page = new Page();
  forgetActions();
  dismissDialogs();
  document.querySelectorAll('aside a').forEach((each) => { each.ariaCurrent = each.hash === `#/${section}` ? 'page' : null; });
  document.title = `${title} · Kvasir`;
  tell('title', title);
  byId('main').replaceChildren();
  fill(byId('main'), build(page));
  dispatchEvent(new Event('cluster'));
}

/* What the verdict leaves out, because all data is still served. */
function strain() {
  const [slowest] = latency.filter((each) => each.p99 > P99_MS_MAX).sort((a, b) => b.p99 - a.p99);
  const [busiest] = (cluster?.nodes ?? []).filter((node) => node.cpuLoad > CPU_MAX).sort((a, b) => b.cpuLoad - a.cpuLoad);
  return [slowest && [link('#/activity', slowest.operation), ` reached a p99 of ${millis(slowest.p99)} in the last minute. `],
    busiest && ['The CPU of ', nodeLink(busiest.id), ` is ${percent(busiest.cpuLoad)} busy.`]].filter(Boolean);
}

function showHealth(report, failure) {
  health = report;
  outage = failure;
  if (failure) cluster = undefined;
  const verdict = !report || report.verdict === 'VERDICT_UNSPECIFIED' ? 'unknown' : report.verdict;
  const signs = strain();
  const isStrained = verdict === 'HEALTHY' && signs.length > 0;
  byId('health').className = `pill ${isStrained ? 'warn' : tone(verdict)}`;
  tell('health', isStrained ? 'healthy, but strained' : words(verdict));
  tell('strain', signs);
  trouble('cluster', failure);
  dispatchEvent(new Event('cluster'));
}

const start = new Page();
start.poll(CLUSTER_MS, () => get('session'), (found) => {
  start.leave();
  session = found;
  tell('user', session.user ? `Logged in as ${session.user}` : session.hasUsers && link('/console/login', 'Log in'));
  if (session.canLogOut) byId('user').append(' ', link('/console/logout', 'Log out'));
  if (session.restricted) tell('scope', 'Your policies show only some tables. Figures and partitions that include others are left out.');
  else new Page().poll(5000, () => get('latency'), (rows) => { latency = rows; }, () => { latency = []; });
  addEventListener('hashchange', () => {
    navigate();
    byId('title').focus();
  });
  navigate();
});
new Page().poll(CLUSTER_MS, () => get('cluster'), (latest) => {
  cluster = latest;
  tell('origin', `Updated ${clock(cluster.at)}`);
  showHealth(cluster.health);
}, (_, failure) => showHealth(failure.health, failure));
new Page().poll(5000, () => get('latency'), (rows) => { latency = rows; }, () => { latency = []; });
byId('skip').addEventListener('click', () => byId('title').focus());

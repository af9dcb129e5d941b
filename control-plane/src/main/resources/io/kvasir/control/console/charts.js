/* Graphs of the traffic of the cluster or of one table. */
import { get } from './api.js';
import { card, choice, fill, h } from './dom.js';
import { clock, millis, rate } from './format.js';
import uPlot from './uplot.js';

const HEIGHT = 150;
const SPAN_SECONDS_MIN = 120;
const LATENCY = { title: 'Latency', format: millis, series: [['p50', 'p50', 'blue'], ['p99', 'p99', 'violet']] };
const THROTTLED = ['throttled', 'Throttled', 'amber'];
const CLUSTER = [
  { title: 'Requests', format: rate, series: [['requests', 'Item requests', 'blue']] },
  LATENCY,
  { title: 'Errors and throttles', format: rate, series: [['rejected', 'Client', 'teal'], THROTTLED, ['failed', 'Server', 'red']] },
];
const TABLE = [
  { title: 'Requests', format: rate, series: [['reads', 'Reads', 'blue'], ['writes', 'Writes', 'teal']] },
  LATENCY,
  { title: 'Throttles and cache hits', format: rate, series: [THROTTLED, ['cached', 'Cache hits', 'teal']] },
];
const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
let spanSeconds = '3600';

export function trafficCharts(page, table = '', onTraffic = () => {}) {
  const charts = (table ? TABLE : CLUSTER).map((each) => chart(page, each));
  const reload = page.poll(5000, () => get('traffic', { table }), (traffic) => {
    charts.forEach((each) => each.show(traffic));
    onTraffic(traffic);
  }, (message) => charts.forEach((each) => each.expire(message)));
  const spans = choice('Time range', { 300: '5 min', 900: '15 min', 3600: '1 hour' }, spanSeconds, (seconds) => {
    spanSeconds = seconds;
    reload();
  });
  return card('Traffic', spans, h('div', { class: 'charts' }, charts));
}

export function chart(page, { title, format, series }) {
  let failure;
  const area = h('div', { class: 'plot', tabindex: 0, role: 'img', 'aria-label': `${title}. Use the arrow keys to select a time.`, onkeydown: move, onblur: () => point(-10) });
  const legend = h('p', { class: 'keys' });
  const time = h('span', { class: 'quiet' });
  const axis = { stroke: () => colour('quiet'), font: `11px ${getComputedStyle(document.body).fontFamily}`, ticks: { show: false } };
  const plot = new uPlot({
    width: 200,
    height: HEIGHT,
    padding: [8, 16, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: 'traffic' } },
    scales: { x: { range: ({ data: [times] }) => timeRange(times[0], times.at(-1)) }, y: { range: (_, min, max) => [0, Math.max(1, max * 1.15)] } },
    axes: [
      { ...axis, size: 24, space: 60, incrs: [60, 120, 300, 600, 900, 1800], grid: { show: false }, values: (_, ticks) => ticks.map((tick) => clock(tick * 1000).slice(0, 5)) },
      { ...axis, size: format === millis ? 52 : 38, space: 28, grid: { stroke: () => colour('line'), width: 1 }, values: (_, ticks) => ticks.map(format === millis ? millis : compact.format) },
    ],
    series: [{}, ...series.map(([, , hue]) => ({ stroke: () => colour(hue), fill: () => `${colour(hue)}18`, width: 1.75, points: { show: false, size: 4, filter: isolated } }))],
    hooks: { setCursor: [describe], setData: [describe] },
  }, [[], ...series.map(() => [])], area);

  function describe({ cursor, data }) {
    const at = cursor.idx ?? data[0].length - 1;
    const isOutdated = failure && cursor.idx !== at;
    fill(time, isOutdated ? failure : cursor.idx === at && data[0][at] && clock(data[0][at] * 1000));
    fill(legend, series.map(([, label, hue], i) => h('span', { class: hue }, `${label} `, h('strong', {}, !isOutdated && Number.isFinite(data[i + 1][at]) ? format(data[i + 1][at]) : '–'))));
  }
  function point(left) {
    legend.ariaLive = left < 0 ? null : 'polite';
    plot.setCursor({ left, top: 0 });
  }
  function move(event) {
    const to = plot.data[0][(plot.cursor.idx ?? plot.data[0].length) + { ArrowLeft: -1, ArrowRight: 1 }[event.key]];
    if (to) point(plot.valToPos(to, 'x'));
  }
  page.onRestyle(() => plot.setSize({ width: area.clientWidth, height: HEIGHT }));
  page.onLeave(() => plot.destroy());
  function show(traffic) {
    failure = undefined;
    plot.setData([traffic.times.map((ms) => ms / 1000), ...series.map(([name]) => traffic[name])]);
  }
  /* Keeps the history, but no longer presents its last values as the current ones. */
  function expire(reason) {
    failure = reason;
    describe(plot);
  }
  return Object.assign(h('div', {}, h('h3', {}, title, time), area, legend), { show, expire });
}

/* A short history fills the width. */
function timeRange(first, last) {
  const end = last ?? Date.now() / 1000;
  return [end - Math.min(spanSeconds, Math.max(SPAN_SECONDS_MIN, end - (first ?? end))), end];
}

/* The values without neighbours, which no line would show. */
function isolated(plot, series) {
  const values = plot.data[series];
  return [...values.keys()].filter((i) => values[i] !== null && (values[i - 1] ?? values[i + 1] ?? null) === null);
}

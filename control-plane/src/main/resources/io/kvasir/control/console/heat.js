/* The key heat map: load per partition over time, on a canvas. */
import { get } from './api.js';
import { byId, card, choice, dark, h, tell } from './dom.js';
import { clock, count } from './format.js';
import { tableNames } from './system.js';

const COLUMNS_WIDE = 12;
const RAMPS = {
  light: ['#eef0f5', '#ffd993', '#f58a3c', '#c2304a', '#4b0f3d'],
  dark: ['#222837', '#5a2c72', '#c43f6e', '#ff8f4f', '#fff0b8'],
};
const state = { heat: null, kind: 'both', at: null, failure: null };

export function heatMap(page) {
  const canvas = h('canvas', {
    id: 'heat', tabindex: 0, role: 'img', 'aria-label': 'Heat map. Use the arrow keys to select a cell.', 'aria-describedby': 'heat-text',
    onpointermove: pointHeat, onpointerleave: () => moveHeat(null), onkeydown: keyHeat,
  });
  const kinds = choice('Load shown', { both: 'All', reads: 'Reads', writes: 'Writes' }, state.kind, (kind) => {
    state.kind = kind;
    moveHeat(state.at);
  });
  page.poll(5000, () => get('heat'), showHeat, (message) => {
    state.failure = message;
    readHeat();
  });
  page.onRestyle(drawHeat);
  return card('Key heat map', kinds, canvas, h('div', { class: 'bar' },
    h('p', { id: 'heat-text', class: 'quiet', 'aria-live': 'polite' }, 'no load recorded yet'),
    h('p', { class: 'legend quiet' }, '0', h('canvas', { id: 'legend', width: 120, height: 10, 'aria-hidden': 'true' }), h('span', { id: 'legend-high' }))));
}

function colour(share) {
  const stops = dark.matches ? RAMPS.dark : RAMPS.light;
  const at = Math.min(1, Math.max(0, share)) * (stops.length - 1);
  const low = Math.min(stops.length - 2, Math.floor(at));
  const part = (hex, i) => parseInt(hex.slice(1 + 2 * i, 3 + 2 * i), 16);
  const mix = [0, 1, 2].map((i) => Math.round(part(stops[low], i) + (at - low) * (part(stops[low + 1], i) - part(stops[low], i))));
  return `rgb(${mix.join(' ')})`;
}

function units(column, row) {
  const { reads, writes } = state.heat;
  const read = state.kind === 'writes' ? 0 : reads[column][row];
  const written = state.kind === 'reads' ? 0 : writes[column][row];
  return read + written;
}

function drawHeat() {
  const canvas = byId('heat');
  const heat = state.heat;
  if (!canvas || !heat || heat.rows.length === 0) return;
  const rows = heat.rows.length;
  const width = canvas.clientWidth;
  const height = Math.max(96, Math.min(460, rows * (rows <= 12 ? 26 : 14))) + 22;
  canvas.style.height = `${height}px`;
  const scale = window.devicePixelRatio || 1;
  canvas.width = Math.round(width * scale);
  canvas.height = Math.round(height * scale);
  const pen = canvas.getContext('2d');
  pen.scale(scale, scale);
  const styles = getComputedStyle(document.documentElement);
  const plot = { left: width < 500 ? 50 : 190, top: 0, width: 0, height: height - 22 };
  plot.width = width - plot.left - 2;
  const slots = Math.max(heat.times.length, COLUMNS_WIDE);
  const first = slots - heat.times.length;
  const max = Math.max(1, ...heat.times.map((_, column) => Math.max(...heat.rows.map((_, row) => units(column, row)))));
  const x = (slot) => plot.left + Math.round((plot.width * slot) / slots);
  const y = (row) => plot.top + Math.round((plot.height * row) / rows);
  const gap = rows <= 48 ? 1 : 0;
  pen.fillStyle = colour(0);
  pen.globalAlpha = 0.45;
  pen.fillRect(plot.left, plot.top, plot.width, plot.height);
  pen.globalAlpha = 1;
  heat.times.forEach((_, column) => {
    for (let row = 0; row < rows; row++) {
      pen.fillStyle = colour(Math.sqrt(units(column, row) / max));
      pen.fillRect(x(first + column), y(row), x(first + column + 1) - x(first + column), y(row + 1) - y(row) - gap);
    }
  });
  labelHeat(pen, heat, plot, { x, y, first, slots, styles });
  if (state.at) {
    pen.strokeStyle = styles.getPropertyValue('--accent');
    pen.lineWidth = 2;
    pen.strokeRect(x(first + state.at.column), y(state.at.row), Math.max(3, x(first + state.at.column + 1) - x(first + state.at.column)), y(state.at.row + 1) - y(state.at.row) - gap);
  }
  state.plot = { plot, slots, first, rows };
  drawLegend(max);
}

function labelHeat(pen, heat, plot, { x, y, first, slots, styles }) {
  pen.fillStyle = styles.getPropertyValue('--quiet');
  pen.font = `12px ${getComputedStyle(document.body).fontFamily}`;
  pen.textBaseline = 'middle';
  const each = Math.ceil((16 * heat.rows.length) / plot.height);
  for (let row = 0; row < heat.rows.length; row += each) {
    const shown = heat.rows[row];
    const name = shown.partitions > 1 ? `${shown.first}+${shown.partitions - 1}` : shown.first;
    let label = plot.left < 100 ? name : `${name}  ${tableNames(shown)}`;
    while (pen.measureText(label).width > plot.left - 8) label = `${label.slice(0, -2)}…`;
    pen.fillText(label, 0, (y(row) + y(row + 1)) / 2);
  }
  const marks = Math.max(1, Math.floor(plot.width / 200));
  for (let mark = 0; mark <= marks; mark++) {
    const slot = Math.round(((slots - 1) * mark) / marks);
    if (slot < first) continue;
    pen.textAlign = mark === marks ? 'right' : mark === 0 ? 'left' : 'center';
    pen.fillText(clock(heat.times[slot - first]), mark === marks ? plot.left + plot.width : x(slot), plot.height + 14);
  }
  pen.textAlign = 'left';
}

function drawLegend(max) {
  const canvas = byId('legend');
  const pen = canvas.getContext('2d');
  for (let i = 0; i < canvas.width; i++) {
    pen.fillStyle = colour(i / canvas.width);
    pen.fillRect(i, 0, 1, canvas.height);
  }
  tell('legend-high', `${count(max)} units/s`);
}

function readHeat() {
  const heat = state.heat;
  if (state.failure && !state.at) {
    tell('heat-text', state.failure);
    return;
  }
  if (!heat || heat.rows.length === 0) {
    tell('heat-text', heat?.times.length ? 'no partition holds only tables that you may view' : 'no load recorded yet');
    return;
  }
  const last = heat.times.length - 1;
  let at = state.at;
  let prefix = '';
  if (!at) {
    const hottest = heat.rows.map((_, row) => row).reduce((best, row) => (units(last, row) > units(last, best) ? row : best), 0);
    if (units(last, hottest) === 0) {
      tell('heat-text', `no load at ${clock(heat.times[last])}`);
      return;
    }
    at = { column: last, row: hottest };
    prefix = 'busiest now: ';
  }
  const row = heat.rows[at.row];
  const name = row.partitions > 1 ? `${row.first} and ${row.partitions - 1} after it` : row.first;
  tell('heat-text', `${prefix}${name}${row.tables.length ? ` (${tableNames(row)})` : ''}, ${clock(heat.times[at.column])}: ${count(heat.reads[at.column][at.row])} read and ${count(heat.writes[at.column][at.row])} write units a second`);
}

function moveHeat(to) {
  state.at = to;
  drawHeat();
  readHeat();
}

function pointHeat(event) {
  if (!state.plot || !state.heat) return;
  const { plot, slots, first, rows } = state.plot;
  const column = Math.floor(((event.offsetX - plot.left) / plot.width) * slots) - first;
  const row = Math.floor(((event.offsetY - plot.top) / plot.height) * rows);
  const inside = column >= 0 && column < state.heat.times.length && row >= 0 && row < rows;
  moveHeat(inside ? { column, row } : null);
}

function keyHeat(event) {
  const moves = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };
  const move = moves[event.key];
  if (!state.heat || state.heat.rows.length === 0 || (!move && event.key !== 'Escape')) return;
  event.preventDefault();
  if (!move) {
    moveHeat(null);
    return;
  }
  const columns = state.heat.times.length;
  const at = state.at || { column: columns - 1, row: 0 };
  const within = (value, size) => Math.min(size - 1, Math.max(0, value));
  moveHeat({ column: within(at.column + move[0], columns), row: within(at.row + move[1], state.heat.rows.length) });
}

function showHeat(heat) {
  state.heat = heat;
  state.failure = null;
  if (state.at && (state.at.row >= heat.rows.length || state.at.column >= heat.times.length)) state.at = null;
  drawHeat();
  readHeat();
}

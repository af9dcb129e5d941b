/* Who causes the load. Routers count requests only while a call of this page is in flight. */
import { call } from './api.js';
import { card, field, figure, fill, form, grid, h, input, quiet, row, tile } from './dom.js';
import { count, millis, percent, plural, rate, visible } from './format.js';

const PAUSE_MS = 200;
const DIMENSIONS = {
  BY_USER: ['User', (each) => name(each.user)],
  BY_ADDRESS: ['Address', (each) => name(each.address)],
  BY_TABLE: ['Table', (each) => name(each.table)],
  BY_INDEX: ['Index', (each) => name(each.index)],
  BY_OPERATION: ['Operation', (each) => each.operation],
  BY_KEY_PREFIX: ['Key prefix', (each) => h('code', { class: 'value' }, each.wholeKey ? visible(each.keyPrefix) || '–' : `${visible(each.keyPrefix)}*`)],
};

const name = (text) => h('span', { class: 'value' }, visible(text) || '–');

export function loadPage(page) {
  if (page.dataDenial) return card('Load', null, quiet(page.dataDenial));
  let query = { by: ['BY_USER', 'BY_TABLE', 'BY_OPERATION'], table: '' };
  let shownBy;
  let rows;
  let last;
  const totals = h('dl', { id: 'load-totals', class: 'tiles' });
  const gaps = h('p', { class: 'notice warn', role: 'status' });
  const results = h('div', {}, quiet('Counting…'));
  const perSecond = (value) => 1000 * value / last.durationMs;
  const rateOf = (label, member) => figure(label, (each) => perSecond(each.figures[member]), rate);
  function show(report) {
    last = report;
    if (shownBy !== report.by.join()) {
      shownBy = report.by.join();
      rows = grid('load', [...report.by.map((each) => DIMENSIONS[each]), rateOf('Requests', 'requests'),
        figure('Share', (each) => each.figures.requests / last.total.requests, percent),
        rateOf('Read units', 'readUnits'), rateOf('Write units', 'writeUnits'), rateOf('Errors', 'errors'),
        figure('p99', (each) => each.figures.p99Ms || undefined, millis)], 'No requests.');
      results.replaceChildren(rows);
    }
    const { requests, readUnits, writeUnits, errors, throttled, p99Ms } = report.total;
    fill(totals, tile('Requests', rate(perSecond(requests)), `on ${plural(report.routers.length, 'router')}`),
      tile('Reads', count(perSecond(readUnits)), 'units/s'), tile('Writes', count(perSecond(writeUnits)), 'units/s'),
      tile('Errors', rate(perSecond(errors))), tile('Throttled', rate(perSecond(throttled))), tile('p99', p99Ms ? millis(p99Ms) : '–'));
    fill(gaps, report.gaps.length > 0 && `Not counted: ${report.gaps.join('; ')}`);
    rows.show(report.rows);
  }
  function showFailure(message) {
    shownBy = undefined;
    [totals, gaps].forEach((each) => fill(each));
    results.replaceChildren(quiet(message));
  }
  /* A failure can arrive at once, so the next call waits as long as a report would take. */
  const load = () => call('DescribeLoad', query).catch(async (failure) => {
    await new Promise((resolve) => { setTimeout(resolve, 2000); });
    throw failure;
  });
  const reload = page.poll(PAUSE_MS, load, show, showFailure);
  const table = input({ name: 'table', placeholder: 'All tables' });
  const boxes = Object.entries(DIMENSIONS).map(([value, [label]]) => h('label', {}, h('input', { type: 'checkbox', name: 'by', value, checked: query.by.includes(value) }), h('span', {}, label)));
  function apply() {
    query = { by: boxes.map((each) => each.firstChild).filter((box) => box.checked).map((box) => box.value), table: table.value.trim() };
    reload();
  }
  const controls = form(apply, row(h('fieldset', { class: 'choice wrap', 'aria-label': 'Group by', onchange: apply }, boxes), field('Table', table), h('button', {}, 'Show')));
  return [totals, card('Heaviest first', null, controls, gaps, results)];
}

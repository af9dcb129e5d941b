/* The PartiQL editor. */
import { allowedActions } from './actions.js';
import { call, change } from './api.js';
import { button, card, confirmed, fill, form, h, quiet, row, toast } from './dom.js';
import { PAGE_ITEMS, results } from './results.js';

const HISTORY_MAX = 10;
const LEADING_COMMENTS = /^(?:\s|--[^\n]*|\/\*.*?\*\/)*/s;

/* Statements can hold users' data, so they are kept only in memory. */
let history = [];
let draft = '';

export function partiqlPage(page) {
  if (page.dataDenial) return h('p', { class: 'notice' }, page.dataDenial);
  const found = results();
  const recent = h('ul', { class: 'reasons' });
  const editor = h('textarea', {
    id: 'statement', 'aria-label': 'Statement', rows: 6, required: true, spellcheck: 'false', placeholder: 'SELECT * FROM "Orders" WHERE Customer = \'ada\'',
    onkeydown: (event) => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && editor.form.requestSubmit(),
  }, draft);
  const showHistory = () => fill(recent, history.map((text) => h('li', {}, button(h('code', {}, text), () => Object.assign(editor, { value: text }).focus(), { class: 'link' }))));

  async function run() {
    const text = editor.value.trimEnd();
    const isRead = /^select\b/i.test(text.replace(LEADING_COMMENTS, ''));
    if (!isRead && !await confirmed('Run this statement? It may change data.', h('pre', {}, text), 'Run')) return;
    await found.start(async (nextToken) => {
      const part = await (isRead ? call : change)('ExecuteStatement', { statement: { text }, ...(isRead && { limit: PAGE_ITEMS }), nextToken, options: { consistency: 'STRONG' } });
      return { items: part.items, next: part.nextToken, outcome: isRead ? undefined : 'The statement succeeded' };
    });
    if (!isRead && !found.isConnected) toast('The statement succeeded.');
    history = [...new Set([text, ...history])].slice(0, HISTORY_MAX);
    showHistory();
  }
  showHistory();
  page.onLeave(() => { draft = editor.value; });
  const statement = card('Statement', null, form(run, editor, row(h('button', { class: 'primary' }, 'Run'), quiet('Ctrl+Enter or ⌘+Enter'))),
    h('details', {}, h('summary', {}, 'Recent statements'), recent));
  allowedActions().then((may) => may('PartiQLSelect', 'PartiQLInsert', 'PartiQLUpdate', 'PartiQLDelete')
    || statement.replaceWith(h('p', { class: 'notice' }, 'Your policies allow no PartiQL statement.')));
  return [statement, found];
}

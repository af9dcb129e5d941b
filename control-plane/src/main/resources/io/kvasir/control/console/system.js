/* The tables in which Kvasir keeps its own state. One switch shows or hides them on all pages. */
import { h } from './dom.js';
import { count } from './format.js';

const SYSTEM_TABLES = ['kvasir.jobs', 'kvasir.groups'];
export let showsSystemTables = false;

/* The name of an index, TABLE/INDEX, counts as that of its table. */
export const tableOf = (name) => name.split('/')[0];
export const isSystem = (name) => SYSTEM_TABLES.includes(tableOf(name));
export const isShown = (name) => showsSystemTables || !isSystem(name);

/* The tables of a partition as text. One that holds only hidden tables must not look empty. */
export function tableNames({ tables, moreTables }) {
  const named = tables.filter(isShown).join(', ') || (tables.length > 0 ? 'system tables' : '');
  return moreTables ? `${named} and ${count(moreTables)} more` : named;
}

export function systemSwitch(onChange) {
  function onchange(event) {
    showsSystemTables = event.target.checked;
    onChange();
  }
  return h('label', { class: 'switch' }, h('input', { type: 'checkbox', name: 'system', checked: showsSystemTables, onchange }), 'System tables');
}

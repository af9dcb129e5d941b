/* The actions that the user's policies allow, such as PutItem. Each page asks once for each table. */
import { get } from './api.js';

const requests = new Map();
const results = new Map();

export function forgetActions() {
  requests.clear();
  results.clear();
}

/* Resolves to a test of whether any of some actions is allowed. If that is unknown, all pass: the router decides anyway. */
export function allowedActions(table = '') {
  if (!requests.has(table)) {
    requests.set(table, get('actions', { table }).then((allowed) => (...actions) => actions.some((each) => allowed.includes(each)), () => () => true)
      .then((may) => results.set(table, may).get(table)));
  }
  return requests.get(table);
}

/* Returns an element, which is hidden unless an action is allowed. */
export function offered(element, action, table = '') {
  element.hidden = !results.get(table)?.(action);
  allowedActions(table).then((may) => { element.hidden = !may(action); });
  return element;
}

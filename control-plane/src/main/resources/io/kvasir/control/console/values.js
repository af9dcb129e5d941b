/* Attribute values of the gRPC API as text. Numbers stay strings, so they keep all their digits. */

export const KEY_TYPES = { S: 'String', N: 'Number', B: 'Binary' };
export const TYPES = { ...KEY_TYPES, BOOL: 'Boolean', NULL: 'Null', L: 'List', M: 'Map', SS: 'String set', NS: 'Number set', BS: 'Binary set' };
export const EXAMPLES = { S: '', N: '12.5', B: 'Base64', BOOL: 'true or false', NULL: '', L: '[{"S": "a"}, {"N": "1"}]', M: '{"name": {"S": "a"}}', SS: '["a", "b"]', NS: '["1", "2"]', BS: '["AQ=="]' };

const QUOTED = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"`;

const mapValues = (object, change) => Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value)]));
export const typeOf = (value) => Object.keys(value)[0].toUpperCase();
export const keysOf = (table) => [table.keySchema.partitionKey, table.keySchema.sortKey].filter(Boolean);
export const keyText = (key) => Object.entries(key).map(([name, value]) => `${visible(name)} = ${summary(value)}`).join(', ');

/* Escapes control characters, and those that are invisible or reorder the text around them. */
function escaped(text) {
  return text.replace(/[\p{Cc}\p{Bidi_Control}\u200b\ufeff]/gu, (c) => (c < ' ' ? JSON.stringify(c).slice(1, -1) : `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`));
}

/* An attribute name for reading. It is in quotes if it would have to be typed in quotes. */
export function visible(name) {
  return escaped(name === nameOf(name) ? name : JSON.stringify(name));
}

/* The attribute name that a user has typed. Spaces around it count only inside double quotes. */
export function nameOf(text) {
  const name = text.trim();
  try {
    return name.startsWith('"') ? JSON.parse(name) : name;
  } catch {
    return name;
  }
}

/* The paths that a text can mean, as lists of names and indexes. `a.b` is a map's entry, or an attribute with a dot in its name. */
export function pathsOf(text) {
  const dotted = `.${text.trim()}`;
  const steps = [...dotted.matchAll(new RegExp(String.raw`\.(${QUOTED}|[^.["]+)|\[(\d+)\]`, 'gy'))];
  const isNested = steps.length > 1 && steps.map(([step]) => step).join('') === dotted;
  return [...(isNested ? [steps.map(([, name, index]) => (name ? nameOf(name) : Number(index)))] : []), [nameOf(text)]];
}

/* The innermost values that differ between two items or maps, as {attribute, path, before, after}. */
export function differences(before, after, prefix = '') {
  const own = (entries, name) => (Object.hasOwn(entries, name) ? entries[name] : undefined);
  return Object.keys({ ...before, ...after }).flatMap((attribute) => valueDifferences(own(before, attribute), own(after, attribute), prefix + visible(attribute))
    .map((each) => ({ ...each, attribute })));
}

function valueDifferences(before, after, path) {
  if (before?.m && after?.m) return differences(before.m.entries, after.m.entries, `${path}.`);
  if (before?.l && before.l.elements.length === after?.l?.elements.length) {
    return before.l.elements.flatMap((each, i) => valueDifferences(each, after.l.elements[i], `${path}[${i}]`));
  }
  return JSON.stringify(before) === JSON.stringify(after) ? [] : [{ path, before, after }];
}

/* One line, for reading. */
export function summary(value, isNested = false) {
  const [[type, content]] = Object.entries(value);
  const join = (elements) => elements.map((each) => summary(each, true)).join(', ');
  switch (type) {
    case 's': return escaped(isNested || content === '' || content !== content.trim() ? JSON.stringify(content) : content);
    case 'null': return 'null';
    case 'l': return `[${join(content.elements)}]`;
    case 'm': return `{${Object.entries(content.entries).map(([name, each]) => `${visible(name)}: ${summary(each, true)}`).join(', ')}}`;
    case 'ss': case 'ns': case 'bs': return `<<${join(content.elements.map((each) => ({ [type[0]]: each })))}>>`;
    default: return String(content);
  }
}

/* The text to edit: a scalar as it is, and anything else as DynamoDB JSON. */
export function toText(value) {
  const content = toDynamoDb(value)[typeOf(value)];
  if (typeof content !== 'object') return value.null ? '' : String(content);
  return JSON.stringify(content, null, 2).replace(/\{\n\s*("(?:S|N|B|BOOL|NULL)": .*)\n\s*\}/g, '{$1}');
}

/* The inverse of `toText`. An error names the attribute. */
export function fromText(name, type, text) {
  const isJson = !(type in KEY_TYPES) && type !== 'NULL';
  let value;
  try {
    value = fromDynamoDb({ [type]: isJson ? JSON.parse(text) : type === 'S' ? text : type === 'NULL' || text.trim() });
  } catch {
    throw new Error(`The value of ${visible(name)} is not a valid ${TYPES[type].toLowerCase()}.${type === 'S' ? '' : ` Expected form: ${EXAMPLES[type]}`}`);
  }
  if (isJson) requireUniqueKeys(name, text);
  return value;
}

/* `JSON.parse` silently keeps the last of several equal keys. The text must be valid JSON. */
function requireUniqueKeys(name, json) {
  const objects = [];
  for (const [token, text, colon] of json.matchAll(new RegExp(String.raw`(${QUOTED})(\s*:)?|[{}]`, 'g'))) {
    if (token === '{') objects.push(new Set());
    if (token === '}') objects.pop();
    if (!colon) continue;
    const key = JSON.parse(text);
    if (objects.at(-1).has(key)) throw new Error(`The key ${visible(key)} appears twice in the value of ${visible(name)}.`);
    objects.at(-1).add(key);
  }
}

function toDynamoDb(value) {
  const [content] = Object.values(value);
  return { [typeOf(value)]: value.m ? mapValues(content.entries, toDynamoDb) : value.l ? content.elements.map(toDynamoDb) : content.elements ?? content };
}

function fromDynamoDb(typed) {
  const [[type, content], extra] = Object.entries(typed);
  const valid = (isValid, value = content) => {
    if (extra || !isValid) throw new TypeError(type);
    return { [type.toLowerCase()]: value };
  };
  const isText = typeof content === 'string';
  switch (type) {
    case 'S': return valid(isText && !/\p{Surrogate}/u.test(content));
    case 'N': return valid(isText && /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(content));
    case 'B': return valid(isText, btoa(atob(content)));
    case 'BOOL': return valid(typeof content === 'boolean');
    case 'NULL': return valid(content === true);
    case 'L': return valid(true, { elements: content.map(fromDynamoDb) });
    case 'M': return valid(typeof content === 'object' && !Array.isArray(content), { entries: mapValues(content, fromDynamoDb) });
    case 'SS': case 'NS': case 'BS': return valid(true, { elements: content.flatMap((each) => Object.values(fromDynamoDb({ [type[0]]: each }))) });
    default: return valid(false);
  }
}

/* The placeholders of a request's expressions. Names and values never become part of an expression. */
export class Placeholders {
  expressionAttributeNames = {};
  expressionAttributeValues = {};
  #count = 0;

  name(name) {
    this.expressionAttributeNames[`#${++this.#count}`] = name;
    return `#${this.#count}`;
  }

  path(steps) {
    return steps.map((step) => (typeof step === 'number' ? `[${step}]` : `.${this.name(step)}`)).join('').slice(1);
  }

  value(value) {
    this.expressionAttributeValues[`:${++this.#count}`] = value;
    return `:${this.#count}`;
  }
}

/* Attribute values of the gRPC API as text. Numbers stay strings, so they keep all their digits. */

export const KEY_TYPES = { S: 'String', N: 'Number', B: 'Binary' };
export const TYPES = { ...KEY_TYPES, BOOL: 'Boolean', NULL: 'Null', L: 'List', M: 'Map', SS: 'String set', NS: 'Number set', BS: 'Binary set' };
export const EXAMPLES = { S: '', N: '12.5', B: 'Base64', BOOL: 'true or false', NULL: '', L: '[{"S": "a"}, {"N": "1"}]', M: '{"name": {"S": "a"}}', SS: '["a", "b"]', NS: '["1", "2"]', BS: '["AQ=="]' };

const mapValues = (object, change) => Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value)]));
export const typeOf = (value) => Object.keys(value)[0].toUpperCase();
export const keysOf = (table) => [table.keySchema.partitionKey, table.keySchema.sortKey].filter(Boolean);
export const keyText = (key) => Object.entries(key).map(([name, value]) => `${visible(name)} = ${summary(value)}`).join(', ');

/* Escapes control characters, and those that are invisible or reorder the text around them. */
export function visible(text) {
  return text.replace(/[\p{Cc}\p{Bidi_Control}\u200b\ufeff]/gu, (c) => (c < ' ' ? JSON.stringify(c).slice(1, -1) : `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`));
}

/* One line, for reading. */
export function summary(value, isNested = false) {
  const [[type, content]] = Object.entries(value);
  const join = (elements) => elements.map((each) => summary(each, true)).join(', ');
  switch (type) {
    case 's': return visible(isNested || content === '' || content !== content.trim() ? JSON.stringify(content) : content);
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
  try {
    if (type in KEY_TYPES) return fromDynamoDb({ [type]: type === 'S' ? text : text.trim() });
    return fromDynamoDb({ [type]: type === 'NULL' || JSON.parse(text) });
  } catch {
    throw new Error(`The value of ${visible(name)} is not a valid ${TYPES[type].toLowerCase()}.${type === 'S' ? '' : ` Expected form: ${EXAMPLES[type]}`}`);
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

  value(value) {
    this.expressionAttributeValues[`:${++this.#count}`] = value;
    return `:${this.#count}`;
  }
}

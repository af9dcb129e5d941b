/*
 * Slow requests. One request leaves up to three kinds of entries: the router's, one for each of its calls to a node, and the node's.
 * They share no id, so they are joined by table, partition and time.
 */
import { tableOf } from './system.js';

const CLOCK_SKEW_MS = 500;

/* Times are rounded, and a server notes an entry's end a little late. */
const ROUNDING_MS = 2;
const LOGGING_MS = 50;

/* Returns one row for each request: {at, totalMs, router, user, tables, operation, partition, node, stages}. */
export function joinSlowRequests(ofRouters, ofNodes) {
  const entries = ofRouters.map((each) => entry(each, each.server));
  const requests = entries.filter((each) => !each.node);
  const calls = entries.filter((each) => each.node);
  const withoutCall = nest(ofNodes.map((each) => entry(each)), calls, CLOCK_SKEW_MS,
    (part, call) => part.node === call.node && part.partition === call.partition && isRead(part) === isRead(call));
  const withoutRequest = nest(calls, requests, LOGGING_MS, (call, request) => call.router === request.router);
  // A router that logs too much skips entries, and a direct client has none.
  const alone = nest(withoutCall, requests, CLOCK_SKEW_MS, (_, request) => request.parts.length === 0);
  return [...requests, ...withoutRequest, ...alone].map(joined);
}

function entry({ atMs, totalMs, user, table, operation, partition, node, stages }, router) {
  const times = Object.fromEntries(Object.entries(stages).map(([stage, ms]) => [stage, Number(ms)]));
  // The disk sync of a write is a part of its replication.
  if ('write_queue' in times) times.replication -= times.disk;
  return { at: Number(atMs), totalMs: Number(totalMs), router, user, tables: table.split(',').map(tableOf), operation, partition, node, stages: times, parts: [] };
}

const isRead = (each) => each.operation === 'read' || 'disk_queue' in each.stages;

/* The stage of a router's entry that contains its parts. */
const outerStage = (whole) => (whole.node ? 'node_call' : 'storage');

/* Adds each part to the closest entry that can contain it, preferring one without parts. Returns the parts that fit nowhere. */
function nest(parts, wholes, toleranceMs, matches) {
  const start = (each) => each.at - each.totalMs;
  const contains = (whole, part) => whole.tables.includes(part.tables[0]) && part.totalMs <= whole.stages[outerStage(whole)] + ROUNDING_MS
    && start(part) >= start(whole) - toleranceMs && part.at <= whole.at + toleranceMs;
  const rest = [];
  for (const part of [...parts].sort((a, b) => b.totalMs - a.totalMs)) {
    const distance = (whole) => Math.abs(whole.at - part.at) + Math.abs(start(whole) - start(part));
    const [best] = wholes.filter((whole) => matches(part, whole) && contains(whole, part))
      .sort((a, b) => a.parts.length - b.parts.length || distance(a) - distance(b));
    (best?.parts ?? rest).push(part);
  }
  return rest;
}

/* An entry with the details of its slowest part, whose time is taken out of the stage around it. */
function joined(whole) {
  if (whole.parts.length === 0) return whole;
  const { partition, node, totalMs, stages } = joined(whole.parts[0]);
  const outer = outerStage(whole);
  return { ...whole, partition, node, stages: { ...whole.stages, [outer]: whole.stages[outer] - totalMs, ...stages } };
}

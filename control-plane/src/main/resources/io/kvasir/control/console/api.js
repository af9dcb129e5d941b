/* Requests to the control plane that serves this page. */

const GET_TIMEOUT_MS = 15000;
const CALL_TIMEOUT_MS = 40000;

/* Fetches a document. A failure has the members of the error response. */
export function get(name, query = {}) {
  return request(`${name}?${new URLSearchParams(query)}`, { signal: AbortSignal.timeout(GET_TIMEOUT_MS) });
}

/* Calls a method of the gRPC API through a router. */
export async function call(method, input) {
  const headers = { 'Content-Type': 'application/json', 'X-Kvasir-Console': '1' };
  return (await request(method, { method: 'POST', headers, body: JSON.stringify(input), signal: AbortSignal.timeout(CALL_TIMEOUT_MS) })).response;
}

/* Like `call`, but never presents an unknown outcome as a failure. */
export async function change(method, input) {
  try {
    return await call(method, input);
  } catch (failure) {
    if (failure.unknown) failure.message = `The change may have been applied. Check before you repeat it: ${failure.message}`;
    throw failure;
  }
}

async function request(path, options) {
  let result;
  try {
    const response = await fetch(`${location.origin}/console/api/${path}`, options);
    result = response.headers.get('Content-Type') === 'application/json'
      ? await response.json() : { error: (await response.text()).slice(0, 300), unknown: response.status >= 500 };
  } catch {
    result = { error: 'the control plane does not respond', unknown: true };
  }
  if (result.error !== undefined) throw Object.assign(new Error(result.error), result);
  return result;
}

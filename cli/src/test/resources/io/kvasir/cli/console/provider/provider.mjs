// Usage: node provider.mjs PORT REDIRECT_URL. Its login page accepts any name and password.
import Provider from 'oidc-provider';

const [port, redirect] = process.argv.slice(2);
const provider = new Provider(`http://127.0.0.1:${port}`, {
  clients: [{ client_id: 'console', client_secret: 'a secret:+/', redirect_uris: [redirect] }],
  pkce: { required: () => true },
});
provider.listen(Number(port), '127.0.0.1', () => console.log('listening'));

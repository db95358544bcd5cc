// An OpenID Connect provider for SingleSignOnIT. It listens on a free loopback port, prints its issuer URL, and exits
// when its standard input closes. Arguments: the client secret, then the client's redirect URLs.
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import Provider from 'oidc-provider';

const [clientSecret, ...redirectUrls] = process.argv.slice(2);

/** @type {Record<string, { preferred_username: string, groups: string[] }>} */
const accountsBySubject = {
  'subject-1': { preferred_username: 'alice', groups: ['staff', 'dba'] },
  'subject-2': { preferred_username: 'mallory', groups: ['staff'] },
};

const server = createServer().listen(0, '127.0.0.1');
await once(server, 'listening');
const issuer = `http://127.0.0.1:${server.address().port}`;

const provider = new Provider(issuer, {
  clients: [{ client_id: 'quorate', client_secret: clientSecret, redirect_uris: redirectUrls }],
  jwks: { keys: [generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' })] },
  cookies: { keys: [randomUUID()] },
  claims: { openid: ['sub'], profile: ['preferred_username'], groups: ['groups'] },
  pkce: { required: () => true },
  features: { devInteractions: { enabled: false } },
  ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
  findAccount: (context, sub) => ({ accountId: sub, claims: () => ({ sub, ...accountsBySubject[sub] }) }),
});

/**
 * Shows a link for each account. Following a link signs that account in and grants the requested scopes.
 * @param {import('node:http').IncomingMessage} request
 * @param {import('node:http').ServerResponse} response
 */
async function signIn(request, response) {
  const { params } = await provider.interactionDetails(request, response);
  const accountId = new URL(request.url, issuer).searchParams.get('account');
  if (accountId === null) {
    const links = Object.entries(accountsBySubject).map(
      ([subject, { preferred_username: name }]) => `<p><a id="${name}" href="?account=${subject}">${name}</a>`,
    );
    response.writeHead(200, { 'Content-Type': 'text/html' }).end(links.join(''));
    return;
  }
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  await provider.interactionFinished(request, response, {
    login: { accountId },
    consent: { grantId: await grant.save() },
  });
}

const serveProtocol = provider.callback();
server.on('request', (request, response) => {
  // Forget the previous user, so that each sign-in asks for an account.
  request.headers.cookie = (request.headers.cookie ?? '').replace(/\b_session[^;]*/g, '');
  (request.url.startsWith('/interaction/') ? signIn : serveProtocol)(request, response);
});
process.stdin.on('end', () => process.exit()).resume();
console.log(`issuer ${issuer}`);

package io.quorate.http.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.http.javadsl.model.Query;
import akka.http.javadsl.model.Uri;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;

/** A provider on loopback that checks the client and PKCE, and issues whatever ID token a test asks for. */
final class FakeProvider implements AutoCloseable {

    static final String CLIENT_ID = "quorate";
    static final String CLIENT_SECRET = "the-client-secret-of-32-or-more-characters";
    static final String SUBJECT = "subject-1";

    interface TokenEncoder {
        String encode(JWTClaimsSet claims) throws JOSEException;
    }

    final Map<String, Object> metadata = new ConcurrentHashMap<>();
    final Map<String, Object> userInfo = new ConcurrentHashMap<>(Map.of("sub", SUBJECT));

    /** Every secret, code and token that the provider has sent or received. */
    final List<String> secrets = new CopyOnWriteArrayList<>(List.of(CLIENT_SECRET));

    /** How the client authenticated in each token request: {@code basic}, {@code post} or {@code none}. */
    final List<String> clientAuthentications = new CopyOnWriteArrayList<>();

    volatile ECKey key = newKey("key-1");
    volatile UnaryOperator<JWTClaimsSet.Builder> claimChanges = claims -> claims;
    volatile TokenEncoder encoder = claims -> sign(claims, key);

    private final HttpServer server;
    private final Map<String, Query> authorizationsByCode = new ConcurrentHashMap<>();

    private FakeProvider(HttpServer server) {
        this.server = server;
        metadata.putAll(Map.of(
                "issuer", issuer(),
                "authorization_endpoint", issuer() + "/authorize",
                "token_endpoint", issuer() + "/token",
                "userinfo_endpoint", issuer() + "/userinfo",
                "jwks_uri", issuer() + "/keys",
                "subject_types_supported", List.of("public")));
        server.createContext("/.well-known/openid-configuration", exchange -> reply(exchange, 200, metadata));
        server.createContext("/keys", exchange -> reply(exchange, 200, new JWKSet(key).toJSONObject()));
        server.createContext("/userinfo", exchange -> reply(exchange, 200, userInfo));
        server.createContext("/token", this::redeem);
        server.start();
    }

    static FakeProvider start() throws IOException {
        return new FakeProvider(HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0));
    }

    static FakeProvider startWithTls(SSLContext tls) throws IOException {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        return new FakeProvider(server);
    }

    String issuer() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    void replace(String path, HttpHandler handler) {
        server.removeContext(path);
        server.createContext(path, handler);
    }

    /** Signs the user in, and returns the query with which the provider redirects the browser to the callback. */
    Map<String, String> authorize(String authorizationUrl) {
        Query request = Uri.create(authorizationUrl).query();
        String code = newSecret();
        authorizationsByCode.put(code, request);
        return new HashMap<>(Map.of("code", code, "state", request.get("state").orElseThrow()));
    }

    private void redeem(HttpExchange exchange) throws IOException {
        Query form = Query.create(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        if (!authenticatesClient(exchange, form)) {
            reply(exchange, 401, Map.of("error", "invalid_client", "error_description", "not " + CLIENT_SECRET));
            return;
        }
        String verifier = form.getOrElse("code_verifier", "");
        secrets.add(verifier);
        String challenge = CodeChallenge.compute(CodeChallengeMethod.S256, new CodeVerifier(verifier))
                .getValue();
        Query authorization = authorizationsByCode.remove(form.getOrElse("code", ""));
        if (authorization == null
                || !authorization.getOrElse("code_challenge", "").equals(challenge)
                || !authorization.get("redirect_uri").equals(form.get("redirect_uri"))) {
            reply(exchange, 400, Map.of("error", "invalid_grant", "error_description", form.toString()));
            return;
        }
        String idToken = idToken(authorization.getOrElse("nonce", ""));
        secrets.add(idToken);
        reply(exchange, 200, Map.of("token_type", "Bearer", "access_token", newSecret(), "id_token", idToken));
    }

    private boolean authenticatesClient(HttpExchange exchange, Query form) {
        String header = exchange.getRequestHeaders().getFirst("Authorization");
        if (header != null) {
            clientAuthentications.add("basic");
            byte[] credentials = (CLIENT_ID + ":" + CLIENT_SECRET).getBytes(UTF_8);
            return header.equals("Basic " + Base64.getEncoder().encodeToString(credentials));
        }
        clientAuthentications.add(form.get("client_secret").isPresent() ? "post" : "none");
        return form.getOrElse("client_id", "").equals(CLIENT_ID)
                && form.getOrElse("client_secret", CLIENT_SECRET).equals(CLIENT_SECRET);
    }

    private String idToken(String nonce) throws IOException {
        long now = Instant.now().getEpochSecond();
        JWTClaimsSet.Builder claims = new JWTClaimsSet.Builder()
                .issuer(issuer())
                .subject(SUBJECT)
                .audience(CLIENT_ID)
                .claim("iat", now)
                .claim("exp", now + 600)
                .claim("nonce", nonce)
                .claim("preferred_username", "alice")
                .claim("groups", List.of("dba"));
        try {
            return encoder.encode(claimChanges.apply(claims).build());
        } catch (JOSEException e) {
            throw new IOException("cannot sign the ID token", e);
        }
    }

    private String newSecret() {
        String secret = UUID.randomUUID().toString();
        secrets.add(secret);
        return secret;
    }

    static ECKey newKey(String id) {
        try {
            return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
        } catch (JOSEException e) {
            throw new IllegalStateException("cannot generate a key", e);
        }
    }

    static String sign(JWTClaimsSet claims, ECKey key) throws JOSEException {
        return sign(
                claims,
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
                new ECDSASigner(key));
    }

    static String sign(JWTClaimsSet claims, JWSHeader header, JWSSigner signer) throws JOSEException {
        SignedJWT token = new SignedJWT(header, claims);
        token.sign(signer);
        return token.serialize();
    }

    static void reply(HttpExchange exchange, int status, Map<String, ?> json) throws IOException {
        byte[] body = JSONObjectUtils.toJSONString(json).getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        // On a reused connection, the JDK's server delays each response by 40 ms (Nagle's algorithm).
        exchange.getResponseHeaders().set("Connection", "close");
        exchange.sendResponseHeaders(status, body.length);
        try (exchange) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}

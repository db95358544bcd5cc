package io.quorate.setup;

import io.quorate.base.tls.Pem;
import io.quorate.config.Configuration;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.model.proxies.ProxyDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The files with which an HAProxy and the nodes authenticate each other. */
public final class ProxyCertificates {

    /** The proxy's certificate, followed by its key. */
    public static final String IDENTITY = "quorate-proxy.pem";

    /** The authority of the nodes' certificates. */
    public static final String AUTHORITY = "quorate-ca.crt";

    private ProxyCertificates() {}

    /** The TLS fields of an entry of {@code Proxies}: the files of the configuration, or else those of {@code init}. */
    public static Map<String, Object> nodeFields(Optional<Configuration> configuration) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(
                ProxyDefinition.CA_FILE,
                file(configuration, HttpSecurityKeys.SSL_CA_FILE, SetupFolder.AUTHORITY_CERTIFICATE));
        fields.put(
                ProxyDefinition.CERT_FILE,
                file(configuration, HttpSecurityKeys.SSL_CERT_FILE, SetupFolder.NODE_CERTIFICATE));
        fields.put(
                ProxyDefinition.KEY_FILE,
                file(configuration, HttpSecurityKeys.SSL_PRIVATE_KEY_FILE, SetupFolder.NODE_KEY));
        return fields;
    }

    private static String file(Optional<Configuration> configuration, Key<String> key, String defaultName) {
        return configuration.flatMap(values -> values.optionalText(key)).orElse("/etc/quorate/" + defaultName);
    }

    /** Issues a certificate to each host that has none. An operator may have put in the files of another authority. */
    static void createMissing(SetupFolder folder, List<String> hosts, Instant now, FileChanges files)
            throws IOException, GeneralSecurityException {
        List<String> missing = hosts.stream()
                .filter(host -> !Files.exists(folder.proxyFiles(host).resolve(IDENTITY)))
                .toList();
        if (missing.isEmpty()) {
            return;
        }
        NodeCertificates nodes = NodeCertificates.read(folder, now, files);
        for (String node : folder.nodes()) {
            try {
                var _ = nodes.current(node);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "HAProxy would refuse " + node + ", whose certificate is not from "
                                + folder.authorityCertificate() + ". Put your own " + IDENTITY + " and " + AUTHORITY
                                + " into " + folder.proxyFiles(missing.get(0)),
                        e);
            }
        }
        for (String host : missing) {
            issue(nodes, host, files);
        }
    }

    /** Replaces the certificates that expire before the authority, which is the case once that has been renewed. */
    static void renew(NodeCertificates nodes, FileChanges files) throws IOException, GeneralSecurityException {
        X509Certificate authority = nodes.authority().certificate();
        for (String host : nodes.folder().proxies()) {
            Path file = nodes.folder().proxyFiles(host).resolve(IDENTITY);
            if (Files.exists(file)) {
                X509Certificate current = Pem.certificates(file).get(0);
                if (nodes.authority().hasIssued(current)
                        && current.getNotAfter()
                                .toInstant()
                                .isBefore(authority.getNotAfter().toInstant())) {
                    issue(nodes, host, files);
                }
            }
        }
    }

    private static void issue(NodeCertificates nodes, String host, FileChanges files)
            throws IOException, GeneralSecurityException {
        KeyPair keys = CertificateAuthority.newKeys();
        X509Certificate certificate = nodes.authority().issueForServer(List.of(host), keys.getPublic(), nodes.now());
        Path target = nodes.folder().proxyFiles(host);
        files.put(
                target.resolve(AUTHORITY),
                CertificateAuthority.pem(nodes.authority().certificate()));
        files.put(
                target.resolve(IDENTITY),
                CertificateAuthority.pem(certificate) + CertificateAuthority.pem(keys.getPrivate()));
    }
}

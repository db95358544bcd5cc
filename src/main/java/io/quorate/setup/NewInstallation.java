package io.quorate.setup;

import io.quorate.base.text.ShellWord;
import io.quorate.config.keys.AlertKeys;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.model.Printable;
import io.quorate.model.Secret;
import io.quorate.service.users.PasswordHashes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the first content of a {@link SetupFolder}.
 *
 * @param extraNames further names in every node's certificate, such as a load balancer's
 * @param mysqlPassword empty to generate one
 */
public record NewInstallation(
        List<NodeName> nodes,
        List<String> extraNames,
        String admin,
        String mysqlUser,
        Optional<Secret> mysqlPassword,
        List<AlertTarget> alertTargets,
        OnTooFewReplicas onTooFewReplicas) {

    /** The values of {@code DurabilityOnTooFewReplicas}. */
    public enum OnTooFewReplicas {
        BLOCK,
        CONTINUE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The recommended sample is copied from this line on. */
    private static final String AUTOMATION_HEADING = "  // Failover and repairs";

    private static final String NODE_ACCOUNT = "quorate-node";
    private static final SecureRandom RANDOM = new SecureRandom();

    public NewInstallation {
        Set<String> hosts = new HashSet<>();
        for (NodeName node : nodes) {
            require(hosts.add(node.host()), "the node " + node.host() + " is named twice; name each node once");
        }
        require(
                nodes.size() % 2 == 1,
                "name three or five nodes, or one for a trial. An even number tolerates no more failures than one"
                        + " node fewer");
        require(
                admin.matches("[\\p{L}\\p{N}][\\p{L}\\p{N}._@-]{0,63}") && !admin.equals(NODE_ACCOUNT),
                "'" + Printable.escapeLine(admin) + "' cannot be the admin's name; use letters, digits, '.', '_', '@'"
                        + " and '-', and a name other than " + NODE_ACCOUNT);
        require(
                mysqlUser.matches("[A-Za-z0-9._-]{1,32}"),
                "'" + Printable.escapeLine(mysqlUser) + "' cannot be the MySQL user; use up to 32 letters, digits, '.',"
                        + " '_' and '-'");
    }

    /** Writes to a temporary folder first, so that a failure leaves no partial installation. */
    public void write(SetupFolder folder, Instant now) throws IOException, GeneralSecurityException {
        requireUnused(folder);
        Path root = folder.root().toAbsolutePath().normalize();
        Path parent = Files.createDirectories(Objects.requireNonNull(root.getParent()));
        SetupFolder draft = folder.withRoot(Files.createTempDirectory(parent, ".quorate-init"));
        try {
            files(draft, root, now).write();
            nodes.forEach(node -> draft.requireValid(node.host()));
            Files.deleteIfExists(root);
            Files.move(draft.root(), root);
        } finally {
            deleteIfExists(draft.root());
        }
    }

    /** @throws IllegalArgumentException unless the folder is missing or empty */
    public static void requireUnused(SetupFolder folder) throws IOException {
        Path root = folder.root();
        if (Files.exists(root)) {
            require(
                    !Files.isSameFile(root, Path.of("")) && !Files.isSymbolicLink(root),
                    root + " is the current directory or a link; name a new folder with --setup");
            try (Stream<Path> entries = Files.isDirectory(root) ? Files.list(root) : Stream.of(root)) {
                require(
                        entries.findAny().isEmpty(),
                        root + " already exists, and nothing was changed. Use --add or --renew to change it, or name"
                                + " a new folder with --setup");
            }
        }
    }

    private FileChanges files(SetupFolder folder, Path finalRoot, Instant now)
            throws IOException, GeneralSecurityException {
        FileChanges files = new FileChanges(folder);
        CertificateAuthority authority = CertificateAuthority.create(now);
        files.put(folder.authorityCertificate(), CertificateAuthority.pem(authority.certificate()));
        files.put(folder.authorityKey(), CertificateAuthority.pem(authority.key()));

        String adminPassword = newPassword();
        files.put(folder.adminEnvironment(), adminEnvironment(folder.withRoot(finalRoot), adminPassword));

        Map<String, String> secrets = new LinkedHashMap<>();
        secrets.put(
                MySqlAccount.MONITORING.fileName,
                mysqlPassword.map(Secret::reveal).orElseGet(NewInstallation::newPassword));
        secrets.put(MySqlAccount.REPLICATION.fileName, newPassword());
        secrets.put("node-password", newPassword());
        secrets.put("session-secret", newPassword() + newPassword());
        alertTargets.forEach(
                target -> secrets.put(target.secretFile(), target.secret().reveal()));

        String adminHash = PasswordHashes.hash(adminPassword, PasswordHashes.DEFAULT_COST);
        NodeCertificates certificates = new NodeCertificates(folder, authority, now);
        for (NodeName node : nodes) {
            secrets.forEach(
                    (name, value) -> files.put(folder.nodeFiles(node.host()).resolve(name), value + "\n"));
            certificates.create(node.host(), extraNames, files);
            files.put(folder.configuration(node.host()), configuration(node, adminHash));
        }
        return files;
    }

    private String adminEnvironment(SetupFolder folder, String password) {
        return """
                # The first admin's login, for the web UI and the command line. Load it with ". admin.env".
                export QUORATE_API='%s'
                export QUORATE_CA=%s
                export QUORATE_AUTH_USER=%s
                export QUORATE_AUTH_PASSWORD=%s
                """.formatted(
                        nodes.stream().map(NodeName::url).collect(Collectors.joining(" ")),
                        ShellWord.of(folder.authorityCertificate()),
                        ShellWord.of(admin),
                        ShellWord.of(password));
    }

    private String configuration(NodeName node, String adminHash) throws IOException {
        String sample = ShippedFiles.read("quorate-recommended.conf.json");
        ConfigText text = new ConfigText("""
                // Check this file with: sudo -u quorate quorate check-config /etc/quorate.conf.json
                {
                  // Only these three keys differ between the nodes.
                  "RaftAdvertise": %s,
                  "RaftBind": %s,
                  "DataCenter": %s,

                  "RaftEnabled": true,
                  "RaftNodes": %s,
                  "RaftDataDir": "/var/lib/quorate/raft",
                  "BackendDB": "sqlite",
                  "SQLite3DataFile": "/var/lib/quorate/quorate.db",

                  // "quorate init --renew" renews the certificates.
                  "ListenAddress": ":%d",
                  "UseSSL": true,
                  "RaftTLSEnabled": true,
                  "SSLCertFile": "/etc/quorate/node.crt",
                  "SSLPrivateKeyFile": "/etc/quorate/node.key",
                  "SSLCAFile": "/etc/quorate/ca.crt",

                  // "quorate hash-password" prints the hash for another user.
                  "AuthenticationMethod": "users",
                  "Users": %s,
                  "UserRoles": %s,
                  "SessionSecret": "${file:/etc/quorate/session-secret}",
                  // The account with which a new node joins.
                  "HTTPAuthUser": %s,
                  "HTTPAuthPassword": "${file:/etc/quorate/node-password}",

                  // "quorate prepare" creates these accounts on the MySQL servers.
                  "MySQLTopologyUser": %s,
                  "MySQLTopologyPassword": "${file:/etc/quorate/mysql-password}",
                  "ReplicationUser": "quorate_replication",
                  "ReplicationPassword": "${file:/etc/quorate/replication-password}",
                  "MySQLHostnameResolveMethod": "report_host",

                """.formatted(
                        ConfigText.json(node.address()),
                        ConfigText.json(node.bindAddress()),
                        ConfigText.json(node.dataCenter()),
                        ConfigText.json(nodes.stream().map(NodeName::address).toList()),
                        NodeName.HTTP_PORT,
                        ConfigText.json(Map.of(admin, adminHash)),
                        ConfigText.json(Map.of(admin, "admin")),
                        ConfigText.json(NODE_ACCOUNT),
                        ConfigText.json(mysqlUser))
                + sample.substring(sample.indexOf(AUTOMATION_HEADING)));
        text = text.with(DurabilityKeys.ON_TOO_FEW_REPLICAS, onTooFewReplicas.toString());
        for (AlertTarget target : alertTargets) {
            text = text.withEntry(AlertKeys.ALERT_RECEIVERS, target.name(), target.receiver());
        }
        return text.text();
    }

    /**
     * Has 32 characters, the most that MySQL accepts for replication, and every class of character that
     * {@code validate_password} asks for.
     */
    static String newPassword() {
        byte[] bytes = new byte[24];
        while (true) {
            RANDOM.nextBytes(bytes);
            String password = Base64.getUrlEncoder().encodeToString(bytes);
            if (password.matches("(?=.*[a-z])(?=.*[A-Z])(?=.*[0-9])(?=.*[_-])\\w.*")) {
                return password;
            }
        }
    }

    private static void deleteIfExists(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> paths = Files.walk(folder)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}

package io.quorate.setup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.app.Main;
import io.quorate.app.settings.Features;
import io.quorate.base.tls.Pem;
import io.quorate.base.tls.TlsContexts;
import io.quorate.config.Configuration;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.AlertKeys;
import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.HookKeys;
import io.quorate.config.keys.ProxyKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.proxies.ProxyDefinition;
import io.quorate.service.users.PasswordHashes;
import io.quorate.sim.RecommendedConfiguration;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code quorate init} and {@code quorate proxy-config}. {@code ProductionSetupIT} runs what they write. */
class SetupCommandsTest {

    private static final String NODES = "10.0.0.1 10.0.0.2 10.0.0.3";
    private static final String SERVERS = "shop db1.example.com db2.example.com db3.example.com";

    @TempDir
    private Path directory;

    private SetupFolder folder;
    private StringWriter out = new StringWriter();
    private StringWriter err = new StringWriter();

    @BeforeEach
    void nameFolder() {
        folder = new SetupFolder(directory.resolve("it's set up"), Features.configEnvironment());
    }

    @Test
    void everyNodeGetsTheRecommendedSettingsWithoutAWarning() {
        succeed("init Node1.example.com=ams 10.0.0.2 fd00::3 --admin alice --alertmanager http://alerts:9093"
                + " --on-too-few-replicas continue");

        assertThat(folder.nodes()).containsExactly("10.0.0.2", "fd00::3", "node1.example.com");
        for (String node : folder.nodes()) {
            assertThat(folder.load(node).findings()).isEmpty();
            Configuration configuration = folder.requireValid(node);
            RecommendedConfiguration.values()
                    .forEach((key, value) -> assertThat(configuration.get(Catalogue.get(key)))
                            .as(key)
                            .isEqualTo(value));
            assertThat(configuration.get(RaftKeys.RAFT_ADVERTISE)).contains(node);
            assertThat(configuration.get(RaftKeys.DATA_CENTER)).isEqualTo(node.startsWith("node1") ? "ams" : "");
            assertThat(configuration.get(AlertKeys.ALERT_RECEIVERS)).containsOnlyKeys("alertmanager");
        }
    }

    @Test
    void theNodesGetTheSshFilesAndACopyHookUnlessTheyHaveOne() throws IOException {
        succeed("init " + NODES);
        Path edited = folder.configuration("10.0.0.3");
        Files.writeString(
                edited,
                ConfigText.read(edited)
                        .with(HookKeys.COPY_PROCESSES, List.of("restore"))
                        .text());
        SshCopies copies = new SshCopies(folder);
        Files.writeString(folder.root().resolve("ssh-key"), "key");
        assertThat(copies.missingFiles()).containsExactly(folder.root().resolve("known-hosts"));
        Files.writeString(folder.root().resolve("known-hosts"), "hosts");

        assertThat(copies.save().replaced()).hasSize(2).doesNotContain(edited);

        for (String node : folder.nodes()) {
            assertThat(folder.requireValid(node).hooks(HookPoint.COPY)).hasSize(1);
            assertThat(folder.nodeFiles(node).resolve("ssh-key")).hasContent("key");
            assertThat(folder.nodeFiles(node).resolve("known-hosts")).hasContent("hosts");
        }
        assertThat(copies.save().replacementNotice()).isEmpty();
    }

    @Test
    void secretsArePrivateRandomAndNeitherPrintedNorInTheConfiguration() throws IOException {
        Path webhook = Files.writeString(directory.resolve("webhook"), "\uFEFFhttps://chat.example.com/hook/x9\r\n");
        succeed("init " + NODES + " --slack-url-file " + webhook);

        try (Stream<Path> paths = Files.walk(folder.root())) {
            for (Path path : paths.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                        .as("%s", path)
                        .endsWith("------");
            }
        }
        List<String> secrets = new ArrayList<>(List.of(adminPassword()));
        for (String name :
                List.of("mysql-password", "replication-password", "node-password", "session-secret", "slack-url")) {
            Path file = folder.nodeFiles("10.0.0.1").resolve(name);
            assertThat(folder.nodeFiles("10.0.0.3").resolve(name)).hasSameBinaryContentAs(file);
            secrets.add(Files.readString(file).strip());
        }
        String configuration = Files.readString(folder.configuration("10.0.0.1"));
        assertThat(secrets).doesNotHaveDuplicates().endsWith("https://chat.example.com/hook/x9");
        assertThat(out.toString() + err + configuration).doesNotContain(secrets);
        assertThat(PasswordHashes.matches(adminPassword(), find("(\\$2y\\$[^\"]+)", configuration)))
                .isTrue();
        assertThat(folder.nodeFiles("10.0.0.1").resolve("ca.key")).doesNotExist();
    }

    @Test
    void anExistingAccountKeepsItsPassword() throws IOException {
        Path password = Files.writeString(directory.resolve("password"), "a \"${b}\" \\\n");
        succeed("init 10.0.0.1 --mysql-user orc --mysql-password-file " + password);

        Configuration configuration = folder.requireValid("10.0.0.1");
        assertThat(configuration.get(TopologyKeys.MYSQL_TOPOLOGY_USER)).isEqualTo("orc");
        assertThat(configuration.get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD).reveal())
                .isEqualTo("a \"${b}\" \\");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a b",
                "a b A",
                "../a",
                "a:3000",
                "a_b",
                "10.0.0.256",
                "a=${x}",
                "a --admin quorate-node",
                "a --admin x:y",
                "a --mysql-user a'b",
                "a --extra-name *",
                "a --alertmanager alerts:9093",
                "a --slack-url-file https://chat.example.com/secret",
                "--renew",
                "--add a",
                ""
            })
    void invalidInputWritesNothing(String arguments) {
        assertThat(run("init " + arguments)).isNotZero();

        assertThat(err.toString()).isNotBlank().doesNotContain("Exception", "/secret");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void refusedCommandsLeaveAnExistingFolderUnchanged() throws IOException {
        succeed("init " + NODES);
        Map<Path, String> before = contents();

        for (String command : List.of(
                "init " + NODES,
                "init --add 10.0.0.2",
                "init --renew --admin bob",
                "init --renew 10.0.0.4",
                "proxy-config shop db1 --save",
                "proxy-config ../shop db1 --haproxy lb1 --save",
                "proxy-config shop db1 db1:3306 --haproxy lb1 --save",
                "proxy-config shop db1'; --proxysql lb1 --save",
                "proxy-config shop db1\n --haproxy lb1 --save",
                "proxy-config shop db1 --haproxy db1 --save",
                "proxy-config shop db1 --haproxy lb1:3306 --save",
                "proxy-config shop db1 --haproxy lb1 --port 9998 --save",
                "proxy-config shop db1 --haproxy lb1 --allow } --save",
                "proxy-config shop db1 --proxysql lb1 --save")) {
            assertThat(run(command)).as(command).isNotZero();
            assertThat(contents()).as(command).isEqualTo(before);
        }
    }

    @Test
    void renewalKeepsKeysAndNamesAndBacksUpTheOldCertificates() throws Exception {
        succeed("init " + NODES + " --extra-name quorate.example.com");
        Map<Path, String> before = contents();

        succeed("init --renew --extra-name 10.0.0.9");

        Map<Path, String> after = contents();
        before.forEach((file, content) -> {
            boolean isRenewed = file.endsWith("node.crt");
            assertThat(content.equals(after.get(file))).as("%s", file).isEqualTo(!isRenewed);
            if (isRenewed) {
                assertThat(out.toString()).contains(file.toString());
                assertThat(folder.backups().resolve("1").resolve(folder.root().relativize(file)))
                        .hasContent(content);
            }
        });
        assertUsable("10.0.0.2", "10.0.0.2", "quorate.example.com", "localhost", "127.0.0.1", "10.0.0.9");
    }

    @Test
    void anExpiringAuthorityIsRenewedSoThatOldAndNewCertificatesWorkTogether() throws Exception {
        succeed("init " + NODES);
        X509Certificate oldAuthority =
                Pem.certificates(folder.authorityCertificate()).get(0);
        X509Certificate oldNode = certificate("10.0.0.1");
        Instant later = Instant.now().plus(Duration.ofDays(9 * 365));

        new Installation(folder).renew(List.of(), later);

        X509Certificate newAuthority =
                Pem.certificates(folder.nodeFiles("10.0.0.1").resolve("ca.crt")).get(0);
        X509Certificate newNode = certificate("10.0.0.1");
        newNode.checkValidity(Date.from(later));
        assertThat(newAuthority.getNotAfter()).isAfter(newNode.getNotAfter());
        assertThat(newAuthority.getSubjectX500Principal()).isEqualTo(oldNode.getIssuerX500Principal());
        oldNode.verify(newAuthority.getPublicKey());
        newNode.verify(oldAuthority.getPublicKey());
    }

    @Test
    void aForeignKeyIssuesNothing() throws Exception {
        succeed("init " + NODES);
        Files.writeString(
                folder.authorityKey(),
                CertificateAuthority.pem(CertificateAuthority.newKeys().getPrivate()));
        Map<Path, String> before = contents();

        assertThatThrownBy(() -> new Installation(folder).renew(List.of(), Instant.now()))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void withoutAnAnswerCommitsWaitForAReplica() {
        succeed("init 10.0.0.1");

        assertThat(DurabilityKeys.policyIn(folder.requireValid("10.0.0.1")).blocksWrites())
                .isTrue();
    }

    @Test
    void anAddedNodeInheritsEditsAndJoinsInsteadOfFormingACluster() throws Exception {
        succeed("init 10.0.0.1=ams --extra-name quorate.example.com");
        Path model = folder.configuration("10.0.0.1");
        Files.writeString(
                model, Files.readString(model).replace("\"lossless\",", "\"lossless\", // mine\n\"RaftJoin\": [],"));

        succeed("init --add node2.example.com=fra");

        Configuration added = folder.requireValid("node2.example.com");
        assertThat(folder.load("node2.example.com").findings()).isEmpty();
        assertThat(added.get(RaftKeys.RAFT_NODES)).singleElement().asString().startsWith("10.0.0.1");
        assertThat(added.get(RaftKeys.RAFT_JOIN)).containsExactly("https://10.0.0.1:3000");
        assertThat(added.get(RaftKeys.RAFT_ADVERTISE)).startsWith("node2.example.com");
        assertThat(added.get(RaftKeys.DATA_CENTER)).isEqualTo("fra");
        assertThat(folder.configuration("node2.example.com")).content().contains("// mine");
        assertUsable("node2.example.com", "node2.example.com", "quorate.example.com", "localhost", "127.0.0.1");
        assertThat(certificate("node2.example.com").getPublicKey())
                .isNotEqualTo(certificate("10.0.0.1").getPublicKey());
    }

    @Test
    void anAddedNodeIsListedForTheClient() throws IOException {
        succeed("init 10.0.0.1");
        succeed("init --add 10.0.0.2");

        assertThat(find("QUORATE_API='(.*)'", Files.readString(folder.adminEnvironment())))
                .isEqualTo("https://10.0.0.1:3000 https://10.0.0.2:3000");
    }

    @Test
    void theSampleIsWhatTheCommandPrints() throws IOException {
        succeed("init " + NODES);
        Map<Path, String> before = contents();

        succeed("proxy-config " + SERVERS + " --haproxy lb1");

        Path sample = Path.of("conf/haproxy-managed.cfg");
        if (Boolean.getBoolean("quorate.write")) {
            Files.writeString(sample, out.toString());
        }
        assertThat(sample).hasContent(out.toString());
        assertThat(err.toString()).contains("\"lb1:9999\"", "\"lb1:3306\"");
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void aProxyGetsOneFileWithAllItsClusters() throws IOException {
        succeed("init " + NODES);
        succeed("proxy-config shop db1 db2 --haproxy lb1,lb2 --port 4000 --allow 10.1.0.0/16 --save");

        succeed("proxy-config billing db4 --haproxy lb1 --save");
        succeed("proxy-config shop db1 db3 --haproxy lb1,lb2 --save");

        Path both = folder.proxyFiles("lb1").resolve("haproxy.cfg");
        assertThat(routesIn(both))
                .containsExactly("3306 db4:3306", "3307 db4:3306", "4000 db1:3306 db3:3306", "4001 db1:3306 db3:3306");
        assertThat(both).content().contains("maxconn 16200", "{ src 10.1.0.0/16 }");
        assertThat(routesIn(folder.proxyFiles("lb2").resolve("haproxy.cfg")))
                .containsExactly("4000 db1:3306 db3:3306", "4001 db1:3306 db3:3306");
        assertThat(folder.proxies()).containsExactly("lb1", "lb2");
    }

    @Test
    void theOtherEntriesOfAnHaProxyGetTlsTogetherWithItsFile() throws IOException {
        succeed("init 10.0.0.1");
        Path file = folder.configuration("10.0.0.1");
        ConfigText text = ConfigText.read(file);
        for (String host : List.of("lb1", "lb2")) {
            text = text.withEntry(
                    ProxyKeys.PROXIES,
                    host,
                    Map.of(
                            "type",
                            "haproxy",
                            "clusters",
                            List.of("old"),
                            "address",
                            host + ":9999",
                            "readerBackend",
                            ""));
        }
        Files.writeString(file, text.text());

        succeed("proxy-config shop db1 --haproxy lb1 --save");

        Map<String, ProxyDefinition> proxies = folder.requireValid("10.0.0.1").get(ProxyKeys.PROXIES);
        assertThat(requireNonNull(proxies.get("shop-lb1")).options()).containsOnlyKeys(ProxyDefinition.TLS_FILES);
        assertThat(requireNonNull(proxies.get("lb1")).options())
                .containsOnlyKeys("readerBackend", "caFile", "certFile", "keyFile");
        assertThat(requireNonNull(proxies.get("lb2")).options()).containsOnlyKeys("readerBackend");
    }

    @Test
    void withoutAFolderHaProxyAlsoNeedsTheNodesCertificates() throws IOException {
        Path configuration = Files.writeString(directory.resolve("node.json"), "{\"SSLCAFile\": \"/pki/ca.pem\"}");

        int status = Main.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err, true))
                .execute("proxy-config", "shop", "db1", "--haproxy=lb1", "--config=" + configuration);

        assertThat(status).as("%s", err).isZero();
        assertThat(out.toString()).containsPattern(":9999 ssl .* verify required");
        assertThat(err.toString()).contains("\"caFile\": \"/pki/ca.pem\"");
    }

    @Test
    void aProxysCertificateIsRenewedOnlyWithTheAuthority() throws IOException, GeneralSecurityException {
        succeed("init " + NODES);
        succeed("proxy-config shop db1 --haproxy lb1 --save");
        Path identity = folder.proxyFiles("lb1").resolve(ProxyCertificates.IDENTITY);
        Installation installation = new Installation(folder);

        assertThat(installation.renew(List.of(), Instant.now()).replaced()).doesNotContain(identity);
        assertThat(installation
                        .renew(List.of(), Instant.now().plus(Duration.ofDays(3000)))
                        .replaced())
                .contains(identity);

        assertThat(Pem.certificates(identity).get(0).getNotAfter())
                .isEqualTo(
                        Pem.certificates(folder.authorityCertificate()).get(0).getNotAfter());
        assertThat(identity.resolveSibling(ProxyCertificates.AUTHORITY))
                .hasSameTextualContentAs(folder.authorityCertificate());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--haproxy lb1",
                "--haproxy lb2,lb1 --port 3307",
                "--haproxy lb1 --port 3305",
                "--proxysql p",
                "--proxysql p --hostgroup 11"
            })
    void aClashWithAnotherClusterIsRefused(String options) throws IOException, GeneralSecurityException {
        succeed("init " + NODES);
        succeed("proxy-config shop db1 --haproxy lb1 --save");
        ProxySetup.proxySql(
                        new ProxyCluster("shop", List.of(new InstanceKey("db1", 3306)), 10),
                        List.of(new InstanceKey("p", 6032)),
                        "u",
                        6033,
                        KnownProxies.in(folder))
                .save(folder, Secret.of("s3cret"));
        Map<Path, String> before = contents();

        assertThat(run("proxy-config billing db4 " + options)).isNotZero();
        assertThat(run("proxy-config billing db4 --save " + options)).isNotZero();

        assertThat(contents()).isEqualTo(before);
        succeed("proxy-config billing db4 --proxysql p --hostgroup 12");
        assertThat(out.toString()).contains("(10, 'db1'", "(12, 'db4'");
    }

    /** For each section of a cluster, its port and its named servers. */
    private static List<String> routesIn(Path haProxyFile) throws IOException {
        return Stream.of(Files.readString(haProxyFile).split("\nlisten ", -1))
                .skip(2)
                .map(section -> Pattern.compile("(?:bind 0\\.0\\.0\\.0:|  server )(\\S+)")
                        .matcher(section)
                        .results()
                        .map(match -> match.group(1))
                        .collect(Collectors.joining(" ")))
                .toList();
    }

    @Test
    void savingAddsTheProxiesToEveryNodeAndCanBeRepeated() throws IOException, GeneralSecurityException {
        succeed("init " + NODES);

        succeed("proxy-config " + SERVERS + " --haproxy lb1,lb2 --save");
        succeed("proxy-config " + SERVERS + " --haproxy lb1,lb2 --save --port 4000");
        ProxySetup.proxySql(
                        new ProxyCluster("billing", List.of(new InstanceKey("db4", 3306)), 7),
                        List.of(new InstanceKey("p", 6032)),
                        "u",
                        6033,
                        KnownProxies.in(folder))
                .save(folder, Secret.of("s3cret"));
        Map<Path, String> before = contents();
        succeed("proxy-config " + SERVERS + " --haproxy lb1,lb2 --save --port 4000");

        assertThat(contents()).isEqualTo(before);
        assertThat(folder.proxyFiles("lb1").resolve("haproxy-hold.lua"))
                .hasSameTextualContentAs(Path.of("conf/haproxy-hold.lua"));
        for (String node : folder.nodes()) {
            assertThat(folder.load(node).findings()).isEmpty();
            Map<String, ProxyDefinition> proxies = folder.requireValid(node).get(ProxyKeys.PROXIES);
            assertThat(proxies).containsOnlyKeys("shop-lb1", "shop-lb2", "billing-p");
            assertThat(requireNonNull(proxies.get("shop-lb2")).writerAddress()).contains("lb2:4000");
            assertThat(requireNonNull(proxies.get("billing-p")).password().reveal())
                    .isEqualTo("s3cret");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{\"DataCenter\": \"a\\u00e9\\\"\" /* } */,}",
                "{\r\n\t\"proxies\": null // none\r\n}",
                "{\"Debug\": true}",
                "{\"InstancePollSeconds\": 15}// \"Proxies\": {",
                "{\"Proxies\": {}, \"_note\": {\"Proxies\": [1.50e1]}}",
                "{\"Proxies\": {\"p\": {\"type\": \"old\"}},\n\"RaftNodes\": [\"é\"]}"
            })
    void anEntryCanBeSetInAnyValidFile(String text) throws IOException {
        String changed = new ConfigText(text)
                .withEntry(
                        ProxyKeys.PROXIES, "p", Map.of("type", "haproxy", "clusters", List.of("a"), "address", "p:1"))
                .text();
        Files.createDirectories(folder.node("n"));
        Files.writeString(folder.configuration("n"), changed);

        assertThat(requireNonNull(
                                folder.requireValid("n").get(ProxyKeys.PROXIES).get("p"))
                        .address())
                .isEqualTo("p:1");
        Pattern.compile("/\\*.*\\*/|//.*|1.50e1|15|true")
                .matcher(text)
                .results()
                .forEach(kept -> assertThat(changed).contains(kept.group()));
    }

    private void assertUsable(String node, String... names) throws GeneralSecurityException {
        Path files = folder.nodeFiles(node);
        TlsContexts.keyManager(files.resolve("node.crt"), files.resolve("node.key"), file -> Optional.empty());
        X509Certificate[] chain = {certificate(node)};
        var trust = TlsContexts.trustManager(Optional.of(folder.authorityCertificate()), false);
        trust.checkServerTrusted(chain, "ECDHE_ECDSA");
        trust.checkClientTrusted(chain, "EC");
        assertThat(chain[0].getSubjectAlternativeNames())
                .extracting(name -> (String) name.get(1))
                .containsExactly(names);
    }

    private X509Certificate certificate(String node) {
        return Pem.certificates(folder.nodeFiles(node).resolve("node.crt")).get(0);
    }

    private String adminPassword() throws IOException {
        return find("QUORATE_AUTH_PASSWORD=(.+)", Files.readString(folder.adminEnvironment()));
    }

    private static String find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private Map<Path, String> contents() throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readString(file));
            }
        }
        return contents;
    }

    private void succeed(String command) {
        assertThat(run(command)).as("%s: %s", command, err).isZero();
    }

    private int run(String command) {
        out = new StringWriter();
        err = new StringWriter();
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.add("--setup=" + folder.root());
        return Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.toArray(String[]::new));
    }
}
